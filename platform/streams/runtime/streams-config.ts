import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { ConfigError } from '../../../src/base/errors.ts'
import { BY_DURATION } from '../../../src/base/offset-reset.ts'
import { checkIntegerOption, checkOptionNames } from '../../../src/base/option-checks.ts'
import { withPrefix } from '../../../src/base/with-prefix.ts'
import { parseClientConfig, type Properties } from '../../../src/client/client-config.ts'
import { parseAddresses } from '../../../src/client/client-ports.ts'
import { checkName } from '../topology/topology-graph.ts'
import { parseApplicationServer } from './store-locator.ts'
import type { KafkaStreamsOptions } from './streams-options.ts'
import {
  checkPropertyNames,
  clientProperties,
  TOPIC_PREFIX,
  type ClientPrefix,
} from './streams-properties.ts'

/** Java's names for each option. */
const PROPERTIES_OF_OPTIONS = {
  applicationId: ['application.id'],
  bootstrapServers: ['bootstrap.servers'],
  processingGuarantee: ['processing.guarantee'],
  commitIntervalMs: ['commit.interval.ms'],
  cacheMaxBytes: ['statestore.cache.max.bytes', 'cache.max.bytes.buffering'],
  stateDir: ['state.dir'],
  replicationFactor: ['replication.factor'],
  maxTaskIdleMs: ['max.task.idle.ms'],
  clientId: ['client.id'],
  applicationServer: ['application.server'],
  deadLetterQueueTopic: ['errors.dead.letter.queue.topic.name'],
} as const
/** The default and the minimum of each Streams config that has no option. */
const INTEGER_PROPERTIES = {
  'buffered.records.per.partition': [1000, 1],
  'repartition.purge.interval.ms': [30_000, 0],
  'state.cleanup.delay.ms': [600_000, 0],
  'windowstore.changelog.additional.retention.ms': [86_400_000, 0],
} as const
const FUNCTION_OPTIONS = [
  'timestampExtractor',
  'deserializationExceptionHandler',
  'processingExceptionHandler',
  'productionExceptionHandler',
] as const
const MAX_REPLICATION_FACTOR = 32_767
const MAX_HEARTBEAT_INTERVAL_MS = 1000

type SettingName = keyof typeof PROPERTIES_OF_OPTIONS

/** The validated options and properties of an instance. */
export class StreamsConfig {
  readonly options: KafkaStreamsOptions
  readonly applicationId: string
  readonly bootstrapServers: string
  readonly isExactlyOnce: boolean
  readonly commitIntervalMs: number
  readonly cacheMaxBytes: number
  /** `<stateDir>/<applicationId>`. */
  readonly applicationDir: string
  readonly isStateDirSet: boolean
  readonly replicationFactor: number
  readonly maxTaskIdleMs: number
  readonly topicConfigs: Properties
  readonly applicationServer: string | undefined
  readonly deadLetterQueueTopic: string | undefined
  readonly #clientId: string
  readonly #properties: Properties

  /** Throws `ConfigError`. */
  constructor(options: KafkaStreamsOptions) {
    checkOptions(options)
    this.options = options
    this.#properties = stringProperties(options.properties ?? {})
    checkPropertyNames(this.#properties, [
      ...Object.values(PROPERTIES_OF_OPTIONS).flat(),
      ...Object.keys(INTEGER_PROPERTIES),
    ])
    this.applicationId = this.#text('applicationId')
    this.bootstrapServers = this.#text('bootstrapServers')
    parseAddresses(this.bootstrapServers.split(','))
    const guarantee = this.#text('processingGuarantee', 'at_least_once')
    this.isExactlyOnce = guarantee === 'exactly_once_v2'
    if (!this.isExactlyOnce && guarantee !== 'at_least_once') {
      throw new ConfigError(
        `Option "processingGuarantee" must be "at_least_once" or "exactly_once_v2", not "${guarantee}"`,
      )
    }
    this.commitIntervalMs = this.#integer('commitIntervalMs', this.isExactlyOnce ? 100 : 30_000, 0)
    this.cacheMaxBytes = this.#integer('cacheMaxBytes', 10 * 1024 * 1024, 0)
    const stateDir = this.#text('stateDir', '')
    this.isStateDirSet = stateDir !== ''
    this.applicationDir = resolve(
      stateDir || join(tmpdir(), 'kafkette-streams'),
      this.applicationId,
    )
    this.replicationFactor = this.#integer('replicationFactor', -1, -1)
    if (this.replicationFactor !== -1) {
      checkIntegerOption('replicationFactor', this.replicationFactor, 1, MAX_REPLICATION_FACTOR)
    }
    this.maxTaskIdleMs = this.#integer('maxTaskIdleMs', 0, -1)
    this.#clientId = this.#text('clientId', '')
    this.applicationServer = this.#text('applicationServer', '') || undefined
    if (this.applicationServer !== undefined) parseApplicationServer(this.applicationServer)
    const topic = this.#text('deadLetterQueueTopic', '')
    if (topic !== '') checkName('dead letter queue topic', topic.trim())
    this.deadLetterQueueTopic = topic.trim() || undefined
    this.topicConfigs = withPrefix(this.#properties, TOPIC_PREFIX)
    for (const name of Object.keys(INTEGER_PROPERTIES)) {
      this.integer(name as keyof typeof INTEGER_PROPERTIES)
    }
    this.#checkClients()
  }

  /** Applies only with `exactly_once_v2`. */
  get transactionTimeoutMs(): number {
    return parseClientConfig('producer', this.client('producer.', '')).config.int(
      'transaction.timeout.ms',
    )
  }

  integer(name: keyof typeof INTEGER_PROPERTIES): number {
    const [fallback, min] = INTEGER_PROPERTIES[name]
    const text = this.#properties[name]
    return text === undefined ? fallback : parseAtLeast(name, text, min)
  }

  /** The complete properties of one of the instance's clients. */
  client(prefix: ClientPrefix, processId: string): Properties {
    const own = clientProperties(this.#properties, prefix)
    const clientId = this.#clientId || `${this.applicationId}-${processId}`
    const common = {
      'bootstrap.servers': this.bootstrapServers,
      'client.id': `${clientId}-${prefix.replace('main.', '').slice(0, -1).replace('.', '-')}`,
      // A first start waits for new topics and coordinators. The backoff still grows to a second.
      'retry.backoff.ms': '20',
    }
    if (prefix === 'admin.') return { ...common, ...own }
    if (prefix === 'producer.') {
      const transactional = this.isExactlyOnce && {
        'transactional.id': `${this.applicationId}-${processId}-1`,
        'transaction.timeout.ms': '10000',
      }
      return { ...common, 'batch.size': '262144', ...transactional, ...own }
    }
    const thirdMs = Math.floor(Number(own['session.timeout.ms']) / 3) || Infinity
    // Another instance, or an earlier run, may have written a changelog in transactions.
    const isCommitted = this.isExactlyOnce || prefix === 'restore.consumer.'
    return {
      ...common,
      'auto.offset.reset': 'earliest',
      'max.poll.records': '1000',
      'heartbeat.interval.ms': String(Math.min(MAX_HEARTBEAT_INTERVAL_MS, thirdMs)),
      ...own,
      ...(isCommitted && { 'isolation.level': 'read_committed' }),
    }
  }

  #checkClients(): void {
    parseClientConfig('admin', this.client('admin.', ''))
    const timeoutMs = this.transactionTimeoutMs
    for (const prefix of ['main.consumer.', 'restore.consumer.', 'global.consumer.'] as const) {
      const { config } = parseClientConfig('consumer', this.client(prefix, ''))
      if (BY_DURATION.test(config.string('auto.offset.reset'))) {
        throw new ConfigError('auto.offset.reset must be earliest, latest or none in Kafka Streams')
      }

      const isolation = clientProperties(this.#properties, prefix)['isolation.level']
      if (this.isExactlyOnce && isolation !== undefined && isolation !== 'read_committed') {
        throw new ConfigError(
          `exactly_once_v2 requires isolation.level "read_committed", not "${isolation}"`,
        )
      }
    }
    if (this.isExactlyOnce && this.commitIntervalMs >= timeoutMs) {
      throw new ConfigError(
        `commitIntervalMs (${this.commitIntervalMs}) must be less than transaction.timeout.ms (${timeoutMs}), or every transaction would time out`,
      )
    }
  }

  /** The property that sets an option. Throws if it contradicts the option. */
  #property(option: SettingName): readonly [name: string, text: string] | null {
    const given = this.options[option]
    for (const name of PROPERTIES_OF_OPTIONS[option]) {
      const text = this.#properties[name]
      if (text === undefined) continue
      if (given === undefined || String(given) === text) return [name, text]
      throw new ConfigError(
        `Option "${option}" is ${String(given)}, but property "${name}" is ${text}; set only one`,
      )
    }
    return null
  }

  #text(option: SettingName, fallback?: string): string {
    const given: unknown = this.#property(option)?.[1] ?? this.options[option]
    if (given === undefined && fallback !== undefined) return fallback
    const text = option === 'bootstrapServers' && Array.isArray(given) ? given.join(',') : given
    if (typeof text === 'string' && text !== '') return text
    throw new ConfigError(
      `Option "${option}" must be a non-empty string, not ${JSON.stringify(given)}`,
    )
  }

  #integer(option: SettingName, fallback: number, min: number): number {
    const property = this.#property(option)
    if (property !== null) return parseAtLeast(...property, min)
    const given = (this.options[option] ?? fallback) as number
    return checkIntegerOption(option, given, min, Number.MAX_SAFE_INTEGER)
  }
}

function checkOptions(options: KafkaStreamsOptions): void {
  if (typeof options !== 'object' || options === null) {
    throw new ConfigError('KafkaStreams needs options with applicationId and bootstrapServers')
  }
  const known = [...Object.keys(PROPERTIES_OF_OPTIONS), ...FUNCTION_OPTIONS, 'properties', 'logger']
  checkOptionNames('of KafkaStreams', options, known)
  for (const name of FUNCTION_OPTIONS) {
    const type = typeof options[name]
    if (type === 'function' || type === 'undefined') continue
    throw new ConfigError(`Option "${name}" must be a function, not a value of type ${type}`)
  }
  const { logger } = options
  if (logger === undefined) return
  if (typeof logger?.warn !== 'function' || typeof logger.error !== 'function') {
    throw new ConfigError('Option "logger" must have the methods warn() and error()')
  }
}

function stringProperties(properties: NonNullable<KafkaStreamsOptions['properties']>): Properties {
  const entries = Object.entries(properties).map(([name, value]) => {
    if (['string', 'number', 'boolean'].includes(typeof value)) return [name, String(value)]
    throw new ConfigError(
      `Property "${name}" must be a string, a number or a boolean, not a value of type ${typeof value}`,
    )
  })
  return Object.fromEntries(entries) as Properties
}

function parseAtLeast(name: string, text: string, min: number): number {
  const value = /^-?\d+$/.test(text.trim()) ? Number(text) : NaN
  if (value >= min) return value
  throw new ConfigError(`Property "${name}" must be an integer of at least ${min}, not "${text}"`)
}
