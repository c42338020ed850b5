import type { SourceMap, SourceRecord, TransactionContext } from '../../api/plugin-types.ts'
import type { SourceWork } from './source-pipeline.ts'

/** The delivery guarantee for a source task's records and offsets. A rejection fails the task. */
export interface SourceDelivery {
  /** Set if the connector defines the transaction boundaries. */
  readonly transactions: TransactionContext | null
  /** Called before the task starts. */
  prepare(): Promise<void>
  /** Called when the task starts or resumes. */
  enter(): void
  /** The error from an earlier send that must fail the task. */
  readonly failure: Error | null
  /** `work` is the converted `original`. Returns null if there is nothing to await. */
  send(original: SourceRecord, work: SourceWork): Promise<void> | null
  /** Called for a record that was filtered or skipped. */
  drop(original: SourceRecord): Promise<void> | null
  /** Called after every poll, even an empty one, once its records have been sent or dropped. */
  endBatch(): Promise<void> | null
  pause(): Promise<void>
  /** Commits the final offsets. Called only if the task was started. */
  end(hasFailed: boolean, isMidBatch: boolean): Promise<void>
  /** Prevents further writes when the task is cancelled. */
  cancel(): void
  /** Returns an offset that this task committed and the store may not have read yet. */
  offset(partition: SourceMap): SourceMap | null | undefined
}
