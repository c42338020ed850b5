import type { TopicPartition } from '../../base/topic-partition.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../wire/messages/data.ts'
import {
  decodeVersioned,
  encodePrefixed,
  type Input,
  type MessageSchema,
} from '../../wire/schema.ts'
import { partitionsByTopic } from '../by-topic.ts'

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

function encodeVersioned<T>(schema: MessageSchema<T>, body: NoInfer<Input<T>>): Buffer {
  const [, version] = schema.validVersions
  return encodePrefixed(schema, version, version, body)
}

function flatten(
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): readonly TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
}
