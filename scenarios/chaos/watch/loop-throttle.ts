import type { ObservedRequest } from '../../../fixture/index.ts'
import type { RunClock } from '../run-clock.ts'

const MAX_REJECTIONS = 500
const DELAY_MS = 10

/**
 * Delays the responses to a client that repeats a failing request without a backoff. It would
 * otherwise take all the time of the thread that runs the brokers and the runner.
 */
export class LoopThrottle {
  readonly #clock: RunClock
  /** The rejections in a row, by connection and API. */
  readonly #rejections = new Map<string, number>()

  constructor(clock: RunClock) {
    this.#clock = clock
  }

  /** Returns a promise if the response must wait for it. */
  onResponse(
    request: Pick<ObservedRequest, 'broker' | 'clientPort' | 'api'>,
    isRejected: boolean,
  ): Promise<undefined> | undefined {
    const key = `${request.broker} ${request.clientPort} ${request.api}`
    const count = isRejected ? (this.#rejections.get(key) ?? 0) + 1 : 0
    this.#rejections.set(key, count)
    if (count <= MAX_REJECTIONS) return undefined

    // The end of the run releases the response too.
    const release = (): undefined => undefined
    return this.#clock.sleep(DELAY_MS).then(release, release)
  }
}
