export {
  isInternalTopic,
  isLegalTopicName,
  METADATA_TOPIC,
  OFFSETS_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
  validateTopicName,
} from '../../src/base/topic-name.ts'

/** Names with the same key collide, because metric names replace '.' with '_'. */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_')
}
