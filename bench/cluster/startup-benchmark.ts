import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { LocalCluster, type Distribution } from '../../fixture/launch/index.ts'
import { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { encodeBatch } from '../load/payload.ts'
import type { MetricFigures } from '../report/metrics.ts'
import { caseResult, type CaseResult, type Report, type BenchRun } from '../report/report.ts'
import { programUrl } from '../../src/real/program-url.ts'
import { alternate, type BenchSession } from './session.ts'
import { openTopic, primeTopic } from './bench-topic.ts'
import { BenchCluster } from './target.ts'
import { verifyNumbered } from './verify.ts'

/** Node's default, which must not move with the child's temporary directory. */
const COMPILE_CACHE = join(tmpdir(), 'node-compile-cache')
const POLL_MS = 10
const MAX_REPLICATION_FACTOR = 3
const EMBEDDED_PROGRAM = fileURLToPath(programUrl('embedded-startup-process', import.meta.url))
const EMBEDDED_SETTINGS = { brokers: 3 }
/** By kind of cluster, the cases and the index of their cluster within the process. */
const EMBEDDED_CASES: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  inline: {
    'startCluster(), 3 brokers in memory, first in its process': 0,
    'startCluster(), 3 brokers in memory, second in its process': 1,
    'startCluster(), 3 brokers in memory, fifth in its process': 4,
  },
  'inline-disk': { 'startCluster(), 3 brokers on disk': 0 },
  process: { 'startCluster(), 3 broker processes': 0 },
}

export interface StartupSettings {
  readonly brokers: number
  /** Whether to measure `startCluster()` too. */
  readonly embedded: boolean
}

/** Every kind of cluster is started once before it is measured, to fill the caches. */
export async function runStartupBenchmark(
  session: BenchSession,
  { brokers, embedded }: StartupSettings,
): Promise<Report> {
  const { distributions } = session
  const name = brokers === 1 ? '1 server process' : `${brokers} server processes`
  const kinds = embedded ? Object.keys(EMBEDDED_CASES) : []
  const titles = kinds.flatMap((kind) => Object.keys(EMBEDDED_CASES[kind]!))
  session.checkPlan('startup', [
    { name, settings: { brokers } },
    ...titles.map((title) => ({ name: title, settings: EMBEDDED_SETTINGS })),
  ])
  session.progress(name)
  for (const distribution of distributions) await startServers(session, distribution, brokers)
  const runs = await alternate(session, distributions, (each) =>
    startServers(session, each, brokers),
  )
  const sides = distributions.map(({ name }, index) => ({ name, warmUp: null, runs: runs[index]! }))
  const cases = [caseResult({ name, settings: { brokers } }, sides)]
  for (const kind of kinds) cases.push(...(await measureEmbedded(session, kind)))
  return session.report('startup', cases)
}

/** Formatting the storage is not part of the measurement. */
async function startServers(
  session: BenchSession,
  distribution: Distribution,
  brokers: number,
): Promise<BenchRun> {
  const { properties } = session
  await using cluster = await LocalCluster.create(distribution, { brokers, properties })
  const startMs = performance.now()
  cluster.launch()
  await cluster.untilReady(POLL_MS)
  const readyMs = performance.now() - startMs
  const target = BenchCluster.of(distribution.name, cluster, session)
  try {
    const replicationFactor = Math.min(brokers, MAX_REPLICATION_FACTOR)
    return await target.withTopic({ partitions: 1, replicationFactor }, async (name) => {
      // This is the value of record number 0.
      const value = Buffer.alloc(4)
      const topic = await openTopic(target, name, 1)
      await primeTopic(target.admin, topic, encodeBatch([value], 'none'))
      const figures = {
        readyMs,
        firstAckMs: performance.now() - startMs,
        brokerCpuMs: target.cpuMs(),
        brokerRssMib: target.residentMib(),
      }
      const place = { topic: name, leader: topic.leaders[0]!.id }
      return {
        figures,
        verification: await verifyNumbered(target, place, value, Float64Array.of(0)),
      }
    })
  } finally {
    await target.close()
  }
}

async function measureEmbedded(
  session: BenchSession,
  kind: string,
): Promise<readonly CaseResult[]> {
  const cases = Object.entries(EMBEDDED_CASES[kind]!)
  const name = session.distributions[0]!.name
  const processes: (readonly MetricFigures[])[] = []
  session.progress(cases[0]![0])
  await startEmbedded(kind)
  const [measured] = await alternate(session, [{ name }], async () => {
    const clusters = await startEmbedded(kind)
    processes.push(clusters)
    return { figures: clusters[0]! }
  })
  return cases.map(([title, index]) => {
    const runs = measured!.map((run, at) => ({ ...run, figures: processes[at]![index]! }))
    return caseResult({ name: title, settings: EMBEDDED_SETTINGS }, [{ name, warmUp: null, runs }])
  })
}

async function startEmbedded(kind: string): Promise<readonly MetricFigures[]> {
  // A child that is killed cannot remove its own data.
  const directory = temporaryDirectory()
  try {
    const child = new LaunchedProcess([process.execPath, EMBEDDED_PROGRAM, kind], {
      name: 'startCluster()',
      env: {
        NODE_COMPILE_CACHE: COMPILE_CACHE,
        ...process.env,
        TMPDIR: directory,
        TEMP: directory,
      },
    })
    await child.succeeded()
    return JSON.parse(child.stdout) as readonly MetricFigures[]
  } finally {
    removeDirectory(directory)
  }
}
