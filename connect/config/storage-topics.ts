import { withPrefix } from '../../src/base/with-prefix.ts'
import type { Properties } from '../api/plugin-types.ts'

/** The internal topics of a distributed worker group. */
export type StorageTopic = 'config' | 'offset' | 'status'

const OWN_STORAGE_SETTINGS = new Set([
  'topic',
  'partitions',
  'replication.factor',
  'cleanup.policy',
])

/** Returns the topic configs under `TOPIC.storage.`. `cleanup.policy` cannot be overridden. */
export function storageTopicConfigs(worker: Properties, topic: StorageTopic): Properties {
  const entries = Object.entries(withPrefix(worker, `${topic}.storage.`))
  return Object.fromEntries(entries.filter(([name]) => !OWN_STORAGE_SETTINGS.has(name)))
}
