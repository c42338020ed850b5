import { WireError } from '../../src/base/errors.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  type ConsumerProtocolAssignment,
  type ConsumerProtocolSubscription,
} from '../../src/wire/messages/data.ts'
import { Reader } from '../../src/wire/reader.ts'
import { decodeMessage, encodeMessage, type MessageSchema } from '../../src/wire/schema.ts'
import { Writer } from '../../src/wire/writer.ts'
import { topicPartitionsOf } from './modern/assignment.ts'
import type { TopicDirectory } from './topic-directory.ts'

const VERSION_BYTES = 2

/** Decodes a subscription of the embedded consumer protocol; null if it is malformed. */
export function readSubscription(bytes: Buffer): ConsumerProtocolSubscription | null {
  return read(consumerProtocolSubscription, bytes)
}

export function readAssignment(bytes: Buffer): ConsumerProtocolAssignment | null {
  return read(consumerProtocolAssignment, bytes)
}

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

function read<T>(schema: MessageSchema<T>, bytes: Buffer): T | null {
  const reader = new Reader(bytes)
  try {
    return decodeMessage(schema, versionOf(schema, reader), reader)
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}

/** Newer versions only append fields, so they are read as the latest known version. */
function versionOf(schema: MessageSchema<unknown>, reader: Reader): number {
  return Math.min(reader.int16(), schema.validVersions[1])
}
