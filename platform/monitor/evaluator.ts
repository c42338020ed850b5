// Burrow's consumer lag evaluation rules. Field names are those of Burrow's JSON.
import type { Offset, TimestampMs } from '../../src/base/ids.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { MonitorSettings } from './settings.ts'

export interface MonitoredCommit {
  readonly offset: Offset
  /** The coordinator's time of the commit. */
  readonly timestamp: TimestampMs
  /** The time at which the monitor read the commit. */
  readonly observedAt: TimestampMs
  /** The lag at commit time, or null if the end offset at that time is unknown. */
  readonly lag: number | null
}

/** The recent history of one group on one partition. Both lists start with the oldest entry. */
export interface PartitionWindow extends TopicPartition {
  readonly commits: readonly MonitoredCommit[]
  readonly endOffsets: readonly Offset[]
  /** The host of the member that is assigned the partition, or ''. */
  readonly owner: string
  readonly clientId: string
}

export interface PartitionLagStatus extends TopicPartition {
  readonly owner: string
  readonly client_id: string
  readonly status: 'OK' | 'WARN' | 'STOP' | 'STALL' | 'REWIND'
  /** The oldest and newest commit in the window, or null if there is none. */
  readonly start: MonitoredCommit | null
  readonly end: MonitoredCommit | null
  readonly current_lag: number
  /** The fraction of the window that is filled. */
  readonly complete: number
}

export interface GroupStatus {
  readonly cluster: string
  readonly group: string
  /** ERR if any partition is STOP, STALL or REWIND. */
  readonly status: 'OK' | 'WARN' | 'ERR'
  /** The fraction of the partitions whose window is full. */
  readonly complete: number
  readonly partitions: readonly PartitionLagStatus[]
  readonly partition_count: number
  /** The first partition with the largest current lag. */
  readonly maxlag: PartitionLagStatus | null
  readonly totallag: number
}

export function evaluateGroup(
  group: string,
  windows: readonly PartitionWindow[],
  nowMs: TimestampMs,
  settings: MonitorSettings,
): GroupStatus {
  const partitions = windows.map((window) => evaluatePartition(window, nowMs, settings))
  let status: GroupStatus['status'] = 'OK'
  let maxlag: PartitionLagStatus | null = null
  let totallag = 0
  let completeCount = 0
  for (const each of partitions) {
    if (each.status !== 'OK' && status !== 'ERR') status = each.status === 'WARN' ? 'WARN' : 'ERR'
    if (maxlag === null || each.current_lag > maxlag.current_lag) maxlag = each
    if (each.complete === 1) completeCount += 1
    totallag += each.current_lag
  }
  return {
    cluster: settings.clusterName,
    group,
    status,
    complete: completeCount / Math.max(1, partitions.length),
    partitions,
    partition_count: partitions.length,
    maxlag,
    totallag,
  }
}

/** Returns 0 until both a commit and an end offset are known. */
export function currentLagOf({ commits, endOffsets }: PartitionWindow): number {
  return Math.max(0, (endOffsets.at(-1) ?? 0) - (commits.at(-1)?.offset ?? Infinity))
}

function evaluatePartition(
  window: PartitionWindow,
  nowMs: TimestampMs,
  { intervals, allowedLag, minimumComplete }: MonitorSettings,
): PartitionLagStatus {
  const { topic, partition, commits } = window
  const currentLag = currentLagOf(window)
  const complete = commits.length / intervals
  const isExempt = complete < minimumComplete || currentLag <= allowedLag
  return {
    topic,
    partition,
    owner: window.owner,
    client_id: window.clientId,
    status: isExempt ? 'OK' : classifyLagging(window, nowMs, allowedLag),
    start: commits[0] ?? null,
    end: commits.at(-1) ?? null,
    current_lag: currentLag,
    complete,
  }
}

/** The order matters: a consumer that stops or rewinds often had no lag just before. */
function classifyLagging(
  window: PartitionWindow,
  nowMs: TimestampMs,
  allowedLag: number,
): PartitionLagStatus['status'] {
  const offsets = window.commits.map(({ offset }) => offset)
  const lags = window.commits.map(({ lag }) => lag).filter((lag) => lag !== null)
  if (hasStopped(window, nowMs)) return 'STOP'
  if (hasRewound(offsets)) return 'REWIND'
  if (lags.some((lag) => lag <= allowedLag)) return 'OK'
  if (offsets.every((offset) => offset === offsets[0])) return 'STALL'
  // Burrow also warns with fewer than two known lags, which would flag healthy groups at start-up.
  return lags.length >= 2 && indexOfDecrease(lags) < 0 ? 'WARN' : 'OK'
}

function hasStopped({ commits, endOffsets }: PartitionWindow, nowMs: TimestampMs): boolean {
  const [first, last] = [commits[0], commits.at(-1)]
  if (first === undefined || last === undefined) return false
  // Burrow truncates the current time to whole seconds.
  const silenceMs = Math.floor(nowMs / 1000) * 1000 - last.timestamp
  const wasCaughtUp = endOffsets.some((end) => end <= last.offset)
  return silenceMs > last.timestamp - first.timestamp && !wasCaughtUp
}

/** Whether the offset moved backwards and has not returned to its previous value since. */
function hasRewound(offsets: readonly Offset[]): boolean {
  const index = indexOfDecrease(offsets)
  const previous = offsets[index - 1]
  return previous !== undefined && offsets.slice(index).every((offset) => offset < previous)
}

function indexOfDecrease(values: readonly number[]): number {
  return values.findIndex((value, index) => value < (values[index - 1] ?? value))
}
