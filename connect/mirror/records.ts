// The records of MirrorMaker's internal topics. A string is an INT16 length and UTF-8 bytes.
import { BYTES_SCHEMA } from '../api/data/schema.ts'
import type { SourceMap, SourceRecord } from '../api/plugin-types.ts'
import { sourceRecord } from '../api/source-record.ts'
import { WireError } from '../../src/base/errors.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { Reader } from '../../src/wire/reader.ts'
import { Writer } from '../../src/wire/writer.ts'

const VERSION = 0
const SIZE_HINT_BYTES = 64

/** Says where the source record at `upstreamOffset` is in the remote topic. */
export interface OffsetSync extends TopicPartition {
  readonly upstreamOffset: number
  readonly downstreamOffset: number
}

/** A group's committed offset and its translation. `topic` is the name on the target cluster. */
export interface Checkpoint extends OffsetSync {
  readonly group: string
  readonly metadata: string
}

export interface EncodedRecord {
  readonly key: Buffer
  readonly value: Buffer
}

interface StoredRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
}

export function encodeOffsetSync(sync: OffsetSync): EncodedRecord {
  return encode((key, value) => {
    writePosition(key, value, sync)
  })
}

/** Throws `WireError`. */
export function decodeOffsetSync(record: StoredRecord): OffsetSync {
  const { key, value } = readersOf(record)
  return readPosition(key, value)
}

export function encodeCheckpoint(checkpoint: Checkpoint): EncodedRecord {
  return encode((key, value) => {
    key.string(checkpoint.group)
    value.int16(VERSION)
    writePosition(key, value, checkpoint)
    value.string(checkpoint.metadata)
  })
}

/** Throws `WireError`. */
export function decodeCheckpoint(record: StoredRecord): Checkpoint {
  const { key, value } = readersOf(record)
  const version = value.int16()
  if (version !== VERSION) throw new WireError(`its version is ${version}, expected ${VERSION}`)
  return { group: key.string(), ...readPosition(key, value), metadata: value.string() }
}

export function encodeHeartbeat(
  source: string,
  target: string,
  timestampMs: number,
): EncodedRecord {
  return encode((key, value) => {
    key.string(source)
    key.string(target)
    value.int16(VERSION)
    value.int64(timestampMs)
  })
}

function encode(write: (key: Writer, value: Writer) => void): EncodedRecord {
  const key = new Writer(SIZE_HINT_BYTES)
  const value = new Writer(SIZE_HINT_BYTES)
  write(key, value)
  return { key: key.toBuffer(), value: value.toBuffer() }
}

function readersOf({ key, value }: StoredRecord): { key: Reader; value: Reader } {
  if (key === null || value === null) throw new WireError('its key or value is null')
  return { key: new Reader(key), value: new Reader(value) }
}

function writePosition(key: Writer, value: Writer, position: OffsetSync): void {
  key.string(position.topic)
  key.int32(position.partition)
  value.int64(position.upstreamOffset)
  value.int64(position.downstreamOffset)
}

function readPosition(key: Reader, value: Reader): OffsetSync {
  return {
    topic: key.string(),
    partition: key.int32(),
    upstreamOffset: value.int64(),
    downstreamOffset: value.int64(),
  }
}

/** Wraps a checkpoint or heartbeat for the worker. Neither has a position to resume from. */
export function internalRecord(
  topic: string,
  sourcePartition: SourceMap,
  encoded: EncodedRecord,
  timestampMs: number,
): SourceRecord {
  return sourceRecord({
    ...encoded,
    topic,
    kafkaPartition: 0,
    keySchema: BYTES_SCHEMA,
    valueSchema: BYTES_SCHEMA,
    timestampMs,
    sourcePartition,
    sourceOffset: { offset: 0 },
  })
}
