import type { Cluster } from '../../../fixture/index.ts'
import type { Restart } from '../app/application.ts'
import type { ProcessEntry } from '../history/evidence.ts'
import type { Recorder } from '../history/recorder.ts'
import type { RunClock } from '../run-clock.ts'
import { readStates, type InstanceState, type Worker } from './task-states.ts'

const POLL_MS = 200

export class Workers {
  /** Whether a fault or a restart is acting on the workers. Only one may do so at a time. */
  isClaimed = false
  readonly #environment: { readonly cluster: Cluster }
  readonly #clock: RunClock
  readonly #history: Recorder | null
  readonly #lacksGracefulStop: boolean

  /** `history` is null if the workers only run beside the application. */
  constructor(
    environment: { readonly cluster: Cluster },
    clock: RunClock,
    history: Recorder | null,
    lacksGracefulStop: boolean,
  ) {
    this.#environment = environment
    this.#clock = clock
    this.#history = history
    this.#lacksGracefulStop = lacksGracefulStop
  }

  get all(): readonly Worker[] {
    return this.#environment.cluster.connect.workers
  }

  async restart(
    workers: readonly Worker[],
    { graceMs, log, reason, whileDown }: Restart,
  ): Promise<void> {
    const name = workers.length === 1 ? `Worker ${workers[0]?.number}` : 'Every worker'
    const isKill = graceMs === 0 || this.#lacksGracefulStop
    log('injected', `${name} ${isKill ? 'is killed' : 'shuts down'}${reason}`)
    await this.end(workers, graceMs > 0)
    await whileDown?.()

    this.#clock.signal.throwIfAborted()
    log('undone', `${name} restarts`)
    this.record(workers, 'started')
    await Promise.all(workers.map((worker) => worker.start()))
  }

  async end(workers: readonly Worker[], isGraceful: boolean): Promise<void> {
    if (isGraceful && this.#lacksGracefulStop) {
      this.#history?.add({ kind: 'forced-stop' })
      return this.end(workers, false)
    }

    this.record(workers, isGraceful ? 'stopping' : 'killed')
    await Promise.all(workers.map((worker) => (isGraceful ? worker.stop() : worker.kill())))
    this.record(workers, 'exited')
  }

  record(workers: readonly Worker[], change: ProcessEntry['change']): void {
    for (const { number } of workers) {
      this.#history?.add({ kind: 'process', name: `worker ${number}`, change })
    }
  }

  /** Waits until every task has started on a worker that responds, or has failed. */
  awaitAssignment(limitMs: number): Promise<boolean> {
    const isAssigned = ({ state, worker }: InstanceState): boolean =>
      state === 'FAILED' || (worker !== undefined && state !== 'UNASSIGNED')
    const areAssigned = async (): Promise<boolean> =>
      (await readStates(this.#environment.cluster, this.#clock))?.every(isAssigned) ?? false

    return this.#clock.until(limitMs, areAssigned, POLL_MS)
  }
}
