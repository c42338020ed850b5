import { addPrefix } from '../../../../src/base/with-prefix.ts'
import type { Properties } from '../../../../connect/index.ts'
import type { Address } from '../../../../src/ports/network.ts'
import type { ConnectGroupPlan } from '../../plan/workload-plan.ts'
import { bootstrapServers } from '../client-link.ts'

export const STRING_CONVERTER = 'org.apache.kafka.connect.storage.StringConverter'
const MAX_REPLICAS = 3
/** Timeouts and backoffs are short because chaos runs are short. */
export const CLIENT_SETTINGS: Properties = {
  'request.timeout.ms': '2000',
  'retry.backoff.ms': '50',
  'retry.backoff.max.ms': '400',
  'reconnect.backoff.ms': '50',
  'reconnect.backoff.max.ms': '400',
  'metadata.max.age.ms': '5000',
}
/** A batch must fit in the smallest segment size, 1 KiB. */
export const PRODUCER_SETTINGS: Properties = { ...CLIENT_SETTINGS, 'batch.size': '512' }
export const CONSUMER_SETTINGS: Properties = {
  ...CLIENT_SETTINGS,
  'session.timeout.ms': '6000',
  'heartbeat.interval.ms': '1000',
  'auto.offset.reset': 'earliest',
}

export function connectGroupSettings(
  { name, exactlyOnce, delayMs }: Pick<ConnectGroupPlan, 'name' | 'exactlyOnce' | 'delayMs'>,
  clientId: string,
  bootstrap: readonly Address[],
): Properties {
  const replicas = Math.min(MAX_REPLICAS, bootstrap.length)
  return {
    'bootstrap.servers': bootstrapServers(bootstrap),
    'client.id': clientId,
    'group.id': name,
    'key.converter': STRING_CONVERTER,
    'value.converter': STRING_CONVERTER,
    ...CLIENT_SETTINGS,
    'session.timeout.ms': '3000',
    'heartbeat.interval.ms': '500',
    'rebalance.timeout.ms': '5000',
    'scheduled.rebalance.max.delay.ms': String(delayMs),
    'worker.sync.timeout.ms': '2000',
    'task.shutdown.graceful.timeout.ms': '2000',
    'offset.flush.interval.ms': '500',
    'offset.flush.timeout.ms': '2000',
    'exactly.once.source.support': exactlyOnce ? 'enabled' : 'disabled',
    ...internalTopic('config.storage', name, replicas),
    ...internalTopic('offset.storage', name, replicas),
    ...internalTopic('status.storage', name, replicas),
    'offset.storage.partitions': '2',
    'status.storage.partitions': '1',
    ...addPrefix('producer.', PRODUCER_SETTINGS),
    ...addPrefix('consumer.', {
      ...CONSUMER_SETTINGS,
      ...(exactlyOnce && { 'isolation.level': 'read_committed' }),
    }),
    ...addPrefix('admin.', CLIENT_SETTINGS),
  }
}

/** Requires two in-sync replicas where possible, so that losing one broker loses no writes. */
function internalTopic(prefix: string, group: string, replicas: number): Properties {
  return {
    [`${prefix}.topic`]: `${group}-${prefix.slice(0, prefix.indexOf('.'))}`,
    [`${prefix}.replication.factor`]: String(replicas),
    [`${prefix}.min.insync.replicas`]: String(Math.min(2, replicas)),
  }
}
