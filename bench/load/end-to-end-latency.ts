import { LatencyHistogram } from './latency-histogram.ts'

/**
 * Matches each record's scheduled time with the time when it was consumed. Only the acknowledgement
 * reveals a record's offset, and it may arrive before or after the consumer has the record.
 */
export class EndToEndLatency {
  readonly histogram = new LatencyHistogram()
  readonly #partitions: number
  readonly #scheduled = new Map<number, number>()
  readonly #consumed = new Map<number, number>()

  constructor(partitions: number) {
    this.#partitions = partitions
  }

  acknowledged(partition: number, offset: number, scheduledMs: number): void {
    const key = offset * this.#partitions + partition
    const consumedMs = this.#consumed.get(key)
    if (this.#consumed.delete(key)) this.histogram.record(consumedMs! - scheduledMs)
    else this.#scheduled.set(key, scheduledMs)
  }

  consumed(partition: number, offset: number, nowMs: number): void {
    const key = offset * this.#partitions + partition
    const scheduledMs = this.#scheduled.get(key)
    if (this.#scheduled.delete(key)) this.histogram.record(nowMs - scheduledMs!)
    else this.#consumed.set(key, nowMs)
  }
}
