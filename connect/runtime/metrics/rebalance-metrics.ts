import type { Clock } from '../../../src/ports/clock.ts'
import { metricsOf, type Metric } from '../../api/metric.ts'
import { SampledStat, type Sampling } from './sampled-stat.ts'

export interface RebalanceSummary {
  readonly generation: number
  readonly leaderUrl: string
  /** The protocol's name, such as `SESSIONED`. */
  readonly protocol: string
  readonly connectors: number
  readonly tasks: number
}

export class RebalanceMetrics {
  readonly #clock: Clock
  readonly #tookMs: SampledStat
  /** The start of the rebalance in progress, or null if there is none. */
  #sinceMs: number | null = null
  #endedMs: number | null = null
  #count = 0

  constructor(clock: Clock, sampling: Sampling) {
    this.#clock = clock
    this.#tookMs = new SampledStat(sampling)
  }

  /** A retry after a failed join counts as the same rebalance. */
  started(): void {
    this.#sinceMs ??= this.#clock.monoMs()
  }

  ended(): void {
    const nowMs = this.#clock.monoMs()
    this.#tookMs.record(nowMs - (this.#sinceMs ?? nowMs), nowMs)
    this.#sinceMs = null
    this.#endedMs = nowMs
    this.#count += 1
  }

  /** `last` is null before the first rebalance. */
  all(last: RebalanceSummary | null): readonly Metric[] {
    const nowMs = this.#clock.monoMs()
    return [
      ...metricsOf(
        'connect-worker-rebalance-metrics',
        {},
        {
          'leader-name': last?.leaderUrl ?? '',
          epoch: last?.generation ?? -1,
          'connect-protocol': last?.protocol ?? '',
          'completed-rebalances-total': this.#count,
          rebalancing: this.#sinceMs === null ? 0 : 1,
          'rebalance-max-time-ms': this.#tookMs.max(nowMs),
          'rebalance-avg-time-ms': this.#tookMs.average(nowMs),
          'time-since-last-rebalance-ms': this.#endedMs === null ? Infinity : nowMs - this.#endedMs,
        },
      ),
      ...metricsOf(
        'connect-coordinator-metrics',
        {},
        {
          'assigned-connectors': last?.connectors ?? 0,
          'assigned-tasks': last?.tasks ?? 0,
        },
      ),
    ]
  }
}
