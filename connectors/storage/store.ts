import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { SpooledFile } from './spool.ts'

/** The records of one Kafka partition that go to one directory between two rotations. */
export interface FinishedFile {
  /** The topic and the encoded partition, relative to `topics.dir`. */
  readonly directory: string
  readonly startOffset: number
  /** The offset of the last record. */
  readonly endOffset: number
  readonly startTimestampMs: number | null
  readonly recordCount: number
  /** The values, followed by the keys and headers if they are stored. Tombstones have no values. */
  readonly contents: readonly FileContent[]
}

export interface FileContent {
  /** The end of the file name, such as `.keys.avro`. */
  readonly extension: string
  readonly data: SpooledFile
}

/** All files of a Kafka partition that are rotated together. */
export interface FinishedBatch {
  readonly startOffset: number
  /** The offset after the last record. */
  readonly nextOffset: number
  readonly files: readonly FinishedFile[]
}

/** Another task has stored some of a batch's records, so the rest must be consumed again. */
export interface Overlap {
  /** The offset of the last stored record in each directory, if the store tracks that. */
  readonly endOffsets: ReadonlyMap<string, number>
}

/** Names the files of one Kafka partition. */
export interface FileNames {
  /** Returns the path without the extension. */
  pathOf(file: FinishedFile): string
  /** Throws `DataError` if the store cannot have a file in this directory. */
  checkDirectory(directory: string): void
}

/** Its methods reject with `RetriableConnectError` if they may be called again. */
export interface PartitionStore {
  readonly names: FileNames
  /**
   * Completes an interrupted `publish`, and returns an offset before which all records are stored.
   * A store that relies on the consumer group's offsets returns 0.
   */
  recover(): Promise<number>
  publish(batch: FinishedBatch): Promise<Overlap | null>
}

export interface Store {
  /** Rejects if the store cannot be used, for example because the credentials are wrong. */
  check(signal: AbortSignal): Promise<void>
  /** `signal` aborts the partition's requests. */
  openPartition(partition: TopicPartition, signal: AbortSignal): PartitionStore
  close(): void
}
