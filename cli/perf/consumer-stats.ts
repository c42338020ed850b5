import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { DateFormat } from './local-date-format.ts'
import { MIB } from './perf-test.ts'

/** The running totals at one point in time. */
interface Totals {
  readonly atMs: number
  readonly records: number
  readonly bytes: number
  readonly rebalanceMs: number
}

export function consumerHeader(isDetailed: boolean): string {
  return (
    `${isDetailed ? 'time, threadId' : 'start.time, end.time'}, ` +
    'data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, ' +
    'rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec'
  )
}

/** The result lines of `consumer-perf-test`. Rebalance time is the time without any partition. */
export class ConsumerStats {
  records = 0
  /** The size of the keys and values. */
  bytes = 0
  readonly #formatDate: DateFormat
  readonly #start: Totals
  readonly #assigned = new Set<string>()
  #lastReport: Totals
  #rebalanceMs = 0
  #unassignedSinceMs: number

  constructor(startMs: number, formatDate: DateFormat) {
    this.#formatDate = formatDate
    this.#start = this.#totals(startMs)
    this.#lastReport = this.#start
    this.#unassignedSinceMs = startMs
  }

  get startMs(): number {
    return this.#start.atMs
  }

  get lastReportMs(): number {
    return this.#lastReport.atMs
  }

  onAssigned(partitions: readonly TopicPartition[], nowMs: number): void {
    if (this.#assigned.size === 0) this.#rebalanceMs += nowMs - this.#unassignedSinceMs
    // If the assignment is empty, the next one must not count the same time again.
    this.#unassignedSinceMs = nowMs
    for (const { topic, partition } of partitions) {
      this.#assigned.add(topicPartitionKey(topic, partition))
    }
  }

  onRevoked(partitions: readonly TopicPartition[], nowMs: number): void {
    for (const { topic, partition } of partitions) {
      this.#assigned.delete(topicPartitionKey(topic, partition))
    }
    this.#unassignedSinceMs = nowMs
  }

  /** Describes the interval since the previous call, and starts the next one. */
  endInterval(nowMs: number): string {
    const columns = this.#columns(this.#lastReport, nowMs, true)
    this.#lastReport = this.#totals(nowMs)
    return [this.#formatDate(nowMs), 0, ...columns].join(', ')
  }

  summary(nowMs: number): string {
    const times = [this.startMs, nowMs].map((timeMs) => this.#formatDate(timeMs))
    return [...times, ...this.#columns(this.#start, nowMs, false)].join(', ')
  }

  #totals(atMs: number): Totals {
    return { atMs, records: this.records, bytes: this.bytes, rebalanceMs: this.#rebalanceMs }
  }

  /** The amounts are running totals, while the rates and times cover the period after `from`. */
  #columns(from: Totals, nowMs: number, isInterval: boolean): readonly (string | number)[] {
    const elapsedMs = nowMs - from.atMs
    const rebalanceMs = this.#rebalanceMs - from.rebalanceMs
    const fetchMs = elapsedMs - rebalanceMs
    const megabytes = (this.bytes - from.bytes) / MIB
    const records = this.records - from.records
    const rate = (amount: number, periodMs: number): string =>
      (isInterval && periodMs <= 0 ? 0 : (amount * 1000) / periodMs).toFixed(4)
    return [
      (this.bytes / MIB).toFixed(4),
      rate(megabytes, elapsedMs),
      this.records,
      rate(records, elapsedMs),
      rebalanceMs,
      fetchMs,
      rate(megabytes, fetchMs),
      rate(records, fetchMs),
    ]
  }
}
