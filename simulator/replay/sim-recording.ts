import { readNodeStatus, type NodeStatus, type NodeView } from '../../broker/index.ts'
import { invariantLabel } from '../invariants.ts'
import type { NodeSample } from '../../observer/cluster-observer.ts'
import type { Outcome } from '../../observer/model/recording.ts'
import type { Recorder } from '../../observer/recorder.ts'
import type { RunObserver } from '../run/run-plan.ts'
import type { RunResult } from '../run/run-result.ts'
import type { SimRun } from '../run/sim-run.ts'
import type { SimCluster } from '../cluster/sim-cluster.ts'
import { PlanObserver } from './plan-observer.ts'

/** Keeps the recordings of runs. */
export interface RecordingSink {
  begin(title: string): Recorder
  conclude(outcome: Outcome): void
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

  onStart({ plan, world, backend }: SimRun): void {
    const { cluster } = backend
    const recorder = this.#viewer.begin(`${plan.name} (mode sim, seed ${plan.seed})`)
    const nodeIds = new Map(cluster.nodes.map(({ name, nodeId }) => [name, nodeId]))
    const observer = new PlanObserver(backend, recorder.feed, nodeIds)
    this.#sample = () => recorder.add(observer.buildFrame(sampleNodes(cluster)))
    world.onEvent((event) => observer.onEvent(event))
    world.afterStep(() => {
      observer.checkFaults()
      if (recorder.isDue(backend.nowMs())) this.#sample()
    })
  }

  onEnd(result: RunResult): void {
    this.#sample()
    this.#viewer.conclude(outcomeOf(result))
  }
}

function outcomeOf({ verdict, invariant, reason, atMs, traceHash }: RunResult): Outcome {
  const label = invariant === null ? '' : `${invariantLabel(invariant)}: `
  return {
    verdict,
    summary: reason === null ? 'No invariant was violated.' : label + reason,
    details: [`Trace: ${traceHash}`],
    violationMs: invariant === null ? null : atMs,
    timeline: [],
  }
}

function sampleNodes(cluster: SimCluster): readonly NodeSample[] {
  return cluster.nodes.map(({ name, nodeId: id }) => {
    const view = cluster.view(name)
    if (view === null) return { id, address: null, process: 'stopped', status: null }
    const process = cluster.machine(name).isPaused ? 'paused' : 'running'
    return { id, address: null, process, status: tryReadStatus(view) }
  })
}

/** A node that has not finished its start, or that a bug has broken, must not fail the run here. */
function tryReadStatus(view: NodeView): NodeStatus | null {
  try {
    return readNodeStatus(view)
  } catch {
    return null
  }
}
