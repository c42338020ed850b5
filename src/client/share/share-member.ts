import {
  shareGroupHeartbeatApi,
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
} from '../../wire/messages/76-share-group-heartbeat.ts'
import type { Cluster } from '../network/cluster.ts'
import type { Coordinator } from '../network/coordinator.ts'
import { isRetriableError, needsCoordinator } from '../kafka-error.ts'
import {
  FENCING_ERRORS,
  HeartbeatMember,
  JOIN_EPOCH,
  LEAVE_EPOCH,
  type Heartbeat,
} from '../consumer/heartbeat-member.ts'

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
export class ShareMember extends HeartbeatMember<
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse
> {
  readonly #options: ShareMemberOptions
  #topics: readonly string[] | null = null
  #assignment: ShareAssignment = []
  #epoch = JOIN_EPOCH
  #isSubscriptionSent = false

  constructor(options: ShareMemberOptions) {
    super(shareGroupHeartbeatApi, options.cluster, options.coordinator)
    this.#options = options
  }

  get assignment(): ShareAssignment {
    return this.#assignment
  }

  /** Joins the group, or changes the subscription. */
  subscribe(topics: readonly string[]): void {
    this.#topics = [...new Set(topics)].sort()
    this.#isSubscriptionSent = false
    this.sendHeartbeat()
  }

  /** Leaves the group. Always calls `done`. */
  leave(done: (error: Error | null) => void): void {
    const wasMember = this.#epoch !== JOIN_EPOCH || this.isInFlight
    this.close()
    const groupId = this.#options.coordinator.key
    const body = { groupId, memberId: this.memberId, memberEpoch: LEAVE_EPOCH }
    this.sendLeave(wasMember ? body : null, done)
  }

  /** Cancels the heartbeat without notifying the coordinator. */
  close(): void {
    this.#topics = null
    this.#reset()
  }

  protected nextHeartbeat(): Heartbeat<ShareGroupHeartbeatRequest> | null {
    const topics = this.#topics
    if (topics === null) return null
    const { coordinator, rackId } = this.#options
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
    return { body: () => body }
  }

  protected onResponse(response: ShareGroupHeartbeatResponse): void {
    const { memberEpoch, heartbeatIntervalMs, assignment } = response
    if (this.#epoch === JOIN_EPOCH) this.emitJoined(memberEpoch)
    this.#epoch = memberEpoch
    this.scheduleNext(heartbeatIntervalMs)
    if (assignment === null) return
    this.#assignment = assignment.topicPartitions
    this.#options.onAssignment()
  }

  protected onError(failure: Error, code: number): void {
    // The coordinator may not have processed the request, so resend the subscription.
    this.#isSubscriptionSent = false
    if (FENCING_ERRORS.has(code)) {
      this.emitFenced(failure)
      this.#reset()
      this.#options.onAssignment()
      return this.sendHeartbeat()
    }
    if (!needsCoordinator(code) && !isRetriableError(failure)) {
      this.close()
      return this.#options.onFailed(failure)
    }
    this.scheduleRetry()
  }

  #reset(): void {
    this.stopHeartbeats()
    this.#assignment = []
    this.#epoch = JOIN_EPOCH
    this.#isSubscriptionSent = false
  }
}
