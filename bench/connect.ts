// Compares Connect workers of Kafkette and Apache Kafka: startup time, memory and task throughput.
// Each is one distributed worker in its own process, with the same settings, and uses one Kafkette
// broker in this process. A start ends when /health reports healthy.
//
// A file source copies 100-byte lines into a topic, then a file sink copies them back, with one
// task each. The rates include the task's startup. Neither worker is warmed up, so they describe a
// short test, not steady-state throughput.
//
// It also times how long three in-process Kafkette workers take to assign 100 connectors with 500
// idle tasks: when the connectors are created one by one, and after a restart.
import { statSync, writeFileSync } from 'node:fs'
import { EOL } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Command } from 'commander'
import { once } from 'node:events'
import type { SourceConnectorPlugin } from '../connect/index.ts'
import { ConfigDef } from '../src/base/config-def.ts'
import { startCluster, type Cluster } from '../fixture/index.ts'
import { until } from '../src/real/until.ts'
import type { Distribution } from '../fixture/launch/index.ts'
import { temporaryDirectory } from '../src/real/data-directory.ts'
import { contenders } from './support/contenders.ts'
import { median, printFigures, rounded, type NamedFigures } from './support/figures.ts'
import { putConnector, startWorker } from './support/measured-worker.ts'
import { positiveInteger } from './support/options.ts'
import { cpuMs, residentMib } from './support/process-figures.ts'
import { showProgress } from './support/progress.ts'
import { endOffsets } from './cluster/bench-topic.ts'
import { adminOf } from './support/measured-server.ts'

const STARTS = 3
const LINES = 300_000
const LINE = `${'x'.repeat(100 - EOL.length)}${EOL}`
const IDLE_MS = 3000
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

const program = new Command('npm run bench connect --')
  .argument('[lines]', 'the number of lines to copy', positiveInteger, LINES)
  .option('--no-kafka', 'measure Kafkette only')
  .parse(process.argv.slice(3), { from: 'user' })
const [lines] = program.processedArgs as [number]
const root = temporaryDirectory()
await using cluster = await startCluster()
const byContender = new Map<string, NamedFigures>()
for (const contender of await contenders(program.opts<{ kafka: boolean }>().kafka)) {
  byContender.set(contender.name, await measure(contender, cluster))
}
showProgress('')
printFigures(byContender)
console.table(await measureGroup())

async function measure(
  contender: Distribution,
  { bootstrapServers }: Cluster,
): Promise<NamedFigures> {
  const group = contender.name.replaceAll(/[^A-Za-z]/g, '')
  showProgress(`${contender.name}: first start`)
  const first = await startWorker(contender, root, bootstrapServers, group)
  await using worker = first.worker
  await pause(IDLE_MS)
  const idleMib = residentMib(worker.pid)
  const [from, to, topic] = [join(root, 'from'), join(root, `${group}-to`), `${group}-lines`]
  writeFileSync(from, LINE.repeat(lines))
  await using admin = adminOf({ bootstrapServers })
  await admin.createTopics([{ name: topic, partitions: 1, replicationFactor: 1 }])
  showProgress(`${contender.name}: ${lines} lines from a file to a topic`)
  const cpuFromMs = cpuMs(worker.pid)
  const sourceMs = await timed(async () => {
    await putConnector(worker, 'source', {
      'connector.class': 'FileStreamSource',
      file: from,
      topic,
    })
    const end = async (): Promise<number> => (await endOffsets(admin, topic, 1))[0]!
    await until(
      { ...POLLING, what: 'the source to copy every line' },
      async () => (await end()) >= lines,
    )
  })
  showProgress(`${contender.name}: ${lines} lines from a topic to a file`)
  const sinkMs = await timed(async () => {
    await putConnector(worker, 'sink', {
      'connector.class': 'FileStreamSink',
      file: to,
      topics: topic,
    })
    await until(
      { ...POLLING, what: 'the sink to copy every line' },
      () => sizeOf(to) >= lines * LINE.length,
    )
  })
  const usedCpuMs = cpuMs(worker.pid) - cpuFromMs
  const memoryMib = residentMib(worker.pid)
  await worker.stop('SIGKILL')
  return {
    'first startup, ms': rounded(first.readyMs),
    'later startups, median ms': rounded(await laterStartMs(contender, bootstrapServers, group)),
    'idle memory, MiB': rounded(idleMib),
    'source records/s': Math.round((lines / sourceMs) * 1000),
    'sink records/s': Math.round((lines / sinkMs) * 1000),
    'CPU per record (source and sink), µs': rounded((usedCpuMs / lines) * 1000),
    'memory after copying, MiB': rounded(memoryMib),
  }
}

/** Later starts are measured separately, because they benefit from the V8 code cache. */
async function laterStartMs(
  contender: Distribution,
  bootstrapServers: string,
  group: string,
): Promise<number> {
  const ready: number[] = []
  for (let round = 1; round <= STARTS; round += 1) {
    showProgress(`${contender.name}: start ${round}`)
    const { worker, readyMs } = await startWorker(
      contender,
      root,
      bootstrapServers,
      `${group}${round}`,
    )
    await worker.stop('SIGKILL')
    ready.push(readyMs)
  }
  return median(ready)
}

/** Times creating the connectors, then a restart of all workers, until tasks are balanced. */
async function measureGroup(): Promise<Record<string, Record<string, number>>> {
  showProgress(`${CONNECTORS} connectors with ${CONNECTORS * TASKS} tasks`)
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
  showProgress('')
  return {
    'create 100 connectors until all tasks run, s': { Kafkette: rounded(createdMs / 1000) },
    'restart 3 workers until all tasks run, s': { Kafkette: rounded(restartMs / 1000) },
  }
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

function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0
}
