import type { RecordScan } from '../wire/record-scan.ts'

export type { RecordScan }

/**
 * Checks compressed batches on another thread. A scan only spares the broker work: without one,
 * the broker checks the batch itself and reaches the same result.
 */
export interface BatchScanner {
  /** Copies the batches and starts to scan them. Returns null if that would not pay. */
  submit(batches: readonly Buffer[]): readonly SubmittedBatch[] | null
  /** Allows the memory of every submitted batch to be reused. */
  releaseAll(): void
}

export interface SubmittedBatch {
  /** The copy, which the caller may modify once it has called `take`. */
  readonly batch: Buffer
  /**
   * Never waits. A scan proves that the copy is one batch with a valid CRC and well-formed records.
   * Returns undefined if that is not so, or is not known yet.
   */
  take(): RecordScan | undefined
}
