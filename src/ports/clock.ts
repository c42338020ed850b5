/** A handle for `Clock.cancel`. */
export interface Timer {
  readonly tag: string
}

/** The time and timers of one node, in milliseconds. Fractions are allowed. */
export interface Clock {
  /** Monotonic time. Use it for every timeout and deadline. */
  monoMs(): number
  /** Integer milliseconds since the Unix epoch. It may jump, so use it only for timestamps. */
  wallMs(): number
  /**
   * The wall time of clients in the same process, which differs when a test fakes `Date`. Record
   * timestamps are valid if they are close to either time.
   */
  clientWallMs?(): number
  /**
   * Calls `fn` once after `delayMs`, never early and never synchronously. The delay must not be
   * negative; a delay of `Infinity` never expires. `tag` identifies the timer in traces.
   */
  after(delayMs: number, tag: string, fn: () => void): Timer
  /** Safe to call on a timer that has already run. */
  cancel(timer: Timer): void
  /**
   * The clock for heartbeats, elections and request timeouts. It has the same wall time, but its
   * monotonic time excludes jumps made by a test and stalls of the event loop, so that neither
   * triggers failure detection. Where neither can happen, it is this clock itself.
   */
  readonly steady: Clock
}
