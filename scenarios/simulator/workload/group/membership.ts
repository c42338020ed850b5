import type { TopicPartition } from '../../../../src/base/topic-partition.ts'
import { assignorsOf } from '../../../../src/client/consumer/assignors.ts'
import { ClassicConsumerGroup } from '../../../../src/client/consumer/classic-consumer-group.ts'
import type { ConsumerGroup } from '../../../../src/client/consumer/consumer-group.ts'
import type { CommitIdentity } from '../../../../src/client/consumer/group-offsets.ts'
import { ReconcilingConsumerGroup } from '../../../../src/client/consumer/reconciling-consumer-group.ts'
import { SubscriptionState } from '../../../../src/client/consumer/subscription-state.ts'
import { PROBE_OFFSET } from '../../history/operation.ts'
import { hasMemberEpochs, plannedMember } from '../../plan/group-members.ts'
import type { GroupPlan } from '../../plan/workload-plan.ts'
import type { ClientLink } from '../client-link.ts'
import { errorNameOf } from '../outcome.ts'
import type { IncarnationContext } from '../workload-actor.ts'
import { CommittedOffsets } from './committed-offsets.ts'
import { GroupPartitions } from './group-partitions.ts'

const RETRY_MS = 100
/** One in this many new generations is followed by a commit with the previous one. */
const PROBE_ONE_IN = 3

export interface MemberOfPlan {
  readonly plan: GroupPlan
  /** Starts at 1. */
  readonly number: number
}

/**
 * Drives the client's consumer group, as a poll loop would, and connects its rebalance hooks to
 * `GroupPartitions`. It also sends probes: commits with a stale identity, which must be rejected.
 */
export class Membership {
  readonly partitions: GroupPartitions
  readonly #plan: GroupPlan
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  readonly #subscription = new SubscriptionState()
  readonly #group: ConsumerGroup
  readonly #isClassic: boolean
  readonly #instanceId: string | null
  /** `waiting` follows an error or churn. `ended` is permanent. */
  #state: 'waiting' | 'active' | 'leaving' | 'ended' = 'waiting'
  #isSettled = false
  /** The identity with which the member received its last assignment. */
  #lastIdentity: CommitIdentity | null = null
  #lastAssignment: readonly number[] = []
  #probes = 0

  constructor({ plan, number }: MemberOfPlan, context: IncarnationContext, link: ClientLink) {
    this.#plan = plan
    this.#context = context
    this.#link = link
    const { groupId, topic, assignor, sessionTimeoutMs } = plan
    const { protocol, instanceId } = plannedMember(plan, number)
    this.#isClassic = protocol === 'classic'
    this.#instanceId = instanceId
    const isMemberEpoch = hasMemberEpochs(plan)
    const offsets = new CommittedOffsets({ link, context, groupId, topic, isMemberEpoch })
    const options = {
      cluster: link.cluster,
      updater: link.updater,
      subscription: this.#subscription,
      groupId,
      groupInstanceId: instanceId,
      maxPollIntervalMs: sessionTimeoutMs,
      excludesInternalTopics: true,
      autoCommit: null,
      commitObserver: offsets.commitObserver,
      onProgress: () => this.#step(),
      onError: (error: Error) => this.#onError(error),
    }
    const group = this.#isClassic
      ? new ClassicConsumerGroup({
          ...options,
          sessionTimeoutMs,
          heartbeatIntervalMs: sessionTimeoutMs / 4,
          assignors: assignorsOf([assignor]),
        })
      : new ReconcilingConsumerGroup({
          ...options,
          rackId: null,
          serverAssignor: assignor === 'range' ? 'range' : 'uniform',
        })
    this.#group = group
    const isClassic = this.#isClassic
    this.partitions = new GroupPartitions({ plan, context, link, group, offsets, isClassic })
    this.#subscription.changeMode({ kind: 'topics', topics: [topic] })
    group.useHooks({
      onAssigned: (_added, done) => {
        this.#onAssigned()
        done(null)
      },
      onRevoked: (revoked, done) => {
        const isLeaving = this.#state === 'leaving' || this.#state === 'ended'
        this.partitions.revoke(numbersOf(revoked), isLeaving, () => done(null))
      },
      onLost: (lost, done) => {
        this.partitions.release('lost', numbersOf(lost))
        done(null)
      },
    })
    link.updater.onUpdate(() => {
      if (this.#state === 'active') group.onMetadata()
    })
  }

  /** No rebalance is in progress, so periodic commits may run. */
  get isSettled(): boolean {
    return this.#state === 'active' && this.#isSettled
  }

  join(): void {
    if (this.#state !== 'waiting') return
    this.#state = 'active'
    this.#group.resubscribe()
  }

  /** Revokes all partitions, leaves the group and rejoins. */
  churn(): void {
    this.#state = 'leaving'
    this.#lastIdentity = null
    this.#group.leave(() => {
      if (this.#state === 'leaving') this.#joinLater()
    })
  }

  /** Revokes all partitions and leaves the group permanently. */
  leave(done: () => void): void {
    this.#state = 'ended'
    this.#group.leave(done)
  }

  /** Cancels timers without notifying the coordinator. */
  close(): void {
    this.#state = 'ended'
    this.partitions.close()
    this.#group.close()
  }

  #joinLater(): void {
    this.#state = 'waiting'
    this.#link.after(RETRY_MS, 'group.rejoin', () => this.join())
  }

  /** Steps in a later event, because the group reports progress in the middle of its updates. */
  #step(): void {
    this.#isSettled = false
    this.#link.after(0, 'group.step', () => {
      if (this.#state !== 'active') return
      this.#probeLostMembership()
      this.#isSettled = this.#group.step()
    })
  }

  /** A member that its own delayed request fenced rejoins. One that was taken over must not. */
  #onError(error: Error): void {
    if (this.#state !== 'active') return
    const isFenced = this.#isClassic && errorNameOf(error) === 'FENCED_INSTANCE_ID'
    if (!isFenced || this.#plan.late?.takesOver !== true) return this.#joinLater()
    this.#state = 'ended'
    this.partitions.release('lost', this.partitions.owned)
  }

  #onAssigned(): void {
    const { generation, memberId } = this.#group
    const assigned = numbersOf(this.#subscription.assigned)
    const previous = this.#lastIdentity?.generation ?? -1
    const recent = new Set([...assigned, ...this.#lastAssignment])
    const identity = { generation, memberId, groupInstanceId: this.#instanceId }
    this.#lastIdentity = identity
    this.#lastAssignment = assigned
    this.partitions.assign(assigned, generation)
    if (previous <= 0 || previous >= generation) return
    // An old member epoch remains valid for partitions that the member has owned since (KIP-848).
    let partition = 0
    while (hasMemberEpochs(this.#plan) && recent.has(partition)) partition += 1
    const exists = partition < this.#link.partitionCount(this.#plan.topic)
    if (exists && this.#context.random.below(PROBE_ONE_IN) === 0) {
      this.#probe({ ...identity, generation: previous }, partition)
    }
  }

  /** A classic member drops its member ID when the coordinator no longer accepts it. */
  #probeLostMembership(): void {
    const identity = this.#lastIdentity
    if (identity === null || identity.memberId === this.#group.memberId) return
    this.#lastIdentity = null
    this.#probe(identity, this.#lastAssignment[0] ?? 0)
  }

  #probe(identity: CommitIdentity, partition: number): void {
    this.#probes += 1
    const offset = { topic: this.#plan.topic, partition, offset: PROBE_OFFSET + this.#probes }
    this.#group.offsets.commit([offset], identity, () => undefined)
  }
}

function numbersOf(partitions: readonly TopicPartition[]): readonly number[] {
  return partitions.map(({ partition }) => partition).sort((a, b) => a - b)
}
