import type { SinkConnectorPlugin } from '../../api/plugin-types.ts'
import {
  adminSettings,
  consumerSettings,
  deadLetterProducerSettings,
} from '../../config/client-settings.ts'
import { DeadLetterQueue } from '../errors/dead-letter-queue.ts'
import { SinkTaskMetrics } from '../metrics/task-metrics.ts'
import { RunningSinkTask } from './sink-task.ts'
import {
  createErrorOperator,
  samplingOf,
  warnAboutUnknownSettings,
  type TaskSpec,
  type TaskFactoryOptions,
} from '../task-setup.ts'
import type { CreatedTask, TaskOptions } from '../task-options.ts'

/** Kafka's worker also omits the task ID from this client ID. */
const DLQ_ADMIN_ID = 'connector-dlq-adminclient-'

export function createSinkTask(
  shared: TaskFactoryOptions,
  { config, id }: TaskSpec,
  plugin: SinkConnectorPlugin,
  options: Omit<TaskOptions, 'deadLetters'>,
): CreatedTask {
  const { worker, clients, clock } = shared
  const metrics = new SinkTaskMetrics({ id, clock, sampling: samplingOf(worker) })
  const deadLetters = deadLettersOf(shared, { config, id }, options, metrics)
  const consumer = clients.consumer(consumerSettings(worker, config, id.task))
  warnAboutUnknownSettings(options.log, 'consumer', consumer.unknownProperties)
  const running = new RunningSinkTask({
    ...options,
    deadLetters,
    task: shared.plugins.instances.track(plugin.createTask()),
    consumer,
    subscription: config.topicsPattern ?? config.topics,
    closeTimeoutMs: worker.config.long('task.shutdown.graceful.timeout.ms'),
    operator: createErrorOperator(options, metrics, deadLetters === null ? [] : [deadLetters]),
    metrics,
  })
  return { running, metrics }
}

function deadLettersOf(
  { worker, clients, traceOf, redactor }: TaskFactoryOptions,
  { config, id }: Pick<TaskSpec, 'config' | 'id'>,
  { log }: Pick<TaskOptions, 'log'>,
  metrics: SinkTaskMetrics,
): DeadLetterQueue | null {
  const prefix = 'errors.deadletterqueue.'
  const topic = config.config.string(`${prefix}topic.name`)
  if (topic === '') return null
  return new DeadLetterQueue({
    settings: {
      topic,
      replicationFactor: config.config.int(`${prefix}topic.replication.factor`),
      hasContextHeaders: config.config.boolean(`${prefix}context.headers.enable`),
    },
    id,
    producer: clients.producer(deadLetterProducerSettings(worker, config, id.task)),
    admin: () => clients.admin(adminSettings(worker, config, DLQ_ADMIN_ID)),
    traceOf,
    redactor,
    log,
    metrics,
  })
}
