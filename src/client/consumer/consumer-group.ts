import { ErrorCode } from '../../wire/error-codes.ts'
import { isRetriableForMember, KafkaError } from '../kafka-error.ts'
import { Coordinator, CoordinatorType } from '../network/coordinator.ts'
import { withRetries } from '../retry.ts'
import { GroupOffsets } from './group-offsets.ts'
import type { CommitIdentity, CommitObserver, OffsetAndMetadata } from './group-offsets.ts'
import { RebalanceSteps, type RebalanceHooks, type RebalanceOptions } from './rebalance-steps.ts'

export interface ConsumerGroupOptions extends RebalanceOptions {
  readonly groupId: string
  readonly groupInstanceId: string | null
  /** `max.poll.interval.ms`, which is also the rebalance timeout. */
  readonly maxPollIntervalMs: number
  readonly excludesInternalTopics: boolean
  readonly commitObserver?: CommitObserver
}

interface Member {
  readonly memberId: string
  /** The generation is -1 if the consumer is not a member. */
  readonly identity: CommitIdentity
  /** Receives commit errors, which may show that the membership was lost. */
  onCommitError(error: Error): void
  close(): void
}

/**
 * A consumer's group membership, with one subclass per `group.protocol`. Rebalances take effect only
 * in `step`, so the assignment does not change between polls.
 */
export abstract class ConsumerGroup<Options extends ConsumerGroupOptions = ConsumerGroupOptions> {
  readonly offsets: GroupOffsets
  protected abstract readonly member: Member
  protected readonly options: Options
  protected readonly coordinator: Coordinator
  protected readonly steps: RebalanceSteps

  /** With `readsAsMember`, OffsetFetch also carries the member ID and epoch (KIP-848). */
  constructor(options: Options, { readsAsMember }: { readonly readsAsMember: boolean }) {
    const { cluster, groupId } = options
    this.options = options
    this.coordinator = new Coordinator(cluster, CoordinatorType.GROUP, groupId)
    this.steps = new RebalanceSteps(options)
    const identity = readsAsMember ? (): CommitIdentity => this.member.identity : null
    this.offsets = new GroupOffsets(cluster, this.coordinator, identity, options.commitObserver)
  }

  /** The generation ID (classic) or member epoch (consumer protocol), or -1 if not a member. */
  abstract get generation(): number
  /** Whether the member has joined and can commit. */
  abstract get isStable(): boolean
  /** Called when the subscription changes. */
  abstract resubscribe(): void
  /** Performs any pending rebalance work. Returns true if the assignment is ready to fetch. */
  abstract step(): boolean
  /** Leaves the group because `max.poll.interval.ms` was exceeded. */
  abstract onPollTimeout(error: Error): void
  /** Called after a metadata update, which may have added or removed topics or partitions. */
  abstract onMetadata(): void
  /** Revokes all partitions and leaves. Errors are ignored, because the session will expire. */
  abstract leave(done: () => void): void

  get memberId(): string {
    return this.member.memberId
  }

  /** Whether a rebalance hook is running. A poll cannot return until the hook finishes. */
  get isInHook(): boolean {
    return this.steps.isRunning
  }

  useHooks(hooks: RebalanceHooks): void {
    this.steps.hooks = hooks
  }

  /** Commits with retries. Fails with `KafkaError` if the consumer has lost its membership. */
  commit(
    offsets: readonly OffsetAndMetadata[],
    timeoutMs: number,
    done: (error: Error | null) => void,
  ): void {
    const { cluster, groupId } = this.options
    withRetries<true>({
      what: `commit offsets of group "${groupId}"`,
      ...cluster.retryDefaults,
      timeoutMs,
      isRetriable: isRetriableForMember,
      attempt: (finishAttempt) =>
        this.commitOnce(offsets, (error) => finishAttempt(error, error === null ? true : null)),
      done: (error) => done(error),
    })
  }

  commitOnce(offsets: readonly OffsetAndMetadata[], done: (error: Error | null) => void): void {
    const { cluster, subscription } = this.options
    const { identity } = this.member
    if (offsets.length > 0 && subscription.isGroup && identity.generation < 0) {
      const error = new KafkaError(
        ErrorCode.UNKNOWN_MEMBER_ID,
        'the consumer is not a member of the group',
      )
      cluster.ports.clock.after(0, 'client.refused', () => done(error))
      return
    }
    this.offsets.commit(offsets, identity, (error) => {
      if (error !== null) this.member.onCommitError(error)
      done(error)
    })
  }

  /** Cancels all timers without notifying the coordinator. */
  close(): void {
    this.member.close()
  }

  /** Resolves the subscription to sorted topic names. A broker-side pattern resolves to none. */
  protected subscribedTopics(): readonly string[] {
    const { subscription, cluster, excludesInternalTopics } = this.options
    const { mode } = subscription
    if (mode.kind === 'topics') return [...new Set(mode.topics)].sort()
    if (mode.kind !== 'pattern') return []
    return [...cluster.metadata.topics.values()]
      .filter(({ isInternal }) => !(isInternal && excludesInternalTopics))
      .map(({ name }) => name)
      .filter((name) => mode.pattern.test(name))
      .sort()
  }
}
