import type { DiskFaultOptions } from '../../../fixture/index.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { Random } from '../../../src/ports/random.ts'
import { FAULT_DEFAULTS } from '../../simulator/plan/fault-table.ts'
import type { Fault } from '../../simulator/plan/fault.ts'
import type { Undo } from './link-table.ts'
import type { NodeSupervisor } from './node-supervisor.ts'
import { corruptIndexes, flipBit, loseTails, makeUnavailable, wipe } from './process-files.ts'
import type { ProcessNode } from './process-node.ts'

export interface DiskFaultContext {
  readonly random: Random
  readonly supervisor: NodeSupervisor
  /** Emits an event on behalf of a dead node, in the same form as the simulator. */
  readonly emit: (event: Omit<NodeEvent, 'atMs'>) => void
}

/** Injects a disk fault into a running node. Returns null if the fault does not apply. */
export async function injectOnDisks(
  node: ProcessNode,
  { kind, params }: Fault,
  context: DiskFaultContext,
): Promise<Undo | null> {
  const { supervisor, random } = context
  const whileDown = async (changeFiles: () => void): Promise<Undo> => {
    await supervisor.kill(node)
    changeFiles()
    return () => supervisor.start(node)
  }
  const lasting = (options: DiskFaultOptions): Undo | null => node.disks?.break(options) ?? null
  switch (kind) {
    case 'power-cut':
      return whileDown(() => losePower(node, context))
    case 'wipe-disk':
      return whileDown(() => wipe(node.directories))
    case 'corrupt-index':
      return whileDown(() => corruptIndexes(node.directories, random))
    case 'bit-flip':
      return flipBit(node.directories, params ?? {}, random)
    case 'disk-full':
      return lasting({ full: true })
    case 'slow-disk':
      return lasting({ delayMs: params?.stallMs ?? FAULT_DEFAULTS.stallMs })
    case 'fsync-error':
      return node.disks?.breakOnce({ fails: 'sync' }) ?? null
    case 'log-dir-failure': {
      const directory = params?.index ?? FAULT_DEFAULTS.index
      const path = node.directories[directory - 1]
      if (path === undefined) return null
      return lasting({ fails: 'write', directory }) ?? makeUnavailable(path)
    }
    default:
      return null
  }
}

function losePower({ name, directories }: ProcessNode, { random, emit }: DiskFaultContext): void {
  emit({ node: name, kind: 'node.crashed', fields: { losesUnsynced: true } })
  for (const { path, lostBytes } of loseTails(directories, random)) {
    emit({ node: name, kind: 'disk.lost-tail', fields: { path, lostBytes } })
  }
}
