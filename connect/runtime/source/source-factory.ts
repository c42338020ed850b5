import { present } from '../../../src/base/assert.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import type { SourceConnectorPlugin, SourceTask } from '../../api/plugin-types.ts'
import { adminSettings, sourceProducerSettings } from '../../config/client-settings.ts'
import type { ConnectorConfig } from '../../config/connector-config.ts'
import { AtLeastOnce } from './at-least-once.ts'
import type { ErrorOperator } from '../errors/error-operator.ts'
import { ExactlyOnce } from './exactly-once.ts'
import type { ConnectProducer } from '../kafka-clients.ts'
import { SourceTaskMetrics } from '../metrics/task-metrics.ts'
import type { SourceDelivery } from './source-delivery.ts'
import { SourceOutput } from './source-output.ts'
import { RunningSourceTask } from './source-task.ts'
import {
  operatorOf,
  samplingOf,
  warnOfNames,
  type NewTask,
  type TaskFactoryOptions,
} from '../task-parts.ts'
import type { CreatedTask, TaskOptions } from '../task-options.ts'
import { creationGroups, TopicCreator } from './topic-creation.ts'
import {
  ConnectorBoundary,
  IntervalBoundary,
  pollBoundary,
  type TransactionBoundary,
} from './transaction-boundary.ts'
import { offsetPlace, type OffsetPlace } from '../offsets/offset-place.ts'
import type { GroupOffsets } from '../../store/offset-store.ts'

const DEFAULT_BUFFER_BYTES = 33_554_432

interface Pieces {
  readonly shared: TaskFactoryOptions
  readonly made: NewTask
  readonly options: Omit<TaskOptions, 'deadLetters'>
  readonly task: SourceTask
  readonly producer: ConnectProducer
  readonly output: SourceOutput
  readonly place: OffsetPlace
  readonly operator: ErrorOperator
  readonly metrics: SourceTaskMetrics
}

export function createSourceTask(
  shared: TaskFactoryOptions,
  made: NewTask,
  plugin: SourceConnectorPlugin,
  options: Omit<TaskOptions, 'deadLetters'>,
): CreatedTask {
  const { worker, clients, clock, group = null, offsets } = shared
  const { config, id, life } = made
  const isExactlyOnce = group?.isExactlyOnce ?? false
  if (config.config.string('exactly.once.support').toLowerCase() === 'required' && !isExactlyOnce) {
    throw new ConfigError('This worker does not have exactly-once source support enabled.')
  }
  const transactionalId = isExactlyOnce ? transactionalIdOf(group, config.name, id.task) : null
  const settings = sourceProducerSettings(worker, config, id.task, transactionalId)
  const producer = clients.producer(settings, (message) =>
    options.voice.tell('warning', 'warn', message),
  )
  warnOfNames(options.voice, 'producer', producer.unknownProperties)
  const metrics = new SourceTaskMetrics({ id, clock, sampling: samplingOf(worker) })
  const output = new SourceOutput({
    producer,
    windowBytes: Number(settings['buffer.memory'] ?? DEFAULT_BUFFER_BYTES) / 2,
    // A transactional batch is sent completely, even if the task is stopping.
    signal: isExactlyOnce ? life.cancelSignal : life.signal,
    onTopicUsed: options.onTopicUsed,
  })
  const operator = operatorOf(options, metrics, [])
  const task = plugin.createTask()
  const { voice } = options
  const place = offsetPlace({ worker, group, shared: offsets }, config, voice, !isExactlyOnce)
  const pieces = { shared, made, options, task, producer, output, place, operator, metrics }
  const running = new RunningSourceTask({
    ...options,
    deadLetters: null,
    task,
    offsets: place.offsets,
    output,
    delivery: isExactlyOnce ? exactlyOnce(pieces) : atLeastOnce(pieces),
    operator,
    metrics,
    topics: topicCreator(shared, made, options),
  })
  return { running, metrics }
}

/** Builds a task's transactional ID, in the same format as a Java worker. */
export function transactionalIdOf(
  group: GroupOffsets | null,
  connector: string,
  task: number,
): string {
  return `${present(group, 'the worker group').id}-${connector}-${task}`
}

function atLeastOnce(pieces: Pieces): SourceDelivery {
  const { options, made, task, output, place, operator, metrics } = pieces
  const { className, clock, voice, commitIntervalMs, commitTimeoutMs } = options
  return new AtLeastOnce({
    connector: made.id.connector,
    className,
    task,
    output,
    offsets: place.offsets,
    operator,
    metrics,
    clock,
    voice,
    commitIntervalMs,
    commitTimeoutMs,
  })
}

function exactlyOnce(pieces: Pieces): SourceDelivery {
  const { shared, options, made, task, producer, output, place, metrics } = pieces
  const { clock, voice, commitIntervalMs, commitTimeoutMs, life } = options
  const boundary = boundaryOf(made.config, options, commitIntervalMs)
  return new ExactlyOnce({
    id: made.id,
    task,
    producer,
    output,
    offsetsTopic: present(place.topic, 'the offsets topic'),
    records: (offsets) => place.offsets.records(offsets),
    copy: place.isOwn ? shared.offsets : null,
    boundary,
    transactions: boundary instanceof ConnectorBoundary ? boundary : null,
    checks: made.checks,
    life,
    metrics,
    clock,
    voice,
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
  { config, id, life }: NewTask,
  { clock, voice }: Pick<TaskOptions, 'clock' | 'voice'>,
): TopicCreator | null {
  if (!worker.config.boolean('topic.creation.enable')) return null
  const groups = creationGroups(config.properties)
  if (groups === null) return null
  const clientId = `connector-adminclient-${config.name}-${id.task}`
  const admin = clients.admin(adminSettings(worker, config, clientId))
  return new TopicCreator({ groups, admin, clock, voice, life })
}
