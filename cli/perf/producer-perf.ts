import { Producer } from '../../src/client/index.ts'
import { monotonicMs, nextTurn, sleep, wallClockMs } from '../../src/real/system-timers.ts'
import { warnUnknownSettings } from '../console/client-settings.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { executionMessage } from '../tool-errors.ts'
import { toolHost } from '../tool-host.ts'
import { toolPorts } from '../tool-ports.ts'
import { averageAndMax, printMetrics, rateAndTotal } from './metric-table.ts'
import type { PerfTest } from './perf-test.ts'
import type { ProducerPerfPlan } from './producer-arguments.ts'
import { ProducerStats } from './producer-stats.ts'

/** The send loop shares its thread with the producer's I/O, so it yields after each such amount. */
const BYTES_PER_TURN = 32 * 1024
const RECORDS_PER_TURN = 256
/** Limits how long a throttled test keeps the process alive after Ctrl-C. */
const MAX_SLEEP_MS = 100
const MAX_PRINTED_ERRORS = 10
const FAILED = 1

/** Sends records as fast as the throughput limit and the producer's buffer allow. */
export class ProducerPerfTest implements PerfTest {
  readonly #plan: ProducerPerfPlan
  readonly #io: ToolIo
  readonly #producer: Producer
  readonly #printedErrors = new Set<string>()
  #startMs = nowMs()
  #stats: ProducerStats | null = null
  #steadyStats: ProducerStats | null = null
  #transactionStartMs: number | null = null
  #sentCount = 0
  #failedCount = 0
  #isOver = false
  #onSendComplete: (() => void) | null = null

  /** Throws `ConfigError` if a producer config is invalid. */
  constructor(plan: ProducerPerfPlan, io: ToolIo) {
    this.#plan = plan
    this.#io = io
    this.#producer = new Producer(toolHost().clientProperties(plan.properties), toolPorts(io.err))
    warnUnknownSettings(this.#producer.unknownProperties, io)
  }

  async run(signal: AbortSignal): Promise<void> {
    const { topic, recordCount, warmupRecords, transactionDurationMs } = this.#plan
    if (transactionDurationMs !== null) await this.#producer.initTransactions()
    if (warmupRecords > 0) {
      this.#io.out(
        `Warmup first ${warmupRecords} records. Steady state results will print after the complete test summary.`,
      )
    }
    // Fails once if the topic is unavailable. Otherwise each record would wait for max.block.ms.
    await this.#producer.partitionsFor(topic)
    this.#startMs = nowMs()
    const stats = this.#newStats(false)
    this.#stats = stats
    while (this.#sentCount < recordCount && !signal.aborted) {
      this.#sendBurst(stats)
      if (this.#isCommitDue()) await this.#commit()
      await this.#waitUntilReady(signal)
    }
    if (signal.aborted) return
    if (this.#transactionStartMs !== null) await this.#commit()
    await this.#producer.flush()
  }

  report(): number {
    const endMs = nowMs()
    this.#stats?.printTotal(endMs)
    this.#steadyStats?.printTotal(endMs)
    if (this.#plan.printsMetrics) this.#printMetrics(endMs - this.#startMs)
    if (this.#failedCount === 0) return 0
    this.#io.err(`${this.#failedCount} of ${this.#sentCount} records could not be sent.`)
    return FAILED
  }

  close(timeoutMs: number): Promise<void> {
    this.#isOver = true
    return this.#producer.close({ timeoutMs })
  }

  /** Sends the records that are due, up to the limits of one event loop turn. */
  #sendBurst(stats: ProducerStats): void {
    const { recordCount, warmupRecords, transactionDurationMs, payloads } = this.#plan
    const end = Math.min(recordCount, this.#sentCount + RECORDS_PER_TURN)
    const startMs = nowMs()
    const wallMs = wallClockMs()
    let bytes = 0
    while (this.#sentCount < end && bytes < BYTES_PER_TURN && !this.#producer.isBlocked) {
      if (this.#nextDueMs() > startMs) return
      if (transactionDurationMs !== null && this.#transactionStartMs === null) {
        this.#producer.beginTransaction()
        this.#transactionStartMs = startMs
      }
      if (warmupRecords > 0 && this.#sentCount === warmupRecords) {
        this.#steadyStats = this.#newStats(true)
        stats.printsProgress = false
      }
      const value = payloads(this.#sentCount)
      this.#send(value, startMs, wallMs)
      bytes += value.length
    }
  }

  #send(value: Buffer, startMs: number, timestampMs: number): void {
    const bytes = value.length
    const steadyStats = this.#steadyStats
    const key = this.#plan.keys(this.#sentCount)
    this.#sentCount += 1
    this.#producer.produce({ topic: this.#plan.topic, key, value, timestampMs }, (error) => {
      this.#onSendComplete?.()
      this.#onSendComplete = null
      if (this.#isOver) return
      if (error !== null) return this.#onFailure(error)
      const endMs = nowMs()
      this.#stats?.add(endMs - startMs, bytes, endMs)
      steadyStats?.add(endMs - startMs, bytes, endMs)
    })
  }

  async #waitUntilReady(signal: AbortSignal): Promise<void> {
    if (this.#producer.isBlocked) {
      await new Promise<void>((resolve) => (this.#onSendComplete = resolve))
    }
    await nextTurn()
    while (this.#sentCount < this.#plan.recordCount && !signal.aborted) {
      const delayMs = this.#nextDueMs() - nowMs()
      if (delayMs <= 0) return
      await sleep(Math.min(delayMs, MAX_SLEEP_MS))
    }
  }

  #nextDueMs(): number {
    return this.#startMs + (this.#sentCount * 1000) / this.#plan.recordsPerSecond
  }

  #isCommitDue(): boolean {
    const durationMs = this.#plan.transactionDurationMs ?? Infinity
    return this.#transactionStartMs !== null && nowMs() - this.#transactionStartMs >= durationMs
  }

  #commit(): Promise<void> {
    this.#transactionStartMs = null
    return this.#producer.commitTransaction()
  }

  #onFailure(error: Error): void {
    this.#failedCount += 1
    const message = executionMessage(error)
    if (this.#printedErrors.has(message) || this.#printedErrors.size >= MAX_PRINTED_ERRORS) return
    this.#printedErrors.add(message)
    this.#io.err(message)
  }

  #newStats(isSteadyState: boolean): ProducerStats {
    const { reportingIntervalMs } = this.#plan
    const print = this.#io.out
    return new ProducerStats({ startMs: nowMs(), reportingIntervalMs, isSteadyState, print })
  }

  #printMetrics(elapsedMs: number): void {
    const { metrics, config } = this.#producer
    const values = {
      ...averageAndMax('batch-size', metrics.batchBytes),
      ...averageAndMax('produce-throttle-time', metrics.throttleTimeMs),
      ...averageAndMax('record-queue-time', metrics.queueTimeMs),
      ...averageAndMax('request-latency', metrics.latencyMs),
      ...rateAndTotal('record-error', this.#failedCount, elapsedMs),
      ...rateAndTotal('record-retry', metrics.retriedRecords, elapsedMs),
      ...rateAndTotal('record-send', metrics.recordsPerRequest.total, elapsedMs),
      'buffer-total-bytes': config.long('buffer.memory'),
      'records-per-request-avg': metrics.recordsPerRequest.average,
    }
    printMetrics('producer-metrics', config.string('client.id'), values, this.#io)
  }
}

/** Whole milliseconds, as Kafka's tool measures them. */
function nowMs(): number {
  return Math.floor(monotonicMs())
}
