import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { JwksEndpoint, KeySet, SignatureCheck } from '../../../src/ports/jwks.ts'

/** Any client can send an unknown key ID, so the reloads that this causes are rate-limited. */
const UNKNOWN_KEY_INTERVAL_MS = 10_000
const NO_KEYS: SignatureCheck = { problem: 'The key set could not be loaded', isKeyUnknown: false }

export interface JwksCacheOptions {
  readonly endpoint: JwksEndpoint
  readonly clock: Clock
  readonly refreshMs: number
  readonly backoffMs: number
  readonly maxBackoffMs: number
  readonly onFailure: (reason: string) => void
}

/**
 * The current key set of a JWKS endpoint. It is loaded at start-up, and again when a login finds it
 * outdated or needs a key that it lacks. The last key set stays in use while the endpoint fails.
 */
export class JwksCache {
  readonly #options: JwksCacheOptions
  #keys: KeySet | null = null
  /** The callbacks that wait for the current load, or null if none is in progress. */
  #waiting: (() => void)[] | null = null
  #nextLoadMs = -Infinity
  #nextUnknownKeyLoadMs = -Infinity
  /** The number of consecutive failed loads. */
  #failures = 0

  constructor(options: JwksCacheOptions) {
    this.#options = options
    this.#load(() => undefined)
  }

  verify(token: string, done: (result: SignatureCheck) => void): void {
    const { clock } = this.#options
    if (clock.monoMs() >= this.#nextLoadMs) {
      // A failing endpoint must not delay the logins that the previous keys can serve.
      const isFailing = this.#keys !== null && this.#failures > 0
      if (!isFailing) return this.#load(() => this.#check(token, done))
      this.#load(() => undefined)
    }
    this.#check(token, (result) => {
      const mayBeNew = 'problem' in result && result.isKeyUnknown && this.#failures === 0
      if (!mayBeNew) return done(result)
      if (this.#waiting === null) {
        if (clock.monoMs() < this.#nextUnknownKeyLoadMs) return done(result)
        this.#nextUnknownKeyLoadMs = clock.monoMs() + UNKNOWN_KEY_INTERVAL_MS
      }
      this.#load(() => this.#check(token, done))
    })
  }

  #check(token: string, done: (result: SignatureCheck) => void): void {
    if (this.#keys === null) return done(NO_KEYS)
    this.#keys.verify(token, (result) => {
      this.#options.clock.after(0, 'jwks.verified', () => done(result))
    })
  }

  #load(done: () => void): void {
    if (this.#waiting !== null) return void this.#waiting.push(done)
    const { endpoint, clock } = this.#options
    const waiting = [done]
    this.#waiting = waiting
    endpoint.load((result) => {
      clock.after(0, 'jwks.loaded', () => {
        this.#waiting = null
        this.#store(result)
        for (const resume of waiting) resume()
      })
    })
  }

  #store(result: KeySet | Error): void {
    const { clock, refreshMs, backoffMs, maxBackoffMs, onFailure } = this.#options
    if (result instanceof Error) {
      this.#nextLoadMs =
        clock.monoMs() + exponentialBackoffMs(this.#failures++, backoffMs, maxBackoffMs)
      onFailure(result.message)
    } else {
      this.#nextLoadMs = clock.monoMs() + refreshMs
      this.#failures = 0
      this.#keys = result
    }
  }
}
