import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { GroupError } from '../modern/group-error.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'
import { NO_TASKS, tasksOf, type Tasks } from './tasks.ts'

/** One member's part of a target assignment. */
export interface MemberTarget {
  readonly epoch: number
  readonly tasks: Tasks
}

/**
 * Moves a member one step towards its target, with the states of a consumer group member. The
 * member first revokes the tasks that it must give up, and then gets each new task once the group
 * reports it as available. `owned` is null if the request omits the member's tasks.
 */
export function reconcileTasks(
  group: StreamsGroup,
  member: StreamsMember,
  target: MemberTarget,
  owned: Tasks | null,
): StreamsMember | GroupError {
  const { state, memberEpoch } = member
  const ownsAnyOf = (tasks: Tasks): boolean =>
    [...tasks.keys()].some((key) => owned?.has(key) ?? true)
  if (state === 'stable' && memberEpoch === target.epoch) return member
  if (state === 'unrevoked' && ownsAnyOf(member.revoking)) return member
  if (state === 'unknown' && owned?.size !== 0) {
    return new GroupError(
      ErrorCode.FENCED_MEMBER_EPOCH,
      'The streams group member is in a unknown state. The member must abandon all its tasks and rejoin.',
    )
  }
  const next = { ...member, previousMemberEpoch: memberEpoch }
  const kept = new Map([...member.assigned].filter(([key]) => target.tasks.has(key)))
  const revoking = new Map([...member.assigned].filter(([key]) => !kept.has(key)))
  if (ownsAnyOf(revoking)) {
    // A completed revocation advances the epoch, even if a newer target requires another one.
    const epoch = state === 'unrevoked' ? memberEpoch + 1 : memberEpoch
    return { ...next, memberEpoch: epoch, state: 'unrevoked', assigned: kept, revoking }
  }
  const wanted = [...target.tasks].flatMap(([key, task]) => (kept.has(key) ? [] : [task]))
  const granted = wanted
    .filter((task) => group.isAvailable(task, member.processId))
    .map((task) => ({ ...task, epoch: task.role === 'active' ? target.epoch : 0 }))
  return {
    ...next,
    memberEpoch: target.epoch,
    state: granted.length < wanted.length ? 'unreleased' : 'stable',
    assigned: tasksOf([...kept.values(), ...granted]),
    revoking: NO_TASKS,
  }
}
