import type { Clock } from '../../src/ports/clock.ts'
import type { Random } from '../../src/ports/random.ts'
import type {
  AsyncConverter,
  HeaderConverter,
  PluginContext,
  Properties,
  Transform,
} from '../api/plugin-types.ts'
import type { TaskId } from '../common/task-id.ts'
import type { WorkerLogger } from '../common/worker-event.ts'
import type { DeadLetterQueue } from './errors/dead-letter-queue.ts'
import type { TaskLifecycle } from './task-lifecycle.ts'
import type { ErrorSettings } from '../config/connector-config.ts'
import type { RunState } from '../common/run-state.ts'
import type { Metric } from '../api/metric.ts'

export interface CreatedTask {
  readonly running: RunningTask
  readonly metrics: { enter(state: RunState): void; all(): readonly Metric[] }
}

/** A plugin instance with its Java class name, for error reports. */
export interface NamedPlugin<T> {
  readonly className: string
  readonly instance: T
}

export interface TaskOptions {
  readonly id: TaskId
  readonly className: string
  /** The task config, which is passed to `start`. */
  readonly properties: Properties
  readonly keyConverter: NamedPlugin<AsyncConverter>
  readonly valueConverter: NamedPlugin<AsyncConverter>
  readonly headerConverter: NamedPlugin<HeaderConverter>
  readonly transforms: readonly NamedPlugin<Transform>[]
  readonly errors: ErrorSettings
  readonly context: PluginContext
  /** Logs a `record.altered` warning, once for each message. */
  readonly reportLoss: (message: string) => void
  /** Set only for a sink with a dead letter queue. */
  readonly deadLetters: DeadLetterQueue | null
  /** `offset.flush.interval.ms` */
  readonly commitIntervalMs: number
  /** `offset.flush.timeout.ms` */
  readonly commitTimeoutMs: number
  readonly clock: Clock
  readonly random: Random
  readonly log: WorkerLogger
  readonly lifecycle: TaskLifecycle
  /** Called when the task starts, pauses or resumes. */
  readonly onState: (state: 'RUNNING' | 'PAUSED') => void
  /** Called, repeatedly, for each topic that the task reads or writes. */
  readonly onTopicUsed: (topic: string) => void
}

export interface RunningTask {
  /** Resolves when the task has shut down, and rejects if it failed. */
  run(): Promise<void>
  /** Releases what killing the worker's ports does not. */
  onWorkerKill?(): void
}
