import type { Clock } from '../../src/ports/clock.ts'
import type { ConnectorConfig } from '../config/connector-config.ts'
import type { WorkerConfig } from '../config/worker-config.ts'
import type { Metric } from '../runtime/metrics/metric.ts'
import type {
  IsolatedTask,
  PluginIsolation,
  RunnableConnector,
} from '../runtime/plugin-isolation.ts'
import type { SourceOffset } from '../store/offset-records.ts'
import { ThreadConnector } from './thread-connector.ts'
import {
  errorOf,
  plainError,
  type FromThread,
  type ThreadData,
  type ToThread,
  type Wish,
} from './thread-messages.ts'
import { WatchedThread } from './watched-thread.ts'
import type { CreatedTask } from '../runtime/task-options.ts'

const SILENCE = 'task.shutdown.graceful.timeout.ms'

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
      running: { run: () => thread.run() },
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
    return new ThreadConnector(data, clock, config.long(SILENCE))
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
    const { life } = this.#task
    if (life.isStopping) return
    life.onChange(() => {
      this.#post({ kind: 'target', target: life.isPaused ? 'PAUSED' : 'STARTED' })
      if (life.isStopping) this.#post({ kind: 'stop' })
    })
    life.cancelSignal.addEventListener('abort', () => void this.#thread?.end())
    try {
      await new Promise<void>((resolve, reject) => this.#begin(resolve, reject))
    } finally {
      await this.#thread?.end()
      this.#thread = null
      if (this.#member !== null) await this.#task.removeMember(this.#member)
    }
  }

  #begin(resolve: () => void, reject: (error: Error) => void): void {
    const { clock, worker } = this.#task
    this.#thread = new WatchedThread({
      entry: 'task-thread',
      data: this.#data(),
      clock,
      silenceMs: worker.config.long(SILENCE),
      onLost: reject,
      onMessage: (message) => {
        if (message.kind !== 'over') this.#onMessage(message)
        else if (message.error === null) resolve()
        else reject(errorOf(message.error))
      },
    })
  }

  #onMessage(message: Exclude<FromThread, { readonly kind: 'over' }>): void {
    const { onState, onTopicUsed, tell } = this.#task
    switch (message.kind) {
      case 'state':
        return onState(message.state)
      case 'topic':
        return onTopicUsed(message.topic)
      case 'event':
        return tell(message.event)
      case 'member':
        this.#member = message.member
        return
      case 'alive':
        this.metrics = message.metrics
        return
      case 'wish':
        return void this.#answer(message.number, message.wish)
    }
  }

  async #answer(number: number, wish: Wish): Promise<void> {
    try {
      this.#post({ kind: 'answer', number, offsets: await this.#grant(wish) })
    } catch (error) {
      this.#post({ kind: 'refusal', number, error: plainError(error) })
    }
  }

  async #grant(wish: Wish): Promise<readonly SourceOffset[]> {
    const { offsets, checks, id } = this.#task
    const { connector } = id
    if (wish.what === 'write') await offsets.write(wish.offsets)
    else if (wish.what !== 'refresh') await checks?.[wish.what]()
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
    const { id, worker, connectorProperties, taskProperties, life, group, checks } = this.#task
    return {
      id,
      workerProperties: worker.properties,
      connectorProperties,
      taskProperties,
      target: life.isPaused ? 'PAUSED' : 'STARTED',
      modules: this.#modules,
      isDistributed: group !== null,
      hasChecks: checks !== null,
    }
  }
}
