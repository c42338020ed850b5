import type { Config } from '../../src/base/config-def.ts'

/** The samples over which a quota is measured. */
export interface QuotaWindow {
  readonly samples: number
  readonly sampleMs: number
}

interface Sample {
  readonly startMs: number
  lastMs: number
  value: number
}

/** Reads `<prefix>.window.num` and `<prefix>.window.size.seconds`. */
export function quotaWindowOf(
  config: Config,
  prefix: 'quota' | 'controller.quota' | 'replication.quota',
): QuotaWindow {
  return {
    samples: config.int(`${prefix}.window.num`),
    sampleMs: config.int(`${prefix}.window.size.seconds`) * 1000,
  }
}

/** A sum over a sliding window of samples, from which Kafka's quotas derive a rate (KIP-13). */
export class SampledRate {
  readonly #window: QuotaWindow
  /** Oldest first. */
  readonly #samples: Sample[] = []

  constructor(window: QuotaWindow) {
    this.#window = window
  }

  /** A negative value takes back an earlier one. */
  record(value: number, nowMs: number): void {
    this.#expire(nowMs)
    const current = this.#samples.at(-1)
    if (current === undefined || nowMs - current.startMs >= this.#window.sampleMs) {
      this.#samples.push({ startMs: nowMs, lastMs: nowMs, value })
    } else {
      current.value += value
      current.lastMs = nowMs
    }
  }

  /**
   * The delay that brings the rate down to `perSecond`, or 0. A short history is padded to all
   * samples but one, so a new client may use that much of its quota in one burst.
   */
  throttleTimeMs(perSecond: number, nowMs: number): number {
    const { samples, sampleMs } = this.#window
    const elapsedMs = this.#elapsedMs(nowMs)
    const missingSamples = Math.max(0, samples - 1 - Math.floor(elapsedMs / sampleMs))
    const windowMs = Math.max(1, elapsedMs + missingSamples * sampleMs)
    return Math.max(0, Math.round((this.#sum() * 1000) / perSecond - windowMs))
  }

  /** Pads a short history to one sample only, as Kafka's replication quotas do. */
  exceeds(perSecond: number, nowMs: number): boolean {
    const windowMs = Math.max(this.#window.sampleMs, this.#elapsedMs(nowMs))
    return this.#sum() * 1000 > perSecond * windowMs
  }

  #elapsedMs(nowMs: number): number {
    this.#expire(nowMs)
    return nowMs - (this.#samples[0]?.startMs ?? nowMs)
  }

  #sum(): number {
    let sum = 0
    for (const { value } of this.#samples) sum += value
    return sum
  }

  #expire(nowMs: number): void {
    const oldestMs = nowMs - this.#window.samples * this.#window.sampleMs
    while ((this.#samples[0]?.lastMs ?? Infinity) <= oldestMs) this.#samples.shift()
  }
}
