/** A timer that was set; only good for `Clock.cancel`. */
export interface Timer {
  readonly tag: string
}

/** Time and timers of one node. Milliseconds throughout; fractions are allowed. */
export interface Clock {
  /** Monotonic time. Never goes back; use it for every time-out and deadline. */
  monoMs(): number
  /** Wall time since the Unix epoch, whole. May jump; use it only for timestamps that are stored or shown. */
  wallMs(): number
  /**
   * The wall time of clients in the same process, which differs when a test fakes `Date`. Record
   * timestamps are valid if they are close to either time.
   */
  clientWallMs?(): number
  /**
   * Runs `fn` once when `delayMs` (at least 0; `Infinity` is never) have passed, never early and never from
   * inside this call. `tag` names the purpose in traces.
   */
  after(delayMs: number, tag: string, fn: () => void): Timer
  /** Safe to call on a timer that has already run. */
  cancel(timer: Timer): void
  /**
   * The clock for what machines and clients tell each other every moment: heartbeats, elections, time-outs of requests. It has
   * the same wall time. Where a test moves time on by hours, or blocks the thread of its brokers, that time does not pass
   * here, so nobody takes a neighbour for dead; everywhere else it is the clock itself.
   */
  readonly steady: Clock
}
