import type { BrokerId, LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { PartitionState } from '../metadata/image.ts'
import { FollowerState } from './follower-state.ts'
import { IsrState, type IsrProposal } from './isr-state.ts'

export interface FollowerEligibility {
  /** The broker is unfenced, not shutting down, and fetches with its current epoch (KIP-903). */
  isEligible(brokerId: BrokerId, brokerEpoch: number | null): boolean
}

export interface LeaderRoleOptions {
  readonly brokerId: BrokerId
  readonly state: PartitionState
  /** The leader's log end offset at the start of the epoch. */
  readonly epochStartOffset: Offset
  readonly replicaLagTimeMaxMs: number
  readonly eligibility: FollowerEligibility
  readonly nowMs: number
  /**
   * The role in the immediately preceding epoch, if this broker led it too. No other leader can
   * have made the followers truncate since then, so their offsets remain valid.
   */
  readonly previous: LeaderRole | null
}

/** Leader-only state for one leader epoch: the followers and the ISR. */
export class LeaderRole {
  readonly leaderEpoch: LeaderEpoch
  readonly epochStartOffset: Offset
  readonly inSync: IsrState
  readonly #options: LeaderRoleOptions
  readonly #followers = new Map<BrokerId, FollowerState>()

  constructor(options: LeaderRoleOptions) {
    const { state, previous, epochStartOffset, nowMs } = options
    this.#options = options
    this.leaderEpoch = state.leaderEpoch
    this.epochStartOffset = epochStartOffset
    this.inSync = new IsrState(state.isr)
    if (previous !== null) {
      for (const follower of previous.followers.values()) {
        follower.onReelection(state.isr.includes(follower.brokerId), epochStartOffset, nowMs)
        this.#followers.set(follower.brokerId, follower)
      }
    }
    this.assign(state.replicas, nowMs)
  }

  get followers(): ReadonlyMap<BrokerId, FollowerState> {
    return this.#followers
  }

  /** Applies the replica assignment. New followers start with unknown offsets. */
  assign(replicas: readonly BrokerId[], nowMs: number): void {
    for (const id of [...this.#followers.keys()]) {
      if (!replicas.includes(id)) this.#followers.delete(id)
    }
    for (const id of replicas) {
      if (id === this.#options.brokerId || this.#followers.has(id)) continue
      this.#followers.set(id, new FollowerState(id, this.inSync.committed.has(id), nowMs))
    }
  }

  /**
   * The upper bound for the high watermark: the lowest log end offset among the leader, the maximal
   * ISR and caught-up replicas that are about to join it. Without the last group, the high
   * watermark could keep outrunning a joining follower. Returns null while the committed ISR is
   * below the effective min.insync.replicas, because nothing may be committed then (KIP-966).
   */
  committedUpTo(logEndOffset: Offset, minInsyncReplicas: number, nowMs: number): Offset | null {
    if (this.inSync.committed.size < minInsyncReplicas) return null
    let upTo = logEndOffset
    for (const follower of this.#followers.values()) {
      if (follower.logEndOffset >= upTo) continue
      const counts =
        this.inSync.maximal.has(follower.brokerId) || this.#isJoining(follower, logEndOffset, nowMs)
      if (counts) upTo = follower.logEndOffset
    }
    return upTo
  }

  /** A proposal that adds `follower`, or null if it cannot join now. */
  expansion(
    follower: FollowerState,
    highWatermark: Offset,
    base: ProposalBase,
  ): IsrProposal | null {
    if (this.inSync.proposal !== null || this.inSync.committed.has(follower.brokerId)) return null
    const hasEnough =
      follower.logEndOffset >= highWatermark && follower.logEndOffset >= this.epochStartOffset
    if (!hasEnough || !this.#isEligible(follower)) return null
    return this.#proposal('expand', [...this.inSync.committed, follower.brokerId], base)
  }

  /** A proposal that removes the members lagging beyond replica.lag.time.max.ms, or null. */
  shrinking(logEndOffset: Offset, nowMs: number, base: ProposalBase): IsrProposal | null {
    if (this.inSync.proposal !== null) return null
    const kept = [...this.inSync.committed].filter((id) => {
      const follower = this.#followers.get(id)
      const maxLagMs = this.#options.replicaLagTimeMaxMs
      return follower === undefined || follower.isCaughtUp(logEndOffset, nowMs, maxLagMs)
    })
    return kept.length === this.inSync.committed.size ? null : this.#proposal('shrink', kept, base)
  }

  #isJoining(follower: FollowerState, logEndOffset: Offset, nowMs: number): boolean {
    const maxLagMs = this.#options.replicaLagTimeMaxMs
    return follower.isCaughtUp(logEndOffset, nowMs, maxLagMs) && this.#isEligible(follower)
  }

  #isEligible(follower: FollowerState): boolean {
    return this.#options.eligibility.isEligible(follower.brokerId, follower.brokerEpoch)
  }

  #proposal(kind: IsrProposal['kind'], isr: readonly BrokerId[], base: ProposalBase): IsrProposal {
    const members = isr.map((brokerId) => {
      const isSelf = brokerId === this.#options.brokerId
      const follower = this.#followers.get(brokerId)
      return { brokerId, brokerEpoch: isSelf ? base.brokerEpoch : (follower?.brokerEpoch ?? -1) }
    })
    const { leaderEpoch } = this
    return { kind, isr, members, leaderEpoch, partitionEpoch: base.partitionEpoch }
  }
}

export interface ProposalBase {
  /** The leader's own broker epoch. */
  readonly brokerEpoch: number
  readonly partitionEpoch: number
}
