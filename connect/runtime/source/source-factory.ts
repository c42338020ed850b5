import { present } from '../../../src/base/assert.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import type { Metric } from '../../api/metric.ts'
import type { SourceConnectorPlugin, SourceTask } from '../../api/plugin-types.ts'
import { adminSettings, sourceProducerSettings } from '../../config/client-settings.ts'
import { copiesBytes, type ConnectorConfig } from '../../config/connector-config.ts'
import { AtLeastOnce } from './at-least-once.ts'
import type { ErrorOperator } from '../errors/error-operator.ts'
import { ExactlyOnce } from './exactly-once.ts'
import type { ConnectProducer } from '../kafka-clients.ts'
import { SourceTaskMetrics } from '../metrics/task-metrics.ts'
import type { SourceDelivery } from './source-delivery.ts'
import { MAX_COPIED_RECORDS } from './send-window.ts'
import { SourceOutput } from './source-output.ts'
import { RunningSourceTask } from './source-task.ts'
import {
  createErrorOperator,
  samplingOf,
  warnAboutUnknownSettings,
  type TaskSpec,
  type TaskFactoryOptions,
} from '../task-setup.ts'
import type { CreatedTask, TaskOptions } from '../task-options.ts'
import { creationGroups, TopicCreator } from './topic-creation.ts'
import {
  ConnectorBoundary,
  IntervalBoundary,
  pollBoundary,
  type TransactionBoundary,
} from './transaction-boundary.ts'
import { selectOffsetStorage, type OffsetStorage } from '../offsets/offset-storage.ts'
import type { GroupOffsets } from '../../store/offset-store.ts'

const DEFAULT_BUFFER_BYTES = 33_554_432

interface DeliveryContext {
  readonly shared: TaskFactoryOptions
  readonly spec: TaskSpec
  readonly options: Omit<TaskOptions, 'deadLetters'>
  readonly task: SourceTask
  readonly producer: ConnectProducer
  readonly output: SourceOutput
  readonly storage: OffsetStorage
  readonly operator: ErrorOperator
  readonly metrics: SourceTaskMetrics
}

export function createSourceTask(
  shared: TaskFactoryOptions,
  spec: TaskSpec,
  plugin: SourceConnectorPlugin,
  options: Omit<TaskOptions, 'deadLetters'>,
): CreatedTask {
  const { worker, clients, clock, group = null, offsets } = shared
  const { config, id, lifecycle } = spec
  const isExactlyOnce = group?.isExactlyOnce ?? false
  if (config.config.string('exactly.once.support').toLowerCase() === 'required' && !isExactlyOnce) {
    throw new ConfigError('This worker does not have exactly-once source support enabled.')
  }
  const transactionalId = isExactlyOnce ? transactionalIdOf(group, config.name, id.task) : null
  const settings = sourceProducerSettings(worker, config, id.task, transactionalId)
  const producer = clients.producer(settings, (message) =>
    options.log.emit('warning', 'warn', message),
  )
  warnAboutUnknownSettings(options.log, 'producer', producer.unknownProperties)
  const metrics = new SourceTaskMetrics({ id, clock, sampling: samplingOf(worker) })
  const output = new SourceOutput({
    producer,
    windowBytes: Number(settings['buffer.memory'] ?? DEFAULT_BUFFER_BYTES) / 2,
    windowRecords: copiesBytes(config) ? MAX_COPIED_RECORDS : undefined,
    // A transactional batch is sent completely, even if the task is stopping.
    signal: isExactlyOnce ? lifecycle.cancelSignal : lifecycle.signal,
    onTopicUsed: options.onTopicUsed,
  })
  const operator = createErrorOperator(options, metrics, [])
  const task = shared.plugins.instances.track(plugin.createTask())
  const { log } = options
  const storage = selectOffsetStorage(
    { worker, group, shared: offsets },
    config,
    log,
    !isExactlyOnce,
  )
  const context = {
    shared,
    spec,
    options,
    task,
    producer,
    output,
    storage,
    operator,
    metrics,
  }
  const running = new RunningSourceTask({
    ...options,
    deadLetters: null,
    ports: clients.ports,
    task,
    offsets: storage.offsets,
    output,
    delivery: isExactlyOnce ? exactlyOnce(context) : atLeastOnce(context),
    operator,
    metrics,
    topics: topicCreator(shared, spec, options),
  })
  const all = (): readonly Metric[] => [...metrics.all(), ...(task.metrics?.() ?? [])]
  return { running, metrics: { enter: (state) => metrics.enter(state), all } }
}

/** Builds a task's transactional ID, in the same format as a Java worker. */
export function transactionalIdOf(
  group: GroupOffsets | null,
  connector: string,
  task: number,
): string {
  return `${present(group, 'the worker group').id}-${connector}-${task}`
}

function atLeastOnce(context: DeliveryContext): SourceDelivery {
  const { options, spec, task, output, storage, operator, metrics } = context
  const { className, clock, log, commitIntervalMs, commitTimeoutMs } = options
  return new AtLeastOnce({
    connector: spec.id.connector,
    className,
    task,
    output,
    offsets: storage.offsets,
    operator,
    metrics,
    clock,
    log,
    commitIntervalMs,
    commitTimeoutMs,
  })
}

function exactlyOnce(context: DeliveryContext): SourceDelivery {
  const { shared, options, spec, task, producer, output, storage, metrics } = context
  const { clock, log, commitIntervalMs, commitTimeoutMs, lifecycle } = options
  const boundary = boundaryOf(spec.config, options, commitIntervalMs)
  return new ExactlyOnce({
    id: spec.id,
    task,
    producer,
    output,
    offsetsTopic: present(storage.topic, 'the offsets topic'),
    records: (offsets) => storage.offsets.records(offsets),
    copy: storage.isOwn ? shared.offsets : null,
    boundary,
    transactions: boundary instanceof ConnectorBoundary ? boundary : null,
    checks: spec.checks,
    lifecycle,
    metrics,
    clock,
    log,
    abortTimeoutMs: commitTimeoutMs,
  })
}

function boundaryOf(
  { config }: ConnectorConfig,
  { clock }: Pick<TaskOptions, 'clock'>,
  commitIntervalMs: number,
): TransactionBoundary {
  const kind = config.string('transaction.boundary')
  if (kind === 'connector') return new ConnectorBoundary()
  if (kind === 'poll') return pollBoundary
  const intervalMs = config.nullableNumber('transaction.boundary.interval.ms') ?? commitIntervalMs
  return new IntervalBoundary(clock, intervalMs)
}

function topicCreator(
  { worker, clients }: TaskFactoryOptions,
  { config, id, lifecycle }: TaskSpec,
  { clock, log }: Pick<TaskOptions, 'clock' | 'log'>,
): TopicCreator | null {
  if (!worker.config.boolean('topic.creation.enable')) return null
  const groups = creationGroups(config.properties)
  if (groups === null) return null
  const clientId = `connector-adminclient-${config.name}-${id.task}`
  const admin = clients.admin(adminSettings(worker, config, clientId))
  return new TopicCreator({ groups, admin, clock, log, lifecycle })
}
