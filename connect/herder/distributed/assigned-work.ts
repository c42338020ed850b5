import { withNulls } from '../../config/null-values.ts'
import { ConnectError } from '../../api/errors.ts'
import type { ExactlyOnceChecks } from '../../runtime/source/exactly-once.ts'
import { describeFailure } from '../../runtime/errors/failure-trace.ts'
import type { Worker } from '../../runtime/worker.ts'
import { taskName, type TaskId } from '../../common/task-id.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import type { ConfigState } from '../../store/config-state.ts'
import { commonWork, mergeWork, NO_WORK, withoutWork, type Work } from './work.ts'

export interface AssignedWorkOptions {
  readonly worker: Worker
  readonly config: () => ConfigState
  /** Returns null unless the task is an exactly-once source task. */
  readonly checksOf: (id: TaskId) => ExactlyOnceChecks | null
  /** Called after every start of a connector, because its task configs may have changed. */
  readonly onConnectorStarted: (name: string) => void
  readonly onConnectorStopping: (name: string) => void
  readonly log: WorkerLogger
}

/** Starts, stops and tracks the connectors and tasks that are assigned to this worker. */
export class AssignedWork {
  readonly #options: AssignedWorkOptions
  #running: Work = NO_WORK
  /** Shutdowns in progress, by connector. A connector may be reassigned while it is stopping. */
  readonly #stopping = new Map<string, Promise<void>>()

  constructor(options: AssignedWorkOptions) {
    this.#options = options
  }

  /** Includes connectors and tasks that have failed. */
  get running(): Work {
    return this.#running
  }

  has(connector: string): boolean {
    return this.#running.connectors.includes(connector)
  }

  start(work: Work): void {
    const { connectors, tasks } = withoutWork(work, this.#running)
    this.#running = mergeWork(this.#running, work)
    for (const name of connectors) {
      // The connector's status reports the failure.
      this.#startConnector(name).catch(() => undefined)
    }
    for (const id of tasks) this.#startTask(id)
  }

  async stop(work: Work): Promise<void> {
    const stopped = commonWork(this.#running, work)
    this.#running = withoutWork(this.#running, stopped)
    for (const name of stopped.connectors) this.#options.onConnectorStopping(name)
    const shutdown = this.#shutDown(stopped)
    for (const name of stopped.connectors) this.#stopping.set(name, shutdown)
    await shutdown
    for (const name of stopped.connectors) {
      if (this.#stopping.get(name) === shutdown) this.#stopping.delete(name)
    }
  }

  async #shutDown({ connectors, tasks }: Work): Promise<void> {
    const { worker } = this.#options
    await worker.stopTasks(tasks)
    await Promise.all(connectors.map((name) => worker.stopConnector(name)))
  }

  async stopTasksOf(connectors: ReadonlySet<string>): Promise<void> {
    const tasks = this.#running.tasks.filter(({ connector }) => connectors.has(connector))
    if (tasks.length > 0) await this.stop({ connectors: [], tasks })
  }

  /** Resolves once the connector has started. On failure, marks it FAILED and rejects. */
  startConnector(name: string): Promise<void> {
    this.#running = mergeWork(this.#running, { connectors: [name], tasks: [] })
    return this.#startConnector(name)
  }

  async #startConnector(name: string): Promise<void> {
    const { worker, config, onConnectorStarted } = this.#options
    await this.#stopping.get(name)
    const state = config().connectors.get(name)
    if (state === undefined || !this.has(name)) return
    try {
      await worker.startConnector(name, withNulls(state), state.target)
    } catch (error) {
      throw new ConnectError(`Failed to start connector: ${name}`, { cause: error })
    }
    if (state.target === 'STARTED') onConnectorStarted(name)
  }

  async restartTasks(tasks: readonly TaskId[]): Promise<void> {
    await this.stop({ connectors: [], tasks })
    this.start({ connectors: [], tasks })
  }

  #startTask(id: TaskId): void {
    const { worker, config, checksOf, log } = this.#options
    const state = config().connectors.get(id.connector)
    const taskProperties = state?.taskConfigs[id.task]
    if (state === undefined || taskProperties === undefined) return
    const checks = checksOf(id)
    try {
      worker.startTask({
        id,
        connectorProperties: state.properties,
        taskProperties,
        target: state.target,
        taskCount: state.taskConfigs.length,
        ...(checks !== null && { checks }),
      })
    } catch (error) {
      log.emit(
        'warning',
        'error',
        `Failed to start task ${taskName(id)}: ${describeFailure(error)}`,
      )
    }
  }
}
