import type { Clock } from '../../ports/clock.ts'
import type { SaslSettings } from './sasl-settings.ts'

export interface AccessToken {
  readonly value: string
  /** In wall time. A token with an unknown lifetime expires at once, so that it is not cached. */
  readonly expiresAtMs: number
}

export type TokenCallback = (token: AccessToken | Error) => void

/** Obtains a new token. `done` may be called synchronously. */
export type TokenSource = (done: TokenCallback) => void

/**
 * Shares one token among a client's connections. A token is needed only to authenticate, so it is
 * refreshed on demand rather than by a timer.
 */
export class TokenCache {
  readonly #source: TokenSource
  readonly #clock: Clock
  readonly #windowFactor: number
  readonly #minPeriodMs: number
  readonly #bufferMs: number
  #token: AccessToken | null = null
  #refreshAtMs = 0
  #waiting: TokenCallback[] = []

  constructor(source: TokenSource, settings: SaslSettings, clock: Clock) {
    this.#source = source
    this.#clock = clock
    this.#windowFactor = Math.min(1, settings.number('sasl.login.refresh.window.factor', 0.8))
    this.#minPeriodMs = settings.number('sasl.login.refresh.min.period.seconds', 60) * 1000
    this.#bufferMs = settings.number('sasl.login.refresh.buffer.seconds', 300) * 1000
  }

  get(done: TokenCallback): void {
    if (this.#token !== null && this.#clock.wallMs() < this.#refreshAtMs) return done(this.#token)
    this.#waiting.push(done)
    if (this.#waiting.length === 1) this.#source((result) => this.#onResult(result))
  }

  /** Forgets a token that a broker rejected. */
  discard(token: AccessToken): void {
    if (this.#token === token) this.#token = null
  }

  #onResult(result: AccessToken | Error): void {
    const nowMs = this.#clock.wallMs()
    let token = result
    if (!(result instanceof Error)) {
      this.#token = result
      this.#refreshAtMs = nowMs + this.#refreshDelayMs(result.expiresAtMs - nowMs)
    } else if (this.#token !== null && nowMs < this.#token.expiresAtMs) {
      // An outage of the identity provider is harmless while the previous token is valid.
      token = this.#token
    }
    for (const done of this.#waiting.splice(0)) done(token)
  }

  /** As in Kafka, the minimum period and the buffer apply only if both fit into the lifetime. */
  #refreshDelayMs(lifetimeMs: number): number {
    const delayMs = lifetimeMs * this.#windowFactor
    if (this.#minPeriodMs + this.#bufferMs > lifetimeMs) return delayMs
    return Math.min(Math.max(delayMs, this.#minPeriodMs), lifetimeMs - this.#bufferMs)
  }
}
