import type { Clock } from '../../../src/ports/clock.ts'

interface Request {
  readonly atMs: number
  readonly run: () => void | Promise<void>
  readonly reject: (error: Error) => void
}

/** Runs herder requests one at a time, ordered by due time and then by arrival. */
export class RequestQueue {
  readonly #clock: Clock
  readonly #onAdded: () => void
  #requests: Request[] = []
  /** The error with which new requests are rejected, or null while the queue is open. */
  #closedBy: Error | null = null

  constructor(clock: Clock, onAdded: () => void) {
    this.#clock = clock
    this.#onAdded = onAdded
  }

  /** Queues `run` to start after at least `delayMs`, and returns its result. */
  add<T>(run: () => T | Promise<T>, delayMs = 0): Promise<T> {
    if (this.#closedBy !== null) return Promise.reject(this.#closedBy)
    return new Promise((resolve, reject) => {
      const request: Request = {
        atMs: this.#clock.monoMs() + delayMs,
        run: async () => {
          try {
            resolve(await run())
          } catch (error) {
            // oxlint-disable-next-line prefer-promise-reject-errors -- passed on unchanged
            reject(error)
          }
        },
        reject,
      }
      const at = this.#requests.findIndex((other) => other.atMs > request.atMs)
      this.#requests.splice(at < 0 ? this.#requests.length : at, 0, request)
      this.#onAdded()
    })
  }

  /** The time until the next request is due, or `Infinity` if the queue is empty. */
  get waitMs(): number {
    const first = this.#requests[0]
    return first === undefined ? Infinity : Math.max(0, first.atMs - this.#clock.monoMs())
  }

  /** Runs the requests that are due now. Requests added in the meantime wait for the next call. */
  async runDue(shouldContinue: () => boolean): Promise<void> {
    const nowMs = this.#clock.monoMs()
    const due = this.#requests.filter(({ atMs }) => atMs <= nowMs)
    for (const request of due) {
      if (!shouldContinue()) return
      this.#requests.shift()
      await request.run()
    }
  }

  close(reason: Error): void {
    this.#closedBy ??= reason
    for (const { reject } of this.#requests.splice(0)) reject(this.#closedBy)
  }
}
