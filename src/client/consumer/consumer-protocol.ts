import { WireError } from '../../base/errors.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../wire/messages/data.ts'
import { Reader } from '../../wire/reader.ts'
import { decodeMessage, encodeToBuffer, type MessageSchema } from '../../wire/schema.ts'
import { partitionsByTopic } from '../by-topic.ts'

const VERSION_BYTES = 2

/** A consumer's member metadata in JoinGroup. */
export interface Subscription {
  readonly topics: readonly string[]
  readonly ownedPartitions: readonly TopicPartition[]
  readonly generation: number
  /** Input for a custom assignor. */
  readonly userData?: Buffer
}

/** Encodes the latest version, prefixed with the version number. */
export function encodeSubscription(subscription: Subscription): Buffer {
  return encodeVersioned(consumerProtocolSubscription, {
    topics: [...subscription.topics].sort(),
    ownedPartitions: partitionsByTopic(subscription.ownedPartitions),
    generationId: subscription.generation,
    userData: subscription.userData ?? null,
  })
}

/** Decodes the known fields of any version. Throws `WireError`. */
export function decodeSubscription(bytes: Buffer): Subscription {
  const body = decodeVersioned(consumerProtocolSubscription, bytes)
  return {
    topics: body.topics,
    ownedPartitions: flatten(body.ownedPartitions),
    generation: body.generationId,
    ...(body.userData !== null && { userData: body.userData }),
  }
}

export function encodeAssignment(
  partitions: readonly TopicPartition[],
  userData: Buffer | null = null,
): Buffer {
  return encodeVersioned(consumerProtocolAssignment, {
    assignedPartitions: partitionsByTopic(partitions),
    userData,
  })
}

/** A member without partitions may receive an empty buffer. */
export function decodeAssignment(bytes: Buffer): readonly TopicPartition[] {
  if (bytes.length === 0) return []
  return flatten(decodeVersioned(consumerProtocolAssignment, bytes).assignedPartitions)
}

/** The output of a custom assignor. */
export function decodeAssignmentUserData(bytes: Buffer): Buffer | null {
  return bytes.length === 0 ? null : decodeVersioned(consumerProtocolAssignment, bytes).userData
}

function encodeVersioned<T>(
  schema: MessageSchema<T>,
  body: Parameters<typeof encodeToBuffer<T>>[2],
): Buffer {
  const [, version] = schema.validVersions
  const prefix = Buffer.alloc(VERSION_BYTES)
  prefix.writeInt16BE(version)
  return Buffer.concat([prefix, encodeToBuffer(schema, version, body)])
}

function decodeVersioned<T>(schema: MessageSchema<T>, bytes: Buffer): T {
  const reader = new Reader(bytes)
  const version = reader.int16()
  if (version < 0) throw new WireError(`invalid ${schema.name} version ${version}`)
  return decodeMessage(schema, Math.min(version, schema.validVersions[1]), reader)
}

function flatten(
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): readonly TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
}
