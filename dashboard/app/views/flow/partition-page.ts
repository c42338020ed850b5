import type { FramePartition } from '../../../model/frame.ts'
import type { IncidentState } from '../../../model/incident.ts'
import { healthOf } from '../partition-totals.ts'

/** Consecutive partitions of the subject. */
export interface PartitionPage {
  readonly partitions: readonly FramePartition[]
  readonly index: number
  readonly size: number
  /** The number of partitions on all pages. */
  readonly total: number
}

/** Unless the viewer selects a page, shows the first one with the highest-ranked partition. */
export function pageOf(
  all: readonly FramePartition[],
  size: number,
  chosen: number | undefined,
  incidents: readonly IncidentState[],
): PartitionPage {
  const ordered = [...Map.groupBy(all, ({ topic }) => topic)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, partitions]) => partitions.sort((a, b) => a.partition - b.partition))
  const position = chosen === undefined ? findMostEventful(ordered, incidents) : chosen * size
  const index = Math.floor(Math.max(0, Math.min(position, all.length - 1)) / size)

  return {
    partitions: ordered.slice(index * size, (index + 1) * size),
    index,
    size,
    total: all.length,
  }
}

function findMostEventful(
  all: readonly FramePartition[],
  incidents: readonly IncidentState[],
): number {
  const ranks = all.map((partition) => rankOf(partition, incidents))
  return ranks.indexOf(ranks.reduce((best, rank) => Math.max(best, rank), 0))
}

function rankOf(partition: FramePartition, incidents: readonly IncidentState[]): number {
  const { id, leader, leaderEpoch, election, replicas, stall } = partition
  const health = healthOf(partition)
  const hasRecords = replicas.some(({ log }) => (log?.end ?? 0) > 0)
  const hasDiverged = replicas.some(
    ({ broker, down, log, truncation }) =>
      truncation !== undefined || (log?.isLeader === true && broker !== leader && !down),
  )

  // In order of importance.
  const signs = [
    incidents.at(-1)?.partition === id,
    hasDiverged,
    stall !== undefined || election !== undefined || health === 'offline',
    health !== 'healthy',
    leaderEpoch > 0 && hasRecords,
    hasRecords,
  ]
  return signs.reduce((rank, isSet) => rank * 2 + (isSet ? 1 : 0), 0)
}
