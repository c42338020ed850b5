import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { GroupError } from '../modern/group-error.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'
import { NO_TASKS, taskKey, tasksOf, type TaskId, type TaskRole, type Tasks } from './tasks.ts'

/** One member's part of a target assignment. */
export interface MemberTarget {
  readonly epoch: number
  readonly tasks: Tasks
}

/**
 * Moves a member one step towards its target, with the states of a consumer group member. The
 * member first revokes the tasks that it must give up, and then gets each new task once the group
 * reports it as available. `owned` is null if the request omits the member's tasks. With
 * `reusesState`, a task that only changes its role on this member does so in one step.
 */
export function reconcileTasks(
  group: StreamsGroup,
  member: StreamsMember,
  target: MemberTarget,
  owned: Tasks | null,
  reusesState: boolean,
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
  const own = reusesState ? member.assigned : NO_TASKS
  const kept = [...member.assigned.values()].filter((task) => has(target.tasks, task.role, task))
  const wanted = [...target.tasks.values()].filter((task) => !has(member.assigned, task.role, task))
  const granted = wanted
    .filter((task) => group.isAvailable(task, member.processId, own))
    .map((task) => ({ ...task, epoch: task.role === 'active' ? target.epoch : 0 }))
  // A standby that is about to become active keeps replicating until it does.
  const promoted = [...own.values()].filter(
    (task) => task.role !== 'active' && has(target.tasks, 'active', task),
  )
  const staying = tasksOf([...kept, ...promoted])
  const revoking = new Map([...member.assigned].filter(([key]) => !staying.has(key)))

  if (ownsAnyOf(revoking)) {
    const demoted = granted.filter((task) => has(own, 'active', task))
    const assigned = tasksOf([...staying.values(), ...demoted])
    // A completed revocation advances the epoch, even if a newer target requires another one.
    const epoch = state === 'unrevoked' ? memberEpoch + 1 : memberEpoch
    return { ...next, memberEpoch: epoch, state: 'unrevoked', assigned, revoking }
  }

  const grantedTasks = tasksOf(granted)
  const waiting = promoted.filter((task) => !has(grantedTasks, 'active', task))
  return {
    ...next,
    memberEpoch: target.epoch,
    state: granted.length < wanted.length ? 'unreleased' : 'stable',
    assigned: tasksOf([...kept, ...waiting, ...granted]),
    revoking: NO_TASKS,
  }
}

function has(tasks: Tasks, role: TaskRole, task: TaskId): boolean {
  return tasks.has(taskKey(role, task))
}
