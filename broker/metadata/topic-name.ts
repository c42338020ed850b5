export {
  isInternalTopic,
  isLegalTopicName,
  OFFSETS_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
  validateTopicName,
} from '../../src/base/topic-name.ts'

export const METADATA_TOPIC = '__cluster_metadata'

/** Names with the same key collide, because metric names replace '.' with '_'. */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_')
}
