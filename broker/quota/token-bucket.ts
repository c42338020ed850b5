import type { QuotaWindow } from './sampled-rate.ts'

/**
 * The bucket of a controller mutation quota (KIP-599). It starts full and holds the tokens of one
 * whole window. The balance may become negative, so a mutation of any size can be admitted.
 */
export class TokenBucket {
  readonly #burstSeconds: number
  #tokens = Infinity
  #updatedMs = 0

  constructor({ samples, sampleMs }: QuotaWindow) {
    this.#burstSeconds = (samples * sampleMs) / 1000
  }

  take(tokens: number, perSecond: number, nowMs: number): void {
    this.#refill(perSecond, nowMs)
    this.#tokens -= tokens
  }

  /** The time until the balance is no longer negative. */
  throttleTimeMs(perSecond: number, nowMs: number): number {
    this.#refill(perSecond, nowMs)
    return Math.max(0, Math.round((-this.#tokens * 1000) / perSecond))
  }

  #refill(perSecond: number, nowMs: number): void {
    const earned = (perSecond * (nowMs - this.#updatedMs)) / 1000
    this.#tokens = Math.min(perSecond * this.#burstSeconds, this.#tokens + earned)
    this.#updatedMs = nowMs
  }
}
