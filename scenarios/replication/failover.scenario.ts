// Kills a partition leader and then the active controller under load. To start your own scenario,
// copy this file, import from 'kafkette/scenario', and run `npx kafkette scenario ./FILE`.
import assert from 'node:assert/strict'
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { CONTROLLER, defineScenario, otherController } from '../../chaos/index.ts'
import type { AppContext, Cleanup, Cluster } from '../../chaos/index.ts'

const PRODUCERS = 9

/** What the clients observed in the current run. */
export const observed = {
  acked: [] as { readonly value: string; readonly partition: number; readonly atMs: number }[],
  failedSends: 0,
  consumed: [] as string[],
  firstPids: [] as number[],
}

/** Idempotent kafkajs producers, a consumer group, and a Connect pipeline that copies a file. */
async function app({ cluster, signal }: AppContext): Promise<Cleanup> {
  const firstPids = cluster.brokers.map(({ pid }) => pid)
  Object.assign(observed, { acked: [], failedSends: 0, consumed: [], firstPids })
  const retry = { initialRetryTime: 50, maxRetryTime: 250, retries: 100 }
  const kafka = new Kafka({ ...cluster.clientConfig('kafkajs'), logLevel: logLevel.NOTHING, retry })
  const [source, sink] = [`${cluster.dataDir}/source.txt`, `${cluster.dataDir}/sink.txt`]
  writeFileSync(source, '')
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, retry })
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await Promise.all([
    consumer.run({
      eachMessage: async ({ message }) => void observed.consumed.push(String(message.value)),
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
        () => observed.acked.push({ value, partition, atMs: performance.now() }),
        () => (observed.failedSends += 1),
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

function checkTruncation(cluster: Cluster): string {
  const killed = cluster.brokers.filter(({ pid }) => !observed.firstPids.includes(pid))
  assert.equal(killed.length, 2)
  const counts = killed.map(({ id }) => {
    const records = cluster
      .events({ kind: 'replica.truncated', broker: id })
      .filter(({ fields }) => fields.topic === 'orders')
      .reduce((sum, { fields }) => sum + fields.from - fields.to, 0)
    assert.ok(records > 0, `broker ${id} truncated nothing`)
    return `${records} on broker ${id}`
  })
  return counts.join(', ')
}

function checkGroup(): string {
  const consumed = new Set(observed.consumed)
  assert.deepEqual(
    observed.acked.filter(({ value }) => !consumed.has(value)),
    [],
  )
  return `${consumed.size} records`
}

const orders = { topic: 'orders' }
const converter = 'org.apache.kafka.connect.storage.StringConverter'

export default defineScenario({
  name: 'failover',
  cluster: {
    isolation: 'process',
    properties: { 'broker.session.timeout.ms': 1000 },
    connect: { properties: { 'value.converter': converter, 'offset.flush.interval.ms': 200 } },
  },
  topics: { orders: { partitions: 3 }, lines: { partitions: 1 } },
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
})
