import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import type { SkippedRecord } from '../api/errors.ts'

export type StreamsState =
  | 'CREATED'
  | 'REBALANCING'
  | 'RUNNING'
  | 'PENDING_SHUTDOWN'
  | 'NOT_RUNNING'
  | 'PENDING_ERROR'
  | 'ERROR'

/** One partition of a store has caught up with its changelog, or with a global store's topic. */
export interface RestoredEvent extends TopicPartition {
  /** `global` for a global store. */
  readonly taskId: string
  readonly storeName: string
  /** Where restoration began: the local checkpoint, or else the log start offset. */
  readonly startOffset: number
  readonly endOffset: number
  readonly records: number
}

export interface CommitEvent {
  /** The next offset to process in each input partition of the committed tasks. */
  readonly offsets: readonly (TopicPartition & { readonly offset: number })[]
}

/** The arguments of each event's listeners. */
export interface StreamsEvents {
  state: [state: StreamsState, previous: StreamsState]
  skipped: [skipped: SkippedRecord]
  restored: [restored: RestoredEvent]
  commit: [commit: CommitEvent]
}

/** Totals since `start`. Work that was discarded and repeated is counted again. */
export interface StreamsMetrics {
  /** Records from source and repartition topics. */
  processedRecords: number
  /** Records for sink, repartition and changelog topics that a broker acknowledged. */
  producedRecords: number
  skippedRecords: number
  restoredRecords: number
  commits: number
  rebalances: number
  /** How often uncommitted work was discarded, for example because the producer was fenced. */
  recoveries: number
}

export interface LocalTask {
  /** The sub-topology and the partition, such as `1_3`. */
  readonly taskId: string
  readonly partitions: readonly TopicPartition[]
}
