import type { ExceptionHandlers, SkippedRecord } from '../api/errors.ts'
import type { TimestampExtractor } from '../api/processor.ts'
import type { Header, RecordOrigin, RecordMetadata } from '../api/record.ts'
import type { RecordCache } from '../state/record-cache.ts'
import type { AsyncScheduler } from './async-calls.ts'

/** A serialized input record. A `ConsumerRecord` is one. */
export interface InputRecord extends RecordMetadata {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly timestampMs: number
  readonly headers: readonly Header[]
}

/** A serialized record for a sink, repartition or changelog topic. */
export interface OutputRecord {
  readonly topic: string
  /** Null, or a null result of `partitioner`, means the producer's default partitioner. */
  readonly partition: number | null
  readonly key: Buffer | null
  readonly value: Buffer | null
  /** Undefined lets the producer set the timestamp. */
  readonly timestampMs: number | undefined
  readonly headers: readonly Header[]
  /** Chooses the partition once the topic's partition count is known. May throw. */
  readonly partitioner: ((partitionCount: number) => number | null) | null
  /** The store whose changelog this record belongs to. Such a record must never be skipped. */
  readonly storeName: string | null
  /** The input record that led to this one. */
  readonly origin: RecordOrigin | null
  /** Such a record must never be skipped either. */
  readonly isDeadLetter?: boolean
}

/** What the runtime or the test driver provides to all of its tasks. */
export interface TaskEnvironment extends ExceptionHandlers {
  readonly applicationId: string
  /** Null if caching is turned off. */
  readonly cache: RecordCache | null
  /** For sources without their own extractor. Internal topics always use the record's timestamp. */
  readonly timestampExtractor?: TimestampExtractor
  /** See `OperatorContext`. Default: 1000, as in Java. */
  readonly emitIntervalMs?: number
  readonly repartitionTopics: ReadonlyMap<string, unknown>
  readonly scheduler: AsyncScheduler
  /** Makes each stage flush its caches after each input record, even while the records overlap. */
  readonly flushesEachRecord?: boolean
  /** Lets a test fill a store while no processor is running. */
  readonly allowsDirectWrites?: boolean
  /** The interface of the global store with this name, if there is one. */
  globalStore(name: string): unknown
  wallMs(): number
  onSkipped(skipped: SkippedRecord): void
}
