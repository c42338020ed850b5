/** Counts latencies in whole milliseconds, the resolution at which Kafka's tools print them. */
export class LatencyHistogram {
  readonly #counts = new Map<number, number>()
  #total = 0

  add(latencyMs: number): void {
    const bucket = Math.floor(latencyMs)
    this.#counts.set(bucket, (this.#counts.get(bucket) ?? 0) + 1)
    this.#total += 1
  }

  /** The value at index `fraction * count` of the sorted latencies, or 0 if there are none. */
  percentile(fraction: number): number {
    let remaining = Math.floor(fraction * this.#total)
    for (const [latencyMs, count] of [...this.#counts].sort(([a], [b]) => a - b)) {
      remaining -= count
      if (remaining < 0) return latencyMs
    }
    return 0
  }
}
