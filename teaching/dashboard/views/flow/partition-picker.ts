import type { PartitionState } from '../../../../fixture/observer/model/frame.ts'
import { healthOf } from '../partition-totals.ts'

/** How long a write makes a partition more important than an idle one. */
const RECENT_MS = 10_000

interface Sighting {
  readonly end: number
  /** When its log last grew or shrank. */
  readonly writtenMs: number
}

/**
 * Chooses the partitions to draw when not all of them fit. A partition keeps its row until a more
 * important one takes exactly that row, so the others never move.
 */
export class PartitionPicker {
  #sightings = new Map<string, Sighting>()
  #rows: readonly string[] = []

  pick(all: readonly PartitionState[], count: number, atMs: number): readonly PartitionState[] {
    this.#sightings = new Map(all.map((each) => [each.id, this.#sight(each, atMs)]))
    const picked = all.length <= count ? all : this.#choose(all, count, atMs)
    this.#rows = picked.map(({ id }) => id)
    return picked
  }

  #sight({ id, replicas }: PartitionState, atMs: number): Sighting {
    const end = Math.max(0, ...replicas.map(({ log }) => log?.end ?? 0))
    const last = this.#sightings.get(id)
    if (last === undefined) return { end, writtenMs: -Infinity }
    return last.end === end ? last : { end, writtenMs: atMs }
  }

  #choose(all: readonly PartitionState[], count: number, atMs: number): readonly PartitionState[] {
    const rowOf = (id: string): number => this.#rows.indexOf(id)
    const best = all
      .map((partition) => ({
        partition,
        score: this.#rank(partition, atMs) * 2 + (rowOf(partition.id) < 0 ? 0 : 1),
      }))
      .sort((a, b) => b.score - a.score)
      .slice(0, count)
      .map(({ partition }) => partition)
    const kept = new Map(best.map((partition) => [rowOf(partition.id), partition]))
    const others = best.filter(({ id }) => rowOf(id) < 0 || rowOf(id) >= count)
    return best.flatMap((_, row) => kept.get(row) ?? others.shift() ?? [])
  }

  #rank(partition: PartitionState, atMs: number): number {
    const { id, leader, leaderEpoch, election, replicas } = partition
    const { end = 0, writtenMs = -Infinity } = this.#sightings.get(id) ?? {}
    const health = healthOf(partition)
    const hasDiverged = replicas.some(
      ({ broker, down, log, truncation }) =>
        truncation !== undefined || (log?.isLeader === true && broker !== leader && !down),
    )
    // In order of importance. A replay also moves back in time.
    const signs = [
      hasDiverged,
      election !== undefined || health === 'offline',
      health !== 'healthy',
      Math.abs(atMs - writtenMs) < RECENT_MS,
      leaderEpoch > 0 && end > 0,
      end > 0,
    ]
    return signs.reduce((rank, isSet) => rank * 2 + (isSet ? 1 : 0), 0)
  }
}
