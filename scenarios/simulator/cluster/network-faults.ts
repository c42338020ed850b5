import type { Fault } from '../plan/fault.ts'
import type { FaultContext, Injected, Injectors } from './fault-context.ts'
import { resolveTarget } from '../../../platform/faults/resolve-target.ts'
import { splitTargets } from '../../../platform/faults/target.ts'
import { metadataOf } from './cluster-metadata.ts'

const LATENCY_FACTOR = 50
const CLOG_STEP_MS = 200

export const NETWORK_FAULTS: Injectors = {
  latency: ({ holds, world }, fault, name) => {
    const factor = fault.params?.factor ?? LATENCY_FACTOR
    return holds.value(`latency ${name}`, factor, 1, (value) => {
      world.network.setLatencyFactor(name, value)
    })
  },
  cut: (context, fault, name) => {
    const direction = fault.params?.direction ?? 'both'
    const undos = peersOf(context, fault, name).flatMap((peer) => [
      ...(direction === 'in' ? [] : [context.holds.cut(name, peer)]),
      ...(direction === 'out' ? [] : [context.holds.cut(peer, name)]),
    ])
    return undos.length === 0 ? 'idle' : () => runAll(undos)
  },
  reset: (context, fault, name) => {
    for (const peer of peersOf(context, fault, name)) context.world.network.reset(name, peer)
    return null
  },
  'lose-responses': (context, fault, name) => {
    const peers = peersOf(context, fault, name, 'clients')
    for (const peer of peers) context.world.network.loseFrom(name, peer)
    return peers.length === 0 ? 'idle' : null
  },
  hold: (context, fault, name) => {
    const undos = peersOf(context, fault, name).map((peer) => context.holds.hold(name, peer))
    return undos.length === 0 ? 'idle' : () => runAll(undos)
  },
  clog: (context, fault, name) => clog(context, fault, [name]),
}

/**
 * Cuts off some of `names` one by one in random order, and reconnects them in a different order
 * when undone (FoundationDB's swizzle-clogging).
 */
export function clog(
  context: FaultContext,
  fault: Fault<'clog'>,
  names: readonly string[],
): Injected {
  const { random, world } = context
  const count = Math.min(names.length, Math.max(1, fault.params?.count ?? names.length))
  const chosen = shuffled(context, names).slice(0, count)
  if (chosen.length === 0) return 'idle'
  const everyMs = fault.params?.everyMs ?? CLOG_STEP_MS
  const undos = new Map<string, readonly (() => void)[]>()
  let isOver = false
  for (const [index, name] of chosen.entries()) {
    const stepMs = index * everyMs + random.below(Math.max(1, everyMs))
    world.scheduler.after(stepMs * 1000, 'fault.clog', () => {
      if (isOver) return
      const links = machinesOf(context).filter((peer) => peer !== name)
      undos.set(
        name,
        links.flatMap((peer) => [context.holds.cut(name, peer), context.holds.cut(peer, name)]),
      )
    })
  }
  const freed = shuffled(context, chosen)
  return () => {
    isOver = true
    for (const [index, name] of freed.entries()) {
      const free = (): void => runAll(undos.get(name) ?? [])
      if (index === 0) free()
      else world.scheduler.after(index * everyMs * 1000, 'fault.unclog', free)
    }
  }
}

/** Resolves `params.peers`: all other machines, a role, or a list of names and selectors. */
function peersOf(
  context: FaultContext,
  fault: Fault<'cut' | 'reset' | 'lose-responses' | 'hold'>,
  name: string,
  usual = 'all',
): readonly string[] {
  const { cluster, actors } = context
  const wanted = fault.params?.peers ?? usual
  const others = (names: readonly string[]): readonly string[] =>
    names.filter((each) => each !== name)
  switch (wanted) {
    case 'all':
      return others(machinesOf(context))
    case 'clients':
      return others([...actors.keys()])
    case 'nodes':
      return others(cluster.nodes.map((node) => node.name))
    case 'brokers':
      return others(cluster.nodes.filter((node) => node.isBroker).map((node) => node.name))
    case 'controllers':
      return others(cluster.nodes.filter((node) => node.isController).map((node) => node.name))
    default: {
      const clients = [...actors.keys()]
      const parts = splitTargets(wanted)
      return others([
        ...new Set(parts.flatMap((part) => resolveTarget(part, metadataOf(cluster), clients))),
      ])
    }
  }
}

function machinesOf({ cluster, actors }: FaultContext): readonly string[] {
  return [...cluster.nodes.map(({ name }) => name), ...actors.keys()]
}

function shuffled({ random }: FaultContext, names: readonly string[]): readonly string[] {
  const left = [...names]
  const order: string[] = []
  while (left.length > 0) order.push(...left.splice(random.below(left.length), 1))
  return order
}

function runAll(fns: readonly (() => void)[]): void {
  for (const fn of fns) fn()
}
