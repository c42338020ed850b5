// Runs one test of `npm run bench tests` on the built package, and prints its phases as JSON.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type * as Kafkette from '../../fixture/index.ts'
import type { Cluster, Timing, Isolation } from '../../fixture/index.ts'
import { CONSUMERS, GROUP, TOPIC, tunedSettings } from './test-consumers.ts'

export interface BenchTestCase {
  readonly test: keyof typeof TESTS
  readonly client: keyof typeof CONSUMERS
  readonly isTuned: boolean
  readonly timing: Timing
  readonly isolation: Isolation
  readonly hasTimeline: boolean
}

/** In milliseconds. `recover` lasts from the failure until the lag is 0. */
export type Phases = Record<'start' | 'consume' | 'recover' | 'close' | 'total', number>

const PARTITIONS = [0, 1, 2]
const WAIT = { timeoutMs: 120_000 }

/** Each prepares its failure, and returns the function that causes it. */
const TESTS = {
  plain: () => Promise.resolve(null),
  leader: async (k: Cluster) => {
    const { coordinator } = await k.until.assigned(GROUP)
    const { id } = k.brokers.find((broker) => broker.id !== coordinator.id)!
    return () => k.broker(id).kill()
  },
  coordinator: async (k: Cluster) => {
    const { coordinator } = await k.until.assigned(GROUP)
    return () => k.broker(coordinator.id).kill()
  },
  member: async (k: Cluster) => {
    const script = join(import.meta.dirname, 'test-member.ts')
    const args = [script, testCase.client, k.bootstrapServers, JSON.stringify(settings)]
    const member = spawn(process.execPath, args, { stdio: ['pipe', 'ignore', 'ignore'] })
    await k.until.assigned(GROUP, 2, WAIT)
    await produceAndWait()
    return async () => {
      member.kill('SIGKILL')
      await once(member, 'exit')
    }
  },
}

const testCase = JSON.parse(process.argv[2]!) as BenchTestCase
const built = new URL('../../dist/fixture/index.js', import.meta.url).href
const { startCluster } = (await import(built)) as typeof Kafkette
const phases: Phases = { start: 0, consume: 0, recover: 0, close: 0, total: 0 }
const timeline: (readonly [atMs: number, text: string])[] = []
const note = (text: string): number => timeline.push([Date.now(), text])

const { timing, isolation, hasTimeline } = testCase
const k = await timed('start', () =>
  startCluster({
    brokers: 3,
    topics: { [TOPIC]: { partitions: PARTITIONS.length } },
    timing,
    isolation,
    leaks: 'ignore',
    onEvent: ({ node, kind, fields }) => {
      if (hasTimeline && /^(controller\.(broker|activated)|group\.|quorum\.role)/.test(kind)) {
        note(`${node} ${kind} ${JSON.stringify(fields)}`)
      }
    },
  }),
)
const settings = testCase.isTuned ? tunedSettings(k, testCase.client) : {}
const consumer = await CONSUMERS[testCase.client](k.bootstrapServers, settings)
await timed('consume', async () => {
  await consumer.start()
  await produceAndWait()
})
const fail = await TESTS[testCase.test](k)
if (fail !== null) {
  await timed('recover', async () => {
    await fail()
    await produceAndWait()
  })
}
await timed('close', async () => {
  await consumer.close()
  if (hasTimeline) await noteRequests()
  await k.stop()
})
if (hasTimeline) printTimeline()
// kafkajs can leave a socket open after a broker failure.
process.stdout.write(JSON.stringify(phases), () => process.exit(0))

async function produceAndWait(): Promise<void> {
  await k.produce(
    TOPIC,
    PARTITIONS.map((partition) => ({ partition, value: 'order' })),
  )
  note('produced')
  await k.until.lag(GROUP, 0, WAIT)
}

async function timed<T>(phase: keyof Phases, run: () => Promise<T>): Promise<T> {
  note(`--- ${phase}`)
  const startMs = performance.now()
  const result = await run()
  phases[phase] = performance.now() - startMs
  phases.total += phases[phase]
  return result
}

async function noteRequests(): Promise<void> {
  for (const { atMs, api, broker, errors, outcome } of await k.requests()) {
    timeline.push([atMs, `${api} to ${broker}: ${errors.join(', ') || outcome}`])
  }
}

function printTimeline(): void {
  note('--- end')
  const sorted = timeline.toSorted(([a], [b]) => a - b)
  for (const [atMs, text] of sorted) {
    process.stderr.write(`${String(Math.round(atMs - sorted[0]![0])).padStart(6)} ms  ${text}\n`)
  }
}
