import { isError } from '../../src/base/errors.ts'
import { Consumer, isRetriableError, type ConsumerRecord } from '../../src/client/index.ts'
import { wallClockMs } from '../../src/real/system-timers.ts'
import { warnUnknownSettings } from '../console/client-settings.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { toolPorts } from '../tool-ports.ts'
import type { ConsumerPerfPlan } from './consumer-options.ts'
import { ConsumerStats } from './consumer-stats.ts'
import { averageAndMax, printMetrics, rateAndTotal } from './metric-table.ts'
import type { PerfTest } from './perf-test.ts'

const POLL_MS = 100

/** Consumes as a group member until enough records have arrived, or none for the timeout. */
export class ConsumerPerfTest implements PerfTest {
  readonly #plan: ConsumerPerfPlan
  readonly #io: ToolIo
  readonly #consumer: Consumer
  readonly #stats: ConsumerStats

  /** Throws `ConfigError` if a consumer config is invalid. */
  constructor(plan: ConsumerPerfPlan, io: ToolIo) {
    this.#plan = plan
    this.#io = io
    this.#consumer = new Consumer(plan.properties, toolPorts(io.err))
    warnUnknownSettings(this.#consumer.unknownProperties, io)
    this.#stats = new ConsumerStats(wallClockMs(), plan.formatDate)
  }

  async run(signal: AbortSignal): Promise<void> {
    const { topics, recordCount, timeoutMs, isDetailed, reportingIntervalMs } = this.#plan
    const stats = this.#stats
    this.#consumer.subscribe(topics, {
      onAssigned: (partitions) => stats.onAssigned(partitions, wallClockMs()),
      onRevoked: (partitions) => stats.onRevoked(partitions, wallClockMs()),
    })
    let nowMs = wallClockMs()
    let lastRecordMs = nowMs
    while (stats.records < recordCount && nowMs - lastRecordMs <= timeoutMs) {
      const records = await this.#poll(signal)
      if (signal.aborted) return
      nowMs = wallClockMs()
      if (records.length === 0) continue
      lastRecordMs = nowMs
      stats.records += records.length
      for (const { key, value } of records) stats.bytes += (key?.length ?? 0) + (value?.length ?? 0)
      if (isDetailed && nowMs - stats.lastReportMs >= reportingIntervalMs) {
        this.#io.out(stats.endInterval(nowMs))
      }
    }
  }

  report(isInterrupted: boolean): number {
    const { recordCount, timeoutMs, isDetailed, printsMetrics } = this.#plan
    const endMs = wallClockMs()
    if (this.#stats.records < recordCount && !isInterrupted) {
      this.#io.out(
        `WARNING: Exiting before consuming the expected number of records: timeout (${timeoutMs} ms) exceeded. ` +
          'You can use the --timeout option to increase the timeout.',
      )
    }
    if (!isDetailed) this.#io.out(this.#stats.summary(endMs))
    if (printsMetrics) this.#printMetrics(endMs - this.#stats.startMs)
    return 0
  }

  close(timeoutMs: number): Promise<void> {
    return this.#consumer.close({ timeoutMs })
  }

  async #poll(signal: AbortSignal): Promise<readonly ConsumerRecord[]> {
    try {
      return await this.#consumer.poll(POLL_MS)
    } catch (error) {
      if (signal.aborted || !isError(error) || !isRetriableError(error)) throw error
      this.#io.err(`warning: ${error.message}`)
      return []
    }
  }

  #printMetrics(elapsedMs: number): void {
    const { metrics, config } = this.#consumer
    const { records } = this.#stats
    const values = {
      ...averageAndMax('fetch-latency', metrics.latencyMs),
      ...averageAndMax('fetch-size', metrics.fetchBytes),
      ...averageAndMax('fetch-throttle-time', metrics.throttleTimeMs),
      ...rateAndTotal('bytes-consumed', metrics.fetchBytes.total, elapsedMs),
      ...rateAndTotal('fetch', metrics.latencyMs.count, elapsedMs),
      ...rateAndTotal('records-consumed', records, elapsedMs),
      'records-per-request-avg': records / metrics.latencyMs.count,
    }
    printMetrics('consumer-fetch-manager-metrics', config.string('client.id'), values, this.#io)
  }
}
