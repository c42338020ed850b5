import { clientConfigDefs, type Properties } from '../../src/client/index.ts'

const INT_MAX = '2147483647'
/** These settings apply to the worker group. Consumers of internal topics use no group. */
const GROUP_SETTINGS = new Set([
  'group.id',
  'group.instance.id',
  'group.protocol',
  'session.timeout.ms',
  'heartbeat.interval.ms',
  'max.poll.interval.ms',
])

/** Inherits unprefixed worker settings. The client ID is `{group.id}-{client.id}-{purpose}`. */
export function internalClientSettings(
  kind: 'admin' | 'producer' | 'consumer',
  worker: Properties,
  purpose: string,
): Properties {
  const inherited = [...clientConfigDefs[kind].keys.keys()].flatMap((name) => {
    const value = worker[name]
    return value === undefined || GROUP_SETTINGS.has(name) ? [] : [[name, value] as const]
  })
  return { ...Object.fromEntries(inherited), 'client.id': internalClientId(worker, purpose) }
}

/** The producer retries indefinitely and preserves ordering. */
export function internalProducerSettings(worker: Properties, purpose: string): Properties {
  return {
    ...internalClientSettings('producer', worker, purpose),
    'linger.ms': '0',
    acks: 'all',
    'enable.idempotence': 'false',
    'max.in.flight.requests.per.connection': '1',
    'delivery.timeout.ms': INT_MAX,
  }
}

export function internalConsumerSettings(
  worker: Properties,
  purpose: string,
  isolation: 'read_committed' | 'read_uncommitted',
): Properties {
  return {
    ...internalClientSettings('consumer', worker, purpose),
    'enable.auto.commit': 'false',
    'auto.offset.reset': 'earliest',
    'isolation.level': isolation,
    'allow.auto.create.topics': 'false',
    'exclude.internal.topics': 'false',
  }
}

function internalClientId(worker: Properties, purpose: string): string {
  const parts = [worker['group.id'] ?? '', worker['client.id'] ?? '', purpose]
  return parts.filter((part) => part !== '').join('-')
}
