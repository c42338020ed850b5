// What the writer of a sample and the test that opens it have in common.
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import type * as Chaos from '../../scenarios/chaos/index.ts'
import type * as Streams from '../../platform/streams/index.ts'
import type { PlaygroundApi, Update } from '../../teaching/model/playground.ts'

/** 0.1.0, and the commits of a second 0.1.0, 0.2.0, a late 0.3.0, 0.4.0 and 0.5.0. */
const RELEASES = ['0.1.0', '08c8650b', 'da99d549', 'e8544078', 'ebabd2137', '50fc93e7b'] as const

/** A sample also has a data directory that was written as each of these Kafka releases. */
export const OLDER_PROTOCOLS: readonly string[] = ['2.8', '3.9']

/** Kafka 4 rejects the first value, and has removed the second config. */
export const OLDER_CONFIGS: Readonly<Record<string, string>> = {
  'segment.bytes': '1024',
  'message.timestamp.difference.max.ms': '86400000',
}

/** Retention is off, because a sample only gets older. */
export const NO_RETENTION = { 'log.retention.ms': '-1', 'offsets.retention.minutes': '2147483647' }

export const ORDER_SCHEMAS = [[], [{ name: 'note', type: 'string', default: '' }]].map((more) => ({
  schema: { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }, ...more] },
}))

export const BENCHMARK = 'bench throughput --warm-up 0 --max-bytes 1MiB --partitions 1'.split(' ')

export const SERVICE_BENCHMARK = [
  ...'bench service --input orders --output invoices --partitions 1'.split(' '),
  ...'--duration 200ms --rate 20'.split(' '),
]

const RELAY: Chaos.Scenario = {
  input: 'orders',
  app: ['node', 'app.js'],
  faults: [],
  expect: { output: 'invoices', guarantee: 'at-least-once' },
}

const SINK: Chaos.Scenario = {
  ...RELAY,
  app: { connectors: [{ topics: 'orders' }] },
  expect: { sink: { http: 0 }, guarantee: 'at-least-once' },
}

/** The samples that have a format, given the first release that wrote it. */
export function releasesSince(first: (typeof RELEASES)[number]): readonly string[] {
  return RELEASES.slice(RELEASES.indexOf(first))
}

export function samplePath(release: string, file: string): string {
  return join(import.meta.dirname, release, file)
}

export function readJson(file: string): unknown {
  return JSON.parse(readFileSync(file, 'utf8'))
}

/**
 * Samples use relative paths, so that they name no machine's directories. Returns a function that
 * leaves and deletes the directory.
 */
export function enterTemporaryDirectory(): () => void {
  const previous = process.cwd()
  const work = mkdtempSync(join(tmpdir(), 'kafkette-sample-'))
  process.chdir(work)

  return () => {
    process.chdir(previous)
    rmSync(work, { recursive: true })
  }
}

export function archive(directory: string, file: string) {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(join(directory, path)).isFile())
    .map((path) => [path, readFileSync(join(directory, path), 'base64')])
  writeFileSync(file, gzipSync(JSON.stringify(files)))
}

export function extract(file: string, directory: string) {
  const files = JSON.parse(gunzipSync(readFileSync(file)).toString()) as [string, string][]
  for (const [path, content] of files) {
    mkdirSync(join(directory, dirname(path)), { recursive: true })
    writeFileSync(join(directory, path), content, 'base64')
  }
}

/** Counts the records of each key of `clicks` in the store `counts`. */
export function clickCounter(
  { KafkaStreams, StreamsBuilder }: typeof Streams,
  bootstrapServers: string,
) {
  const builder = new StreamsBuilder()
  builder.stream('clicks').groupByKey().count({ materialized: 'counts' })
  const options = { applicationId: 'counter', stateDir: 'platform/state', commitIntervalMs: 50 }
  // Local state is tied to the port of a loopback address, and each start has another port.
  const address = bootstrapServers.replace('127.0.0.1', '0.0.0.0')
  return new KafkaStreams(builder.build(), { ...options, bootstrapServers: address })
}

/** The schedules behind `kafkette chaos --seed N`, with and without `--faults`. */
export function chaosSchedules({ randomFaults }: typeof Chaos) {
  const scenario = { input: 'orders', app: ['node', 'app.js'], faults: [], expect: [] } as const
  return {
    'seed 1': randomFaults()(1, scenario),
    'seed 2': randomFaults()(2, scenario),
    'seed 4000000000': randomFaults()(4_000_000_000, scenario),
    'seed 7, two kinds': randomFaults(['network-partition', 'app-kill'])(7, scenario),
    'seed 7, a function': randomFaults()(7, { ...scenario, app: () => undefined }),
  }
}

/** The schedules behind `kafkette chaos --schedule 2` and `kafkette chaos --connector`. */
export function productionSchedules({ connectorFaults, productionFaults }: typeof Chaos) {
  const selected = productionFaults({ kinds: ['app-kill'], duplicateInput: true })

  return {
    'seed 1': productionFaults()(1, RELAY),
    'seed 4000000000, two kinds': selected(4_000_000_000, RELAY),
    'seed 7, a sink connector': connectorFaults()(7, SINK),
  }
}

/** The schedules behind `kafkette chaos --schedule 3`. */
export function thirdSchedules({
  productionFaults,
}: typeof Chaos): Record<string, readonly Chaos.ScheduledFault[]> {
  const declared = productionFaults({
    schedule: 3,
    duplicateInput: true,
    transactionalInput: true,
    inputCompression: ['gzip', 'zstd'],
  })
  const selected = productionFaults({ schedule: 3, kinds: ['idle-drop', 'interrupted-recovery'] })

  return {
    'seed 1': productionFaults({ schedule: 3 })(1, RELAY),
    'seed 4000000000, declared input': declared(4_000_000_000, RELAY),
    'seed 7, two kinds': selected(7, RELAY),
  }
}

/** The schedules behind `kafkette chaos --faults maintenance`. */
export function maintenanceSchedules({
  connectorFaults,
  productionFaults,
}: typeof Chaos): Record<string, readonly Chaos.ScheduledFault[]> {
  const all = productionFaults({ schedule: 3, kinds: ['maintenance'] })
  const selected = productionFaults({ schedule: 3, kinds: ['rolling-upgrade', 'replace-broker'] })

  return {
    'seed 1': all(1, RELAY),
    'seed 4000000007, two kinds': selected(4_000_000_007, RELAY),
    'seed 7, a sink connector': connectorFaults({ kinds: ['maintenance'] })(7, SINK),
  }
}

export async function finishSeek(playground: PlaygroundApi, call: Promise<Update>) {
  let update = await call
  while (update.phase === 'seeking') update = await playground.advance(0)
  return update
}

/** Opens a link, and identifies its run by the number and arrival time of the next messages. */
export async function replayLink(playground: PlaygroundApi, link: string, atMs: number) {
  const { setup, seed, startMs, error } = await finishSeek(playground, playground.open(link, atMs))

  const arrivals = []
  while (arrivals.length < 3) {
    const step = await playground.step(true)
    arrivals.push({ message: step.message, atMs: step.atMs })
  }
  return { link, atMs, setup, seed, startMs, error, arrivals }
}
