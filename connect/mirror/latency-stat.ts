import { SampledStat, type Sampling } from '../runtime/metrics/sampled-stat.ts'

/** The defaults of Kafka's metrics, which its MirrorMaker does not let users change. */
export const SAMPLING: Sampling = { windowMs: 30_000, samples: 2 }

/** The last value of a duration, and its recent minimum, average and maximum. */
export class LatencyStat {
  readonly #stat = new SampledStat(SAMPLING)
  #lastMs = Number.NaN

  record(valueMs: number, nowMs: number): void {
    this.#lastMs = valueMs
    this.#stat.record(valueMs, nowMs)
  }

  values(name: string, nowMs: number): Readonly<Record<string, number>> {
    return {
      [name]: this.#lastMs,
      [`${name}-min`]: this.#stat.min(nowMs),
      [`${name}-avg`]: this.#stat.average(nowMs),
      [`${name}-max`]: this.#stat.max(nowMs),
    }
  }
}
