import { present } from '../../../src/base/assert.ts'

export interface AssignableTask {
  readonly id: string
  readonly subtopology: number
}

export interface TaskAssignorMember {
  readonly memberId: string
  /** The generation in which the member received `owned`, or -1. */
  readonly generation: number
  readonly owned: readonly string[]
  /** The sum of the checkpointed changelog offsets of each task that has state on its disk. */
  readonly localState: Readonly<Record<string, number>>
}

/**
 * Returns the task IDs of each member. Members differ by at most one task, both in total and within
 * each sub-topology. Within that limit, a task goes to its previous owner, or else to the member
 * with the most local state for it.
 */
export function assignTasks(
  tasks: readonly AssignableTask[],
  members: readonly TaskAssignorMember[],
): ReadonlyMap<string, readonly string[]> {
  const assignment = new Assignment(tasks, members)
  const owners = members.toSorted((a, b) => b.generation - a.generation)
  const ids = new Set(tasks.map(({ id }) => id))
  const claims = [
    ...owners.flatMap((member) => member.owned.map((id) => ({ id, member }))),
    ...members
      .flatMap((member) =>
        Object.entries(member.localState).map(([id, offsets]) => ({ id, member, offsets })),
      )
      .sort((a, b) => b.offsets - a.offsets),
  ]
  for (const { id, member } of claims) if (ids.has(id)) assignment.tryAssign(id, member)
  for (const { id } of tasks) assignment.assignAnywhere(id)
  assignment.balanceTotals()
  return new Map(members.map((member) => [member.memberId, assignment.tasksOf(member)]))
}

/** Spreads a set of tasks over the members, so that their shares differ by at most one. */
class Quota {
  readonly #counts = new Map<TaskAssignorMember, number>()
  readonly #minimum: number
  /** How many more members may get one task above the minimum. */
  #extras: number

  constructor(taskCount: number, memberCount: number) {
    this.#minimum = Math.floor(taskCount / memberCount)
    this.#extras = taskCount % memberCount
  }

  countOf(member: TaskAssignorMember): number {
    return this.#counts.get(member) ?? 0
  }

  hasRoom(member: TaskAssignorMember): boolean {
    return this.countOf(member) < this.#minimum + (this.#extras > 0 ? 1 : 0)
  }

  add(member: TaskAssignorMember, change: 1 | -1): void {
    const before = this.countOf(member)
    this.#counts.set(member, before + change)
    if (Math.max(before, before + change) === this.#minimum + 1) this.#extras -= change
  }
}

class Assignment {
  readonly #members: readonly TaskAssignorMember[]
  readonly #total: Quota
  /** The quota of each task's sub-topology. */
  readonly #quotas = new Map<string, Quota>()
  readonly #owners = new Map<string, TaskAssignorMember>()

  constructor(tasks: readonly AssignableTask[], members: readonly TaskAssignorMember[]) {
    this.#members = members
    this.#total = new Quota(tasks.length, members.length)
    for (const group of Map.groupBy(tasks, ({ subtopology }) => subtopology).values()) {
      const quota = new Quota(group.length, members.length)
      for (const { id } of group) this.#quotas.set(id, quota)
    }
  }

  tasksOf(member: TaskAssignorMember): readonly string[] {
    return [...this.#quotas.keys()].filter((id) => this.#owners.get(id) === member)
  }

  tryAssign(id: string, member: TaskAssignorMember): void {
    const hasRoom = this.#total.hasRoom(member) && this.#quotaOf(id).hasRoom(member)
    if (hasRoom && !this.#owners.has(id)) this.#move(id, member)
  }

  /** May exceed the total quota, which `balanceTotals` repairs. */
  assignAnywhere(id: string): void {
    if (this.#owners.has(id)) return
    const member = this.#byLoad().find((each) => this.#quotaOf(id).hasRoom(each))
    this.#move(id, present(member, 'a member with room for a task'))
  }

  /** The busiest member has more tasks of some sub-topology, and moving one keeps that balanced. */
  balanceTotals(): void {
    for (;;) {
      const members = this.#byLoad()
      const to = present(members[0], 'a member')
      const from = present(members.at(-1), 'a member')
      if (this.#total.countOf(from) - this.#total.countOf(to) <= 1) return
      const movable = this.tasksOf(from).filter(
        (id) => this.#quotaOf(id).countOf(from) > this.#quotaOf(id).countOf(to),
      )
      const id = movable.find((each) => !from.owned.includes(each)) ?? movable[0]
      this.#move(present(id, 'a task to move'), to)
    }
  }

  #byLoad(): readonly TaskAssignorMember[] {
    return this.#members.toSorted((a, b) => this.#total.countOf(a) - this.#total.countOf(b))
  }

  #move(id: string, to: TaskAssignorMember): void {
    const from = this.#owners.get(id)
    for (const quota of [this.#total, this.#quotaOf(id)]) {
      if (from !== undefined) quota.add(from, -1)
      quota.add(to, 1)
    }
    this.#owners.set(id, to)
  }

  #quotaOf(id: string): Quota {
    return present(this.#quotas.get(id), `task ${id}`)
  }
}
