// The CPU time and memory of a service's instances, with their child processes on Linux.
import { readdirSync } from 'node:fs'
import type { DrivenRun } from '../../scenarios/chaos/internal.ts'
import { attempt } from '../../src/base/attempt.ts'
import { contentOf } from '../../src/real/data-directory.ts'
import { findGroupMembers, readResources, type Resources } from '../../src/real/linux-processes.ts'
import { cpuMs, residentMib } from '../support/process-figures.ts'

const NANOS_PER_MS = 1e6
/** These threads compile code in the background, so no record waits for them. */
const COMPILER_THREAD = /^(C[12] Compiler|V8Worker|\.NET Tiered)/

interface Thread {
  readonly instance: number
  readonly runMs: number
  /** How long it has waited for a core. */
  readonly queuedMs: number
}

export interface UsageSample {
  readonly cpuMs: number
  readonly rssMib: number
  readonly threads: ReadonlyMap<string, Thread>
}

export interface Usage {
  /** NaN if it is unavailable, as is `rssMib`. */
  readonly cpuMs: number
  readonly rssMib: number
  /** For how long the busiest instance computed, or would have with a free core. */
  readonly busyMs: number
}

export function sampleUsage(instances: readonly number[]): UsageSample {
  const members = findGroupMembers(instances)
  const all = members.length > 0 ? members : instances.map((pid) => ({ pid, groupId: pid }))
  const sum = (figureOf: (pid: number) => number): number =>
    all.length === 0 ? Number.NaN : all.reduce((total, { pid }) => total + figureOf(pid), 0)

  return {
    cpuMs: sum(cpuMs),
    rssMib: sum(residentMib),
    threads: new Map(members.flatMap(({ pid, groupId }) => readThreads(pid, groupId))),
  }
}

export function usageBetween(before: UsageSample, after: UsageSample, instances: number): Usage {
  const used = { cpuMs: after.cpuMs - before.cpuMs, rssMib: after.rssMib }
  if (after.threads.size === 0) return { ...used, busyMs: used.cpuMs / instances }

  const threads = [...after.threads].map(([id, { instance, runMs, queuedMs }]) => {
    const earlier = before.threads.get(id) ?? { runMs: 0, queuedMs: 0 }
    return { instance, runMs: runMs - earlier.runMs, queuedMs: queuedMs - earlier.queuedMs }
  })

  // The threads of an interpreter with a global lock take turns on one core.
  const totals = [...Map.groupBy(threads, ({ instance }) => instance).values()].map((own) =>
    own.reduce((sum, { runMs }) => sum + runMs, 0),
  )
  const singles = threads.map(({ runMs, queuedMs }) => runMs + Math.min(queuedMs, 4 * runMs))
  return { ...used, busyMs: Math.max(...totals, ...singles) }
}

/** Whether a process that the benchmark did not start, such as a database, may work for the service. */
export async function usesOtherProcesses({ session }: DrivenRun): Promise<boolean> {
  const { proxies, databaseBypass } = session.outputs
  if (proxies.size > 0 || databaseBypass !== null) return true

  const resourcesOf = (roots: readonly number[]): Promise<Resources> =>
    readResources(findGroupMembers(roots).map(({ pid }) => pid))
  const all = await resourcesOf([process.pid])
  const service = await resourcesOf(session.app.listProcesses?.() ?? [process.pid])
  // A command without a connection has started a container.
  return (
    service.peerPorts.length === 0 ||
    all.peerPorts.some((port) => !all.listeningPorts.includes(port))
  )
}

function readThreads(pid: number, instance: number): readonly (readonly [string, Thread])[] {
  const ids = attempt(() => readdirSync(`/proc/${pid}/task`)) ?? []

  return ids.flatMap((id) => {
    const directory = `/proc/${pid}/task/${id}`
    const [run, queued] = contentOf(`${directory}/schedstat`).split(' ').map(Number)
    if (queued === undefined || COMPILER_THREAD.test(contentOf(`${directory}/comm`))) return []
    return [[id, { instance, runMs: run! / NANOS_PER_MS, queuedMs: queued / NANOS_PER_MS }]]
  })
}
