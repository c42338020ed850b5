import type { CrashOptions } from '../../../src/sim/sim-node.ts'
import type { Fault } from '../plan/fault.ts'
import type { FaultContext, Injected, Injectors } from './fault-context.ts'

const POWER_LOSS = { losesUnsynced: true, isSilent: true } as const
/** After `power-cut-all`, the nodes restart at random times within this period. */
const RESTART_SPREAD_MS = 1000

export const PROCESS_FAULTS: Injectors = {
  crash: (context, fault, name) =>
    down(context, fault, name, { isSilent: fault.params?.isSilent === true }),
  'power-cut': (context, fault, name) =>
    down(context, fault, name, { ...POWER_LOSS, tear: fault.params?.tear }),
  'power-cut-all': (context, fault) =>
    cutAllPower(context, fault.params?.spreadMs ?? RESTART_SPREAD_MS),
  pause: (context, _fault, name) => pause(context, name),
  shutdown: (context, _fault, name) => shutdown(context, name),
  'slow-node': ({ holds, world }, fault, name) => {
    const machine = world.node(name)
    const factor = fault.params?.factor ?? 50
    return holds.value(`cost ${name}`, factor, 1, (value) => {
      machine.costFactor = value
    })
  },
  'wipe-disk': ({ cluster }, _fault, name) => {
    if (!cluster.crash(name)) return 'idle'
    cluster.wipe(name)
    return () => cluster.restart(name)
  },
  'stale-disk': ({ cluster, backups }, fault, name) => {
    const backup = backups.get(fault)?.get(name)
    if (backup === undefined || !cluster.crash(name)) return 'idle'
    cluster.machine(name).restoreBackup(backup)
    cluster.noteLostDisk(name)
    return () => cluster.restart(name)
  },
  'client-crash': (context, _fault, name) => {
    const machine = context.world.node(name)
    if (!machine.isUp || !context.actors.has(name)) return 'idle'
    machine.crash()
    return () => {
      if (!machine.isUp) context.reviveClient(name)
    }
  },
  'client-pause': (context, _fault, name) => pause(context, name),
}

function down(
  context: FaultContext,
  fault: Fault<'crash' | 'power-cut'>,
  name: string,
  options: CrashOptions,
): Injected {
  const { cluster } = context
  const count = fault.params?.afterOperations ?? 0
  if (count > 0) return downAfter(context, count, name, options)
  return cluster.crash(name, options) ? () => cluster.restart(name) : 'idle'
}

/** Crashes the node immediately after `count` more operations that change its disk. */
function downAfter(
  { cluster, world }: FaultContext,
  count: number,
  name: string,
  options: CrashOptions,
): Injected {
  const { disk, isUp } = world.node(name)
  if (!isUp) return 'idle'
  let isOver = false
  disk.crashAfterOperation(disk.operationsRun + count, () => {
    if (!isOver) cluster.crash(name, options)
  })
  return () => {
    isOver = true
    cluster.restart(name)
  }
}

function cutAllPower({ cluster, world, random }: FaultContext, spreadMs: number): Injected {
  const names = cluster.nodes.map(({ name }) => name)
  const hit = names.filter((name) => cluster.crash(name, POWER_LOSS))
  if (hit.length === 0) return 'idle'
  const restarts = hit.map((name) => ({ name, afterMs: random.below(Math.max(1, spreadMs)) }))
  return () => {
    for (const { name, afterMs } of restarts) {
      world.scheduler.after(afterMs * 1000, 'fault.power-back', () => cluster.restart(name))
    }
  }
}

function pause({ world }: FaultContext, name: string): Injected {
  const machine = world.node(name)
  if (!machine.isUp || machine.isPaused) return 'idle'
  machine.pause()
  return () => {
    if (machine.isUp && machine.isPaused) machine.resume()
  }
}

/** The node restarts once the shutdown has finished and the fault has ended. */
function shutdown({ cluster }: FaultContext, name: string): Injected {
  let isDown = false
  let isOver = false
  const isBegun = cluster.shutdown(name, () => {
    isDown = true
    if (isOver) cluster.restart(name)
  })
  if (!isBegun) return 'idle'
  return () => {
    isOver = true
    if (isDown) cluster.restart(name)
  }
}
