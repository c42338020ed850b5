/** The count, total and maximum of a series. As in Kafka, an empty series has NaN statistics. */
export class SeriesSummary {
  count = 0
  total = 0
  max = Number.NaN

  get average(): number {
    return this.total / this.count
  }

  add(value: number): void {
    this.max = this.count === 0 ? value : Math.max(this.max, value)
    this.count += 1
    this.total += value
  }
}

class ResponseMetrics {
  readonly latencyMs = new SeriesSummary()
  readonly throttleTimeMs = new SeriesSummary()

  onResponse(latencyMs: number, throttleTimeMs: number): void {
    this.latencyMs.add(latencyMs)
    this.throttleTimeMs.add(throttleTimeMs)
  }
}

/** Statistics of a producer's Produce requests since it was created. Retries are included. */
export class ProducerMetrics extends ResponseMetrics {
  /** After compression. */
  readonly batchBytes = new SeriesSummary()
  /** From the creation of a batch until it is sent. */
  readonly queueTimeMs = new SeriesSummary()
  readonly recordsPerRequest = new SeriesSummary()
  retriedRecords = 0
}

/** Statistics of a consumer's Fetch requests since it was created. */
export class FetchMetrics extends ResponseMetrics {
  /** The size of the batches in each response, before decompression. */
  readonly fetchBytes = new SeriesSummary()
}
