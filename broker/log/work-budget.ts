/**
 * An operation that pauses whenever its `WorkBudget` is spent. The caller resumes it in a later
 * turn of the event loop, or cancels it with `return`.
 */
export type Sliced<T> = Generator<void, T, void>

/** The internal broker config for the size of a `WorkBudget`. */
export const SLICE_BYTES_CONFIG = 'kafkette.log.slice.bytes'
/** The cost of opening, flushing, closing or removing the files of one log. */
export const LOG_COST_BYTES = 256 * 1024
/** The cost of removing, truncating or replacing files. Freeing blocks may wait for the disk. */
export const REMOVAL_COST_BYTES = 4 * LOG_COST_BYTES
/** The cost of one write to a log's active segment. */
export const APPEND_COST_BYTES = 16 * 1024
/** A roll flushes the segment, and the next file operation may have to wait behind that. */
export const ROLL_COST_PER_BYTE = 1 / 32
/** The cost of one read from a log. */
export const READ_COST_BYTES = 8 * 1024
/** The cost of parsing and indexing one batch, in addition to its size. */
export const BATCH_COST_BYTES = 512

/**
 * Limits the disk work of one turn of the event loop. Work is counted in bytes scanned, and other
 * operations cost as many bytes as can be scanned in about the same time. Elapsed time plays no
 * part, so a simulation stays deterministic.
 */
export class WorkBudget {
  #leftBytes: number

  constructor(bytes: number) {
    this.#leftBytes = bytes
  }

  get isSpent(): boolean {
    return this.#leftBytes <= 0
  }

  spend(bytes: number): void {
    this.#leftBytes -= bytes
  }

  refill(bytes: number): void {
    this.#leftBytes = bytes
  }
}

/** Runs an operation to its end without pausing. */
export function runUnsliced<T>(operation: (budget: WorkBudget) => Sliced<T>): T {
  const running = operation(new WorkBudget(Infinity))
  for (;;) {
    const step = running.next()
    if (step.done === true) return step.value
  }
}
