import { present } from '../../../src/base/assert.ts'
import {
  NO_TASKS,
  taskKey,
  type Task,
  type TaskId,
  type TaskOffset,
  type TaskRole,
  type Tasks,
} from './tasks.ts'

export interface StreamsAssignorMember {
  readonly memberId: string
  readonly processId: string
  /** The tasks that the member should keep. */
  readonly previous: Tasks
  /** The tasks of which the member has local state, whether or not they are assigned to it. */
  readonly taskOffsets?: readonly TaskOffset[]
}

export interface AssignorSubtopology {
  readonly subtopologyId: string
  readonly taskCount: number
  readonly isStateful: boolean
}

/** An application instance. Its members share a state directory, so it can hold a task only once. */
interface Process {
  readonly held: Set<TaskId>
  members: number
}

interface Candidate {
  readonly memberId: string
  readonly process: Process
  readonly tasks: Map<string, Task>
}

/**
 * Assigns every task to one member, and up to `standbyReplicas` standbys of each stateful task to
 * members of other processes. The members' numbers of active tasks differ by at most one. Within
 * that limit a task stays with its member, or else moves to a member that has its standby or
 * other local state.
 */
export function assignTasks(
  members: readonly StreamsAssignorMember[],
  subtopologies: readonly AssignorSubtopology[],
  standbyReplicas: number,
): ReadonlyMap<string, Tasks> {
  if (members.length === 0) return new Map()
  const bySubtopology = subtopologies.map(({ subtopologyId, taskCount }) =>
    Array.from({ length: taskCount }, (_, partition): TaskId => ({ subtopologyId, partition })),
  )
  const stateful = bySubtopology.filter((_, index) => subtopologies[index]?.isStateful === true)
  const assignment = new TaskAssignment(members)
  assignment.assignActives(bySubtopology.flat())
  assignment.assignStandbys(stateful.flat(), standbyReplicas)
  return new Map(members.map(({ memberId }) => [memberId, assignment.tasksOf(memberId)]))
}

class TaskAssignment {
  readonly #candidates = new Map<string, Candidate>()
  readonly #processes = new Map<string, Process>()
  /** The previous holders by `taskKey`. */
  readonly #previous = new Map<string, Candidate[]>()
  /** Every member may get `#share` tasks, and `#extras` members may get one more. */
  #share = 0
  #extras = 0

  constructor(members: readonly StreamsAssignorMember[]) {
    // Ties go to the lowest ID, so that the result does not depend on the order of joins or replay.
    const sorted = members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))
    for (const { memberId, processId, previous } of sorted) {
      const process = this.#processes.get(processId) ?? { held: new Set(), members: 0 }
      process.members += 1
      this.#processes.set(processId, process)
      const candidate = { memberId, process, tasks: new Map<string, Task>() }
      this.#candidates.set(memberId, candidate)
      for (const key of previous.keys()) {
        this.#previous.set(key, [...(this.#previous.get(key) ?? []), candidate])
      }
    }

    // Other local state counts as a standby. It loses ties, first to more recent state.
    const reported = sorted
      .flatMap(({ memberId, taskOffsets = [] }) => taskOffsets.map((task) => ({ memberId, task })))
      .sort((a, b) => b.task.offset - a.task.offset)
    for (const { memberId, task } of reported) {
      const candidate = present(this.#candidates.get(memberId), 'a member')
      this.#previous.set(taskKey('standby', task), [...this.#holders(task, 'standby'), candidate])
    }
  }

  tasksOf(memberId: string): Tasks {
    return this.#candidates.get(memberId)?.tasks ?? NO_TASKS
  }

  assignActives(tasks: readonly TaskId[]): void {
    this.#divide(tasks.length)
    // A member that must give up tasks keeps the lowest partitions of every subtopology.
    const moved = new Set(tasks.toSorted((a, b) => a.partition - b.partition))
    for (const role of ['active', 'standby'] as const) {
      for (const task of moved) {
        if (this.#place(task, 'active', this.#holders(task, role))) moved.delete(task)
      }
    }
    for (const task of tasks) {
      if (moved.has(task)) this.#place(task, 'active', this.#candidates.values())
    }
  }

  assignStandbys(tasks: readonly TaskId[], wanted: number): void {
    const replicas = Math.min(wanted, this.#processes.size - 1)
    const actives = [...this.#candidates.values()].reduce((sum, each) => sum + each.tasks.size, 0)
    this.#divide(actives + tasks.length * replicas)
    const moved = Array.from({ length: replicas }, () => tasks)
      .flat()
      .filter((task) => {
        const holders = [...this.#holders(task, 'active'), ...this.#holders(task, 'standby')]
        return !this.#place(task, 'standby', holders)
      })
    for (const task of moved) {
      if (this.#place(task, 'standby', this.#candidates.values())) continue
      // Every member with room is in a process that has the task. A standby matters more than balance.
      const candidate = leastLoaded(task, this.#candidates.values())
      if (candidate !== null) this.#add(candidate, task, 'standby')
    }
  }

  #divide(total: number): void {
    const candidates = [...this.#candidates.values()]
    this.#share = Math.floor(total / candidates.length)
    const above = candidates.filter(({ tasks }) => tasks.size > this.#share)
    this.#extras = (total % candidates.length) - above.length
  }

  #holders(task: TaskId, role: TaskRole): readonly Candidate[] {
    return this.#previous.get(taskKey(role, task)) ?? []
  }

  /** Gives the task to the least loaded of `candidates` that has room. Returns false if none has. */
  #place(task: TaskId, role: TaskRole, candidates: Iterable<Candidate>): boolean {
    const limit = this.#share + (this.#extras > 0 ? 1 : 0)
    const candidate = leastLoaded(task, candidates, limit)
    if (candidate !== null) this.#add(candidate, task, role)
    return candidate !== null
  }

  #add({ tasks, process }: Candidate, task: TaskId, role: TaskRole): void {
    if (tasks.size === this.#share) this.#extras -= 1
    tasks.set(taskKey(role, task), { ...task, role, epoch: 0 })
    process.held.add(task)
  }
}

/** Considers only members with fewer than `limit` tasks whose process does not have the task. */
function leastLoaded(
  task: TaskId,
  candidates: Iterable<Candidate>,
  limit = Infinity,
): Candidate | null {
  let best: Candidate | null = null
  for (const each of candidates) {
    if (each.tasks.size >= limit || each.process.held.has(task)) continue
    if (best === null || compareLoad(each, best) < 0) best = each
  }
  return best
}

/** Compares the tasks per member of the processes, and then the members' own tasks. */
function compareLoad(a: Candidate, b: Candidate): number {
  const byProcess =
    a.process.held.size / a.process.members - b.process.held.size / b.process.members
  return byProcess === 0 ? a.tasks.size - b.tasks.size : byProcess
}
