import { withPrefix } from '../../src/base/with-prefix.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { ConnectorConfig } from './connector-config.ts'
import { forbiddenByPolicy, overridePolicy } from './override-policy.ts'
import type { WorkerConfig } from './worker-config.ts'

const INT_MAX = '2147483647'
const LONG_MAX = '9223372036854775807'
/** Java settings that say nothing to this client, because a Connect client always has bytes. */
const WITHOUT_MEANING = new Set([
  'key.serializer',
  'value.serializer',
  'key.deserializer',
  'value.deserializer',
])
const OVERRIDES = ['producer.override.', 'consumer.override.', 'admin.override.']

/**
 * A producer of connectors: nothing is given up, and order holds. Unlike in Kafka's worker, `enable.idempotence` is left at the
 * producer's default (true), so a leader that dies after it stored a batch makes no duplicates. That keeps the order of several
 * requests on their way too; without it there is one at a time.
 */
function producerSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  clientId: string,
): Properties {
  const given = {
    ...withPrefix(worker.properties, 'producer.'),
    ...overrides(worker, connector, 'producer.override.'),
  }
  return settled({
    'bootstrap.servers': bootstrapOf(worker),
    'client.id': clientId,
    acks: 'all',
    ...(isIdempotent(given) ? {} : { 'max.in.flight.requests.per.connection': '1' }),
    'delivery.timeout.ms': INT_MAX,
    'max.block.ms': LONG_MAX,
    ...given,
  })
}

/** Also `acks` may turn it off. */
function isIdempotent({
  acks = 'all',
  'enable.idempotence': wanted = 'true',
}: Properties): boolean {
  return wanted.toLowerCase() === 'true' && (acks === 'all' || acks === '-1')
}

/** For the records of a source task. `transactionalId`: of an exactly-once source, else null. */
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

/** For the records that a sink task could not use. */
export function deadLetterProducerSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  task: number,
): Properties {
  return producerSettings(worker, connector, `connector-dlq-producer-${connector.name}-${task}`)
}

/** For offsets that are changed through the REST API or go to a topic of the connector's own. */
export function offsetProducerSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
): Properties {
  return producerSettings(worker, connector, `connector-offset-producer-${connector.name}`)
}

/** A sink task's consumer, in the group `connect-<name>`. Offsets are committed by the task only. */
export function consumerSettings(
  worker: WorkerConfig,
  connector: ConnectorConfig,
  task: number | null,
): Properties {
  const suffix = task === null ? '' : `-${task}`
  return settled({
    'bootstrap.servers': bootstrapOf(worker),
    'client.id': `connector-consumer-${connector.name}${suffix}`,
    'group.id': `connect-${connector.name}`,
    'enable.auto.commit': 'false',
    'auto.offset.reset': 'earliest',
    ...withPrefix(worker.properties, 'consumer.'),
    ...overrides(worker, connector, 'consumer.override.'),
  })
}

/** A connector's admin client. The worker's settings without a prefix count for it too. */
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

/** The worker's own admin client: its settings without a prefix. */
export function workerAdminSettings(worker: WorkerConfig): Properties {
  return { 'client.id': 'connect-standalone', ...unprefixed(worker) }
}

function unprefixed(worker: WorkerConfig): Properties {
  const names = [...clientConfigDefs.admin.keys.keys()]
  const given = names.flatMap((name) => {
    const value = worker.properties[name]
    return value === undefined ? [] : [[name, value] as const]
  })
  return Object.fromEntries(given)
}

/** Throws `ConfigError` when the worker's policy does not let a connector change its clients so. */
export function checkOverrides(worker: WorkerConfig, connector: ConnectorConfig): void {
  for (const prefix of OVERRIDES) overrides(worker, connector, prefix)
}

function overrides(worker: WorkerConfig, connector: ConnectorConfig, prefix: string): Properties {
  const given = withPrefix(connector.properties, prefix)
  const policy = overridePolicy(worker)
  const refused = Object.keys(given).find((name) => !policy.allows(name))
  if (refused === undefined) return given
  const why = forbiddenByPolicy(policy, refused)
  throw new ConfigError(`connector "${connector.name}": ${prefix}${refused}: ${why}`)
}

function bootstrapOf(worker: WorkerConfig): string {
  return worker.config.list('bootstrap.servers').join(',')
}

function settled(properties: Properties): Properties {
  return Object.fromEntries(
    Object.entries(properties).filter(([name]) => !WITHOUT_MEANING.has(name)),
  )
}
