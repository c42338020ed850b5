import type { Recording } from '../../../../dashboard/model/index.ts'
import { Recorder } from '../../../../dashboard/frames/recorder.ts'
import type { Redactor } from '../../../../src/base/redaction.ts'
import type { SimCluster } from '../../../simulator/cluster/sim-cluster.ts'
import { recordSimulation } from '../../../simulator/replay/sim-recording.ts'
import { outcomeOf, reportResults, type RunResult } from '../../app-outcome.ts'
import { createRedactor } from '../../scenario-secrets.ts'
import type { Subject } from '../subject.ts'

/** Records one run for the replay page, without changing its trace. */
export class PageRecorder {
  readonly #recorder = new Recorder()
  readonly #subject: Subject
  readonly #redactor: Redactor

  constructor(subject: Subject) {
    this.#subject = subject
    this.#redactor = createRedactor(subject.scenario)
  }

  /** Returns a function that adds the last frame. */
  watch(cluster: SimCluster): () => void {
    const { world } = cluster
    const nowMs = (): number => world.scheduler.nowMs
    return recordSimulation(
      {
        mode: 'sim',
        cluster,
        world,
        nowMs,
        fired: [],
        actors: [],
        isHealed: false,
        isRemoved: () => false,
      },
      this.#recorder,
    )
  }

  note(message: string, atMs: number, isInjection: boolean): void {
    const text = this.#redactor.redact(message)
    if (isInjection) this.#recorder.feed.noteFault(atMs, text)
    else this.#recorder.feed.noteAction(atMs, text)
  }

  finish(result: RunResult): Recording {
    const { scenario, seed } = this.#subject
    const outcome = reportResults(scenario, seed, result.faults, [result])
    const note = `This is one simulated run${result.faults.length === 0 ? ', without faults' : ''}. Its times are virtual.`
    return this.#recorder.toRecording(outcomeOf(outcome, result.endMs), [note])
  }
}
