import { versionOf } from '../../src/wire/embedded-protocol.ts'
import { consumerProtocolAssignment } from '../../src/wire/messages/data.ts'
import { Reader } from '../../src/wire/reader.ts'
import { encodeMessage } from '../../src/wire/schema.ts'
import { Writer } from '../../src/wire/writer.ts'
import { topicPartitionsOf } from './modern/assignment.ts'
import type { TopicDirectory } from './topic-directory.ts'

const VERSION_BYTES = 2

/** Encodes an assignment as a group leader would, in the version of `subscription` (default 0). */
export function writeAssignment(
  partitions: Parameters<typeof topicPartitionsOf>[0],
  topics: TopicDirectory,
  subscription: Buffer,
): Buffer {
  const hasVersion = subscription.length >= VERSION_BYTES
  const declared = hasVersion ? versionOf(consumerProtocolAssignment, new Reader(subscription)) : 0
  const version = Math.max(declared, 0)
  const writer = new Writer()
  writer.int16(version)
  const assignedPartitions = topicPartitionsOf(partitions).flatMap((each) => {
    const topic = topics.byId(each.topicId)
    return topic === null ? [] : [{ topic: topic.name, partitions: each.partitions }]
  })
  encodeMessage(consumerProtocolAssignment, version, { assignedPartitions }, writer)
  return writer.toBuffer()
}
