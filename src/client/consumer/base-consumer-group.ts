import { ErrorCode } from '../../wire/error-codes.ts'
import { isRetriableForMember, KafkaError } from '../kafka-error.ts'
import { Coordinator, CoordinatorType } from '../network/coordinator.ts'
import { withRetries } from '../retry.ts'
import type { ConsumerGroupOptions, RebalanceHooks } from './consumer-group.ts'
import { GroupOffsets, type CommitIdentity, type OffsetAndMetadata } from './group-offsets.ts'
import { RebalanceSteps } from './rebalance-steps.ts'

interface Member {
  readonly memberId: string
  /** The generation is -1 if the consumer is not a member. */
  readonly identity: CommitIdentity
  /** Receives commit errors, which may show that the membership was lost. */
  onCommitError(error: Error): void
  close(): void
}

/** The methods of `ConsumerGroup` that are the same for both group protocols. */
export abstract class BaseConsumerGroup<Options extends ConsumerGroupOptions> {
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

  get memberId(): string {
    return this.member.memberId
  }

  get isInHook(): boolean {
    return this.steps.isRunning
  }

  useHooks(hooks: RebalanceHooks): void {
    this.steps.hooks = hooks
  }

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
      attempt: (_remainingMs, finishAttempt) =>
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
