import type { CutState, Endpoint } from '../../platform/history/traffic.ts'
import type { Cut, CutEnd } from '../../fixture/faults/cut.ts'

const MAX_CUTS = 1000

/** Resolves the ends of each cut to the given brokers and client IDs. */
export function cutStates(
  cuts: readonly Cut[],
  brokers: readonly number[],
  clients: readonly string[],
): readonly CutState[] {
  const resolve = (end: CutEnd): readonly Endpoint[] => {
    if (end instanceof RegExp) return clients.filter((id) => id.search(end) >= 0)
    if (end === 'brokers') return brokers
    return end === 'clients' ? clients : [end]
  }
  const states = new Map<string, CutState>()
  const pairs = cuts.flatMap((cut) => cut.pairs.map((pair) => ({ ...pair, cutId: cut.id })))
  for (const pair of pairs) {
    for (const from of resolve(pair.from)) {
      for (const to of resolve(pair.to)) {
        // JSON tells broker 1 from client "1".
        const id = JSON.stringify([from, to])
        const cutIds = [...(states.get(id)?.cutIds ?? []), pair.cutId]
        if (from !== to) states.set(id, { id, from, to, cutIds })
        if (states.size === MAX_CUTS) return [...states.values()]
      }
    }
  }
  return [...states.values()]
}
