import { consumerProtocolAssignment } from '../../src/wire/messages/data.ts'
import { encodePrefixed } from '../../src/wire/schema.ts'
import { topicPartitionsOf } from './modern/assignment.ts'
import type { TopicDirectory } from './topic-directory.ts'

const VERSION_BYTES = 2

/** Encodes an assignment as a group leader would, in the version of `subscription` (default 0). */
export function writeAssignment(
  partitions: Parameters<typeof topicPartitionsOf>[0],
  topics: TopicDirectory,
  subscription: Buffer,
): Buffer {
  const declared = subscription.length >= VERSION_BYTES ? subscription.readInt16BE() : 0
  const version = Math.min(Math.max(declared, 0), consumerProtocolAssignment.validVersions[1])
  const assignedPartitions = topicPartitionsOf(partitions).flatMap((each) => {
    const topic = topics.byId(each.topicId)
    return topic === null ? [] : [{ topic: topic.name, partitions: each.partitions }]
  })
  return encodePrefixed(consumerProtocolAssignment, version, version, { assignedPartitions })
}
