import { formatMs } from '../format-ms.ts'
import type { RunClock } from '../run-clock.ts'

const NOTICE_MS = 5000
/** A longer interval between two calls means that the runner itself was paused, and its brokers too. */
const MAX_INTERVAL_MS = 3000

/** Measures how long the application has made no progress, and reports that at intervals. */
export class QuietTimer {
  readonly #clock: RunClock
  readonly #onWaiting: (text: string) => void
  #state: string | null = null
  #measuredMs = 0
  #quietMs = 0
  #noticeMs = NOTICE_MS

  constructor(clock: RunClock, onWaiting: (text: string) => void) {
    this.#clock = clock
    this.#onWaiting = onWaiting
  }

  /** Returns how long `state` has been unchanged. `limitMs` is only for the reports. */
  measure(state: string, limitMs: number): number {
    const nowMs = this.#clock.nowMs()
    this.#quietMs += Math.min(MAX_INTERVAL_MS, nowMs - this.#measuredMs)
    this.#measuredMs = nowMs

    if (state !== this.#state) {
      this.#state = state
      this.#quietMs = 0
      this.#noticeMs = NOTICE_MS
    }

    const quietMs = this.#quietMs
    if (quietMs >= this.#noticeMs && quietMs < limitMs) {
      this.#onWaiting(
        `The application has made no progress for ${formatMs(this.#noticeMs)}; the limit is ${formatMs(limitMs)}`,
      )
      this.#noticeMs += NOTICE_MS
    }
    return quietMs
  }
}
