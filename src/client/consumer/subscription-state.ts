import { ConfigError, KafketteError } from '../../base/errors.ts'
import type { BrokerId, LeaderEpoch, Offset } from '../../base/ids.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import type { Uuid } from '../../base/uuid.ts'

/** The client matches a `pattern`, whereas the broker matches an RE2 `regex` (KIP-848). */
export type SubscriptionMode =
  | { readonly kind: 'none' }
  | { readonly kind: 'manual' }
  | { readonly kind: 'topics'; readonly topics: readonly string[] }
  | { readonly kind: 'pattern'; readonly pattern: Pick<RegExp, 'test'> }
  | { readonly kind: 'regex'; readonly regex: string }

export type ResetPolicy = 'earliest' | 'latest' | 'none' | `by_duration:${string}`

/** The log that a partition's leader has during one epoch. */
export interface LeaderLog {
  readonly topicId: Uuid
  readonly leaderEpoch: LeaderEpoch
}

/** The state of an assigned partition. It is not reused after a revocation. */
export interface AssignedPartition extends TopicPartition {
  /** The next offset to return to the application, or null if not yet known. */
  position: Offset | null
  /** The leader epoch of the record before the position, or -1 if unknown. */
  positionEpoch: LeaderEpoch
  /** The log in which the position is known to be valid, or null before its first fetch. */
  validIn: LeaderLog | null
  /** How to initialize a missing position. If null, the committed offset is tried first. */
  resetTo: Exclude<ResetPolicy, 'none'> | null
  isPaused: boolean
  highWatermark: Offset
  lastStableOffset: Offset
  logStartOffset: Offset
  /** The preferred read replica (KIP-392) and its expiry time, or null to fetch from the leader. */
  preferredReplica: { readonly id: BrokerId; readonly untilMs: number } | null
  /** The end of the retry backoff, in monotonic time. */
  fetchAfterMs: number
  fetchFailures: number
}

export class SubscriptionState {
  mode: SubscriptionMode = { kind: 'none' }
  #assigned = new Map<string, AssignedPartition>()
  /** Incremented on every assignment. */
  version = 0

  get isGroup(): boolean {
    return this.mode.kind !== 'none' && this.mode.kind !== 'manual'
  }

  get assigned(): readonly AssignedPartition[] {
    return [...this.#assigned.values()]
  }

  /** Throws NOT_ASSIGNED if the partition is not assigned. */
  require({ topic, partition }: TopicPartition): AssignedPartition {
    const found = this.#assigned.get(topicPartitionKey(topic, partition))
    if (found !== undefined) return found
    throw new KafketteError('NOT_ASSIGNED', `partition ${partition} of "${topic}" is not assigned`)
  }

  /** False once the partition has been revoked, even if it was assigned again. */
  isCurrent(state: AssignedPartition): boolean {
    return this.#assigned.get(topicPartitionKey(state.topic, state.partition)) === state
  }

  /** Partitions that remain assigned keep their positions. */
  assign(partitions: readonly TopicPartition[]): void {
    const old = this.#assigned
    this.#assigned = new Map()
    for (const { topic, partition } of partitions) {
      const key = topicPartitionKey(topic, partition)
      this.#assigned.set(key, old.get(key) ?? newPartition(topic, partition))
    }
    this.version += 1
  }

  /** Throws `ConfigError` when group subscription and manual assignment are mixed. */
  changeMode(mode: SubscriptionMode): void {
    const isManual = this.mode.kind === 'manual'
    if (
      this.mode.kind !== 'none' &&
      mode.kind !== 'none' &&
      isManual !== (mode.kind === 'manual')
    ) {
      throw new ConfigError(
        'subscribe() and assign() are mutually exclusive; call unsubscribe() first',
      )
    }
    this.mode = mode
  }
}

/** Sets a position that does not follow from the records that were fetched before. */
export function setPosition(
  state: AssignedPartition,
  position: Offset | null,
  epoch: LeaderEpoch = -1,
): void {
  state.position = position
  state.positionEpoch = epoch
  state.validIn = null
}

function newPartition(topic: string, partition: number): AssignedPartition {
  return {
    topic,
    partition,
    position: null,
    positionEpoch: -1,
    validIn: null,
    resetTo: null,
    isPaused: false,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    preferredReplica: null,
    fetchAfterMs: 0,
    fetchFailures: 0,
  }
}
