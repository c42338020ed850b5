// The messages of a foreign-key join, in Java's layouts (KIP-213).
import { Reader } from '../../../../src/wire/reader.ts'
import { Writer } from '../../../../src/wire/writer.ts'
import type { Serde } from '../../api/serde.ts'
import { murmur3 } from './murmur3.ts'

/** What the right table does with a subscription. */
export const Instruction = {
  unsubscribe: 0,
  unsubscribeAndRespond: 1,
  subscribeAndRespond: 2,
  subscribeAndRespondIfFound: 3,
} as const

const HASH_BYTES = 16
const NO_HASH_FLAG = 0x80
const SUBSCRIPTION_VERSION = 1
const RESPONSE_VERSION = 0

/** Sent by a row of the left table to the partition of its foreign key. */
export interface JoinSubscription {
  readonly instruction: number
  /** The hash of the left value, or null if the row was deleted. */
  readonly hash: Buffer | null
  readonly primaryKey: unknown
  /** The left row's partition. Null in version 0. */
  readonly partition: number | null
}

export interface SubscriptionResponse {
  /** The hash from the subscription, by which the left table detects a stale response. */
  readonly hash: Buffer | null
  readonly rightValue: unknown
  /** Selects the partition of the response, and is not serialized. */
  readonly partition: number | null
}

export interface ForeignKeySerdes {
  readonly primaryKey: Serde<unknown>
  readonly foreignKey: Serde<unknown>
  readonly leftValue: Serde<unknown>
}

/**
 * Keys and values that are embedded in the messages are serialized for made-up topics, so that a
 * schema registry serde uses one subject for them wherever they appear.
 */
export class SubscriptionFormats {
  readonly #topic: string
  readonly #serdes: ForeignKeySerdes

  /** `topic` is the subscription topic without the application ID. */
  constructor(topic: string, serdes: ForeignKeySerdes) {
    this.#topic = topic
    this.#serdes = serdes
  }

  hash(applicationId: string, leftValue: unknown): Buffer | null {
    if (leftValue === null) return null
    return murmur3(this.#serdes.leftValue.serialize(leftValue, this.#topicOf(applicationId, 'vh')))
  }

  /** The prefix of the store keys of all subscriptions to a foreign key. */
  prefix(applicationId: string, foreignKey: unknown): Buffer {
    const bytes = this.#serdes.foreignKey.serialize(foreignKey, this.#topicOf(applicationId, 'fk'))
    const writer = new Writer(4 + bytes.length)
    writer.sizedBytes(bytes)
    return writer.toBuffer()
  }

  storeKey(applicationId: string, foreignKey: unknown, primaryKey: unknown): Buffer {
    const suffix = this.#serdes.primaryKey.serialize(primaryKey, this.#topicOf(applicationId, 'pk'))
    return Buffer.concat([this.prefix(applicationId, foreignKey), suffix])
  }

  /** `usedOn` is the topic that the serde is for, without the application ID. */
  subscriptionSerde(usedOn: string = this.#topic): Serde<JoinSubscription> {
    const { primaryKey: keySerde, foreignKey, leftValue } = this.#serdes
    const topicOf = (topic: string, part: string): string =>
      this.#topicOf(topic.slice(0, -usedOn.length - 1), part)
    return {
      serialize({ instruction, hash, primaryKey, partition }, topic) {
        const writer = new Writer(64)
        writer.uint8(versionByte(partition === null ? 0 : SUBSCRIPTION_VERSION, hash))
        writer.uint8(instruction)
        if (hash !== null) writer.bytes(hash)
        writer.bytes(keySerde.serialize(primaryKey, topicOf(topic, 'pk')))
        if (partition !== null) writer.int32(partition)
        return writer.toBuffer()
      },
      deserialize(bytes, topic) {
        const reader = new Reader(bytes)
        const { version, hasHash } = readVersion(reader, SUBSCRIPTION_VERSION)
        const instruction = reader.uint8()
        const hash = hasHash ? reader.bytes(HASH_BYTES) : null
        const keyBytes = reader.bytes(reader.remaining - (version === 0 ? 0 : 4))
        const primaryKey = keySerde.deserialize(keyBytes, topicOf(topic, 'pk'))
        return { instruction, hash, primaryKey, partition: version === 0 ? null : reader.int32() }
      },
      async prepare({ topic }) {
        await keySerde.prepare?.({ topic: topicOf(topic, 'pk'), isKey: true, isWriter: true })
        await foreignKey.prepare?.({ topic: topicOf(topic, 'fk'), isKey: true, isWriter: true })
        await leftValue.prepare?.({ topic: topicOf(topic, 'vh'), isKey: false, isWriter: true })
      },
    }
  }

  #topicOf(applicationId: string, part: string): string {
    return `${applicationId}-${this.#topic}-${part}`
  }
}

/** As in Java, a right value that serializes to no bytes arrives as null. */
export function responseSerde(inner: Serde<unknown>): Serde<SubscriptionResponse> {
  return {
    serialize({ hash, rightValue }, topic) {
      const writer = new Writer(64)
      writer.uint8(versionByte(RESPONSE_VERSION, hash))
      if (hash !== null) writer.bytes(hash)
      if (rightValue !== null) writer.bytes(inner.serialize(rightValue, topic))
      return writer.toBuffer()
    },
    deserialize(bytes, topic) {
      const reader = new Reader(bytes)
      const hash = readVersion(reader, RESPONSE_VERSION).hasHash ? reader.bytes(HASH_BYTES) : null
      const rest = reader.bytes(reader.remaining)
      const rightValue = rest.length === 0 ? null : inner.deserialize(rest, topic)
      return { hash, rightValue, partition: null }
    },
    prepare: async (use) => inner.prepare?.(use),
  }
}

function versionByte(version: number, hash: Buffer | null): number {
  return hash === null ? version | NO_HASH_FLAG : version
}

function readVersion(reader: Reader, latest: number): { version: number; hasHash: boolean } {
  const byte = reader.uint8()
  const version = byte & ~NO_HASH_FLAG
  if (version <= latest) return { version, hasHash: byte === version }
  throw new Error(`expected a foreign-key join message up to version ${latest}, not ${version}`)
}
