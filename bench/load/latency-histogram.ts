import hdr from 'hdr-histogram-js'

const MICROS_PER_MS = 1000

/** In milliseconds. */
export interface Percentiles {
  readonly p50: number
  readonly p90: number
  readonly p99: number
  readonly p999: number
  readonly max: number
}

/** Records latencies in microseconds, to three significant digits. */
export class LatencyHistogram {
  readonly #histogram = hdr.build({ bitBucketSize: 64, numberOfSignificantValueDigits: 3 })

  record(latencyMs: number): void {
    this.#histogram.recordValue(Math.max(0, Math.round(latencyMs * MICROS_PER_MS)))
  }

  /** Returns null if nothing was recorded. */
  percentiles(): Percentiles | null {
    if (this.#histogram.totalCount === 0) return null
    const at = (percentile: number): number =>
      this.#histogram.getValueAtPercentile(percentile) / MICROS_PER_MS
    return { p50: at(50), p90: at(90), p99: at(99), p999: at(99.9), max: at(100) }
  }
}
