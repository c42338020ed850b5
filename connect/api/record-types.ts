import type { Schema } from './data/schema.ts'
import type { Value } from './data/value.ts'

export interface Header {
  readonly key: string
  readonly schema: Schema | null
  readonly value: Value
}

/** The fields common to source and sink records. A null schema marks schemaless data. */
export interface ConnectRecord {
  readonly topic: string
  /** The partition that a sink read from or a source writes to. Null lets the producer choose. */
  readonly kafkaPartition: number | null
  readonly keySchema: Schema | null
  readonly key: Value
  readonly valueSchema: Schema | null
  readonly value: Value
  /** Milliseconds since the epoch. If it is null in a source record, the producer sets it. */
  readonly timestampMs: number | null
  readonly headers: readonly Header[]
}

/** A source partition or a source offset: a flat map of primitive values. */
export type SourceMap = Readonly<Record<string, string | number | bigint | boolean | null>>

/** A record that a source task writes to Kafka. See `sourceRecord`. */
export interface SourceRecord extends ConnectRecord {
  /** Identifies the input that the record came from, such as `{ filename }`. */
  readonly sourcePartition: SourceMap
  /** The position in that input to resume from after this record, such as `{ position }`. */
  readonly sourceOffset: SourceMap
}

/**
 * A record read from Kafka. Transforms may change `topic`, but not `originalTopic`,
 * `originalPartition` or `offset`.
 */
export interface SinkRecord extends ConnectRecord {
  readonly originalTopic: string
  readonly originalPartition: number
  readonly offset: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
}
