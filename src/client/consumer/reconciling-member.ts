import { assert, present } from '../../base/assert.ts'
import { ConnectionError, KafketteError } from '../../base/errors.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import { randomUuid, type Uuid } from '../../base/uuid.ts'
import type { Timer } from '../../ports/clock.ts'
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
import { backoffMs } from '../retry.ts'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1
/** The epoch with which a static member leaves temporarily (KIP-848). */
const STATIC_LEAVE_EPOCH = -2
const NO_EPOCH = -1
/** The first version that supports RE2 subscriptions. */
const REGEX_VERSION = 1

/** Errors that fence the member. It may rejoin with the same member ID. */
const FENCING_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_MEMBER_ID,
])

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
export class ReconcilingMember {
  /** Never changes, even when the member is fenced or leaves. */
  readonly memberId: string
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
  #membership = 0
  #failures = 0
  #timer: Timer | null = null
  #isInFlight = false
  #isDue = false

  constructor(options: ReconcilingMemberOptions) {
    this.#options = options
    const { cluster, updater, coordinator } = options
    this.memberId = randomUuid((count) => cluster.ports.random.bytes(count))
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

  /** Incremented whenever the membership ends, so that stale callbacks can be ignored. */
  get membership(): number {
    return this.#membership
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
    this.#sendHeartbeat()
  }

  /** Sends a changed subscription to the coordinator immediately. */
  resubscribe(): void {
    if (this.#state === 'member') this.#sendHeartbeat()
  }

  /** Reports the partitions that the member owns after reconciling `target`. */
  acknowledge(owned: readonly TopicPartition[]): void {
    if (this.#state !== 'member') return
    this.#owned = owned
    this.#hasAcknowledged = true
    this.#sendHeartbeat()
  }

  /** Leaves the group. A static member leaves only temporarily. */
  leave(done: (error: Error | null) => void): void {
    const { cluster, coordinator, groupInstanceId } = this.#options
    const wasUnjoined = this.#state === 'unjoined' || this.#state === 'closed'
    this.#reset()
    if (wasUnjoined) {
      cluster.ports.clock.after(0, 'client.group.left', () => done(null))
      return
    }
    const memberEpoch = groupInstanceId === null ? LEAVE_EPOCH : STATIC_LEAVE_EPOCH
    const { memberId } = this
    const call = {
      api: consumerGroupHeartbeatApi,
      timeoutMs: cluster.requestTimeoutMs,
      body: () => ({
        groupId: coordinator.key,
        memberId,
        memberEpoch,
        instanceId: groupInstanceId,
      }),
    }
    cluster.emit('client.group-left', { group: coordinator.key, member: memberId, reason: 'asked' })
    coordinator.request(call, (error, response) => {
      done(error ?? coordinator.check(response?.errorCode ?? 0, response?.errorMessage))
    })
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

  /** Sends a heartbeat now, or as soon as the one in flight completes. */
  #sendHeartbeat(): void {
    this.#cancelTimer()
    this.#isDue = this.#isInFlight
    if (this.#isInFlight) return
    this.#isInFlight = true
    const { cluster, coordinator, handler } = this.#options
    const membership = this.#membership
    const isJoin = this.#state === 'joining'
    const subscription = handler.subscription()
    const owned = isJoin ? [] : this.#ownedById()
    const fields = this.#fields.next(subscription, owned, isJoin)
    const body = (): Input<ConsumerGroupHeartbeatRequest> => ({
      ...fields,
      memberId: this.memberId,
      memberEpoch: isJoin ? JOIN_EPOCH : this.#epoch,
    })
    const call = {
      api: consumerGroupHeartbeatApi,
      limits: subscription.regex === null ? {} : { min: REGEX_VERSION },
      timeoutMs: cluster.requestTimeoutMs,
      body,
    }
    coordinator.request(call, (error, response) => {
      if (membership !== this.#membership) return
      this.#isInFlight = false
      const failure =
        error ?? coordinator.check(response?.errorCode ?? 0, response?.errorMessage ?? null)
      if (failure !== null || response === null) this.#onError(failure)
      else this.#onResponse(response)
    })
  }

  #onResponse(response: ConsumerGroupHeartbeatResponse): void {
    const { cluster, coordinator } = this.#options
    const { memberEpoch, heartbeatIntervalMs, assignment } = response
    if (this.#state === 'joining') {
      this.#state = 'member'
      const fields = { group: coordinator.key, member: this.memberId, generation: memberEpoch }
      cluster.emit('client.group-joined', { ...fields, isLeader: false })
    }
    this.#failures = 0
    this.#epoch = memberEpoch
    if (assignment !== null) this.#assignment = assignment.topicPartitions
    if (this.#isDue) this.#sendHeartbeat()
    else this.#schedule(heartbeatIntervalMs)
    this.#notifyTarget()
  }

  #onError(error: Error | null): void {
    const { cluster } = this.#options
    const failure = error ?? new ConnectionError('no response was received')
    // The coordinator may not have processed the request, so resend all fields.
    this.#fields.reset()
    const code = failure instanceof KafkaError ? failure.errorCode : ErrorCode.NONE
    if (FENCING_ERRORS.has(code)) return this.#onFenced(failure)
    const isTransient = needsCoordinator(code) || code === ErrorCode.TOPIC_AUTHORIZATION_FAILED
    if (!isTransient && !isRetriableError(failure)) {
      this.#reset()
      return this.#options.handler.onFailed(failure)
    }
    this.#failures += 1
    const delayMs = backoffMs(this.#failures, cluster.retryBackoff, cluster.ports.random)
    this.#schedule(this.#isDue ? 0 : delayMs)
  }

  #onFenced(error: Error): void {
    const { cluster, coordinator, handler } = this.#options
    const why = error instanceof KafketteError ? error.code : error.message
    cluster.emit('client.group-rejoin', { group: coordinator.key, member: this.memberId, why })
    this.#reset()
    handler.onLost(error)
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

  #schedule(delayMs: number): void {
    this.#cancelTimer()
    this.#timer = this.#options.cluster.ports.clock.after(delayMs, 'client.group.heartbeat', () => {
      this.#timer = null
      this.#sendHeartbeat()
    })
  }

  #reset(): void {
    this.#membership += 1
    this.#cancelTimer()
    this.#fields.reset()
    this.#epoch = NO_EPOCH
    this.#assignment = null
    this.#owned = []
    this.#hasAcknowledged = false
    this.#isInFlight = false
    this.#isDue = false
    if (this.#state !== 'closed') this.#state = 'unjoined'
  }

  #cancelTimer(): void {
    if (this.#timer !== null) this.#options.cluster.ports.clock.cancel(this.#timer)
    this.#timer = null
  }
}

function isSame(a: readonly TopicPartition[], b: readonly TopicPartition[]): boolean {
  const names = new Set(a.map(({ topic, partition }) => `${topic}-${partition}`))
  return a.length === b.length && b.every((each) => names.has(`${each.topic}-${each.partition}`))
}
