// Runs the performance tools of Apache Kafka and Kafkette against one broker, and compares exit
// codes and output. Measured values are masked, but their number of decimals is kept. The
// lines that Apache Kafka's tools reject are replayed from a recording.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { consumerPerfTestTool } from '../../../cli/commands/consumer-perf-test.ts'
import { e2eLatencyTool } from '../../../cli/commands/e2e-latency.ts'
import { runProducerPerfTest } from '../../../cli/commands/producer-perf-test.ts'
import { startCluster } from '../../../fixture/index.ts'
import { Recording, type Responses } from '../../../tools/recording.ts'
import { runPlainLine, runWith, type ToolOutcome } from '../../support/process/tool-run.ts'
import { findKafka } from '../find-kafka.ts'
import { isWanted, KafkaTools, type PerfToolName } from './kafka-tools.ts'
import { withoutHelp, withoutTraces } from './normalize-output.ts'

const OURS: Readonly<Record<PerfToolName, (line: string) => Promise<ToolOutcome>>> = {
  'producer-perf-test': (line) => runWith(runProducerPerfTest, line),
  'consumer-perf-test': (line) => runPlainLine(consumerPerfTestTool, line),
  'e2e-latency': (line) => runPlainLine(e2eLatencyTool, line),
}
const FILES = { lines: '\na\nb\n\n\nc,d;e,,', empty: '', 'client.properties': 'client.id=filed\n' }
const SEND = '--topic sent --num-records 20 --throughput -1'
const QUIET = '--reporting-interval 100000'
const READ = '{s} --topic filled --num-records 20'
const PING = '{s} --topic ping-{n} --num-records 3 --producer-acks 1 --record-size 10'

/** `{s}` is the bootstrap option, `{b}` its address, `{d}` the folder of FILES, `{n}` the side. */
const CASES: Readonly<Record<PerfToolName, readonly string[]>> = {
  'producer-perf-test': [
    `{s} ${SEND} ${QUIET} --record-size 10 --warmup-records 5 --print-metrics`,
    `{s} ${SEND} ${QUIET} --payload-monotonic --throughput 1e3 --transaction-duration-ms 5`,
    `{s} ${SEND} ${QUIET} --payload-file {d}/lines`,
    `{s} ${SEND} ${QUIET} --payload-file {d}/lines --payload-delimiter [,;]`,
    `${SEND} ${QUIET} --record-size 1 --producer-props bootstrap.servers={b} acks=1 --producer.config {d}/client.properties`,
    `{s} ${SEND} ${QUIET} --record-size 1 --key-distribution random --record-key-range 3 --random-seed 7`,
    '--topic t',
    `{s} ${SEND}`,
    `${SEND} --record-size 1`,
    `{s} ${SEND} --payload-file {d}/empty`,
    `{s} ${SEND} --payload-file {d}/missing`,
    ...[
      'extra',
      '--pay 1',
      '--payload-monotonic',
      '--num-records 0',
      '--record-size 0',
      '--throughput x',
      '--warmup-records 20',
      '--reporting-interval 0',
      '--transaction-duration-ms 0',
      '--key-distribution x',
      '--key-distribution range',
      '--record-key-range 3',
      '--key-distribution range --record-key-range 0',
      '--command-property',
      '--command-property acks',
      '--command-property a=b --producer-props a=b',
      '--command-config a --producer.config b',
      '--command-config {d}/missing',
    ].map((wrong) => `{s} ${SEND} --record-size 1 ${wrong}`),
  ],
  'consumer-perf-test': [
    `${READ} --print-metrics`,
    `${READ} --show-detailed-stats ${QUIET}`,
    '{s} --include fil+ed --messages 20 --consumer.config {d}/client.properties --hide-header --date-format EEEEyyXXX',
    `${READ} --from-latest --timeout 1`,
    '',
    '--nope',
    '--topic t',
    '{s}',
    '{s} --topic t',
    '{s} --topic t --num-records x',
    `${READ} --include t`,
    `${READ} --consumer.config a --command-config b`,
    `${READ} --reporting-interval 0`,
    `${READ} --date-format q`,
  ],
  'e2e-latency': [
    `${PING} --record-key-size 2 --num-headers 2 --record-header-key-size 1 --record-header-size -1`,
    '{b} ping-{n} 2 all 0 {d}/client.properties',
    '',
    '{b} ping',
    '{s} --topic t',
    '{b} t 1 0 1',
    '{b} t 0 1 1',
    '{b} t 1 1 -1',
    '{b} t 1 1 x',
    `${PING} --nope`,
    `${PING} --record-header-size=-2`,
    `${PING} --num-headers=-1`,
  ],
}

const runtime = await findKafka()
const tools = (Object.keys(CASES) as PerfToolName[]).filter(isWanted)
const recording = new Recording<ToolOutcome>({
  name: 'cli-perf-tools',
  command: 'npm run compare:cli',
  sources: ['test/comparison/cli/{perf-tools.test.ts,normalize-output.ts,ToolRunner.java}'],
})
let rejections: Responses<ToolOutcome>
let directory: string
let cluster: Awaited<ReturnType<typeof startCluster>>
let kafkaTools: KafkaTools

function lineFor(line: string, side: string): string {
  return line
    .replaceAll('{s}', '--bootstrap-server {b}')
    .replaceAll('{b}', cluster.bootstrapServers)
    .replaceAll('{d}', directory)
    .replaceAll('{n}', side)
}

/** Keeps record counts and sizes. The metrics are returned separately, by name. */
function mask({ code, out, err }: ToolOutcome) {
  const [results = '', table = ''] = out.split(/\nMetric Name +Value\n/)
  const masked = results
    .replaceAll(directory, '{d}')
    .replaceAll(/ping-\w+/g, 'ping')
    .replaceAll(/^0\t.*/gm, '0\tLATENCY')
    .replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d:\d{3}/g, 'TIME')
    .replaceAll(/, \d+, \d+(?=, [\d.]+, [\d.]+$)/gm, ', MS, MS')
    .replaceAll(/\d+(?= ms \d)|(?<=th = )\d+/g, 'MS')
    .replaceAll(
      /\d+\.(\d+)(?!\d*, [\d.]+, \d+, )/g,
      (_, decimals: string) => `N.${decimals.length}`,
    )
  const message = withoutTraces(
    withoutHelp(err).replace(/^Exception in thread "main" \S+ /, ''),
    false,
  )
    .replace(/^usage:[\s\S]*?error:/, '')
    .replaceAll(directory, '{d}')
    .replaceAll(/\s/g, '')
  return {
    outcome: { code, out: masked, err: message },
    metrics: table.match(/^\S+(?= +: )/gm) ?? [],
  }
}

async function recordRejections(): Promise<Responses<ToolOutcome>> {
  const outcomes: Record<string, ToolOutcome> = {}
  for (const tool of Object.keys(CASES) as PerfToolName[]) {
    for (const line of CASES[tool]) {
      const { outcome } = mask(await kafkaTools.run(tool, lineFor(line, 'recorded')))
      if (outcome.code !== 0) outcomes[`${tool} ${line}`] = outcome
    }
  }
  return outcomes
}

describe.skipIf(runtime === null || tools.length === 0)('the performance tools', () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'kafkette-compare-'))
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text)
    kafkaTools = new KafkaTools(runtime!)
    cluster = await startCluster({ brokers: 1, properties: { 'auto.create.topics.enable': true } })
    await runWith(runProducerPerfTest, lineFor(`${READ} --throughput -1 --record-size 1000`, ''))
    rejections = await recording.replay(recordRejections)
  })

  afterAll(async () => {
    kafkaTools[Symbol.dispose]()
    await cluster.stop()
    rmSync(directory, { recursive: true })
  })

  describe.each(tools)('%s', (tool) => {
    it.each(CASES[tool])('%s', async (line) => {
      const rejection = rejections[`${tool} ${line}`]
      const kafka = rejection
        ? { outcome: rejection, metrics: [] }
        : mask(await kafkaTools.run(tool, lineFor(line, 'kafka')))
      const ours = mask(await OURS[tool](lineFor(line, 'ours')))
      expect(ours.outcome).toEqual(kafka.outcome)
      expect(ours.metrics.length > 0).toBe(kafka.metrics.length > 0)
      expect(kafka.metrics).toEqual(expect.arrayContaining(ours.metrics))
    })
  })
})
