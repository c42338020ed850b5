import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { realPorts } from '../../chaos/real/real-ports.ts'
import { Admin } from '../../src/client/index.ts'
import { touchPageCache } from '../cluster/page-cache.ts'
import { planRoutes } from '../cluster/routes.ts'
import { PROMPT_DELETION } from '../cluster/session.ts'
import { Generator } from '../load/generator.ts'
import type { PayloadSpec } from '../load/payload.ts'
import { BUILT_MAIN } from './contenders.ts'
import { median, rounded, type Figures } from './figures.ts'
import { cpuMs } from './process-figures.ts'

const RUN_MS = 1500
const WARM_UP_PAIRS = 1
const PAIRS_PER_START = 6
const MAX_RUN_BYTES = 2 ** 30
const CONNECTIONS = 4
const IN_FLIGHT = 5

interface Case extends Omit<PayloadSpec, 'compression'> {
  readonly partitions: number
}

const CASES: Readonly<Record<string, Case>> = {
  '16 KiB batches, 12 partitions': { recordBytes: 1024, batchBytes: 16_384, partitions: 12 },
  'one 100 B record per request': { recordBytes: 100, batchBytes: 1, partitions: 12 },
  '16 KiB batches, 1,000 partitions': { recordBytes: 1024, batchBytes: 16_384, partitions: 1000 },
}

/** One side of a comparison. */
export interface Contender {
  /** The options of `kafkette start`. */
  readonly flags: readonly string[]
  /** The command's script. Default: this checkout's build. */
  readonly main?: string
  readonly beforeRun?: (dashboardUrl: string | undefined) => Promise<void>
}

interface Server extends AsyncDisposable {
  readonly pid: number
  readonly port: number
  readonly dashboardUrl: string | undefined
  readonly admin: Admin
}

/**
 * Compares the produce throughput of two ways to run `kafkette start`, in alternating runs. Two
 * processes differ by a few percent by chance, so the pairs are spread over several starts.
 */
export async function comparePairs(
  sides: Readonly<Record<Side, Contender>>,
  pairs: number,
): Promise<Record<string, Figures>> {
  await using generator = new Generator(new AbortController().signal)
  const table: Record<string, Figures> = {}
  for (const [name, load] of Object.entries(CASES)) {
    const runs: Pair[] = []
    while (runs.length < pairs) runs.push(...(await runPairs(generator, sides, load)))
    const ratios = (figure: keyof Run): number[] =>
      runs.map(({ plain, changed }) => changed[figure] / plain[figure]).sort((a, b) => a - b)
    table[name] = {
      'records/s without': Math.round(median(runs.map(({ plain }) => plain.rate))),
      'rate ratio': rounded(median(ratios('rate'))),
      'lower quartile': rounded(ratios('rate')[Math.floor(runs.length / 4)]!),
      'upper quartile': rounded(ratios('rate').at(-1 - Math.floor(runs.length / 4))!),
      'CPU per record ratio': rounded(median(ratios('cpuPerRecord'))),
    }
  }
  return table
}

async function runPairs(
  generator: Generator,
  sides: Readonly<Record<Side, Contender>>,
  load: Case,
): Promise<readonly Pair[]> {
  await using plain = await startServer(sides.plain, load)
  await using changed = await startServer(sides.changed, load)
  const run = async (server: Server): Promise<Run> => {
    await sides[server === plain ? 'plain' : 'changed'].beforeRun?.(server.dashboardUrl)
    return produce(generator, server, load)
  }
  const pairs: Pair[] = []
  for (let index = -WARM_UP_PAIRS; index < PAIRS_PER_START; index += 1) {
    const pair =
      index % 2 === 0
        ? { plain: await run(plain), changed: await run(changed) }
        : { changed: await run(changed), plain: await run(plain) }
    if (index >= 0) pairs.push(pair)
  }
  return pairs
}

type Side = 'plain' | 'changed'
type Pair = Readonly<Record<Side, Run>>

interface Run {
  readonly rate: number
  readonly cpuPerRecord: number
}

async function startServer(
  { flags, main = fileURLToPath(BUILT_MAIN) }: Contender,
  { partitions }: Case,
): Promise<Server> {
  const deletion = Object.entries(PROMPT_DELETION).map((setting) => `--set=${setting.join('=')}`)
  const args = [main, 'start', '--json', '--port', '0', ...deletion, ...flags]
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  const [line] = (await once(child.stdout, 'data')) as [Buffer]
  const { bootstrapServers, dashboardUrl } = JSON.parse(line.toString()) as Record<string, string>
  const admin = new Admin({ 'bootstrap.servers': bootstrapServers! }, realPorts())
  await admin.createTopics([{ name: 'load', partitions }])
  return {
    pid: child.pid!,
    port: Number(bootstrapServers!.split(':')[1]),
    dashboardUrl,
    admin,
    async [Symbol.asyncDispose]() {
      await admin.close()
      child.stdin.end()
      await once(child, 'close')
    },
  }
}

async function produce(generator: Generator, server: Server, load: Case): Promise<Run> {
  const { partitions, ...payload } = load
  const all = Array.from({ length: partitions }, (_, partition) => partition)
  await generator.prepare({
    kind: 'produce',
    client: 'raw',
    bootstrapServers: `127.0.0.1:${server.port}`,
    topic: 'load',
    payload: { ...payload, compression: 'none' },
    routes: planRoutes([{ host: '127.0.0.1', port: server.port, partitions: all }], CONNECTIONS),
    partitions,
    acks: 'all',
    inFlight: IN_FLIGHT,
    durationMs: RUN_MS,
    maxBatches: Math.floor(MAX_RUN_BYTES / load.batchBytes),
    rate: null,
    consumers: [],
  })
  await touchPageCache(MAX_RUN_BYTES)
  const startCpuMs = cpuMs(server.pid)
  const { records, elapsedMs } = await generator.run()
  const cpuPerRecord = (cpuMs(server.pid) - startCpuMs) / records
  await generator.close()
  // Otherwise the writeback of this run's records would slow down the next run.
  await server.admin.deleteTopics(['load'])
  await server.admin.topics.untilBrokersKnow(
    await server.admin.createTopics([{ name: 'load', partitions }]),
  )
  return { rate: (records * 1000) / elapsedMs, cpuPerRecord }
}
