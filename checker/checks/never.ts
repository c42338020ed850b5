/** A history index after all others: the completion of an operation that never completed. */
export const NEVER = Number.MAX_SAFE_INTEGER
