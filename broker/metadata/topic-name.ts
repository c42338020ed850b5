export { isLegalTopicName, validateTopicName } from '../../src/base/topic-name.ts'

export const OFFSETS_TOPIC = '__consumer_offsets'
export const TRANSACTION_STATE_TOPIC = '__transaction_state'
export const SHARE_GROUP_STATE_TOPIC = '__share_group_state'
export const METADATA_TOPIC = '__cluster_metadata'

const INTERNAL_TOPICS: ReadonlySet<string> = new Set([
  OFFSETS_TOPIC,
  TRANSACTION_STATE_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
])

/** Topics that belong to the brokers; clients may read them but not write. */
export function isInternalTopic(name: string): boolean {
  return INTERNAL_TOPICS.has(name)
}

/** Names with the same key collide, because metric names replace '.' with '_'. */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_')
}
