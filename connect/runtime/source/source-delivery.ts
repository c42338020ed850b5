import type { SourceMap, SourceRecord, TransactionContext } from '../../api/plugin-types.ts'
import type { SourceWork } from './source-pipeline.ts'

/** How the records and offsets of a source task get to Kafka. What it rejects with fails the task. */
export interface SourceDelivery {
  /** For the task, when it decides where transactions end. */
  readonly transactions: TransactionContext | null
  /** Before the task starts. */
  prepare(): Promise<void>
  /** The task runs now, or again after a pause. */
  enter(): void
  /** Why the task cannot go on, because of something that was sent earlier. */
  readonly failure: Error | null
  /** `work` is what became of `original`. Null: done. */
  send(original: SourceRecord, work: SourceWork): Promise<void> | null
  /** A record that is not sent. */
  drop(original: SourceRecord): Promise<void> | null
  /** All records of a poll were sent or dropped; also after a poll without records. */
  endBatch(): Promise<void> | null
  pause(): Promise<void>
  /** Stores the last offsets, if the task started. It may have failed before. */
  end(hasFailed: boolean): Promise<void>
  /** The task is given up: nothing may be written any more. */
  cancel(): void
  /** An offset that was stored here and that the offset store may not have seen yet; undefined: none. */
  offset(partition: SourceMap): SourceMap | null | undefined
}
