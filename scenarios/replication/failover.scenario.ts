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

/** What the clients and the brokers reported in one run. */
interface Observed {
  readonly acked: { readonly value: string; readonly partition: number; readonly atMs: number }[]
  failedSends: number
  readonly consumed: string[]
  /** The first election in `orders` after each kill, by the number of the fault. */
  readonly elections: Map<number, { partition: number; leader: number; atMs: number }>
  /** The records of `orders` that each killed broker truncated, by the number of the fault. */
  readonly truncated: Map<number, number>
}

type Run = RunContext<Observed>

function setup(_: Cluster, { faults, onEvent, log, nowMs }: RunContext): Observed {
  const [elections, truncated]: [Observed['elections'], Observed['truncated']] = [
    new Map(),
    new Map(),
  ]
  onEvent((event) => {
    const { number, broker } = faults.findLast(({ firedMs }) => firedMs !== null) ?? {}
    if (number === undefined) return
    if (event.kind === 'controller.leader-elected' && event.fields.topic === 'orders') {
      const { partition, leader } = event.fields
      if (elections.has(number) || leader < 0 || leader === broker) return
      elections.set(number, { partition, leader, atMs: nowMs() })
      log(`Broker ${leader} was elected leader of orders-${partition} from the ISR`)
    } else if (event.kind === 'replica.truncated' && event.fields.topic === 'orders') {
      const { partition, from, to } = event.fields
      if (event.node !== `broker-${broker}` || to >= from) return
      truncated.set(number, (truncated.get(number) ?? 0) + from - to)
      const records = `${from - to} unacknowledged record${from - to === 1 ? '' : 's'}`
      log(`Broker ${broker} truncated ${records} of orders-${partition}`)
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
    cluster.connect.run({
      name: 'in',
      'connector.class': 'FileStreamSource',
      file: source,
      topic: 'lines',
    }),
    cluster.connect.run({
      name: 'out',
      'connector.class': 'FileStreamSink',
      file: sink,
      topics: 'lines',
    }),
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
    await cluster.until.lag('billing', 0, { timeoutMs: 30_000 })
    await consumer.disconnect()
  }
}

async function checkPipeline(cluster: Cluster): Promise<string> {
  const read = (name: string): string => readFileSync(`${cluster.dataDir}/${name}.txt`, 'utf8')
  const lines = read('source').split('\n').length - 1
  await cluster.read('lines', { count: lines, timeoutMs: 30_000 })
  await cluster.until.lag('connect-out', 0, { timeoutMs: 30_000 })
  assert.equal(read('sink'), read('source'))
  return `${lines} lines`
}

function checkTruncation(_: Cluster, { faults, state }: Run): string {
  const counts = faults.map(({ number, broker }) => {
    assert.ok(state.truncated.has(number), `broker ${broker} truncated nothing`)
    return `${state.truncated.get(number)} on broker ${broker}`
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
  const stored = (await cluster.read('orders')).map(({ value }) => String(value))
  const countRepeated = (values: readonly string[]): number =>
    compareRecords(acked, values).groups.filter(({ found }) => found.length > 1).length
  return {
    acknowledged: acked.length,
    'outcome unknown': state.failedSends,
    'read back': new Set(stored).size,
    lost: compareRecords(acked, stored).missing.length,
    duplicated: countRepeated(stored),
    'consumed by group': new Set(state.consumed).size,
    redelivered: countRepeated(state.consumed),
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
    partition: `orders-${partition}`,
    'new leader': leader,
    'unavailable (ms)': (acks.find((atMs) => atMs >= electedMs) ?? electedMs) - lastBeforeMs,
    'truncated records': state.truncated.get(number) ?? 0,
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
    properties: { 'broker.session.timeout.ms': 1000 },
    connect: { properties: worker },
  },
  topics: { orders: { partitions: 3 }, lines: { partitions: 1 } },
  setup,
  app,
  ready: (k) => k.read('orders', { count: 10 * PRODUCERS, timeoutMs: 30_000 }),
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
