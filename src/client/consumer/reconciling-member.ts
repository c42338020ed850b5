import { assert, present } from '../../base/assert.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import type { Uuid } from '../../base/uuid.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import {
  consumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
} from '../../wire/messages/68-consumer-group-heartbeat.ts'
import type { Input } from '../../wire/schema.ts'
import { partitionsByTopic } from '../by-topic.ts'
import type { Cluster } from '../network/cluster.ts'
import type { Coordinator } from '../network/coordinator.ts'
import type { CommitIdentity } from './group-offsets.ts'
import { HeartbeatFields, type MemberSubscription } from './heartbeat-fields.ts'
import { isRetriableError, KafkaError, needsCoordinator } from '../kafka-error.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import { FENCING_ERRORS, HeartbeatMember, JOIN_EPOCH, LEAVE_EPOCH } from './heartbeat-member.ts'
import type { Heartbeat } from './heartbeat-member.ts'

/** The epoch with which a static member leaves temporarily (KIP-848). */
const STATIC_LEAVE_EPOCH = -2
const NO_EPOCH = -1
/** The first version that supports RE2 subscriptions. */
const REGEX_VERSION = 1

export interface ReconcilingMemberHandler {
  subscription(): MemberSubscription
  /** The target differs from the owned partitions. Reconcile it, then call `acknowledge`. */
  onTarget(): void
  /** The partitions may now belong to other members. Drop them, then call `join`. */
  onLost(error: Error): void
  /** A fatal error ended the membership, and the partitions are lost. */
  onFailed(error: Error): void
}

export interface ReconcilingMemberOptions {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly coordinator: Coordinator
  readonly groupInstanceId: string | null
  readonly rackId: string | null
  /** The time allowed for revoking partitions before the coordinator fences the member. */
  readonly rebalanceTimeoutMs: number
  /** For example `uniform` or `range`, or null for the group's default. */
  readonly serverAssignor: string | null
  readonly handler: ReconcilingMemberHandler
}

type State = 'unjoined' | 'joining' | 'member' | 'closed'
type Assignment = NonNullable<ConsumerGroupHeartbeatResponse['assignment']>['topicPartitions']

/**
 * A group member that uses the consumer protocol (KIP-848). Heartbeat responses carry the member
 * epoch and the target assignment. The owner reconciles the target and acknowledges it, and only
 * then does the coordinator give the revoked partitions to other members.
 */
export class ReconcilingMember extends HeartbeatMember<
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse
> {
  readonly #options: ReconcilingMemberOptions
  readonly #fields: HeartbeatFields
  readonly #stopListening: () => void
  #state: State = 'unjoined'
  #epoch = NO_EPOCH
  /** The last assignment from the coordinator, by topic ID. */
  #assignment: Assignment | null = null
  #owned: readonly TopicPartition[] = []
  /** The IDs of all topics ever assigned, because stale metadata may omit an owned topic. */
  readonly #topicIds = new Map<string, Uuid>()
  #hasAcknowledged = false

  constructor(options: ReconcilingMemberOptions) {
    const { cluster, updater, coordinator } = options
    super(consumerGroupHeartbeatApi, cluster, coordinator)
    this.#options = options
    this.#fields = new HeartbeatFields({ ...options, groupId: coordinator.key })
    this.#stopListening = updater.onUpdate(() => this.#notifyTarget())
  }

  get state(): State {
    return this.#state
  }

  /** -1 if not a member. */
  get epoch(): number {
    return this.#epoch
  }

  get identity(): CommitIdentity {
    const { groupInstanceId } = this.#options
    return { generation: this.#epoch, memberId: this.memberId, groupInstanceId }
  }

  /** The assignment to reconcile, or null if there is none. Omits unresolved topic IDs. */
  get target(): readonly TopicPartition[] | null {
    if (this.#assignment === null) return null
    const resolved = this.#resolve(this.#assignment)
    return this.#hasAcknowledged && isSame(resolved, this.#owned) ? null : resolved
  }

  join(): void {
    assert(this.#state === 'unjoined', 'only an unjoined member may join')
    this.#state = 'joining'
    this.sendHeartbeat()
  }

  /** Sends a changed subscription to the coordinator immediately. */
  resubscribe(): void {
    if (this.#state === 'member') this.sendHeartbeat()
  }

  /** Reports the partitions that the member owns after reconciling `target`. */
  acknowledge(owned: readonly TopicPartition[]): void {
    if (this.#state !== 'member') return
    this.#owned = owned
    this.#hasAcknowledged = true
    this.sendHeartbeat()
  }

  /** Leaves the group. A static member leaves only temporarily. */
  leave(done: (error: Error | null) => void): void {
    const { coordinator, groupInstanceId: instanceId } = this.#options
    const wasUnjoined = this.#state === 'unjoined' || this.#state === 'closed'
    this.#reset()
    const memberEpoch = instanceId === null ? LEAVE_EPOCH : STATIC_LEAVE_EPOCH
    const body = { groupId: coordinator.key, memberId: this.memberId, memberEpoch, instanceId }
    this.sendLeave(wasUnjoined ? null : body, done)
  }

  /** Cancels all timers without notifying the coordinator. Call `leave` first to exit cleanly. */
  close(): void {
    this.#reset()
    this.#state = 'closed'
    this.#stopListening()
  }

  /** Handles an OffsetCommit error that shows that the member was fenced. */
  onCommitError(error: Error): void {
    if (this.#state !== 'member' || !(error instanceof KafkaError)) return
    if (FENCING_ERRORS.has(error.errorCode)) this.#onFenced(error)
  }

  protected nextHeartbeat(): Heartbeat<ConsumerGroupHeartbeatRequest> {
    const isJoin = this.#state === 'joining'
    const subscription = this.#options.handler.subscription()
    const owned = isJoin ? [] : this.#ownedById()
    const fields = this.#fields.next(subscription, owned, isJoin)
    const body = (): Input<ConsumerGroupHeartbeatRequest> => ({
      ...fields,
      memberId: this.memberId,
      memberEpoch: isJoin ? JOIN_EPOCH : this.#epoch,
    })
    return { body, limits: subscription.regex === null ? {} : { min: REGEX_VERSION } }
  }

  protected onResponse(response: ConsumerGroupHeartbeatResponse): void {
    const { memberEpoch, heartbeatIntervalMs, assignment } = response
    if (this.#state === 'joining') {
      this.#state = 'member'
      this.emitJoined(memberEpoch)
    }
    this.#epoch = memberEpoch
    if (assignment !== null) this.#assignment = assignment.topicPartitions
    this.scheduleNext(heartbeatIntervalMs)
    this.#notifyTarget()
  }

  protected onError(failure: Error, code: number): void {
    // The coordinator may not have processed the request, so resend all fields.
    this.#fields.reset()
    if (FENCING_ERRORS.has(code)) return this.#onFenced(failure)
    const isTransient = needsCoordinator(code) || code === ErrorCode.TOPIC_AUTHORIZATION_FAILED
    if (!isTransient && !isRetriableError(failure)) {
      this.#reset()
      return this.#options.handler.onFailed(failure)
    }
    this.scheduleRetry({ skipsBackoff: this.isDue })
  }

  #onFenced(error: Error): void {
    this.emitFenced(error)
    this.#reset()
    this.#options.handler.onLost(error)
  }

  #notifyTarget(): void {
    if (this.#state !== 'member' || this.#assignment === null) return
    const { cluster, updater } = this.#options
    const isMissing = ({ topicId }: Assignment[number]): boolean =>
      cluster.metadata.topicName(topicId) === null
    if (this.#assignment.some(isMissing)) updater.requestUpdate()
    if (this.target !== null) this.#options.handler.onTarget()
  }

  #resolve(assignment: Assignment): readonly TopicPartition[] {
    const { metadata } = this.#options.cluster
    return assignment.flatMap(({ topicId, partitions }) => {
      const topic = metadata.topicName(topicId)
      if (topic === null) return []
      this.#topicIds.set(topic, topicId)
      return partitions.map((partition) => ({ topic, partition }))
    })
  }

  #ownedById(): Assignment {
    return partitionsByTopic(this.#owned).map(({ topic, partitions }) => ({
      topicId: present(this.#topicIds.get(topic), `the id of ${topic}`),
      partitions,
    }))
  }

  #reset(): void {
    this.stopHeartbeats()
    this.#fields.reset()
    this.#epoch = NO_EPOCH
    this.#assignment = null
    this.#owned = []
    this.#hasAcknowledged = false
    if (this.#state !== 'closed') this.#state = 'unjoined'
  }
}

function isSame(a: readonly TopicPartition[], b: readonly TopicPartition[]): boolean {
  const names = new Set(a.map(({ topic, partition }) => `${topic}-${partition}`))
  return a.length === b.length && b.every((each) => names.has(`${each.topic}-${each.partition}`))
}
