import { readInt64, roundInt64 } from '../../../src/base/int64.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import {
  timestampTypeOf,
  type ConsumerRecord,
} from '../../../src/client/consumer/consumer-record.ts'
import { sliceOrNull, type BatchDecoder } from '../../../src/wire/batch-records.ts'
import type { Header } from '../api/record.ts'
import { LONG_SERDE, STRING_SERDE } from '../serdes/primitive-serdes.ts'
import type { Serde } from '../api/serde.ts'
import { decodeShortAscii, INT64_BYTES } from '../state/byte-strings.ts'

/**
 * A record whose key and value stay in the fetched batch, because a Buffer costs more than decoding
 * a short string or a long. `key` and `value` are accessors, so a spread does not copy them.
 */
export class FetchedRecord implements ConsumerRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  readonly timestampType: ConsumerRecord['timestampType']
  readonly leaderEpoch: number
  readonly headers: readonly Header[]
  readonly #bytes: Buffer
  readonly #keyStart: number
  readonly #keyLength: number
  readonly #valueStart: number
  readonly #valueLength: number

  constructor({ topic, partition }: TopicPartition, batch: BatchDecoder) {
    this.topic = topic
    this.partition = partition
    this.offset = batch.offset
    this.timestampMs = roundInt64(batch.timestamp)
    this.timestampType = timestampTypeOf(batch.header)
    this.leaderEpoch = batch.header.partitionLeaderEpoch
    this.headers = batch.headers
    this.#bytes = batch.bytes
    this.#keyStart = batch.keyStart
    this.#keyLength = batch.keyLength
    this.#valueStart = batch.valueStart
    this.#valueLength = batch.valueLength
  }

  get key(): Buffer | null {
    return sliceOrNull(this.#bytes, this.#keyStart, this.#keyLength)
  }

  get value(): Buffer | null {
    return sliceOrNull(this.#bytes, this.#valueStart, this.#valueLength)
  }

  deserializeKey(serde: Serde<unknown>): unknown {
    return this.#deserialize(serde, this.#keyStart, this.#keyLength)
  }

  deserializeValue(serde: Serde<unknown>): unknown {
    return this.#deserialize(serde, this.#valueStart, this.#valueLength)
  }

  #deserialize(serde: Serde<unknown>, start: number, length: number): unknown {
    if (length === -1) return null
    const bytes = this.#bytes
    if (serde === STRING_SERDE) {
      const text = decodeShortAscii(bytes, start, length)
      if (text !== null) return text
    } else if (serde === LONG_SERDE && length === INT64_BYTES) {
      const value = readInt64(bytes, start)
      if (Number.isSafeInteger(value)) return value
    }
    return serde.deserialize(bytes.subarray(start, start + length), this.topic)
  }
}
