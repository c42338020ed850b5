// An incremental fetch (KIP-227) keeps idle partitions off the wire, but reading all of them for each
// request would still make every acks=all write cost as much as the follower has partitions.
import type { BrokerId } from '../../../src/base/ids.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { StepRunner } from '../step-runner.ts'
import type { FetchInput } from './fetch-result.ts'
import type { FetchSession, SessionPartition } from './fetch-session.ts'
import type { SessionChanges } from './fetch-sessions.ts'

/** In a smaller session, visiting every partition is cheaper than tracking the idle ones. */
const MIN_TRACKED_PARTITIONS = 16

/**
 * Whether a leader or a follower may pass over the idle partitions of a session. Both visit all of
 * them twice per replica.fetch.wait.max.ms, which keeps the follower's caught-up time current.
 */
export function maySkipIdle(partitions: number, sinceSweepMs: number, maxWaitMs: number): boolean {
  return partitions >= MIN_TRACKED_PARTITIONS && sinceSweepMs < maxWaitMs / 2
}

export interface IdlePartitionsOptions {
  readonly clock: Clock
  readonly steps: StepRunner
  readonly hosted: Pick<HostedPartitions, 'find'>
}

/** The partitions of a follower's session that the leader has to read. */
export interface ActivePartitions {
  /** In read order, and never empty. It grows when an idle partition changes. */
  readonly active: ReadonlySet<SessionPartition>
  /** The fetch purgatory checks this key when `active` has grown. */
  readonly wakeKey: string
}

interface TrackedSession extends ActivePartitions {
  readonly session: FetchSession
  readonly sweptAtMs: number
  readonly active: Set<SessionPartition>
  /** By `topic-partition`. Until the first request after a sweep, both collections are empty. */
  readonly idle: Map<string, SessionPartition>
}

/** Tracks the partitions on which each follower has nothing to learn from this leader. */
export class IdlePartitions {
  readonly #options: IdlePartitionsOptions
  readonly #byFollower = new Map<BrokerId, TrackedSession>()

  constructor(options: IdlePartitionsOptions) {
    this.#options = options
    options.steps.onChange((key) => this.#onChange(key))
  }

  /** Returns null if this request has to read the whole session. */
  select(
    { replicaId, minBytes, maxWaitMs }: Pick<FetchInput, 'replicaId' | 'minBytes' | 'maxWaitMs'>,
    { session, updated, hasRemovals }: SessionChanges,
  ): ActivePartitions | null {
    const tracked = this.#byFollower.get(replicaId)
    const nowMs = this.#options.clock.monoMs()
    const isCurrent = tracked?.session === session && !hasRemovals && minBytes <= 1
    if (!isCurrent || !maySkipIdle(session.size, nowMs - tracked.sweptAtMs, maxWaitMs)) {
      this.#sweep(replicaId, session, nowMs)
      return null
    }

    const { active, idle } = tracked
    if (active.size === 0) for (const partition of session.partitions) active.add(partition)

    for (const partition of active) {
      if (active.size === 1 || !this.#isIdle(partition, replicaId)) continue
      active.delete(partition)
      idle.set(keyOf(partition), partition)
    }

    // These have just received records, so they go last, as in the session.
    for (const partition of updated) {
      active.delete(partition)
      active.add(partition)
    }
    return tracked
  }

  #sweep(follower: BrokerId, session: FetchSession, sweptAtMs: number): void {
    const previous = this.#byFollower.get(follower)
    const wakeKey = `follower ${follower}`
    this.#byFollower.set(follower, {
      session,
      sweptAtMs,
      wakeKey,
      active: new Set(),
      idle: new Map(),
    })
    if (previous === undefined || previous.session === session) return

    // A follower with several fetchers may have a request that waits in its other session.
    for (const partition of previous.idle.values()) previous.active.add(partition)
    const { steps } = this.#options
    steps.run(() => steps.fetchPurgatory.check(wakeKey))
  }

  #onChange(key: string): void {
    for (const [follower, { active, idle, wakeKey }] of this.#byFollower) {
      const partition = idle.get(key)
      if (partition === undefined || this.#isIdle(partition, follower)) continue

      idle.delete(key)
      active.add(partition)
      this.#options.steps.fetchPurgatory.check(wakeKey)
    }
  }

  /** Whether a read would return nothing new, and change neither the ISR nor the high watermark. */
  #isIdle({ entry, highWatermark, logStartOffset }: SessionPartition, follower: BrokerId): boolean {
    const { partition } = this.#options.hosted.find(entry.topic, entry.partition, entry.topicId)
    const role = partition?.leaderRole
    if (partition === null || role?.leaderEpoch !== entry.currentLeaderEpoch) return false

    const { log } = partition
    return (
      role.inSync.committed.has(follower) &&
      role.followers.get(follower)?.logEndOffset === log.logEndOffset &&
      entry.fetchOffset === log.logEndOffset &&
      highWatermark === log.logEndOffset &&
      logStartOffset === log.logStartOffset &&
      entry.logStartOffset >= log.logStartOffset
    )
  }
}

function keyOf({ entry }: SessionPartition): string {
  return topicPartitionKey(entry.topic, entry.partition)
}
