import type { TopicPartition } from '../../base/topic-partition.ts'
import type { Cluster } from '../network/cluster.ts'
import type { CommitObserver, GroupOffsets, OffsetAndMetadata } from './group-offsets.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import type { SubscriptionState } from './subscription-state.ts'

/** Rebalance callbacks. The poll or leave operation that invokes one waits for `done`. */
export interface RebalanceHooks {
  onAssigned(partitions: readonly TopicPartition[], done: (error: Error | null) => void): void
  onRevoked(partitions: readonly TopicPartition[], done: (error: Error | null) => void): void
  onLost(partitions: readonly TopicPartition[], done: (error: Error | null) => void): void
}

export interface ConsumerGroupOptions {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly subscription: SubscriptionState
  readonly groupId: string
  readonly groupInstanceId: string | null
  /** `max.poll.interval.ms`, which is also the rebalance timeout. */
  readonly maxPollIntervalMs: number
  readonly excludesInternalTopics: boolean
  /** Commits the positions before a revocation. Null if auto-commit is disabled. */
  readonly autoCommit: ((done: (error: Error | null) => void) => void) | null
  readonly commitObserver?: CommitObserver
  readonly onProgress: () => void
  readonly onError: (error: Error) => void
}

/**
 * A consumer's group membership, implemented once per `group.protocol`. Rebalances take effect only
 * in `step`, so the assignment does not change between polls.
 */
export interface ConsumerGroup {
  readonly offsets: GroupOffsets
  readonly memberId: string
  /** The generation ID (classic) or member epoch (consumer protocol), or -1 if not a member. */
  readonly generation: number
  /** Whether the member has joined and can commit. */
  readonly isStable: boolean
  /** Whether a rebalance hook is running. A poll cannot return until the hook finishes. */
  readonly isInHook: boolean
  useHooks(hooks: RebalanceHooks): void
  /** Called when the subscription changes. */
  resubscribe(): void
  /** Performs any pending rebalance work. Returns true if the assignment is ready to fetch. */
  step(): boolean
  /** Leaves the group because `max.poll.interval.ms` was exceeded. */
  onPollTimeout(error: Error): void
  /** Called after a metadata update, which may have added or removed topics or partitions. */
  onMetadata(): void
  /** Commits with retries. Fails with `KafkaError` if the consumer has lost its membership. */
  commit(
    offsets: readonly OffsetAndMetadata[],
    timeoutMs: number,
    done: (error: Error | null) => void,
  ): void
  commitOnce(offsets: readonly OffsetAndMetadata[], done: (error: Error | null) => void): void
  /** Revokes all partitions and leaves. Errors are ignored, because the session will expire. */
  leave(done: () => void): void
  /** Cancels all timers without notifying the coordinator. */
  close(): void
}
