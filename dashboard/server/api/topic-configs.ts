import type { ClusterAdmin } from '../../../fixture/base/cluster-admin.ts'
import type { ConfigRow } from '../../model/responses.ts'

/** Kafka's ConfigSource.DYNAMIC_TOPIC_CONFIG. */
const TOPIC_SOURCE = 1

const lastChanges = new WeakMap<ClusterAdmin, Promise<unknown>>()

/** Runs a cluster's config changes one at a time, so that none sees or undoes a temporary value. */
export function queueConfigChange(admin: ClusterAdmin, change: () => Promise<void>): Promise<void> {
  const result = Promise.resolve(lastChanges.get(admin)).then(change, change)
  lastChanges.set(admin, result)
  return result
}

export async function describeConfigs(
  admin: ClusterAdmin,
  topic: string,
): Promise<readonly ConfigRow[]> {
  const entries = await admin.configs.describe({ type: 'TOPIC', name: topic })

  return entries
    .map(({ name, value, source }) => ({ name, value, isOverride: source === TOPIC_SOURCE }))
    .sort((a, b) => a.name.localeCompare(b.name))
}

/** A null value removes the topic's override. */
export function alterConfig(
  admin: ClusterAdmin,
  topic: string,
  name: string,
  value: string | null,
): Promise<void> {
  const operation = value === null ? 'DELETE' : 'SET'
  return admin.configs.alter({ type: 'TOPIC', name: topic }, [{ name, operation, value }])
}
