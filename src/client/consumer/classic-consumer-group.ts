import { WireError } from '../../base/errors.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import type { Assignor, AssignorMember } from './assignors.ts'
import type { Cluster } from '../network/cluster.ts'
import { ConsumerGroup, type ConsumerGroupOptions } from './consumer-group.ts'
import {
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from './consumer-protocol.ts'
import {
  GroupMember,
  type AssignmentInput,
  type GroupProtocol,
  type JoinResult,
} from './group-member.ts'
import { KafkaError } from '../kafka-error.ts'
import { without } from './rebalance-steps.ts'

export interface ClassicConsumerGroupOptions extends ConsumerGroupOptions {
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly assignors: readonly Assignor[]
}

type AssignDone = (error: Error | null, assignments: ReadonlyMap<string, Buffer> | null) => void

/**
 * Membership with the classic protocol. An eager member revokes all partitions before it rejoins. A
 * cooperative member revokes only those that it was not assigned again, and then rejoins (KIP-429).
 */
export class ClassicConsumerGroup extends ConsumerGroup<ClassicConsumerGroupOptions> {
  protected readonly member: GroupMember
  #topics: readonly string[] = []
  #needsRejoin = true
  #isJoining = false
  #lostBy: Error | null = null
  /** Set if another process took this `group.instance.id`. Polls fail until it resubscribes. */
  #fencedBy: Error | null = null
  #joined: JoinResult | null = null
  #isLeader = false
  readonly #isCooperative: boolean
  #assignedGeneration = -1
  /** The partition counts that this member, as leader, used for the current assignment. */
  #assignedPartitionCounts = new Map<string, number>()

  constructor(options: ClassicConsumerGroupOptions) {
    super(options, { readsAsMember: false })
    this.#isCooperative = options.assignors.every(({ isCooperative }) => isCooperative === true)
    this.member = new GroupMember({
      ...options,
      coordinator: this.coordinator,
      protocolType: 'consumer',
      rebalanceTimeoutMs: options.maxPollIntervalMs,
      handler: {
        protocols: () => this.#protocols(),
        assign: (round, done) => this.#assign(round, done),
        onRejoinNeeded: () => this.#rejoin(),
        onLost: (error) => {
          this.#lostBy = error
          this.#joined = null
          if (error instanceof KafkaError && error.errorCode === ErrorCode.FENCED_INSTANCE_ID) {
            this.#fencedBy = error
            options.onProgress()
          }
        },
      },
    })
  }

  get generation(): number {
    return this.member.generation
  }

  get isStable(): boolean {
    return this.member.state === 'stable'
  }

  resubscribe(): void {
    const { subscription, updater } = this.options
    updater.trackAll(subscription.mode.kind === 'pattern')
    this.#topics = this.subscribedTopics()
    updater.track(this.#topics)
    this.#fencedBy = null
    this.#rejoin()
  }

  step(): boolean {
    if (this.steps.isRunning) return false
    if (this.#lostBy !== null) return this.#dropLostPartitions(this.#lostBy)
    if (this.#isJoining) return false
    if (this.#fencedBy !== null) {
      this.options.onError(this.#fencedBy)
      return false
    }
    // Rejoining without applying the assignment would look like a missed generation.
    if (this.#joined !== null && this.#isCooperative) return this.#applyAssignment(this.#joined)
    if (this.#needsRejoin) return this.#prepareJoin()
    if (this.#joined !== null) return this.#applyAssignment(this.#joined)
    return this.isStable
  }

  onPollTimeout(error: Error): void {
    if (this.member.memberId === '') return
    this.#resetJoinState()
    this.#lostBy = error
    this.member.leave('poll timeout has expired', () => undefined)
  }

  onMetadata(): void {
    const topics = this.subscribedTopics()
    const hasChanged = topics.join() !== this.#topics.join()
    if (hasChanged) {
      this.#topics = topics
      this.options.updater.track(topics)
    }
    if (this.#isLeader && this.isStable) this.#watchSubscribedTopics()
    const hasGrown = this.#isLeader && this.isStable && this.#havePartitionCountsChanged()
    if (hasChanged || hasGrown) this.#rejoin()
  }

  leave(done: () => void): void {
    const { subscription, onError } = this.options
    this.#resetJoinState()
    this.steps.revoke(without(subscription.assigned, []), (error) => {
      if (error !== null) onError(error)
      this.member.leave('the consumer is being closed', () => done())
    })
  }

  /** Requests a rejoin in the next `step`. */
  #rejoin(): void {
    this.#needsRejoin = true
    this.options.onProgress()
  }

  #resetJoinState(): void {
    this.#isJoining = false
    this.#joined = null
    this.#lostBy = null
    this.#needsRejoin = true
  }

  #dropLostPartitions(cause: Error): boolean {
    this.#lostBy = null
    this.#needsRejoin = true
    const partitions = without(this.options.subscription.assigned, [])
    if (partitions.length === 0) return this.step()
    this.steps.run((done) => this.steps.lose(partitions, cause, done))
    return false
  }

  #prepareJoin(): boolean {
    const { subscription } = this.options
    this.#joined = null
    if (this.#topics.length === 0 && subscription.mode.kind === 'pattern') return false
    const kept = this.#isCooperative
      ? subscription.assigned.filter(({ topic }) => this.#topics.includes(topic))
      : []
    const partitions = without(subscription.assigned, kept)
    if (partitions.length > 0) {
      this.steps.run((done) => this.steps.revoke(partitions, done))
      return false
    }
    this.#needsRejoin = false
    this.#isJoining = true
    this.#assignedPartitionCounts.clear()
    this.member.join((error, round) => {
      if (!this.#isJoining) return
      this.#isJoining = false
      this.#joined = round
      if (error !== null) {
        this.#needsRejoin = true
        this.options.onError(error)
      } else this.options.onProgress()
    })
    return false
  }

  #applyAssignment(round: JoinResult): boolean {
    this.#joined = null
    this.#isLeader = round.isLeader
    if (round.isLeader) this.#watchSubscribedTopics()
    const { subscription } = this.options
    const target = decodeAssignment(round.assignment)
    const revoked = without(subscription.assigned, target)
    // The partitions that this member gives up stay unassigned until it rejoins.
    if (revoked.length > 0) this.#needsRejoin = true
    const hasMissedGeneration =
      subscription.assigned.length > 0 && round.generation > this.#assignedGeneration + 1
    this.steps.run((done) => {
      const assign = (releaseError: Error | null): void => {
        if (this.generation !== round.generation) return done(releaseError)
        this.#assignedGeneration = round.generation
        const added = without(target, subscription.assigned)
        this.steps.assign(target, added, (error) => done(releaseError ?? error))
      }
      if (!hasMissedGeneration) return this.steps.revoke(revoked, assign)
      // Other members may have owned the partitions in between, so the positions are stale.
      const cause = new KafkaError(ErrorCode.ILLEGAL_GENERATION, 'the member missed a generation')
      this.steps.lose(without(subscription.assigned, []), cause, assign)
    })
    return false
  }

  #protocols(): readonly GroupProtocol[] {
    const metadata = encodeSubscription({
      topics: this.#topics,
      ownedPartitions: this.options.subscription.assigned,
      generation: this.#isCooperative ? this.#assignedGeneration : -1,
    })
    return this.options.assignors.map(({ name }) => ({ name, metadata }))
  }

  #assign(round: AssignmentInput, done: AssignDone): void {
    const { updater, assignors, cluster } = this.options
    const assignor = assignors.find(({ name }) => name === round.protocol)
    const members = membersOf(round)
    if (members instanceof Error) return done(members, null)
    if (assignor === undefined) {
      return done(new KafkaError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, round.protocol), null)
    }
    const topics = new Set(members.flatMap((member) => member.topics))
    updater.track(topics)
    updater.refresh((error) => {
      if (error !== null) return done(error, null)
      this.#assignedPartitionCounts = countsOf(cluster, topics)
      const assignment = assignor.assign(this.#assignedPartitionCounts, members)
      const encoded = [...assignment].map(
        ([memberId, partitions]) => [memberId, encodeAssignment(partitions)] as const,
      )
      done(null, new Map(encoded))
    })
  }

  /** A returning static leader computes no assignment (KIP-814), but must notice new partitions. */
  #watchSubscribedTopics(): void {
    for (const topic of this.#topics) {
      const count = this.options.cluster.metadata.topic(topic)?.partitions.length
      if (count === undefined || this.#assignedPartitionCounts.has(topic)) continue
      this.#assignedPartitionCounts.set(topic, count)
    }
  }

  #havePartitionCountsChanged(): boolean {
    const counts = countsOf(this.options.cluster, this.#assignedPartitionCounts.keys())
    return [...this.#assignedPartitionCounts].some(([topic, count]) => counts.get(topic) !== count)
  }
}

function membersOf(round: AssignmentInput): readonly AssignorMember[] | WireError {
  try {
    return round.members.map(({ memberId, groupInstanceId, metadata }) => ({
      memberId,
      groupInstanceId,
      ...decodeSubscription(metadata),
    }))
  } catch (error) {
    if (error instanceof WireError) return error
    throw error
  }
}

function countsOf(cluster: Cluster, topics: Iterable<string>): Map<string, number> {
  const counts = new Map<string, number>()
  for (const topic of topics) {
    counts.set(topic, cluster.metadata.topic(topic)?.partitions.length ?? 0)
  }
  return counts
}
