/** Keeps the product finite, so that a base of 0 never yields NaN. */
const MAX_DOUBLINGS = 32

/** Doubles `baseMs` once per earlier retry, up to `maxMs`. Callers add their own jitter. */
export function exponentialBackoffMs(retries: number, baseMs: number, maxMs = Infinity): number {
  return Math.min(baseMs * 2 ** Math.min(retries, MAX_DOUBLINGS), maxMs)
}
