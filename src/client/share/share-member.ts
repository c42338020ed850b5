import { ConnectionError, KafketteError } from '../../base/errors.ts'
import { randomUuid } from '../../base/uuid.ts'
import type { Timer } from '../../ports/clock.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import {
  shareGroupHeartbeatApi,
  type ShareGroupHeartbeatResponse,
} from '../../wire/messages/76-share-group-heartbeat.ts'
import type { Cluster } from '../network/cluster.ts'
import type { Coordinator } from '../network/coordinator.ts'
import { isRetriableError, KafkaError, needsCoordinator } from '../kafka-error.ts'
import { backoffMs } from '../retry.ts'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1

const FENCING_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_MEMBER_ID,
])

export type ShareAssignment = NonNullable<
  ShareGroupHeartbeatResponse['assignment']
>['topicPartitions']

export interface ShareMemberOptions {
  readonly cluster: Cluster
  readonly coordinator: Coordinator
  readonly rackId: string | null
  /** Called when `assignment` changes. */
  readonly onAssignment: () => void
  /** Called when a fatal error ends the membership. */
  readonly onFailed: (error: Error) => void
}

/**
 * A member of a share group (KIP-932). Members can share a partition, so assignments apply without
 * revocation. A fenced member rejoins immediately.
 */
export class ShareMember {
  readonly memberId: string
  readonly #options: ShareMemberOptions
  #topics: readonly string[] | null = null
  #assignment: ShareAssignment = []
  #epoch = JOIN_EPOCH
  #isSubscriptionSent = false
  /** Incremented on every reset, so that stale responses can be ignored. */
  #incarnation = 0
  #failures = 0
  #timer: Timer | null = null
  #isInFlight = false
  #isDue = false

  constructor(options: ShareMemberOptions) {
    this.#options = options
    const { random } = options.cluster.ports
    this.memberId = randomUuid((count) => random.bytes(count))
  }

  get assignment(): ShareAssignment {
    return this.#assignment
  }

  /** Joins the group, or changes the subscription. */
  subscribe(topics: readonly string[]): void {
    this.#topics = [...new Set(topics)].sort()
    this.#isSubscriptionSent = false
    this.#sendHeartbeat()
  }

  /** Leaves the group. Always calls `done`. */
  leave(done: (error: Error | null) => void): void {
    const { cluster, coordinator } = this.#options
    const { memberId } = this
    const wasMember = this.#epoch !== JOIN_EPOCH || this.#isInFlight
    this.close()
    if (!wasMember) {
      cluster.ports.clock.after(0, 'client.group.left', () => done(null))
      return
    }
    const call = {
      api: shareGroupHeartbeatApi,
      timeoutMs: cluster.requestTimeoutMs,
      body: () => ({ groupId: coordinator.key, memberId, memberEpoch: LEAVE_EPOCH }),
    }
    cluster.emit('client.group-left', { group: coordinator.key, member: memberId, reason: 'asked' })
    coordinator.request(call, (error, response) => {
      done(error ?? coordinator.check(response?.errorCode ?? 0, response?.errorMessage))
    })
  }

  /** Cancels the heartbeat without notifying the coordinator. */
  close(): void {
    this.#topics = null
    this.#reset()
  }

  #sendHeartbeat(): void {
    this.#cancelTimer()
    const topics = this.#topics
    this.#isDue = this.#isInFlight
    if (this.#isInFlight || topics === null) return
    this.#isInFlight = true
    const { cluster, coordinator, rackId } = this.#options
    const incarnation = this.#incarnation
    const isJoin = this.#epoch === JOIN_EPOCH
    const subscribedTopicNames = isJoin || !this.#isSubscriptionSent ? [...topics] : null
    this.#isSubscriptionSent = true
    const body = {
      groupId: coordinator.key,
      memberId: this.memberId,
      memberEpoch: this.#epoch,
      rackId: isJoin ? rackId : null,
      subscribedTopicNames,
    }
    const call = {
      api: shareGroupHeartbeatApi,
      timeoutMs: cluster.requestTimeoutMs,
      body: () => body,
    }
    coordinator.request(call, (error, response) => {
      if (incarnation !== this.#incarnation) return
      this.#isInFlight = false
      const failure =
        error ?? coordinator.check(response?.errorCode ?? 0, response?.errorMessage ?? null)
      if (failure !== null || response === null) this.#onError(failure)
      else this.#onResponse(response)
    })
  }

  #onResponse(response: ShareGroupHeartbeatResponse): void {
    const { cluster, coordinator, onAssignment } = this.#options
    const { memberEpoch, heartbeatIntervalMs, assignment } = response
    if (this.#epoch === JOIN_EPOCH) {
      const fields = { group: coordinator.key, member: this.memberId, generation: memberEpoch }
      cluster.emit('client.group-joined', { ...fields, isLeader: false })
    }
    this.#failures = 0
    this.#epoch = memberEpoch
    if (this.#isDue) this.#sendHeartbeat()
    else this.#schedule(heartbeatIntervalMs)
    if (assignment === null) return
    this.#assignment = assignment.topicPartitions
    onAssignment()
  }

  #onError(error: Error | null): void {
    const { cluster, coordinator } = this.#options
    const failure = error ?? new ConnectionError('no response was received')
    // The coordinator may not have processed the request, so resend the subscription.
    this.#isSubscriptionSent = false
    const code = failure instanceof KafkaError ? failure.errorCode : ErrorCode.NONE
    if (FENCING_ERRORS.has(code)) {
      const why = failure instanceof KafketteError ? failure.code : failure.message
      cluster.emit('client.group-rejoin', { group: coordinator.key, member: this.memberId, why })
      this.#reset()
      this.#options.onAssignment()
      return this.#sendHeartbeat()
    }
    if (!needsCoordinator(code) && !isRetriableError(failure)) {
      this.close()
      return this.#options.onFailed(failure)
    }
    this.#failures += 1
    this.#schedule(backoffMs(this.#failures, cluster.retryBackoff, cluster.ports.random))
  }

  #schedule(delayMs: number): void {
    this.#cancelTimer()
    this.#timer = this.#options.cluster.ports.clock.after(delayMs, 'client.group.heartbeat', () => {
      this.#timer = null
      this.#sendHeartbeat()
    })
  }

  #reset(): void {
    this.#incarnation += 1
    this.#cancelTimer()
    this.#assignment = []
    this.#epoch = JOIN_EPOCH
    this.#isSubscriptionSent = false
    this.#isInFlight = false
    this.#isDue = false
  }

  #cancelTimer(): void {
    if (this.#timer !== null) this.#options.cluster.ports.clock.cancel(this.#timer)
    this.#timer = null
  }
}
