import type { ShardTimers } from '../../coordinator/timer.ts'
import type { GroupSetting } from '../group-config.ts'
import { MemberTimers, type FenceMember } from '../modern/member-timers.ts'
import type { ConsumerMember } from './consumer-member.ts'

/** The timers of consumer group members, of either protocol. */
export class ConsumerTimers extends MemberTimers {
  readonly #settingOf: GroupSetting

  constructor(timers: ShardTimers, settingOf: GroupSetting, fence: FenceMember) {
    super(timers, fence)
    this.#settingOf = settingOf
  }

  restartSession(groupId: string, { memberId, classic }: ConsumerMember): void {
    const timeoutMs =
      classic?.sessionTimeoutMs ?? this.#settingOf(groupId, 'consumer.session.timeout.ms')
    this.schedule(groupId, memberId, 'session', timeoutMs)
  }

  expectRevocation(groupId: string, { memberId, rebalanceTimeoutMs }: ConsumerMember): void {
    this.schedule(groupId, memberId, 'rebalance', rebalanceTimeoutMs)
  }

  expectJoin(groupId: string, { memberId, rebalanceTimeoutMs }: ConsumerMember): void {
    if (this.has(groupId, memberId, 'join')) return
    this.schedule(groupId, memberId, 'join', rebalanceTimeoutMs)
  }

  expectSync(groupId: string, { memberId, rebalanceTimeoutMs }: ConsumerMember): void {
    this.cancel(groupId, memberId, 'join')
    this.schedule(groupId, memberId, 'sync', rebalanceTimeoutMs)
  }
}
