export interface Sampling {
  /** `metrics.sample.window.ms` */
  readonly windowMs: number
  /** `metrics.num.samples` */
  readonly samples: number
}

interface Sample {
  readonly startMs: number
  count: number
  sum: number
  min: number
  max: number
}

/** A windowed statistic. As in Kafka, it keeps aggregates for each window, not the values. */
export class SampledStat {
  readonly #sampling: Sampling
  #samples: Sample[] = []
  #total = 0

  constructor(sampling: Sampling) {
    this.#sampling = sampling
  }

  /** `nowMs` is monotonic time. */
  record(value: number, nowMs: number): void {
    this.#total += value
    const last = this.#samples.at(-1)
    if (last !== undefined && nowMs < last.startMs + this.#sampling.windowMs) {
      last.count += 1
      last.sum += value
      last.min = Math.min(last.min, value)
      last.max = Math.max(last.max, value)
      return
    }
    this.#samples.push({ startMs: nowMs, count: 1, sum: value, min: value, max: value })
    if (this.#samples.length > this.#sampling.samples) this.#samples.shift()
  }

  /** The sum of all values ever recorded. */
  get total(): number {
    return this.#total
  }

  /** As in Kafka's Rate, the elapsed time counts as at least `samples - 1` full windows. */
  perSecond(nowMs: number): number {
    const recent = this.#recent(nowMs)
    const { windowMs, samples } = this.#sampling
    const sinceMs = nowMs - (recent[0]?.startMs ?? nowMs)
    const leastMs = Math.max(1, (samples - 1) * windowMs)
    const sum = recent.reduce((all, each) => all + each.sum, 0)
    return (sum * 1000) / Math.max(sinceMs, leastMs)
  }

  /** Returns NaN if the current windows are empty. */
  average(nowMs: number): number {
    const recent = this.#recent(nowMs)
    const count = recent.reduce((all, each) => all + each.count, 0)
    return recent.reduce((all, each) => all + each.sum, 0) / count
  }

  min(nowMs: number): number {
    const recent = this.#recent(nowMs)
    return recent.length === 0 ? Number.NaN : Math.min(...recent.map((each) => each.min))
  }

  max(nowMs: number): number {
    const recent = this.#recent(nowMs)
    return recent.length === 0 ? Number.NaN : Math.max(...recent.map((each) => each.max))
  }

  #recent(nowMs: number): readonly Sample[] {
    const { windowMs, samples } = this.#sampling
    return this.#samples.filter(({ startMs }) => nowMs - startMs < windowMs * samples)
  }
}
