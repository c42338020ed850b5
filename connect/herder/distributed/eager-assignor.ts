import type { ConfigState } from '../../store/config-state.ts'
import { configuredWork, NO_WORK, type Work } from './work.ts'

/** Assigns all connectors, then all tasks, round-robin (protocol version 0). */
export function assignEagerly(
  config: ConfigState,
  members: readonly string[],
): ReadonlyMap<string, Work> {
  const { connectors, tasks } = configuredWork(config)
  const assignments = new Map(members.toSorted().map((member) => [member, NO_WORK]))
  const order = [...assignments.keys()]
  let index = 0
  const assignNext = (more: Partial<Work>): void => {
    const member = order[index % order.length] ?? ''
    index += 1
    const current = assignments.get(member) ?? NO_WORK
    assignments.set(member, {
      connectors: [...current.connectors, ...(more.connectors ?? [])],
      tasks: [...current.tasks, ...(more.tasks ?? [])],
    })
  }
  for (const name of connectors) assignNext({ connectors: [name] })
  for (const id of tasks) assignNext({ tasks: [id] })
  return assignments
}
