// Times in this file are monotonic, and a partition is formatted as `topic-partition`.
import { setBounded } from '../../../src/base/bounded-map.ts'
import { keyOf } from '../../../src/base/topic-partition.ts'
import type { Fact, FactOf } from '../facts.ts'
import type { FetchConnection } from './consumer-log.ts'
import { LimitedMap } from '../../../src/base/limited-map.ts'

/** The number of connections, and of groups, that are kept for each partition and client ID. */
const KEPT_CONSUMERS = 200

/** A group member's assignment as its client knows it, even if the member has been evicted. */
export interface KnownAssignment {
  readonly group: string
  readonly connection: FetchConnection
  /** The time since which the member has had each of its partitions. */
  readonly acquiredMs: ReadonlyMap<string, number>
  /** The times of the member's first and latest assignment. */
  readonly firstMs: number
  readonly lastMs: number
  /** Whether the member has begun a classic rebalance since. */
  isRejoining: boolean
}

/** The fetches of one partition on one connection. */
export interface Position {
  readonly connection: FetchConnection
  readonly firstMs: number
  lastMs: number
  offset: number
}

/** How the consumers with one client ID use one partition. */
export interface PartitionUse {
  /** The fetch positions, by connection. */
  readonly positions: Map<string, Position>
  /** When an offset was last returned to a group. Null stands for ListOffsets, which names none. */
  readonly lookupsMs: Map<string | null, number>
  /** When a member last gave up the partition. */
  releasedMs: number
  lastMs: number
}

/** The latest assignments and fetch positions. Consumers outlive a reset, so this log does too. */
export class PositionLog {
  readonly #assignments = new LimitedMap<KnownAssignment>()
  readonly #uses = new LimitedMap<PartitionUse>()
  /** The partitions in the latest Fetch of each connection, including those of its session. */
  readonly #fetches = new LimitedMap<{ positions: Map<string, Position>; lastMs: number }>()

  assignments(): readonly KnownAssignment[] {
    return [...this.#assignments.values()]
  }

  assignmentOf(group: string, memberId: string): KnownAssignment | undefined {
    return this.#assignments.get(`${memberId} ${group}`)
  }

  useOf(clientId: string, partition: string): PartitionUse | undefined {
    return this.#uses.get(`${partition} ${clientId}`)
  }

  /** Adds the facts of one request or response. */
  add(
    { broker, clientId, clientPort }: FetchConnection,
    facts: readonly Fact[],
    atMs: number,
  ): void {
    const connection = { broker, clientId, clientPort }
    const last = facts.at(-1)?.kind
    if (last === 'fetching' || last === 'continuing') return this.#fetch(connection, facts, atMs)

    for (const fact of facts) {
      if (fact.kind === 'assigned') {
        this.#assign(connection, fact, atMs)
      } else if (fact.kind === 'leaving') {
        this.#release(this.assignmentOf(fact.group, fact.memberId), new Map(), atMs)
        this.#assignments.delete(`${fact.memberId} ${fact.group}`)
      } else if (fact.kind === 'joining' && fact.protocol === 'classic') {
        const assignment = this.assignmentOf(fact.group, fact.memberId)
        if (assignment !== undefined) assignment.isRejoining = true
      } else if (fact.kind === 'located' && fact.offset >= 0) {
        const { lookupsMs } = this.#use(connection, keyOf(fact), atMs)
        setBounded(lookupsMs, fact.group, atMs, KEPT_CONSUMERS)
      }
    }
  }

  #assign(connection: FetchConnection, fact: FactOf<'assigned'>, atMs: number): void {
    const { group, memberId, partitions } = fact
    const old = this.assignmentOf(group, memberId)
    const acquiredMs = new Map(partitions.map((key) => [key, old?.acquiredMs.get(key) ?? atMs]))
    const times = { acquiredMs, firstMs: old?.firstMs ?? atMs, lastMs: atMs }

    this.#release(old, acquiredMs, atMs)
    this.#assignments.add(`${memberId} ${group}`, {
      group,
      connection,
      ...times,
      isRejoining: false,
    })
  }

  #release(
    old: KnownAssignment | undefined,
    kept: KnownAssignment['acquiredMs'],
    atMs: number,
  ): void {
    if (old === undefined) return

    for (const partition of old.acquiredMs.keys()) {
      if (!kept.has(partition)) this.#use(old.connection, partition, atMs).releasedMs = atMs
    }
  }

  #fetch(connection: FetchConnection, facts: readonly Fact[], atMs: number): void {
    const key = connectionKey(connection)
    const session = facts.find((fact) => fact.kind === 'continuing')
    const positions = (session && this.#fetches.get(key)?.positions) ?? new Map<string, Position>()
    for (const partition of session?.forgotten ?? []) positions.delete(partition)

    for (const fact of facts) {
      if (fact.kind !== 'fetching') continue

      const partition = keyOf(fact)
      const known = this.#use(connection, partition, atMs).positions
      const position = known.get(key) ?? { connection, offset: -1, firstMs: atMs, lastMs: atMs }
      position.offset = fact.offset
      positions.set(partition, position)

      // Reinserting the key makes it the newest, so the limit drops the idle connections first.
      known.delete(key)
      setBounded(known, key, position, KEPT_CONSUMERS)
    }

    for (const position of positions.values()) position.lastMs = atMs
    this.#fetches.add(key, { positions, lastMs: atMs })
  }

  #use({ clientId }: FetchConnection, partition: string, atMs: number): PartitionUse {
    return (
      this.useOf(clientId, partition) ??
      this.#uses.add(`${partition} ${clientId}`, {
        positions: new Map(),
        lookupsMs: new Map(),
        releasedMs: -Infinity,
        lastMs: atMs,
      })
    )
  }
}

export function connectionKey({ broker, clientPort }: Omit<FetchConnection, 'clientId'>): string {
  return `${broker} ${clientPort}`
}
