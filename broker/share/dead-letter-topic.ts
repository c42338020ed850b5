import type { Config } from '../../src/base/config-def.ts'
import { trimValue } from '../../src/base/config-value.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import type { MetadataImage } from '../metadata/image.ts'

const TOPIC_ENABLE = 'errors.deadletterqueue.group.enable'
const AUTO_CREATE = 'errors.deadletterqueue.auto.create.topics.enable'
const PREFIX = 'errors.deadletterqueue.topic.name.prefix'

/** The configs of a topic that is created automatically. Its records keep the time of the write. */
export const DEAD_LETTER_TOPIC_CONFIGS = [
  { name: TOPIC_ENABLE, value: 'true' },
  { name: 'message.timestamp.type', value: 'CreateTime' },
]

export type DeadLetterTopic =
  | { readonly kind: 'unusable'; readonly reason: string }
  | {
      readonly kind: 'usable'
      readonly name: string
      /** 0 if the topic must be created first. */
      readonly partitionCount: number
      readonly maxMessageBytes: number
    }

/** As in Kafka, the topic is checked on each use, and not when a group config names it. */
export function resolveDeadLetterTopic(
  config: Config,
  image: MetadataImage,
  name: string | null,
): DeadLetterTopic {
  if (name === null) return unusable('the group no longer has a dead letter queue')

  const prefix = config.string(PREFIX)
  if (!name.startsWith(prefix)) {
    return unusable(`the topic name "${name}" does not start with "${prefix}" (${PREFIX})`)
  }

  const topic = image.topicsByName.get(name)
  const configs = image.configs.of(ResourceType.TOPIC, name)
  if (topic === undefined && !config.boolean(AUTO_CREATE)) {
    return unusable(`the topic "${name}" does not exist, and ${AUTO_CREATE} is false`)
  }
  if (topic !== undefined && trimValue(configs.get(TOPIC_ENABLE) ?? '').toLowerCase() !== 'true') {
    return unusable(`the topic "${name}" does not have ${TOPIC_ENABLE}=true`)
  }

  return {
    kind: 'usable',
    name,
    partitionCount: topic?.partitions.size ?? 0,
    maxMessageBytes: Number(configs.get('max.message.bytes') ?? config.int('message.max.bytes')),
  }
}

function unusable(reason: string): DeadLetterTopic {
  return { kind: 'unusable', reason }
}
