import { withPrefix } from '../../src/base/with-prefix.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import type { Properties } from '../api/plugin-types.ts'
import { copiesBytes, type ConnectorConfig } from './connector-config.ts'
import { forbiddenByPolicy, overridePolicy } from './override-policy.ts'
import { pluginMode, type WorkerConfig } from './worker-config.ts'

const INT_MAX = '2147483647'
const LONG_MAX = '9223372036854775807'
/** MirrorMaker reads up to 1 MiB of a partition at once, and Kafka's 16 KiB would slow it down. */
const MIRROR_BATCH_BYTES = '131072'
/** Connect's clients always handle raw bytes, so these settings are ignored. */
const SERDE_SETTINGS = new Set([
  'key.serializer',
  'value.serializer',
  'key.deserializer',
  'value.deserializer',
])
const OVERRIDES = ['producer.override.', 'consumer.override.', 'admin.override.']

/**
 * By default the producer retries indefinitely and preserves order. Unlike Kafka's worker, it
 * leaves `enable.idempotence` on, so a leader failure causes no duplicates and several requests can
 * be in flight. Strict mode has Kafka's default. Without idempotence, only one request is in flight.
 */
function producerSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  clientId: string,
): Properties {
  const configured = {
    ...(pluginMode(worker).strict && { 'enable.idempotence': 'false' }),
    ...withPrefix(worker.properties, 'producer.'),
    ...overrides(worker, connector, 'producer.override.'),
  }
  return withoutSerdes({
    'bootstrap.servers': bootstrapOf(worker),
    'client.id': clientId,
    acks: 'all',
    ...(isIdempotent(configured) ? {} : { 'max.in.flight.requests.per.connection': '1' }),
    'delivery.timeout.ms': INT_MAX,
    'max.block.ms': LONG_MAX,
    ...(copiesBytes(connector) && { 'batch.size': MIRROR_BATCH_BYTES }),
    ...configured,
  })
}

/** Any `acks` other than `all` also disables idempotence. */
function isIdempotent({
  acks = 'all',
  'enable.idempotence': wanted = 'true',
}: Properties): boolean {
  return wanted.toLowerCase() === 'true' && (acks === 'all' || acks === '-1')
}

/** `transactionalId` is null unless the source is exactly-once. */
export function sourceProducerSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  task: number,
  transactionalId: string | null,
): Properties {
  const clientId = `connector-producer-${connector.name}-${task}`
  const settings = producerSettings(worker, connector, clientId)
  if (transactionalId === null) return settings
  return { ...settings, 'enable.idempotence': 'true', 'transactional.id': transactionalId }
}

export function deadLetterProducerSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  task: number,
): Properties {
  return producerSettings(worker, connector, `connector-dlq-producer-${connector.name}-${task}`)
}

/** For offsets altered through the REST API or written to a connector's own offsets topic. */
export function offsetProducerSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
): Properties {
  return producerSettings(worker, connector, `connector-offset-producer-${connector.name}`)
}

/** Auto-commit is off, because the sink task decides which offsets to commit. */
export function consumerSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  task: number | null,
): Properties {
  const suffix = task === null ? '' : `-${task}`
  const settings = withoutSerdes({
    'bootstrap.servers': bootstrapOf(worker),
    'client.id': `connector-consumer-${connector.name}${suffix}`,
    'group.id': `connect-${connector.name}`,
    'enable.auto.commit': 'false',
    'auto.offset.reset': 'earliest',
    ...withPrefix(worker.properties, 'consumer.'),
    ...overrides(worker, connector, 'consumer.override.'),
  })
  const isClassic = settings['group.protocol']?.trim().toLowerCase() !== 'consumer'
  return isClassic ? { ...worker.classicConsumerDefaults, ...settings } : settings
}

/** A connector's admin client also inherits the worker's unprefixed client settings. */
export function adminSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  clientId: string,
): Properties {
  return {
    ...unprefixed(worker),
    'client.id': clientId,
    ...withPrefix(worker.properties, 'admin.'),
    ...overrides(worker, connector, 'admin.override.'),
  }
}

export function workerAdminSettings(worker: WorkerConfig): Properties {
  return { 'client.id': 'connect-standalone', ...unprefixed(worker) }
}

function unprefixed(worker: WorkerConfig): Properties {
  const names = [...clientConfigDefs.admin.keys.keys()]
  const configured = names.flatMap((name) => {
    const value = worker.properties[name]
    return value === undefined ? [] : [[name, value] as const]
  })
  return Object.fromEntries(configured)
}

/** Throws `ConfigError` if the worker's policy forbids one of the connector's client overrides. */
export function checkOverrides(worker: WorkerConfig, connector: ConnectorConfig): void {
  for (const prefix of OVERRIDES) overrides(worker, connector, prefix)
}

function overrides(worker: WorkerConfig, connector: ConnectorConfig, prefix: string): Properties {
  const configured = withPrefix(connector.properties, prefix)
  const policy = overridePolicy(worker)
  const forbidden = Object.keys(configured).find((name) => !policy.allows(name))
  if (forbidden === undefined) return configured
  const reason = forbiddenByPolicy(policy, forbidden)
  throw new ConfigError(`connector "${connector.name}": ${prefix}${forbidden}: ${reason}`)
}

function bootstrapOf(worker: WorkerConfig): string {
  return worker.config.list('bootstrap.servers').join(',')
}

function withoutSerdes(properties: Properties): Properties {
  return Object.fromEntries(
    Object.entries(properties).filter(([name]) => !SERDE_SETTINGS.has(name)),
  )
}
