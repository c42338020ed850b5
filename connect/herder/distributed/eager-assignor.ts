import type { ConfigState } from '../../store/config-store.ts'
import { configuredWork } from './configured-work.ts'
import { NO_WORK, type Work } from './work.ts'

/** Assigns all connectors, then all tasks, round-robin (protocol version 0). */
export function assignEagerly(
  config: ConfigState,
  members: readonly string[],
): ReadonlyMap<string, Work> {
  const { connectors, tasks } = configuredWork(config)
  const shares = new Map(members.toSorted().map((member) => [member, NO_WORK]))
  const order = [...shares.keys()]
  let turn = 0
  const give = (more: Partial<Work>): void => {
    const member = order[turn % order.length] ?? ''
    turn += 1
    const share = shares.get(member) ?? NO_WORK
    shares.set(member, {
      connectors: [...share.connectors, ...(more.connectors ?? [])],
      tasks: [...share.tasks, ...(more.tasks ?? [])],
    })
  }
  for (const name of connectors) give({ connectors: [name] })
  for (const id of tasks) give({ tasks: [id] })
  return shares
}
