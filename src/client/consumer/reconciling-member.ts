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
import type { Cluster } from '../network/cluster.ts'
import type { Coordinator } from '../network/coordinator.ts'
import type { CommitIdentity } from './group-offsets.ts'
import { HeartbeatFields, type MemberSubscription } from './heartbeat-fields.ts'
import { isRetriableError, KafkaError, needsCoordinator } from '../kafka-error.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import { backoffMs } from '../retry.ts'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1
/** A static member goes, and means to come back (KIP-345 under KIP-848). */
const LEAVE_FOR_A_WHILE_EPOCH = -2
const NO_EPOCH = -1
/** A subscription by RE2 pattern is known from here on. */
const REGEX_VERSION = 1

/** After these the member is out, and may join again under its id. */
const FENCES: ReadonlySet<number> = new Set([
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_MEMBER_ID,
])

export interface ReconcilingMemberHandler {
  subscription(): MemberSubscription
  /** `target` is something else than what it owns: give up and take over, then `acknowledge`. */
  onTarget(): void
  /** What it owned may belong to others by now: call `join` when that was taken in. */
  onLost(error: Error): void
  /** It cannot be a member; what it owned is lost. */
  onFailed(error: Error): void
}

export interface ReconcilingMemberOptions {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly coordinator: Coordinator
  readonly groupInstanceId: string | null
  readonly rackId: string | null
  /** How long it may take to give partitions up before it counts as gone. */
  readonly rebalanceTimeoutMs: number
  /** `uniform`, `range`, ...; null: the group's own. */
  readonly serverAssignor: string | null
  readonly handler: ReconcilingMemberHandler
}

type State = 'unjoined' | 'joining' | 'member' | 'closed'
type Assignment = NonNullable<ConsumerGroupHeartbeatResponse['assignment']>['topicPartitions']

/**
 * A member of a group under the consumer protocol (KIP-848): it sends ConsumerGroupHeartbeat only, and the coordinator
 * shares out. A target that comes with an answer is taken up by the owner, who acknowledges what it owns now; the
 * coordinator gives a partition to another member only after that. Its epoch moves with the answers.
 */
export class ReconcilingMember {
  /** For its whole life, through fencing and leaving. */
  readonly memberId: string
  readonly #options: ReconcilingMemberOptions
  readonly #fields: HeartbeatFields
  readonly #stopListening: () => void
  #state: State = 'unjoined'
  #epoch = NO_EPOCH
  /** By topic id, as the coordinator sent it last. */
  #wanted: Assignment | null = null
  #owned: readonly TopicPartition[] = []
  /** By name, of all topics it was ever given: metadata may deny a topic for a while that it still owns. */
  readonly #topicIds = new Map<string, Uuid>()
  #hasAcknowledged = false
  /** Counts memberships; what belongs to an older one is stale. */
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
    this.#stopListening = updater.onUpdate(() => this.#tellTarget())
  }

  get state(): State {
    return this.#state
  }

  /** -1 while it is no member. */
  get epoch(): number {
    return this.#epoch
  }

  /** Another number after every time that it was outside. */
  get membership(): number {
    return this.#membership
  }

  /** For OffsetCommit and OffsetFetch. */
  get identity(): CommitIdentity {
    const { groupInstanceId } = this.#options
    return { generation: this.#epoch, memberId: this.memberId, groupInstanceId }
  }

  /** What it is to own, when that is something else than what it owns. Topics not known yet are left out. */
  get target(): readonly TopicPartition[] | null {
    if (this.#wanted === null) return null
    const wanted = this.#resolve(this.#wanted)
    return this.#hasAcknowledged && isSame(wanted, this.#owned) ? null : wanted
  }

  join(): void {
    assert(this.#state === 'unjoined', 'a member joins once')
    this.#state = 'joining'
    this.#beat()
  }

  /** The subscription has changed: the coordinator learns of it at once. */
  resubscribe(): void {
    if (this.#state === 'member') this.#beat()
  }

  /** It has given up and taken over what `target` said, and owns this now. */
  acknowledge(owned: readonly TopicPartition[]): void {
    if (this.#state !== 'member') return
    this.#owned = owned
    this.#hasAcknowledged = true
    this.#beat()
  }

  /** Leaves the group; a static member only for a while. A later `join` begins anew. */
  leave(done: (error: Error | null) => void): void {
    const { cluster, coordinator, groupInstanceId } = this.#options
    const wasOutside = this.#state === 'unjoined' || this.#state === 'closed'
    this.#reset()
    if (wasOutside) {
      cluster.ports.clock.after(0, 'client.group.left', () => done(null))
      return
    }
    const memberEpoch = groupInstanceId === null ? LEAVE_EPOCH : LEAVE_FOR_A_WHILE_EPOCH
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

  /** Ends all timers without a word to the coordinator; use `leave` first for an orderly end. */
  close(): void {
    this.#reset()
    this.#state = 'closed'
    this.#stopListening()
  }

  /** An answer to another request said that this member was fenced. */
  onCommitError(error: Error): void {
    if (this.#state !== 'member' || !(error instanceof KafkaError)) return
    if (FENCES.has(error.errorCode)) this.#onFenced(error)
  }

  /** Sends a heartbeat now, or as soon as the one under way is answered. */
  #beat(): void {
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
      const problem =
        error ?? coordinator.check(response?.errorCode ?? 0, response?.errorMessage ?? null)
      if (problem !== null || response === null) this.#onError(problem)
      else this.#onAnswer(response)
    })
  }

  #onAnswer(response: ConsumerGroupHeartbeatResponse): void {
    const { cluster, coordinator } = this.#options
    const { memberEpoch, heartbeatIntervalMs, assignment } = response
    if (this.#state === 'joining') {
      this.#state = 'member'
      const fields = { group: coordinator.key, member: this.memberId, generation: memberEpoch }
      cluster.emit('client.group-joined', { ...fields, isLeader: false })
    }
    this.#failures = 0
    this.#epoch = memberEpoch
    if (assignment !== null) this.#wanted = assignment.topicPartitions
    if (this.#isDue) this.#beat()
    else this.#schedule(heartbeatIntervalMs)
    this.#tellTarget()
  }

  #onError(error: Error | null): void {
    const { cluster } = this.#options
    const problem = error ?? new ConnectionError('no answer')
    // Whether the coordinator has read what was sent is not known, so all is told again.
    this.#fields.forget()
    const code = problem instanceof KafkaError ? problem.errorCode : ErrorCode.NONE
    if (FENCES.has(code)) return this.#onFenced(problem)
    const isPassing = needsCoordinator(code) || code === ErrorCode.TOPIC_AUTHORIZATION_FAILED
    if (!isPassing && !isRetriableError(problem)) {
      this.#reset()
      return this.#options.handler.onFailed(problem)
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

  #tellTarget(): void {
    if (this.#state !== 'member' || this.#wanted === null) return
    const { cluster, updater } = this.#options
    const isMissing = ({ topicId }: Assignment[number]): boolean =>
      cluster.metadata.topicName(topicId) === null
    if (this.#wanted.some(isMissing)) updater.requestUpdate()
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
    const topics = new Map<string, number[]>()
    for (const { topic, partition } of this.#owned) {
      const partitions = topics.get(topic)
      if (partitions === undefined) topics.set(topic, [partition])
      else partitions.push(partition)
    }
    return [...topics].map(([topic, partitions]) => ({
      topicId: present(this.#topicIds.get(topic), `the id of ${topic}`),
      partitions,
    }))
  }

  #schedule(delayMs: number): void {
    this.#cancelTimer()
    this.#timer = this.#options.cluster.ports.clock.after(delayMs, 'client.group.heartbeat', () => {
      this.#timer = null
      this.#beat()
    })
  }

  #reset(): void {
    this.#membership += 1
    this.#cancelTimer()
    this.#fields.forget()
    this.#epoch = NO_EPOCH
    this.#wanted = null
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
