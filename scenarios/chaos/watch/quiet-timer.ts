import { formatMs, type RunClock } from '../run-clock.ts'

const NOTICE_MS = 5000

/** Measures how long the application has made no progress, and reports that at intervals. */
export class QuietTimer {
  readonly #clock: RunClock
  readonly #onWaiting: (text: string) => void
  #state: string | null = null
  #changedMs = 0
  #noticeMs = NOTICE_MS

  constructor(clock: RunClock, onWaiting: (text: string) => void) {
    this.#clock = clock
    this.#onWaiting = onWaiting
  }

  /** Returns how long `state` has been unchanged. `limitMs` is only for the reports. */
  measure(state: string, limitMs: number): number {
    if (state !== this.#state) {
      this.#state = state
      this.#changedMs = this.#clock.nowMs()
      this.#noticeMs = NOTICE_MS
    }
    const quietMs = this.#clock.nowMs() - this.#changedMs
    if (quietMs >= this.#noticeMs && quietMs < limitMs) {
      this.#onWaiting(
        `The application has made no progress for ${formatMs(this.#noticeMs)}; the limit is ${formatMs(limitMs)}`,
      )
      this.#noticeMs += NOTICE_MS
    }
    return quietMs
  }
}
