import type { CurrentRecord, Header, RecordMetadata, StreamsRecord } from './record.ts'
import type { CacheListener, StoreBuilder } from './store-builder.ts'

/** `streamTime` advances with the timestamps of the task's input, and stands still without input. */
export type PunctuationType = 'streamTime' | 'wallClockTime'

export type Punctuator = (timestampMs: number) => void

export interface Cancellable {
  cancel(): void
}

/** A processor's view of its task. */
export interface ProcessorContext<KOut = unknown, VOut = unknown> {
  readonly applicationId: string
  /** `<sub-topology>_<partition>`, such as `0_2`. */
  readonly taskId: string
  /** Passes a record to all child nodes, or only to `childName`, and returns when they are done. */
  forward(record: StreamsRecord<KOut, VOut>, childName?: string): void
  /** Throws `TopologyError` unless the store is global or connected to this processor. */
  getStateStore<S>(store: StoreBuilder<S> | string): S
  /**
   * Calls `punctuator` every `intervalMs`, and skips the intervals that it missed. Stream time is
   * first punctuated after the first record, and wall-clock time after one interval.
   */
  schedule(intervalMs: number, type: PunctuationType, punctuator: Punctuator): Cancellable
  /** Requests a commit as soon as possible. */
  commit(): void
  /** The position of the input record that is being processed. Null in a punctuator. */
  recordMetadata(): RecordMetadata | null
  /** The largest timestamp that the task has processed, or -1. */
  currentStreamTimeMs(): number
  currentSystemTimeMs(): number
}

/** The context as the DSL's own processors use it. */
export interface OperatorContext<KOut = unknown, VOut = unknown> extends ProcessorContext<
  KOut,
  VOut
> {
  readonly partition: number
  readonly current: CurrentRecord
  /** The least wall-clock time between two scans for closed windows or unmatched join records. */
  readonly emitIntervalMs: number
  /** Committed with the task's offsets, and restored with the largest value for each name. */
  readonly metadata: Map<string, number>
  /**
   * Reports the current record as dropped, or `subject` if something else is lost while the record
   * is processed. `reason` is a clause such as "its key is null".
   */
  dropRecord(reason: string, subject?: string): void
  /** Returns false, and never calls `listener`, if the store has no cache. */
  onCacheFlush(storeName: string, listener: CacheListener): boolean
  /** In an asynchronous operator, returns the result of the record's call or throws its error. */
  callResult(): unknown
  /** One object per task and key, for processors that share state that is not in a store. */
  shared<T>(key: object, create: () => T): T
}

/** The last argument of an asynchronous operator's callback. */
export interface AsyncCallContext {
  /** Aborted when the call times out, or when its task is closed without a commit. */
  readonly signal: AbortSignal
  readonly timestampMs: number
  readonly headers: readonly Header[]
  /** The position of the input record. Null if a punctuator created the record. */
  readonly recordMetadata: RecordMetadata | null
}

/** Processes the records of one task. All three methods must be synchronous. */
export interface Processor<KIn = unknown, VIn = unknown, KOut = unknown, VOut = unknown> {
  /** Called after the task's stores are restored. */
  init?(context: ProcessorContext<KOut, VOut>): void
  process(record: StreamsRecord<KIn, VIn>, context: ProcessorContext<KOut, VOut>): void
  close?(): void
}

/** Creates a new processor for each task. */
export type ProcessorSupplier<
  KIn = unknown,
  VIn = unknown,
  KOut = unknown,
  VOut = unknown,
> = () => Processor<KIn, VIn, KOut, VOut>

/**
 * Returns a record's event time. A negative result drops the record. `partitionTimeMs` is the
 * largest timestamp extracted from the partition so far, or -1.
 */
export type TimestampExtractor<K = unknown, V = unknown> = (
  record: StreamsRecord<K, V> & RecordMetadata,
  partitionTimeMs: number,
) => number

/** Returns the partition for an output record, or null for the default. */
export type StreamPartitioner<K = unknown, V = unknown> = (
  topic: string,
  key: K,
  value: V,
  partitionCount: number,
) => number | null

export type TopicNameExtractor<K = unknown, V = unknown> = (
  key: K,
  value: V,
  record: StreamsRecord<K, V>,
) => string
