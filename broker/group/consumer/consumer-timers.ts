import type { Outcome } from '../../coordinator/outcome.ts'
import type { ShardTimers } from '../../coordinator/timer.ts'
import type { GroupSetting } from '../group-settings.ts'
import type { ConsumerMember } from './consumer-member.ts'

/** The retry backoff of Kafka's coordinator timers. */
const WRITE_RETRY_MS = 500

/**
 * A member's deadlines: to heartbeat (`session`), to revoke partitions (`rebalance`) and, for
 * classic members, to send JoinGroup (`join`) and SyncGroup (`sync`).
 */
export type MemberDeadline = 'session' | 'rebalance' | 'join' | 'sync'
const DEADLINES: readonly MemberDeadline[] = ['session', 'rebalance', 'join', 'sync']

/** Removes a member, unless the member or its group no longer exists. */
export type FenceMember = (
  groupId: string,
  memberId: string,
  deadline: MemberDeadline,
) => Outcome<never>

/**
 * The timers of consumer group members. The session timer has the same name as in a classic group,
 * so each member keeps a single timer when the group is upgraded or downgraded.
 */
export class ConsumerTimers {
  readonly #timers: ShardTimers
  readonly #settingOf: GroupSetting
  readonly #fence: FenceMember

  constructor(timers: ShardTimers, settingOf: GroupSetting, fence: FenceMember) {
    this.#timers = timers
    this.#settingOf = settingOf
    this.#fence = fence
  }

  restartSession(groupId: string, { memberId, classic }: ConsumerMember): void {
    const timeoutMs =
      classic?.sessionTimeoutMs ?? this.#settingOf(groupId, 'consumer.session.timeout.ms')
    this.#schedule(groupId, memberId, 'session', timeoutMs)
  }

  expectRevocation(groupId: string, { memberId, rebalanceTimeoutMs }: ConsumerMember): void {
    this.#schedule(groupId, memberId, 'rebalance', rebalanceTimeoutMs)
  }

  expectJoin(groupId: string, { memberId, rebalanceTimeoutMs }: ConsumerMember): void {
    if (this.#timers.has(timerName(groupId, memberId, 'join'))) return
    this.#schedule(groupId, memberId, 'join', rebalanceTimeoutMs)
  }

  expectSync(groupId: string, { memberId, rebalanceTimeoutMs }: ConsumerMember): void {
    this.cancel(groupId, memberId, 'join')
    this.#schedule(groupId, memberId, 'sync', rebalanceTimeoutMs)
  }

  cancel(groupId: string, memberId: string, deadline: MemberDeadline): void {
    this.#timers.cancel(timerName(groupId, memberId, deadline))
  }

  /** Retries a removal whose records could not be written. */
  retryExpiry(groupId: string, memberId: string, deadline: MemberDeadline): void {
    this.#schedule(groupId, memberId, deadline, WRITE_RETRY_MS)
  }

  cancelAll(groupId: string, memberId: string): void {
    for (const deadline of DEADLINES) this.cancel(groupId, memberId, deadline)
  }

  #schedule(groupId: string, memberId: string, deadline: MemberDeadline, timeoutMs: number): void {
    this.#timers.schedule(timerName(groupId, memberId, deadline), timeoutMs, () =>
      this.#fence(groupId, memberId, deadline),
    )
  }
}

function timerName(groupId: string, memberId: string, deadline: MemberDeadline): string {
  return `group-${deadline} ${groupId} ${memberId}`
}
