import { TimeoutError } from '../../src/base/errors.ts'
import {
  REQUEST_TIMEOUT_MS,
  type LoadClient,
  type ConsumerConnection,
  type FetchListener,
  type ProduceListener,
  type ProducerConnection,
} from './client.ts'
import { EndToEndLatency } from './end-to-end-latency.ts'
import type { Load, LoadResult, ProduceJob } from './job.ts'
import { LatencyHistogram } from './latency-histogram.ts'
import { Pacer } from './pacer.ts'
import { recordsPerBatch } from './payload.ts'

/**
 * Decides when batches are sent, and records their acknowledgements. Without a rate, a response
 * triggers the next request. With a rate, every record has a scheduled time from which its latency
 * counts, however late it is sent, so a stall cannot hide itself (coordinated omission). A run
 * ends when its consumers have every record.
 */
export class ProduceLoad implements Load, ProduceListener, FetchListener {
  readonly #job: ProduceJob
  readonly #recordsPerBatch: number
  readonly #recordsPerRequest: number
  /** The time between two scheduled requests, or 0 without a rate. */
  readonly #requestIntervalMs: number
  readonly #producers: ProducerConnection[] = []
  readonly #consumers: ConsumerConnection[] = []
  readonly #sentBatches: number[]
  readonly #ackedOffsets: number[][]
  readonly #latency = new LatencyHistogram()
  readonly #endToEnd: EndToEndLatency | null
  readonly #finished = Promise.withResolvers<void>()
  /** By partition, the number of consumers that read it. */
  readonly #readers: number[]
  #unconsumedRecords = 0
  #pacer: Pacer | null = null
  #maxRequests: number
  #sent = 0
  #startMs = 0
  #nextProducer = 0

  private constructor(job: ProduceJob) {
    this.#job = job
    this.#recordsPerBatch = recordsPerBatch(job.payload)
    this.#recordsPerRequest = this.#recordsPerBatch * job.partitionsPerRequest
    this.#requestIntervalMs = job.rate === null ? 0 : (1000 * this.#recordsPerRequest) / job.rate
    const scheduled = Math.round(job.durationMs / this.#requestIntervalMs)
    this.#maxRequests = Math.max(1, Math.min(job.maxRequests, scheduled))
    this.#sentBatches = Array.from({ length: job.partitions }, () => 0)
    this.#ackedOffsets = Array.from({ length: job.partitions }, () => [])
    this.#endToEnd = job.measuresEndToEnd ? new EndToEndLatency(job.partitions) : null
    this.#readers = Array.from({ length: job.partitions }, () => 0)
    for (const partition of job.consumers.flatMap(({ partitions }) => partitions)) {
      this.#readers[partition]! += 1
    }
    // An error before the run is reported by `run`.
    this.#finished.promise.catch(() => undefined)
  }

  /** Connects one at a time, so that the broker's accept queue never overflows. */
  static async open(job: ProduceJob, client: LoadClient): Promise<Load> {
    const load = new ProduceLoad(job)
    for (const route of job.routes) load.#producers.push(await client.producer(job, route, load))
    for (const route of job.consumers) load.#consumers.push(await client.consumer(job, route, load))
    if (job.rate !== null) load.#pacer = await Pacer.create()
    return load
  }

  async run(): Promise<LoadResult> {
    for (const consumer of this.#consumers) consumer.start()
    this.#startMs = performance.now()
    if (this.#pacer === null) {
      // Every connection gets a request before any gets more, in case the byte limit is small.
      for (const producer of this.#producers) {
        this.#send(producer, Math.min(1, this.#maxRequests - this.#sent), performance.now(), 0)
      }
      for (const producer of this.#producers) this.onCapacity(producer, performance.now())
    } else {
      this.#pacer.start(this.#requestIntervalMs, () => this.#sendDue())
    }
    const watchdog = this.#watchForStall()
    await this.#finished.promise.finally(() => clearInterval(watchdog))
    if (this.#job.acks === '0') await Promise.all(this.#producers.map((each) => each.flush()))
    return {
      elapsedMs: performance.now() - this.#startMs,
      records: this.#sent * this.#recordsPerRequest,
      latency: this.#latency.percentiles(),
      endToEnd: this.#endToEnd?.histogram.percentiles(),
      sentBatches: this.#sentBatches,
      ackedOffsets: this.#ackedOffsets.map((offsets) => Float64Array.from(offsets)),
    }
  }

  async close(): Promise<void> {
    await this.#pacer?.close()
    await Promise.all([...this.#producers, ...this.#consumers].map((each) => each.close()))
  }

  onSent(partition: number): void {
    this.#sentBatches[partition]! += 1
    this.#unconsumedRecords += this.#readers[partition]! * this.#recordsPerBatch
  }

  /** With a rate, `startMs` is the scheduled time of the request's last record. */
  onAck(partition: number, baseOffset: number, startMs: number, nowMs: number): void {
    this.#ackedOffsets[partition]!.push(baseOffset)
    if (this.#pacer === null && this.#endToEnd === null) {
      this.#latency.record(nowMs - startMs)
      return
    }

    // The batches of a request fill up at the same time.
    const stepMs = this.#requestIntervalMs / this.#recordsPerBatch
    for (let index = 0; index < this.#recordsPerBatch; index += 1) {
      const scheduledMs = startMs - (this.#recordsPerBatch - 1 - index) * stepMs
      this.#latency.record(nowMs - scheduledMs)
      this.#endToEnd?.acknowledged(partition, baseOffset + index, scheduledMs)
    }
  }

  onCapacity(producer: ProducerConnection, nowMs: number): void {
    if (this.#pacer !== null) this.#sendDue()
    else if (nowMs - this.#startMs >= this.#job.durationMs) {
      this.#maxRequests = this.#sent
    } else {
      this.#send(producer, Math.min(producer.capacity, this.#maxRequests - this.#sent), nowMs, 0)
    }
    this.#finishIfComplete()
  }

  onRecords(partition: number, baseOffset: number, count: number): void {
    this.#unconsumedRecords -= count
    if (this.#endToEnd !== null) {
      const nowMs = performance.now()
      for (let index = 0; index < count; index += 1) {
        this.#endToEnd.consumed(partition, baseOffset + index, nowMs)
      }
    }
    this.#finishIfComplete()
  }

  onResponse(): void {
    // The latency of a Fetch request that waits for new records is not meaningful.
  }

  onError(error: unknown): void {
    this.#finished.reject(error)
  }

  /** Spreads the requests that are due over the connections that have capacity. */
  #sendDue(): void {
    const intervalMs = this.#requestIntervalMs
    const elapsedMs = performance.now() - this.#startMs
    const due = Math.min(this.#maxRequests, Math.floor(elapsedMs / intervalMs))
    const producers = this.#producers
    const share = Math.ceil((due - this.#sent) / producers.length)
    for (let tried = 0; tried < producers.length && this.#sent < due; tried += 1) {
      const producer = producers[this.#nextProducer]!
      this.#nextProducer = (this.#nextProducer + 1) % producers.length
      const count = Math.min(producer.capacity, share, due - this.#sent)
      this.#send(producer, count, this.#startMs + (this.#sent + 1) * intervalMs, intervalMs)
    }
  }

  #send(producer: ProducerConnection, count: number, startMs: number, stepMs: number): void {
    if (count === 0) return
    this.#sent += count
    producer.send(count, startMs, stepMs)
  }

  #isIdle(): boolean {
    if (this.#unconsumedRecords > 0) return false
    return this.#producers.every(({ capacity }) => capacity === this.#job.inFlight)
  }

  #finishIfComplete(): void {
    if (this.#sent === this.#maxRequests && this.#isIdle()) this.#finished.resolve()
  }

  #watchForStall(): NodeJS.Timeout {
    let sentBefore = -1
    return setInterval(() => {
      if (this.#sent === sentBefore && !this.#isIdle()) {
        this.onError(new TimeoutError(`the run made no progress for ${REQUEST_TIMEOUT_MS} ms`))
      }
      sentBefore = this.#sent
    }, REQUEST_TIMEOUT_MS)
  }
}
