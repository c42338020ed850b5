import type { DiskOperation, SimDisk } from '../../../src/sim/sim-disk.ts'
import { FAULT_DEFAULTS } from '../plan/fault-table.ts'
import type { Fault } from '../plan/fault.ts'
import type { FaultContext, Injected, Injectors } from './fault-context.ts'

const FREE_BYTES = 1024
const INDEX_FILE = /\.(index|timeindex|txnindex|snapshot)$|\/leader-epoch-checkpoint$/
const METADATA_DIRECTORY = '__cluster_metadata-0'

export const DISK_FAULTS: Injectors = {
  'bit-flip': (context, fault, name) =>
    context.corruption.flip(name, {
      where: fault.params?.where ?? 'any',
      topic: fault.params?.topic ?? null,
      partition: fault.params?.partition ?? -1,
      isOverBudget: fault.params?.isOverBudget === true,
    })
      ? null
      : 'idle',
  'lose-write': (context, _fault, name) => arm(context, name, (disk) => disk.loseNextAppend()),
  'misdirect-write': (context, _fault, name) =>
    arm(context, name, (disk) => disk.misdirectNextAppend()),
  'read-error': (context, _fault, name) => failNext(context, name, 'read'),
  'write-error': (context, _fault, name) => failNext(context, name, 'append'),
  'fsync-error': (context, _fault, name) => failNext(context, name, 'fsync'),
  'lying-fsync': ({ holds, world }, _fault, name) => {
    const { disk } = world.node(name)
    return holds.value(`lying ${name}`, 1, 0, (value) => {
      disk.isLying = value === 1
    })
  },
  'disk-full': ({ holds, world }, fault, name) => {
    const { disk } = world.node(name)
    const capacityBytes = disk.usedBytes() + (fault.params?.freeBytes ?? FREE_BYTES)
    return holds.value(`capacity ${name}`, capacityBytes, Infinity, (value) => {
      disk.capacityBytes = value
    })
  },
  'slow-disk': ({ holds, world }, fault, name) => {
    const { disk } = world.node(name)
    const stallMs = fault.params?.stallMs ?? FAULT_DEFAULTS.stallMs
    return holds.value(`stall ${name}`, stallMs, 0, (value) => {
      disk.extraFsyncUs = value * 1000
    })
  },
  'log-dir-failure': ({ cluster, world, holds }, fault, name) => {
    const folder = cluster.logFolder(name, fault.params?.index ?? FAULT_DEFAULTS.index)
    if (folder === null || !cluster.isRunning(name)) return 'idle'
    const { disk } = world.node(name)
    return holds.value(`failed ${folder} of ${name}`, 1, 0, (value) => {
      if (value === 1) disk.failFolder(folder)
      else disk.repairFolder(folder)
    })
  },
  'corrupt-index': corruptIndex,
}

function failNext(context: FaultContext, name: string, operation: DiskOperation): Injected {
  return arm(context, name, (disk) => disk.failNext(operation, 'EIO'))
}

/** Prepares a one-time fault on the disk of a running node. */
function arm({ world }: FaultContext, name: string, prepare: (disk: SimDisk) => void): Injected {
  const { isUp, disk } = world.node(name)
  if (!isUp) return 'idle'
  prepare(disk)
  return null
}

/** Kills the node and deletes or garbles the files that one partition can rebuild from its log. */
function corruptIndex(
  context: FaultContext,
  fault: Fault<'corrupt-index'>,
  name: string,
): Injected {
  const { cluster, world, random } = context
  const { disk } = world.node(name)
  const topic = fault.params?.topic ?? null
  const directories = [
    ...new Set(disk.paths().map((path) => path.slice(0, path.lastIndexOf('/')))),
  ].filter(
    (directory) =>
      directory.includes('-') &&
      directory !== METADATA_DIRECTORY &&
      (topic === null || directory.startsWith(`${topic}-`)),
  )
  if (directories.length === 0 || !cluster.crash(name)) return 'idle'
  const directory = directories[random.below(directories.length)] ?? ''
  const how = fault.params?.how ?? null
  const lost: string[] = []
  for (const [path, file] of disk.tree.files()) {
    if (!path.startsWith(`${directory}/`) || !INDEX_FILE.test(path)) continue
    const isDeleted = how === null ? random.chance(500) : how === 'delete'
    if (isDeleted) {
      lost.push(path)
      continue
    }
    const { size } = file
    file.truncate(0)
    file.append([random.bytes(size)])
  }
  for (const path of lost) disk.tree.remove(path)
  return () => cluster.restart(name)
}
