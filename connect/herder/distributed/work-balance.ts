import type { TaskId } from '../../common/task-id.ts'
import { mergeWork, NO_WORK, type Work } from './work.ts'

/** A member's work while the assignment is being computed. */
export interface WorkerLoad {
  readonly member: string
  readonly connectors: string[]
  readonly tasks: TaskId[]
}

type Kind = 'connectors' | 'tasks'

/** Assigns each item to the least loaded member, breaking ties by member ID. */
export function assignToLeastLoaded(
  loads: readonly WorkerLoad[],
  kind: 'connectors',
  items: readonly string[],
): void
export function assignToLeastLoaded(
  loads: readonly WorkerLoad[],
  kind: 'tasks',
  items: readonly TaskId[],
): void
export function assignToLeastLoaded(
  loads: readonly WorkerLoad[],
  kind: Kind,
  items: readonly (string | TaskId)[],
): void {
  const sizeOf = (load: WorkerLoad): number => load[kind].length
  const order = loads.toSorted((a, b) => sizeOf(a) - sizeOf(b) || (a.member < b.member ? -1 : 1))
  let next = 0
  while (next < items.length && order.length > 0) {
    const least = Math.min(...order.map(sizeOf))
    for (const load of order.filter((each) => sizeOf(each) === least)) {
      const item = items[next]
      if (item === undefined) return
      next += 1
      const list: (string | TaskId)[] = load[kind]
      list.push(item)
    }
  }
}

/** Returns the work to revoke from each member. Connectors and tasks are balanced separately. */
export function balanceRevocations(
  configured: Work,
  loads: readonly WorkerLoad[],
): ReadonlyMap<string, Work> {
  const revoked = new Map<string, Work>()
  const add = (member: string, more: Partial<Work>): void => {
    const known = revoked.get(member) ?? NO_WORK
    revoked.set(member, mergeWork(known, { ...NO_WORK, ...more }))
  }
  if (loads.every(({ connectors, tasks }) => connectors.length + tasks.length === 0)) return revoked
  const surplusConnectors = surplus(loads, ({ connectors }) => connectors, configured.connectors)
  for (const [member, connectors] of surplusConnectors) add(member, { connectors })
  const surplusTasks = surplus(loads, ({ tasks }) => tasks, configured.tasks)
  for (const [member, tasks] of surplusTasks) add(member, { tasks })
  return revoked
}

/** Each member keeps `floor` items, and the first few overloaded members keep one more. */
function surplus<T>(
  loads: readonly WorkerLoad[],
  listOf: (load: WorkerLoad) => readonly T[],
  all: readonly T[],
): ReadonlyMap<string, readonly T[]> {
  const floor = Math.floor(all.length / loads.length)
  let extra = all.length % loads.length
  const sizes = loads.map((load) => listOf(load).length)
  const isBalanced =
    sizes.filter((size) => size === floor + 1).length === extra &&
    sizes.every((size) => size === floor || size === floor + 1)
  const revoked = new Map<string, readonly T[]>()
  if (isBalanced) return revoked
  for (const load of loads) {
    const list = listOf(load)
    if (list.length <= floor) continue
    const kept = extra > 0 ? floor + 1 : floor
    extra -= 1
    if (list.length > kept) revoked.set(load.member, list.slice(0, list.length - kept))
  }
  return revoked
}
