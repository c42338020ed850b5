import { fileURLToPath } from 'node:url'
import { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { Admin } from '../../src/client/index.ts'
import { until } from '../../src/real/until.ts'
import { touchPageCache } from '../cluster/page-cache.ts'
import { planRoutes } from '../cluster/routes.ts'
import { PROMPT_DELETION } from '../cluster/session.ts'
import { Generator } from '../load/generator.ts'
import type { PayloadSpec } from '../load/payload.ts'
import { BUILT_MAIN } from './contenders.ts'
import { median, rounded, type NamedFigures } from './figures.ts'
import { cpuMs } from './process-figures.ts'

const RUN_MS = 1500
/** The load that precedes a watched run. It exceeds what a broker samples, but writes little. */
const LEAD_IN = { durationMs: 1000, rate: 3000 }
const TIMEOUT_MS = 60_000
const WARM_UP_PAIRS = 1
const MAX_BYTES = 2 ** 30
/** More than a run with one record per request can write. */
const SINGLE_RECORD_BYTES = 2 ** 26
const CONNECTIONS = 4
const IN_FLIGHT = 5
const SIDES = ['plain', 'changed'] as const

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
  /** Called before each run. A light load then runs until the returned test passes. */
  readonly watch?: (dashboardUrl: string | undefined) => Promise<() => Promise<boolean>>
}

interface Method {
  /** Two processes differ by several percent by chance, so a low value gives a better median. */
  readonly pairsPerStart: number
  /** The runs of a pair are interleaved in this many slices, so that a slow second affects both. */
  readonly slices: number
  /** Runs only the cases with this many partitions. */
  readonly partitions?: number
}

interface Server extends AsyncDisposable {
  readonly pid: number
  readonly port: number
  readonly dashboardUrl: string | undefined
  readonly admin: Admin
}

/** Compares the produce throughput of two ways to run `kafkette start`, in alternating runs. */
export async function comparePairs(
  sides: Readonly<Record<Side, Contender>>,
  pairs: number,
  method: Method,
): Promise<Record<string, NamedFigures>> {
  await using generator = new Generator(new AbortController().signal)
  const table: Record<string, NamedFigures> = {}
  for (const [name, load] of Object.entries(CASES)) {
    if (load.partitions !== (method.partitions ?? load.partitions)) continue

    const runs: Pair[] = []
    for (let start = 0; runs.length < pairs; start += 1) {
      const pairsPerStart = Math.min(method.pairsPerStart, pairs - runs.length)
      const part = { ...method, pairsPerStart, isReversed: start % 2 === 1 }
      runs.push(...(await runPairs(generator, sides, load, part)))
      process.stderr.write(`${name}: ${runs.length} of ${pairs} pairs\n`)
    }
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
  { slices, pairsPerStart, isReversed }: Method & { readonly isReversed: boolean },
): Promise<readonly Pair[]> {
  await using first = await startServer(isReversed ? sides.changed : sides.plain, load)
  await using second = await startServer(isReversed ? sides.plain : sides.changed, load)
  const servers = isReversed ? { plain: second, changed: first } : { plain: first, changed: second }
  const pairs: Pair[] = []
  for (let index = -WARM_UP_PAIRS; index < pairsPerStart; index += 1) {
    const usage = { plain: noUsage(), changed: noUsage() }
    for (let slice = 0; slice < slices; slice += 1) {
      for (const side of (index + slice) % 2 === 0 ? SIDES : SIDES.toReversed()) {
        const server = servers[side]
        const isWatched = await sides[side].watch?.(server.dashboardUrl)
        if (isWatched !== undefined) {
          const what = 'the dashboard to show the load'
          await until({ what, timeoutMs: TIMEOUT_MS, abandonsProbe: true }, async () => {
            await produce(generator, server, { ...load, slices, ...LEAD_IN }, noUsage())
            return isWatched()
          })
        }

        if (slice === 0)
          await touchPageCache(load.batchBytes === 1 ? SINGLE_RECORD_BYTES : MAX_BYTES)
        const run = { ...load, slices, durationMs: RUN_MS / slices, rate: null }
        // After a pause and a new topic, V8 optimizes the broker's code again.
        if (isWatched !== undefined) await produce(generator, server, run, noUsage())
        await produce(generator, server, run, usage[side])
        // Otherwise the writeback of this run's records would slow down the next run.
        if (slice === slices - 1) await recreateTopic(server, load)
      }
    }
    if (index >= 0) pairs.push({ plain: runOf(usage.plain), changed: runOf(usage.changed) })
  }
  return pairs
}

interface Usage {
  records: number
  elapsedMs: number
  cpuMs: number
}

function noUsage(): Usage {
  return { records: 0, elapsedMs: 0, cpuMs: 0 }
}

function runOf({ records, elapsedMs, cpuMs: usedMs }: Usage): Run {
  return { rate: (records * 1000) / elapsedMs, cpuPerRecord: usedMs / records }
}

type Side = (typeof SIDES)[number]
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
  const server = new LaunchedProcess([process.execPath, ...args], { name: 'kafkette start' })
  const [line] = await server.waitForOutput(/.+\n/, 'stdout', TIMEOUT_MS)
  const { bootstrapServers, dashboardUrl } = JSON.parse(line) as Record<string, string>
  const admin = new Admin({ 'bootstrap.servers': bootstrapServers! }, realPorts())
  await admin.createTopics([{ name: 'load', partitions }])
  return {
    pid: server.pid,
    port: Number(bootstrapServers!.split(':')[1]),
    dashboardUrl,
    admin,
    async [Symbol.asyncDispose]() {
      await admin.close()
      server.child.stdin.end()
      await server.wait(TIMEOUT_MS)
      await server.succeeded()
    },
  }
}

/** Runs one slice of a run, and adds it to `usage`. */
async function produce(
  generator: Generator,
  server: Server,
  load: Case & {
    readonly slices: number
    readonly durationMs: number
    readonly rate: number | null
  },
  usage: Usage,
): Promise<void> {
  const { partitions, slices, durationMs, rate, ...payload } = load
  const all = Array.from({ length: partitions }, (_, partition) => partition)
  await generator.call('prepare', {
    kind: 'produce',
    client: 'raw',
    bootstrapServers: `127.0.0.1:${server.port}`,
    topic: 'load',
    payload: { ...payload, compression: 'none' },
    routes: planRoutes([{ host: '127.0.0.1', port: server.port, partitions: all }], CONNECTIONS),
    partitions,
    acks: 'all',
    inFlight: IN_FLIGHT,
    durationMs,
    partitionsPerRequest: 1,
    maxRequests: Math.floor(MAX_BYTES / slices / load.batchBytes),
    rate,
    consumers: [],
    measuresEndToEnd: false,
  })
  const startCpuMs = cpuMs(server.pid)
  const { records, elapsedMs } = await generator.call('run')
  usage.cpuMs += cpuMs(server.pid) - startCpuMs
  usage.records += records
  usage.elapsedMs += elapsedMs
  await generator.call('close')
}

async function recreateTopic({ admin }: Server, { partitions }: Case): Promise<void> {
  await admin.deleteTopics(['load'])
  await admin.topics.untilBrokersKnow(await admin.createTopics([{ name: 'load', partitions }]))
}
