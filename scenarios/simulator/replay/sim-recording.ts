import { invariantLabel } from '../invariants.ts'
import type { RecordedOutcome } from '../../../dashboard/model/index.ts'
import type { Recorder } from '../../../dashboard/frames/recorder.ts'
import type { RunObserver } from '../run/run-plan.ts'
import type { RunResult } from '../run/run-result.ts'
import type { SimRun } from '../run/sim-run.ts'
import { SimObserver, type ObservedSimulation } from './sim-observer.ts'

/** Keeps the recordings of runs. */
export interface RecordingSink {
  begin(title: string): Recorder
  conclude(outcome: RecordedOutcome): void
}

/**
 * Records simulated runs. It reads the nodes between two scheduler events, and neither schedules an
 * event nor consumes a random number, so the trace stays the same.
 */
export class SimRecording implements RunObserver {
  readonly #viewer: RecordingSink
  #sample: () => void = () => undefined

  constructor(viewer: RecordingSink) {
    this.#viewer = viewer
  }

  onStart({ plan, backend }: SimRun): void {
    const recorder = this.#viewer.begin(`${plan.name} (mode sim, seed ${plan.seed})`)
    this.#sample = recordSimulation(backend, recorder)
  }

  onEnd(result: RunResult): void {
    this.#sample()
    this.#viewer.conclude(outcomeOf(result))
  }
}

/** Adds frames as the simulation runs. The result adds one more. */
export function recordSimulation(backend: ObservedSimulation, recorder: Recorder): () => void {
  const { world } = backend
  const observer = new SimObserver(backend, recorder.feed)
  const sample = (): void => recorder.add(observer.frame(), (id) => observer.inspect(id))
  let hasTruncated = false

  observer.beforeTruncation = sample
  world.onEvent(({ kind }) => (hasTruncated ||= kind === 'replica.truncated'))
  world.afterStep(() => {
    if (hasTruncated || recorder.isDue(backend.nowMs())) sample()
    hasTruncated = false
  })

  return sample
}

function outcomeOf({ verdict, invariant, reason, atMs, traceHash }: RunResult): RecordedOutcome {
  const label = invariant === null ? '' : `${invariantLabel(invariant)}: `
  return {
    verdict,
    summary: reason === null ? 'No invariant was violated.' : label + reason,
    details: [`Trace: ${traceHash}`],
    violationMs: invariant === null ? null : atMs,
    timeline: [],
  }
}
