import { LatencyHistogram } from './latency-histogram.ts'
import { MIB } from './perf-test.ts'

/** The acknowledged records of a period. */
class Period {
  readonly startMs: number
  records = 0
  bytes = 0
  totalLatencyMs = 0
  maxLatencyMs = 0

  constructor(startMs: number) {
    this.startMs = startMs
  }

  add(latencyMs: number, bytes: number): void {
    this.records += 1
    this.bytes += bytes
    this.totalLatencyMs += latencyMs
    this.maxLatencyMs = Math.max(this.maxLatencyMs, latencyMs)
  }

  describe(endMs: number, rateDigits: number, latencyDigits: number): string {
    const seconds = (endMs - this.startMs) / 1000
    return [
      `${(this.records / seconds).toFixed(rateDigits)} records/sec (${(this.bytes / MIB / seconds).toFixed(2)} MB/sec)`,
      `${(this.totalLatencyMs / this.records).toFixed(latencyDigits)} ms avg latency`,
      `${this.maxLatencyMs.toFixed(latencyDigits)} ms max latency`,
    ].join(', ')
  }
}

export interface ProducerStatsOptions {
  readonly startMs: number
  readonly reportingIntervalMs: number
  /** Whether these are the records after the warm-up. */
  readonly isSteadyState: boolean
  readonly print: (line: string) => void
}

/** The progress and summary lines of `producer-perf-test`. */
export class ProducerStats {
  printsProgress = true
  readonly #options: ProducerStatsOptions
  readonly #latencies = new LatencyHistogram()
  readonly #total: Period
  #window: Period

  constructor(options: ProducerStatsOptions) {
    this.#options = options
    this.#total = new Period(options.startMs)
    this.#window = new Period(options.startMs)
  }

  add(latencyMs: number, bytes: number, nowMs: number): void {
    this.#latencies.add(latencyMs)
    this.#total.add(latencyMs, bytes)
    this.#window.add(latencyMs, bytes)
    if (nowMs - this.#window.startMs < this.#options.reportingIntervalMs) return
    if (this.printsProgress) this.#printWindow(nowMs)
    this.#window = new Period(nowMs)
  }

  printTotal(nowMs: number): void {
    const { isSteadyState, print } = this.#options
    const percentiles = [0.5, 0.95, 0.99, 0.999].map(
      (fraction) => `${this.#latencies.percentile(fraction)} ms ${fraction * 100}th`,
    )
    const sent = `${this.#total.records}${isSteadyState ? ' steady state' : ''} records sent`
    print(`${[sent, this.#total.describe(nowMs, 6, 2), ...percentiles].join(', ')}.`)
  }

  #printWindow(nowMs: number): void {
    const { isSteadyState, print } = this.#options
    const { records } = this.#window
    if (isSteadyState && records === this.#total.records) print('In steady state.')
    print(`${records} records sent, ${this.#window.describe(nowMs, 1, 1)}.`)
  }
}
