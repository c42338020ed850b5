import { ClassicGroup } from './classic-group.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import type { Group } from './group.ts'
import type { GroupSetting } from './group-config.ts'
import { isReconciledTo, type ModernGroup, type ModernMember } from './modern/modern-group.ts'
import { StreamsGroup } from './streams/streams-group.ts'

/** A member that must act, or be removed, before its group's rebalance can continue. */
export interface AwaitedMember {
  readonly memberId: string
  readonly action: 'join' | 'sync' | 'revoke' | 'heartbeat'
  /** Null for a member that has been given its ID but has not joined with it. */
  readonly client: AwaitedClient | null
}

interface AwaitedClient {
  readonly clientId: string
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
}

/** No response of the protocol has this information. Empty unless the group is rebalancing. */
export function findAwaitedMembers(group: Group, settingOf: GroupSetting): AwaitedMember[] {
  if (group instanceof ClassicGroup) return awaitedInClassic(group)
  if (group instanceof ConsumerGroup) {
    return unreconciled(group).map((member) => {
      const { classic } = member
      if (classic !== null) return awaited('join', member, classic.sessionTimeoutMs)
      return awaitedInModern(member, settingOf(group.groupId, 'consumer.session.timeout.ms'))
    })
  }
  if (!(group instanceof StreamsGroup)) return []
  const sessionTimeoutMs = settingOf(group.groupId, 'streams.session.timeout.ms')
  return unreconciled(group).map((member) => awaitedInModern(member, sessionTimeoutMs))
}

function awaitedInClassic(group: ClassicGroup): AwaitedMember[] {
  const members = [...group.members.values()]
  if (group.state === 'CompletingRebalance') {
    return members
      .filter(({ memberId }) => group.isLeader(memberId) && !group.awaitingSync.has(memberId))
      .map((member) => awaited('sync', member, member.sessionTimeoutMs))
  }
  if (group.state !== 'PreparingRebalance') return []
  return [
    ...members
      .filter(({ memberId }) => !group.awaitingJoin.has(memberId))
      .map((member) => awaited('join', member, member.sessionTimeoutMs)),
    ...[...group.pendingMembers].map((memberId): AwaitedMember => ({
      memberId,
      action: 'join',
      client: null,
    })),
  ]
}

/** A member in the state `unreleased` is itself waiting, as long as any other member is behind. */
function unreconciled<Member extends ModernMember, Target>(
  group: ModernGroup<Member, Target>,
): readonly Member[] {
  if (group.state !== 'Assigning' && group.state !== 'Reconciling') return []
  const behind = [...group.members.values()].filter(
    (member) => !isReconciledTo(member, group.assignmentEpoch),
  )
  const blocking = behind.filter(({ state }) => state !== 'unreleased')
  return blocking.length > 0 ? blocking : behind
}

type TimedMember = Pick<ModernMember, 'memberId' | 'clientId'> & {
  readonly rebalanceTimeoutMs: number
}

function awaitedInModern(
  member: ModernMember & TimedMember,
  sessionTimeoutMs: number,
): AwaitedMember {
  return awaited(member.state === 'unrevoked' ? 'revoke' : 'heartbeat', member, sessionTimeoutMs)
}

function awaited(
  action: AwaitedMember['action'],
  { memberId, clientId, rebalanceTimeoutMs }: TimedMember,
  sessionTimeoutMs: number,
): AwaitedMember {
  return { memberId, action, client: { clientId, sessionTimeoutMs, rebalanceTimeoutMs } }
}
