import { AssertionError, present } from '../../src/base/assert.ts'
import type { BrokerId } from '../../src/base/ids.ts'
import type { Random } from '../../src/ports/random.ts'

export interface UsableBroker {
  readonly id: BrokerId
  readonly rack: string | null
  readonly isFenced: boolean
}

export interface PlacementRequest {
  readonly brokers: readonly UsableBroker[]
  readonly partitionCount: number
  readonly replicationFactor: number
}

/** The replicas of each partition, or the reason why placement failed. */
export type Placement =
  | { readonly replicas: readonly (readonly BrokerId[])[] }
  | { readonly problem: string }

/**
 * Places replicas like Kafka's StripedReplicaPlacer. Each partition starts at the next rack and
 * takes one broker from each rack in turn, and each rack rotates its brokers between partitions.
 * The first replica is always unfenced. Fenced brokers are used only when a rack has no others.
 */
export function placeReplicas(request: PlacementRequest, random: Random): Placement {
  const { brokers, partitionCount, replicationFactor } = request
  if (replicationFactor <= 0) {
    return {
      problem: `Invalid replication factor ${replicationFactor}: the replication factor must be positive.`,
    }
  }
  if (!brokers.some((broker) => !broker.isFenced)) {
    return {
      problem: 'All brokers are currently fenced, or have all their log directories cordoned.',
    }
  }
  if (replicationFactor > brokers.length) {
    return {
      problem:
        `The target replication factor of ${replicationFactor} cannot be reached because only ` +
        `${brokers.length} broker(s) are registered or some brokers have all their log directories cordoned.`,
    }
  }
  const racks = new RackRing(brokers, random)
  const replicas: (readonly BrokerId[])[] = []
  for (let index = 0; index < partitionCount; index += 1) {
    replicas.push(racks.place(replicationFactor))
  }
  return { replicas }
}

/** The fenced or unfenced brokers of one rack. The starting broker advances each round. */
class BrokerRing {
  readonly #ids: BrokerId[]
  #taken = 0
  #start: number
  #round = 0

  constructor(ids: readonly BrokerId[], random: Random) {
    this.#ids = [...ids].sort((left, right) => left - right)
    this.#start = this.#ids.length === 0 ? 0 : random.below(this.#ids.length)
  }

  shuffle(random: Random): void {
    shuffle(this.#ids, random)
  }

  /** The next broker that was not taken in this round, or null. */
  next(round: number): BrokerId | null {
    if (this.#ids.length === 0) return null
    if (this.#round !== round) {
      this.#round = round
      this.#taken = 0
      this.#start = (this.#start + 1) % this.#ids.length
    }
    if (this.#taken === this.#ids.length) return null
    const id = present(this.#ids[(this.#start + this.#taken) % this.#ids.length], 'broker of rack')
    this.#taken += 1
    return id
  }
}

interface Rack {
  readonly unfenced: BrokerRing
  readonly fenced: BrokerRing
}

class RackRing {
  readonly #random: Random
  readonly #racks: Rack[]
  readonly #unfencedCount: number
  #start: number
  #round = 0
  #roundOfShuffle = 0

  constructor(brokers: readonly UsableBroker[], random: Random) {
    this.#random = random
    this.#unfencedCount = brokers.filter((broker) => !broker.isFenced).length
    this.#racks = rackNamesOf(brokers).map((name) => {
      const members = brokers.filter((broker) => broker.rack === name)
      const idsOf = (isFenced: boolean): BrokerId[] =>
        members.filter((broker) => broker.isFenced === isFenced).map((broker) => broker.id)
      return {
        unfenced: new BrokerRing(idsOf(false), random),
        fenced: new BrokerRing(idsOf(true), random),
      }
    })
    this.#start = random.below(this.#racks.length)
  }

  /** Places the next partition. Requires enough brokers, at least one of them unfenced. */
  place(replicationFactor: number): readonly BrokerId[] {
    // Once every broker has led a partition, shuffle so that the replica sets do not repeat.
    const roundsUsed = this.#round - this.#roundOfShuffle
    if (roundsUsed === this.#unfencedCount && this.#unfencedCount > 1) this.#shuffle()
    const leader = this.#takeLeader()
    const replicas = [leader.id]
    let isLeaderRackDue = true
    for (let turn = this.#start; replicas.length < replicationFactor; turn += 1) {
      const index = turn % this.#racks.length
      if (isLeaderRackDue && index === leader.rack) {
        isLeaderRackDue = false
        continue
      }
      const rack = this.#rack(index)
      const id = rack.unfenced.next(this.#round) ?? rack.fenced.next(this.#round)
      if (id !== null) replicas.push(id)
    }
    this.#round += 1
    this.#start = (this.#start + 1) % this.#racks.length
    return replicas
  }

  #takeLeader(): { readonly id: BrokerId; readonly rack: number } {
    for (let step = 0; step < this.#racks.length; step += 1) {
      const rack = (this.#start + step) % this.#racks.length
      const id = this.#rack(rack).unfenced.next(this.#round)
      if (id !== null) return { id, rack }
    }
    throw new AssertionError('No unfenced broker is left to lead the partition')
  }

  #shuffle(): void {
    shuffle(this.#racks, this.#random)
    for (const rack of this.#racks) {
      rack.fenced.shuffle(this.#random)
      rack.unfenced.shuffle(this.#random)
    }
    this.#roundOfShuffle = this.#round
  }

  #rack(index: number): Rack {
    return present(this.#racks[index], 'rack')
  }
}

/** Brokers without a rack are treated as one rack, which sorts first. */
function rackNamesOf(brokers: readonly UsableBroker[]): readonly (string | null)[] {
  const names = new Set(brokers.map((broker) => broker.rack))
  const named = [...names].filter((name) => name !== null).sort()
  return names.has(null) ? [null, ...named] : named
}

function shuffle(items: unknown[], random: Random): void {
  for (let last = items.length - 1; last > 0; last -= 1) {
    const other = random.below(last + 1)
    const moved = present(items[last], 'item')
    items[last] = present(items[other], 'item')
    items[other] = moved
  }
}
