import { once } from 'node:events'
import type { SourceConnectorPlugin } from '../../connect/index.ts'
import { startCluster, type Cluster } from '../../fixture/index.ts'
import { ConfigDef } from '../../src/base/config-def.ts'
import { until } from '../../src/real/until.ts'
import type { Measurement } from '../support/measurement.ts'

const POLLING = { timeoutMs: 600_000, everyMs: 10 }
const CONNECTORS = 100
const TASKS = 5
const WORKERS = 3

/** The signals of the tasks that are currently running. */
const running = new Set<object>()
const idlePlugin: SourceConnectorPlugin = {
  kind: 'source',
  className: 'bench.IdleConnector',
  version: '1',
  config: new ConfigDef([]),
  create: () => ({ taskConfigs: (most) => Array.from({ length: most }, () => ({})) }),
  createTask: () => {
    let signal: AbortSignal
    return {
      start: (_, context) => {
        signal = context.signal
        running.add(signal)
      },
      poll: async () => (signal.aborted ? null : once(signal, 'abort').then(() => null)),
      stop: () => void running.delete(signal),
    }
  },
}

/** Times creating the connectors, then a restart of all workers, until tasks are balanced. */
export async function measureAssignment(): Promise<readonly Measurement[]> {
  await using k = await startCluster({ connect: { workers: WORKERS, plugins: [idlePlugin] } })
  const settings = { 'connector.class': 'bench.IdleConnector', 'tasks.max': TASKS }
  const createdMs = await timed(async () => {
    const names = Array.from({ length: CONNECTORS }, (_, index) => `idle-${index}`)
    for (const name of names) {
      await k.connect.request('PUT', `connectors/${name}/config`, { ...settings, name })
    }
    await untilBalanced(k)
  })
  await k.connect.stop()
  running.clear()
  const restartMs = await timed(async () => {
    await k.connect.start()
    await untilBalanced(k)
  })
  const common = { unit: 'ms', better: 'lower' } as const
  return [
    {
      ...common,
      id: 'connect.assignment.create',
      name: `create ${CONNECTORS} connectors until all tasks run`,
      values: [createdMs],
    },
    {
      ...common,
      id: 'connect.assignment.restart',
      name: `restart ${WORKERS} workers until all tasks run`,
      values: [restartMs],
    },
  ]
}

async function untilBalanced(k: Cluster): Promise<void> {
  await until(
    { ...POLLING, what: 'balanced tasks' },
    () => running.size === CONNECTORS * TASKS && isBalanced(k),
  )
}

/** Whether all tasks are running and the workers' task counts differ by at most one. */
async function isBalanced(k: Cluster): Promise<boolean> {
  const counts = new Map<string, number>()
  const all = (await k.connect.request('GET', 'connectors?expand=status')) as Readonly<
    Record<string, { readonly status: { readonly tasks: readonly Instance[] } }>
  >
  for (const { status } of Object.values(all)) {
    for (const { state, worker_id: worker } of status.tasks) {
      if (state !== 'RUNNING') return false
      counts.set(worker, (counts.get(worker) ?? 0) + 1)
    }
  }
  const taskCounts = [...counts.values()]
  return taskCounts.length === WORKERS && Math.max(...taskCounts) - Math.min(...taskCounts) <= 1
}

interface Instance {
  readonly state: string
  readonly worker_id: string
}

async function timed(work: () => Promise<void>): Promise<number> {
  const fromMs = performance.now()
  await work()
  return performance.now() - fromMs
}
