// Kills a partition leader and then the active controller under load. To start your own scenario,
// copy this file, import from 'kafkette/scenario', and run `npx kafkette scenario ./FILE`.
import assert from 'node:assert/strict'
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { compareRecords, CONTROLLER, defineScenario, otherController } from '../../chaos/index.ts'
import type { AppContext, Cleanup, Cluster, FaultReport } from '../../chaos/index.ts'
import type { FigureRow, Figures, RunContext } from '../../chaos/index.ts'

const PRODUCERS = 9
const TOPICS = { orders: { partitions: 3 }, lines: { partitions: 1 } }
/** Long enough for a busy machine. */
const WAIT = { timeoutMs: 90_000 }

/** The events that the clients and the brokers reported in one run. */
interface Observed {
  readonly acked: { readonly value: string; readonly partition: number; readonly atMs: number }[]
  failedSends: number
  readonly consumed: string[]
  /** The first election in `orders` after each kill, by the number of the fault. */
  readonly elections: Map<number, { partition: number; leader: number; atMs: number }>
  /** The records that each killed broker truncated, by the number of the fault and the topic. */
  readonly truncated: Map<number, Record<string, number>>
}

type Run = RunContext<Observed>

function setup(cluster: Cluster, { faults, onEvent, log, nowMs }: RunContext): Observed {
  const elections: Observed['elections'] = new Map()
  const truncated: Observed['truncated'] = new Map()

  onEvent((event) => {
    const fault = faults.findLast(({ firedMs }) => firedMs !== null)
    if (fault === undefined || fault.broker === null) return
    const { number, broker } = fault

    // A controller that resigns during an election does not report it, but the new leader does.
    if (
      event.kind === 'controller.leader-elected' ||
      (event.kind === 'partition.leader-changed' && event.fields.role === 'leader')
    ) {
      const { topic, partition, leader } = event.fields
      const wasKilled = !cluster.broker(broker).isRunning || fault.undoneMs !== undefined
      if (topic !== 'orders' || !wasKilled) return
      if (elections.has(number) || leader < 0 || leader === broker) return
      elections.set(number, { partition, leader, atMs: nowMs() })
      log(`Broker ${leader} was elected leader of orders-${partition} from the ISR`)
    } else if (event.kind === 'replica.truncated' && event.fields.topic in TOPICS) {
      const { topic, partition, from, to } = event.fields
      if (event.node !== `broker-${broker}` || to >= from) return
      const counts = truncated.get(number)
      truncated.set(number, { ...counts, [topic]: (counts?.[topic] ?? 0) + from - to })
      const records = `${from - to} unacknowledged record${from - to === 1 ? '' : 's'}`
      log(`Broker ${broker} truncated ${records} of ${topic}-${partition}`)
    }
  })

  return { acked: [], failedSends: 0, consumed: [], elections, truncated }
}

/** Idempotent kafkajs producers, a consumer group, and a Connect pipeline that copies a file. */
async function app({ cluster, signal }: AppContext, { state, nowMs }: Run): Promise<Cleanup> {
  const retry = { initialRetryTime: 50, maxRetryTime: 250, retries: 100 }
  const kafka = new Kafka({
    ...cluster.clientConfig('kafkajs'),
    logLevel: logLevel.NOTHING,
    retry,
    connectionTimeout: 10_000,
    // kafkajs adds a listener to a closed socket on each retry, which Node would warn about.
    socketFactory: ({ host, port, onConnect }) => connect(port, host, onConnect).setMaxListeners(0),
  })
  const [source, sink] = [`${cluster.dataDir}/source.txt`, `${cluster.dataDir}/sink.txt`]
  writeFileSync(source, '')
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, retry })
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await Promise.all([
    consumer.run({
      eachMessage: async ({ message }) => void state.consumed.push(String(message.value)),
    }),
    cluster.connect.run(
      {
        name: 'in',
        'connector.class': 'FileStreamSource',
        file: source,
        topic: 'lines',
      },
      WAIT,
    ),
    cluster.connect.run(
      {
        name: 'out',
        'connector.class': 'FileStreamSink',
        file: sink,
        topics: 'lines',
      },
      WAIT,
    ),
  ])
  const producers = Array.from({ length: PRODUCERS }, async (_, index) => {
    const [key, partition] = [`key-${index}`, index % 3]
    const createPartitioner = Partitioners.DefaultPartitioner
    const producer = kafka.producer({ idempotent: true, createPartitioner, retry })
    await producer.connect()
    for (let sequence = 0; !signal.aborted; sequence += 1) {
      const value = `${key}:${sequence}`
      await producer.send({ topic: 'orders', messages: [{ key, value, partition }] }).then(
        () => state.acked.push({ value, partition, atMs: nowMs() }),
        () => (state.failedSends += 1),
      )
      appendFileSync(source, `${value}\n`)
      await sleep(20)
    }
    await producer.disconnect()
  })
  return async () => {
    await Promise.all(producers)
    await cluster.until.lag('billing', 0, WAIT)
    await consumer.disconnect()
  }
}

function readLines({ dataDir }: Cluster, file: 'source' | 'sink'): readonly string[] {
  return splitLines(readFileSync(`${dataDir}/${file}.txt`, 'utf8'))
}

/** Each line keeps its newline, so that an incomplete line does not match. A sink on Windows writes CRLF. */
export function splitLines(text: string): readonly string[] {
  return text.replaceAll('\r\n', '\n').split(/(?<=\n)/)
}

async function checkPipeline(cluster: Cluster): Promise<string> {
  const source = readLines(cluster, 'source')

  // A count of the records would include the repeated ones.
  await cluster.read('lines', { until: ({ value }) => `${value}\n` === source.at(-1), ...WAIT })
  await cluster.until.lag('connect-out', 0, WAIT)

  return checkLines(source, readLines(cluster, 'sink'))
}

/**
 * The pipeline is at-least-once: a task that loses its group membership resumes at its last
 * committed offset. Lines may repeat, but their first copies must be exactly the source file.
 */
export function checkLines(source: readonly string[], sink: readonly string[]): string {
  const { missing, unexpected, reordered, duplicated } = compareRecords(source, sink)
  const problems = {
    missing,
    'not in the source': unexpected,
    'out of order': reordered.map(({ record }) => record),
  }

  for (const [problem, lines] of Object.entries(problems)) {
    assert.ok(lines.length === 0, `${lines.length} ${problem}, first ${JSON.stringify(lines[0])}`)
  }

  const repeats = duplicated.length === 0 ? '' : `, ${duplicated.length} repeated (at-least-once)`
  return `${source.length} lines${repeats}`
}

function checkTruncation(_: Cluster, { faults, state }: Run): string {
  const counts = faults.map(({ number, broker }) => {
    const { orders, lines } = state.truncated.get(number) ?? {}
    assert.ok(orders ?? lines, `broker ${broker} truncated nothing`)
    return `${orders ?? `${lines} (only in the topic "lines")`} on broker ${broker}`
  })
  return counts.join(', ')
}

function checkGroup(_: Cluster, { state: { acked, consumed } }: Run): string {
  const values = acked.map(({ value }) => value)
  assert.deepEqual(compareRecords(values, consumed).missing, [])
  return `${new Set(consumed).size} records`
}

async function figures(cluster: Cluster, { state, faults }: Run): Promise<Figures> {
  const acked = state.acked.map(({ value }) => value)
  const stored = (await cluster.read('orders', WAIT)).map(({ value }) => String(value))
  const countRepeated = (values: readonly string[]): number =>
    compareRecords(acked, values).groups.filter(({ found }) => found.length > 1).length
  const pipeline = compareRecords(readLines(cluster, 'source'), readLines(cluster, 'sink'))

  return {
    acknowledged: acked.length,
    'outcome unknown': state.failedSends,
    'read back': new Set(stored).size,
    lost: compareRecords(acked, stored).missing.length,
    duplicated: countRepeated(stored),
    'consumed by group': new Set(state.consumed).size,
    redelivered: countRepeated(state.consumed),
    'repeated sink lines': pipeline.duplicated.length,
    Failovers: faults.map((fault) => describeFailover(fault, state)),
  }
}

function describeFailover(fault: FaultReport, state: Observed): FigureRow {
  const { number, broker, undoneMs = 0, endedMs } = fault
  const { partition = -1, leader = -1, atMs: electedMs = 0 } = state.elections.get(number) ?? {}
  const acks = state.acked.filter((ack) => ack.partition === partition).map(({ atMs }) => atMs)
  const lastBeforeMs = acks.findLast((atMs) => atMs < electedMs) ?? electedMs
  return {
    'killed broker': broker ?? -1,
    partition: partition < 0 ? 'none' : `orders-${partition}`,
    'new leader': leader,
    'unavailable (ms)': (acks.find((atMs) => atMs >= electedMs) ?? electedMs) - lastBeforeMs,
    'truncated records': state.truncated.get(number)?.['orders'] ?? 0,
    'back in ISR (ms)': (endedMs ?? undoneMs) - undoneMs,
  }
}

const orders = { topic: 'orders' }
const worker = {
  'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
  'offset.flush.interval.ms': 200,
  // A worker that cannot reach its coordinator for one heartbeat interval stops its tasks, which then
  // repeat the lines after their last commit. This interval outlasts the coordinator's failover.
  'heartbeat.interval.ms': 20_000,
  'session.timeout.ms': 60_000,
}

export default defineScenario({
  name: 'failover',
  cluster: {
    isolation: 'process',
    // With Kafka's default lag time, the ISR stays complete while a kill blocks replication.
    properties: { 'broker.session.timeout.ms': 1000, 'replica.lag.time.max.ms': 30_000 },
    startTimeoutMs: WAIT.timeoutMs,
    connect: { properties: worker },
  },
  topics: TOPICS,
  timeout: '3m',
  setup,
  app,
  ready: (k) => k.read('orders', { count: 10 * PRODUCERS, ...WAIT }),
  faults: [
    { fault: 'kill', target: otherController(0), unreplicated: true },
    { fault: 'kill', target: CONTROLLER, unreplicated: true },
  ],
  expect: [
    { name: 'no acknowledged record was lost', check: (k) => k.check.noAckedLoss(orders) },
    {
      name: 'no record was duplicated',
      check: (k) => k.check.noDuplicates({ ...orders, by: ({ value }) => value }),
    },
    { name: 'each killed leader truncated its log', check: checkTruncation },
    { name: 'the records of each key are in order', check: (k) => k.check.order(orders) },
    { name: 'the group consumed every acknowledged record', check: checkGroup },
    { name: 'the sink file has every source line in order', check: checkPipeline },
  ],
  figures,
})
