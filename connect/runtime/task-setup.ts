import type { Clock } from '../../src/ports/clock.ts'
import type { Random } from '../../src/ports/random.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { ConnectorConfig } from '../config/connector-config.ts'
import type { WorkerConfig } from '../config/worker-config.ts'
import type { Plugins } from '../plugins/plugins.ts'
import { taskName, type TaskId } from '../common/task-id.ts'
import type { WorkerEventListener, WorkerLogger } from '../common/worker-event.ts'
import { ErrorOperator } from './errors/error-operator.ts'
import { ErrorLog, type ErrorReporter } from './errors/error-reporter.ts'
import type { ExactlyOnceChecks } from './source/exactly-once.ts'
import type { TraceOf } from './errors/failure-trace.ts'
import type { KafkaClients } from './kafka-clients.ts'
import type { Sampling } from './metrics/sampled-stat.ts'
import type { TaskMetrics } from './metrics/task-metrics.ts'
import type { GroupOffsets, OffsetStore } from '../store/offset-store.ts'
import type { PluginIsolation } from './plugin-isolation.ts'
import type { TaskLifecycle } from './task-lifecycle.ts'
import type { TaskOptions } from './task-options.ts'
import type { Redactor } from '../../src/base/redaction.ts'

/** The dependencies that all tasks of a worker share. */
export interface TaskFactoryOptions {
  readonly worker: WorkerConfig
  readonly plugins: Plugins
  readonly clients: KafkaClients
  readonly offsets: OffsetStore
  readonly clock: Clock
  readonly random: Random
  readonly emit: WorkerEventListener
  readonly traceOf: TraceOf
  /** Collects the secrets of the configs, to keep them out of events, traces and errors. */
  readonly redactor: Redactor
  /** Set only in distributed mode. */
  readonly group?: GroupOffsets
  /** Implements `task.isolation=thread`. If omitted, that value is rejected. */
  readonly isolation?: PluginIsolation
}

export interface TaskSpec {
  readonly id: TaskId
  readonly config: ConnectorConfig
  readonly properties: Properties
  readonly lifecycle: TaskLifecycle
  readonly checks: ExactlyOnceChecks | null
  readonly onState: TaskOptions['onState']
  readonly onTopicUsed: TaskOptions['onTopicUsed']
}

export function samplingOf({ config }: WorkerConfig): Sampling {
  return {
    windowMs: config.long('metrics.sample.window.ms'),
    samples: config.int('metrics.num.samples'),
  }
}

/** Creates an operator that reports to `others`, and to the log if `errors.log.enable` is set. */
export function createErrorOperator(
  options: Omit<TaskOptions, 'deadLetters'>,
  metrics: TaskMetrics,
  others: readonly ErrorReporter[],
): ErrorOperator {
  const { errors, clock, random, log, id, lifecycle } = options
  const { isLogged, logsMessages: showsRecords } = errors
  const errorLog = new ErrorLog({ log, metrics, task: taskName(id), showsRecords })
  return new ErrorOperator({
    settings: errors,
    clock,
    random,
    signal: lifecycle.signal,
    metrics,
    reporters: [...(isLogged ? [errorLog] : []), ...others],
  })
}

export function warnAboutUnknownSettings(
  log: WorkerLogger,
  kind: string,
  names: readonly { readonly name: string; readonly nearest: string | null }[],
): void {
  for (const { name, nearest } of names) {
    const near = nearest === null ? '' : ` (did you mean "${nearest}"?)`
    log.emit('setting.unknown', 'warn', `unknown ${kind} setting "${name}"${near}`)
  }
}
