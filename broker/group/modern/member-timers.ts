import type { CoordinatorResult } from '../../coordinator/outcome.ts'
import type { ShardTimers } from '../../coordinator/timer.ts'

/** The retry backoff of Kafka's coordinator timers. */
const WRITE_RETRY_MS = 500

/**
 * A member's deadlines: to heartbeat (`session`), to revoke partitions or tasks (`rebalance`) and,
 * for classic members, to send JoinGroup (`join`) and SyncGroup (`sync`).
 */
export type MemberDeadline = 'session' | 'rebalance' | 'join' | 'sync'
const DEADLINES: readonly MemberDeadline[] = ['session', 'rebalance', 'join', 'sync']

/** Removes a member, unless the member or its group no longer exists. */
export type FenceMember = (
  groupId: string,
  memberId: string,
  deadline: MemberDeadline,
) => CoordinatorResult<never>

/**
 * The timers of consumer and streams group members. The session timer has the same name as in a
 * classic group, so each member keeps a single timer when the group is upgraded or downgraded.
 */
export class MemberTimers {
  readonly #timers: ShardTimers
  readonly #fence: FenceMember

  constructor(timers: ShardTimers, fence: FenceMember) {
    this.#timers = timers
    this.#fence = fence
  }

  /** Replaces a running timer. A negative timeout, which a client can send, expires at once. */
  schedule(groupId: string, memberId: string, deadline: MemberDeadline, timeoutMs: number): void {
    this.#timers.schedule(timerName(groupId, memberId, deadline), Math.max(timeoutMs, 0), () =>
      this.#fence(groupId, memberId, deadline),
    )
  }

  has(groupId: string, memberId: string, deadline: MemberDeadline): boolean {
    return this.#timers.has(timerName(groupId, memberId, deadline))
  }

  cancel(groupId: string, memberId: string, deadline: MemberDeadline): void {
    this.#timers.cancel(timerName(groupId, memberId, deadline))
  }

  /** Retries a removal whose records could not be written. */
  retryExpiry(groupId: string, memberId: string, deadline: MemberDeadline): void {
    this.schedule(groupId, memberId, deadline, WRITE_RETRY_MS)
  }

  cancelAll(groupId: string, memberId: string): void {
    for (const deadline of DEADLINES) this.cancel(groupId, memberId, deadline)
  }
}

function timerName(groupId: string, memberId: string, deadline: MemberDeadline): string {
  return `group-${deadline} ${groupId} ${memberId}`
}

export function shareSessionTimer(groupId: string, memberId: string): string {
  return `share-session ${memberId} ${groupId}`
}
