import type { Random } from '../../../src/ports/random.ts'
import type { Fault } from '../../simulator/plan/fault.ts'
import { splitTargets } from '../../../platform/faults/target.ts'
import type { ClientHost } from './client-host.ts'
import type { LinkConnection, LinkProxy } from './link-proxy.ts'
import { isHost, type LinkMatch, type LinkTable, type Undo } from './link-table.ts'
import { injectOnDisks, type DiskFaultContext } from './process-disk-faults.ts'
import type { ProcessNode } from './process-node.ts'

/** The assumed one-way loopback latency, which a latency fault multiplies. */
const BASE_LATENCY_MS = 0.5
/** A slow node runs for this long, and is then paused for `factor - 1` times as long. */
const SLOW_SLICE_MS = 5
/** The default delay between the machines of a `clog` fault. */
const CLOG_STEP_MS = 200

export interface FaultContext extends DiskFaultContext {
  readonly nodes: readonly ProcessNode[]
  readonly clients: ReadonlyMap<string, ClientHost>
  readonly table: LinkTable
  readonly proxies: readonly LinkProxy[]
  /** Returns the nodes or clients that a name or selector matches. */
  readonly resolve: (target: string) => readonly string[]
  /** Restarts the client and its actor. */
  readonly startClient: (client: ClientHost) => void
}

/** Null if the fault did not apply. */
type Injected = Undo | null

const NOTHING_TO_UNDO: Undo = () => undefined

export async function injectOn(
  name: string,
  fault: Fault,
  context: FaultContext,
): Promise<Injected> {
  const client = context.clients.get(name)
  if (client !== undefined) return injectOnClient(client, fault, context)
  const node = context.nodes.find((candidate) => candidate.name === name)
  if (node === undefined) return null
  return (await injectOnProcess(node, fault, context)) ?? injectOnLinks(name, fault, context)
}

function injectOnClient(client: ClientHost, fault: Fault, context: FaultContext): Injected {
  switch (fault.kind) {
    case 'client-crash':
      if (!client.isUp) return null
      client.crash()
      return () => context.startClient(client)
    case 'client-pause':
      if (!client.isUp || client.isPaused) return null
      client.pause()
      return () => void client.resume()
    default:
      return injectOnLinks(client.name, fault, context)
  }
}

/** Returns null if the node is down or the fault is not a process or disk fault. */
async function injectOnProcess(
  node: ProcessNode,
  fault: Fault,
  context: FaultContext,
): Promise<Injected> {
  const { supervisor } = context
  const restart: Undo = () => supervisor.start(node)
  if (!node.isUp) return null
  switch (fault.kind) {
    case 'crash':
      await supervisor.kill(node)
      return restart
    case 'shutdown':
      await supervisor.shutDown(node)
      return restart
    case 'pause':
      if (node.isPaused) return null
      node.pause()
      return () => node.resume()
    case 'slow-node':
      return slowDown(node, fault.params?.factor ?? 5)
    default:
      return injectOnDisks(node, fault, context)
  }
}

function injectOnLinks(name: string, fault: Fault, context: FaultContext): Injected {
  const { table } = context
  const { params = {} } = fault
  const peers = peersOf(('peers' in params ? params.peers : undefined) ?? 'all', name, context)
  if (peers.length === 0) return null
  const connections = connectionsOf(name, peers, context)
  switch (fault.kind) {
    case 'cut': {
      const direction = fault.params?.direction ?? 'both'
      const matches = peers.flatMap((peer) => linksBetween(name, peer, direction))
      return all(matches.map((match) => table.cut(match)))
    }
    case 'latency': {
      const delayMs = (fault.params?.factor ?? 5) * BASE_LATENCY_MS
      return all([table.delay({ from: name }, delayMs), table.delay({ to: name }, delayMs)])
    }
    case 'reset':
      for (const connection of connections) connection.abort()
      return connections.length === 0 ? null : NOTHING_TO_UNDO
    case 'lose-responses':
      for (const connection of connections) connection.loseFrom(name)
      return connections.length === 0 ? null : NOTHING_TO_UNDO
    case 'hold':
      for (const connection of connections) connection.hold()
      return connections.length === 0 ? null : all(connections.map((each) => () => each.release()))
    default:
      return null
  }
}

/**
 * Isolates targets one by one, then reconnects them in random order (FoundationDB's swizzle-clog).
 */
export function clog(
  fault: Fault<'clog'>,
  targets: readonly string[],
  context: FaultContext,
): { readonly nodes: string[]; readonly undo: Undo } {
  const { random, table } = context
  const { count = targets.length, everyMs = CLOG_STEP_MS } = fault.params ?? {}
  const names = shuffled(targets, random).slice(0, Math.max(1, count))
  const undos = new Map<string, Undo>()
  const timers = names.map((name, index) =>
    setTimeout(() => {
      undos.set(name, all([table.cut({ from: name }), table.cut({ to: name })]))
    }, index * everyMs),
  )
  const undo = (): void => {
    for (const timer of timers) clearTimeout(timer)
    shuffled([...undos.keys()], random).forEach((name, index) => {
      setTimeout(() => undos.get(name)?.(), index * everyMs)
    })
  }
  return { nodes: names, undo }
}

/** Slows a process down by pausing it repeatedly. */
function slowDown(node: ProcessNode, factor: number): Undo {
  let isOver = false
  let timer: NodeJS.Timeout | null = null
  const pauseMs = SLOW_SLICE_MS * Math.max(0, factor - 1)
  const run = (): void => {
    node.resume()
    if (!isOver) timer = setTimeout(suspend, SLOW_SLICE_MS)
  }
  const suspend = (): void => {
    if (isOver || !node.isUp) return
    node.pause()
    timer = setTimeout(run, pauseMs).unref()
  }
  suspend()
  return () => {
    isOver = true
    if (timer !== null) clearTimeout(timer)
    node.resume()
  }
}

/** A remote host and listener. An omitted field matches any. */
interface Peer {
  readonly name?: string
  readonly role?: LinkMatch['role']
}

/**
 * Nodes are combined, so `brokers` and `controllers` are distinguished by listener: a partition
 * from the controllers blocks traffic to and from controller listeners.
 */
function peersOf(text: string, name: string, context: FaultContext): readonly Peer[] {
  const others = context.nodes.map((node) => node.name).filter((other) => other !== name)
  switch (text) {
    case 'all':
      return [{}]
    case 'nodes':
      return others.map((other) => ({ name: other }))
    case 'brokers':
      return others.map((other) => ({ name: other, role: 'client' }))
    case 'controllers':
      return others.map((other) => ({ name: other, role: 'controller' }))
    case 'clients':
      return [...context.clients.keys()].map((client) => ({ name: client }))
    default: {
      const names = [...new Set(splitTargets(text).flatMap(context.resolve))]
      // A node's link to itself is affected only together with a link to another host.
      return names.every((each) => each === name) ? [] : names.map((each) => ({ name: each }))
    }
  }
}

function linksBetween(name: string, peer: Peer, direction: string): readonly LinkMatch[] {
  const out = { from: name, to: peer.name, role: peer.role }
  const back = { from: peer.name, to: name, role: peer.role }
  return [...(direction === 'in' ? [] : [out]), ...(direction === 'out' ? [] : [back])]
}

function connectionsOf(
  name: string,
  peers: readonly Peer[],
  context: FaultContext,
): readonly LinkConnection[] {
  const open = context.proxies.flatMap(({ connections }) => [...connections])
  return open.filter(({ node, caller, role }) => {
    const joins = (own: string, other: string): boolean =>
      isHost(name, own) &&
      peers.some((peer) => isHost(peer.name, other) && (peer.role ?? role) === role)
    return caller !== null && (joins(node, caller) || joins(caller, node))
  })
}

function all(undos: readonly Undo[]): Undo {
  return () => {
    for (const undo of undos) undo()
  }
}

function shuffled(names: readonly string[], random: Random): string[] {
  const left = [...names]
  const order: string[] = []
  while (left.length > 0) order.push(...left.splice(random.below(left.length), 1))
  return order
}
