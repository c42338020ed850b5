import type { Clock } from '../../src/ports/clock.ts'
import type { ConnectorConfig } from '../config/connector-config.ts'
import type { WorkerConfig } from '../config/worker-config.ts'
import type { Metric } from '../api/metric.ts'
import type {
  IsolatedTask,
  PluginIsolation,
  RunnableConnector,
} from '../runtime/plugin-isolation.ts'
import type { SourceOffset } from '../store/offset-records.ts'
import { ThreadConnector } from './thread-connector.ts'
import {
  deserializeError,
  serializeError,
  type FromThread,
  type ThreadData,
  type ToThread,
  type ThreadRequest,
} from './thread-messages.ts'
import { WatchedThread } from './watched-thread.ts'
import type { CreatedTask } from '../runtime/task-options.ts'

const BLOCK_TIMEOUT_SETTING = 'task.shutdown.graceful.timeout.ms'

/** Runs each connector and task in its own thread, with its converters, transforms and clients. */
export class PluginThreads implements PluginIsolation {
  readonly #modules: readonly string[]

  /** `modules` holds the URLs of the modules loaded from `plugin.path`. */
  constructor(modules: readonly string[] = []) {
    this.#modules = modules
  }

  createTask(task: IsolatedTask): CreatedTask {
    const thread = new TaskThread(task, this.#modules)
    return {
      running: thread,
      metrics: { enter: () => undefined, all: () => thread.metrics },
    }
  }

  createConnector(
    { name, plugin }: Pick<ConnectorConfig, 'name' | 'plugin'>,
    { config }: WorkerConfig,
    clock: Clock,
  ): RunnableConnector {
    const { className } = plugin
    const data = { className, connector: name, modules: this.#modules }
    return new ThreadConnector(data, clock, config.long(BLOCK_TIMEOUT_SETTING))
  }
}

/** The worker's proxy for a task thread. */
class TaskThread {
  metrics: readonly Metric[] = []
  readonly #task: IsolatedTask
  readonly #modules: readonly string[]
  #thread: WatchedThread<ToThread, FromThread> | null = null
  /** The member ID of a sink task's consumer, or null if it is not in a group. */
  #member: string | null = null

  constructor(task: IsolatedTask, modules: readonly string[]) {
    this.#task = task
    this.#modules = modules
  }

  async run(): Promise<void> {
    const { lifecycle } = this.#task
    if (lifecycle.isStopping) return
    lifecycle.onChange(() => {
      this.#post({ kind: 'target', target: lifecycle.isPaused ? 'PAUSED' : 'STARTED' })
      if (lifecycle.isStopping) this.#post({ kind: 'stop' })
    })
    lifecycle.cancelSignal.addEventListener('abort', () => void this.#thread?.terminate())
    try {
      await new Promise<void>((resolve, reject) => this.#start(resolve, reject))
    } finally {
      await this.#thread?.terminate()
      this.#thread = null
      if (this.#member !== null) await this.#task.removeMember(this.#member)
    }
  }

  onWorkerKill(): void {
    void this.#thread?.terminate()
  }

  #start(resolve: () => void, reject: (error: Error) => void): void {
    const { clock, worker } = this.#task
    this.#thread = new WatchedThread({
      entry: 'task-thread',
      data: this.#data(),
      clock,
      blockTimeoutMs: worker.config.long(BLOCK_TIMEOUT_SETTING),
      onLost: reject,
      onMessage: (message) => {
        if (message.kind !== 'exit') this.#onMessage(message)
        else if (message.error === null) resolve()
        else reject(deserializeError(message.error))
      },
    })
  }

  #onMessage(message: Exclude<FromThread, { readonly kind: 'exit' }>): void {
    const { onState, onTopicUsed, emit } = this.#task
    switch (message.kind) {
      case 'state':
        return onState(message.state)
      case 'topic':
        return onTopicUsed(message.topic)
      case 'event':
        return emit(message.event)
      case 'member':
        this.#member = message.member
        return
      case 'heartbeat':
        this.metrics = message.metrics
        return
      case 'request':
        return void this.#respond(message.number, message.request)
    }
  }

  async #respond(number: number, request: ThreadRequest): Promise<void> {
    try {
      this.#post({ kind: 'response', number, offsets: await this.#handle(request) })
    } catch (error) {
      this.#post({ kind: 'error', number, error: serializeError(error) })
    }
  }

  async #handle(request: ThreadRequest): Promise<readonly SourceOffset[]> {
    const { offsets, checks, id } = this.#task
    const { connector } = id
    if (request.operation === 'write') await offsets.write(request.offsets)
    else if (request.operation !== 'refresh') await checks?.[request.operation]()
    else {
      await offsets.refresh()
      return offsets.partitions(connector).map((partition) => ({
        connector,
        partition,
        offset: offsets.read(connector, partition),
      }))
    }
    return []
  }

  #post(message: ToThread): void {
    this.#thread?.post(message)
  }

  #data(): ThreadData {
    const { id, worker, connectorProperties, taskProperties, lifecycle, group, checks } = this.#task
    return {
      id,
      workerProperties: worker.properties,
      converterDefaults: worker.converterDefaults ?? {},
      classicConsumerDefaults: worker.classicConsumerDefaults,
      connectorProperties,
      taskProperties,
      secrets: this.#task.redactor.secrets,
      target: lifecycle.isPaused ? 'PAUSED' : 'STARTED',
      modules: this.#modules,
      isDistributed: group !== null,
      hasChecks: checks !== null,
    }
  }
}
