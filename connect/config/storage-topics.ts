import { withPrefix } from '../../src/base/with-prefix.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { WorkerConfig } from './worker-config.ts'

/** The topics a worker group keeps its state in; what follows `config.storage.` and so on is for the topic. */
export type StorageTopic = 'config' | 'offset' | 'status'

const OWN_STORAGE_SETTINGS = new Set([
  'topic',
  'partitions',
  'replication.factor',
  'cleanup.policy',
])

/** Settings for the topic itself; it is compacted whatever they say. */
export function storageTopicConfigs(worker: WorkerConfig, topic: StorageTopic): Properties {
  const given = Object.entries(withPrefix(worker.properties, `${topic}.storage.`))
  return Object.fromEntries(given.filter(([name]) => !OWN_STORAGE_SETTINGS.has(name)))
}
