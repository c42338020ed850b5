/** An active task processes its partitions. The others only replicate its state stores. */
export type TaskRole = 'active' | 'standby' | 'warmup'
export const TASK_ROLES: readonly TaskRole[] = ['active', 'standby', 'warmup']

/** A task covers the same partition of every source topic of one subtopology. */
export interface TaskId {
  readonly subtopologyId: string
  readonly partition: number
}

export interface Task extends TaskId {
  readonly role: TaskRole
  /** The assignment epoch at which a member got an active task. 0 everywhere else. */
  readonly epoch: number
}

/** The sum of a task's changelog offsets. */
export interface TaskOffset extends TaskId {
  readonly offset: number
}

/** Tasks by `taskKey`. */
export type Tasks = ReadonlyMap<string, Task>

export const NO_TASKS: Tasks = new Map()

/** The tasks of one subtopology and role, as in requests, responses and records. */
export interface TaskIds {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
  readonly assignmentEpochs?: readonly number[] | null
}

export type TaskLists<Ids extends TaskIds = TaskIds> = Readonly<
  Record<`${TaskRole}Tasks`, readonly Ids[]>
>

export function taskKey(role: TaskRole, { subtopologyId, partition }: TaskId): string {
  return `${role} ${partition} ${subtopologyId}`
}

export function tasksOf(tasks: readonly Task[]): Tasks {
  return new Map(tasks.map((task) => [taskKey(task.role, task), task]))
}

/** `defaultEpoch` applies to active tasks without epochs, as in records from before Kafka 4.2. */
export function readTasks(lists: TaskLists, defaultEpoch = 0): Tasks {
  return tasksOf(
    TASK_ROLES.flatMap((role) =>
      lists[`${role}Tasks`].flatMap(({ subtopologyId, partitions, assignmentEpochs }) => {
        const epochs = assignmentEpochs?.length === partitions.length ? assignmentEpochs : []
        return partitions.map((partition, index) => {
          const epoch = role === 'active' ? (epochs[index] ?? defaultEpoch) : 0
          return { role, subtopologyId, partition, epoch }
        })
      }),
    ),
  )
}

/** Sorted by subtopology and partition. */
export function taskLists(tasks: Tasks): TaskLists<Required<TaskIds>> {
  const sorted = [...tasks.values()].sort(compareTasks)
  const listOf = (role: TaskRole): Required<TaskIds>[] => {
    const own = sorted.filter((task) => task.role === role)
    return [...Map.groupBy(own, (task) => task.subtopologyId)].map(([subtopologyId, each]) => ({
      subtopologyId,
      partitions: each.map(({ partition }) => partition),
      assignmentEpochs: role === 'active' ? each.map(({ epoch }) => epoch) : [],
    }))
  }
  return {
    activeTasks: listOf('active'),
    standbyTasks: listOf('standby'),
    warmupTasks: listOf('warmup'),
  }
}

export function isSameTasks(a: Tasks, b: Tasks): boolean {
  return a.size === b.size && [...a].every(([key, { epoch }]) => b.get(key)?.epoch === epoch)
}

/** Canonical text, for comparison with a replay of the log. */
export function tasksText(tasks: Tasks): string {
  return JSON.stringify([...tasks].map(([key, { epoch }]) => `${key}@${epoch}`).sort())
}

export function compareTasks(a: TaskId, b: TaskId): number {
  if (a.subtopologyId === b.subtopologyId) return a.partition - b.partition
  return a.subtopologyId < b.subtopologyId ? -1 : 1
}
