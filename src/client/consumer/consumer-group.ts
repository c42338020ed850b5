import type { TopicPartition } from '../../base/topic-partition.ts'
import type { Cluster } from '../network/cluster.ts'
import type { GroupOffsets, OffsetAndMetadata } from './group-offsets.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import type { SubscriptionState } from './subscription-state.ts'

/** Told of what a consumer gets and gives up, always from inside a poll; the poll goes on after `done`. */
export interface RebalanceHooks {
  onAssigned(partitions: readonly TopicPartition[], done: (error: Error | null) => void): void
  onRevoked(partitions: readonly TopicPartition[], done: (error: Error | null) => void): void
  onLost(partitions: readonly TopicPartition[], done: (error: Error | null) => void): void
}

/** What a consumer's part in its group needs under either protocol. */
export interface ConsumerGroupOptions {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly subscription: SubscriptionState
  readonly groupId: string
  readonly groupInstanceId: string | null
  /** `max.poll.interval.ms`, which is the rebalance timeout too. */
  readonly maxPollIntervalMs: number
  readonly excludesInternalTopics: boolean
  /** Commits what was given to the application, before partitions are given up; null: it does not. */
  readonly autoCommit: ((done: (error: Error | null) => void) => void) | null
  readonly onProgress: () => void
  readonly onError: (error: Error) => void
}

/**
 * A consumer's part in its group, under the protocol that `group.protocol` names. Things change in `step` only, so an
 * application sees no change between two polls.
 */
export interface ConsumerGroup {
  readonly offsets: GroupOffsets
  readonly memberId: string
  /** The generation of the classic protocol, the member epoch of the other; -1 while it is no member. */
  readonly generation: number
  /** It is in its round, and nothing is in the way of a commit. */
  readonly isSettled: boolean
  /** True while a rebalance hook runs; a poll does not end meanwhile. */
  readonly isInHook: boolean
  useHooks(hooks: RebalanceHooks): void
  /** The subscription has changed. */
  resubscribe(): void
  /** Does what is due. True when the assignment is good to read from. */
  step(): boolean
  /** The owner does not poll: leave, so that others can have the partitions. */
  onPollTimeout(error: Error): void
  /** Topics came, went or grew. */
  onMetadata(): void
  /** Commits, with retries. Fails with `KafkaError` when this consumer is no member of its round any more. */
  commit(
    offsets: readonly OffsetAndMetadata[],
    timeoutMs: number,
    done: (error: Error | null) => void,
  ): void
  commitOnce(offsets: readonly OffsetAndMetadata[], done: (error: Error | null) => void): void
  /** Gives everything up and leaves. Errors are not worth waiting for: the session ends anyhow. */
  leave(done: () => void): void
  /** Ends all timers without a word. */
  close(): void
}
