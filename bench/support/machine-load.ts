// Observes whether anything else used the machine during a measurement. This needs Linux's /proc, and
// does not see the processes of other containers.
import { readdirSync } from 'node:fs'
import { contentOf } from '../../src/real/data-directory.ts'
import { readStat, TICK_MS } from './process-figures.ts'

/** Indexes for `readStat`. The times are the process's own and those of its exited children. */
const FIELDS = { parent: 1, flags: 6, times: [11, 12, 13, 14] }
const PF_KTHREAD = 0x200000
/** The last column of /proc/stat that no other column includes. */
const STEAL_COLUMN = 8
/** A few clock ticks are a large share of a very short run, so there is also a minimum. */
const BUSY = { share: 0.1, minMs: 10 * TICK_MS }

export interface MachineLoad {
  /** The elapsed time of all cores. */
  readonly totalMs: number
  /** The CPU time of other processes. Null if the measured work also runs in some of them. */
  readonly otherMs: number | null
  /** The time for which a hypervisor withheld a core. */
  readonly stealMs: number
}

/**
 * This process and its descendants are the benchmark, so `action` may start child processes. With
 * `usesOtherProcesses`, only steal time counts. The load is undefined on other platforms.
 */
export async function withMachineLoad<T>(
  action: () => Promise<T>,
  { usesOtherProcesses = false } = {},
): Promise<{ readonly result: T; readonly machineLoad: MachineLoad | undefined }> {
  const before = sample()
  const result = await action()
  const after = sample()
  if (before === null || after === null) return { result, machineLoad: undefined }

  const machineLoad = {
    totalMs: after.totalMs - before.totalMs,
    // A process that exits takes its time with it, unless its parent waits for it.
    otherMs: usesOtherProcesses ? null : Math.max(0, after.otherMs - before.otherMs),
    stealMs: after.stealMs - before.stealMs,
  }
  return { result, machineLoad }
}

/** The share of the machine's CPU time that these runs could not use, or null if it was small. */
export function findBusyShare(loads: readonly (MachineLoad | undefined)[]): number | null {
  const known = loads.filter((load) => load !== undefined)
  const lostMs = sum(known.map(({ otherMs, stealMs }) => (otherMs ?? 0) + stealMs))
  const share = lostMs / sum(known.map(({ totalMs }) => totalMs))
  return lostMs >= BUSY.minMs && share >= BUSY.share ? Math.min(1, share) : null
}

function sample(): Record<keyof MachineLoad, number> | null {
  const columns = /^cpu .*/.exec(contentOf('/proc/stat'))?.[0].split(/ +/) ?? []
  if (columns.length <= STEAL_COLUMN) return null

  const timesMs = columns.slice(1, STEAL_COLUMN + 1).map((ticks) => Number(ticks) * TICK_MS)
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger)
  const stats = pids.map((pid) => ({ pid, fields: readStat(pid) }))
  const otherMs = sumOtherMs(stats, process.pid)
  return { totalMs: sum(timesMs), otherMs, stealMs: timesMs.at(-1)! }
}

/** Kernel threads are left out, because they write the benchmark's files and deliver its packets. */
export function sumOtherMs(
  stats: readonly { readonly pid: number; readonly fields: readonly number[] }[],
  ownPid: number,
): number {
  const children = Map.groupBy(stats, ({ fields }) => fields[FIELDS.parent])
  const own = new Set([ownPid])
  // The loop also visits the entries that it adds.
  for (const parent of own) for (const { pid } of children.get(parent) ?? []) own.add(pid)

  const ticks = stats
    .filter(({ pid, fields }) => !own.has(pid) && (fields[FIELDS.flags]! & PF_KTHREAD) === 0)
    .flatMap(({ fields }) => FIELDS.times.map((at) => fields[at] ?? 0))
  return sum(ticks) * TICK_MS
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}
