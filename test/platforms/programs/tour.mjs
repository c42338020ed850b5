// Checks of the installed library that need no test runner, so that they run on any platform and
// runtime. `tour.mjs NAME` runs one, and has to exit by itself.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { resolve } from 'node:path'
import { startCluster } from 'kafkette'

/** An emulator on a busy machine is many times slower than the default timeouts assume. */
const timeoutMs = 240_000

function start(options) {
  return startCluster({ topics: { orders: {} }, startTimeoutMs: timeoutMs, ...options })
}

async function readValues(k, topic, count) {
  const records = await k.read(topic, { count, timeoutMs })
  return records.map(({ value }) => value)
}

async function killLeader(options) {
  const k = await start({ brokers: 3, ...options })
  await k.produce('orders', ['before'])

  const leader = k.broker(await k.until.leader('orders', 0))
  await leader.kill()
  await k.produce('orders', ['after'])
  await leader.start()

  assert.deepEqual(await readValues(k, 'orders'), ['before', 'after'])
  await k.stop()
}

/** The records are large enough for the native CRC-32C, and to need several socket reads. */
async function produceAndConsume(config) {
  const { Kafka } = (await import('kafkajs')).default
  const kafka = new Kafka({ ...config, connectionTimeout: timeoutMs, logLevel: 0 })
  const sent = ['a', 'b', 'c'].map((letter) => letter.repeat(600_000))

  const producer = kafka.producer()
  await producer.connect()
  for (const value of sent) await producer.send({ topic: 'orders', messages: [{ value }] })
  await producer.disconnect()

  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
  const received = []
  const all = Promise.withResolvers()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    async eachMessage({ message }) {
      if (received.push(String(message.value)) === sent.length) all.resolve()
    },
  })
  await all.promise
  await consumer.disconnect()

  assert.ok(received.join() === sent.join(), 'The consumer received other values')
}

async function serveKafkajs(options) {
  const k = await start(options)
  await produceAndConsume(k.clientConfig('kafkajs'))
  await k.stop()
}

async function compressWithEachCodec() {
  const k = await start()
  const value = 'two books '.repeat(10_000)

  for (const codec of ['gzip', 'snappy', 'lz4', 'zstd']) {
    const topic = await k.topic({ configs: { 'compression.type': codec } })
    await k.produce(topic, [value])
    assert.deepEqual(await readValues(k, topic), [value])
  }
  await k.stop()
}

async function reopenDataDirectory() {
  // Windows ignores case, and reserves the names of its devices.
  const names = ['orders', 'Orders', 'aux.events', 'nul']
  const topics = Object.fromEntries(names.map((name) => [name, {}]))
  const dataDir = resolve('my data')

  const first = await start({ dataDir, topics })
  for (const name of names) await first.produce(name, [name])
  await assert.rejects(start({ dataDir }), { code: 'DATA_DIR_LOCKED' })
  await first.stop()

  const second = await start({ dataDir, topics: {} })
  for (const name of names) assert.deepEqual(await readValues(second, name), [name])
  await second.stop()

  // On Windows, this fails if a file is still open.
  await rm(dataDir, { recursive: true })
}

async function deleteSegments() {
  const topics = {
    deleted: {},
    expired: { configs: { 'retention.ms': '1' } },
    compacted: { configs: { 'cleanup.policy': 'compact' } },
  }
  const k = await start({ storage: 'disk', topics })
  const records = ['old', 'new'].map((value) => ({ key: 'a', value }))
  for (const name of Object.keys(topics)) await k.produce(name, records)

  await k.admin.deleteTopics(['deleted'])
  await k.admin.createTopics([{ name: 'deleted' }])
  await k.compact()
  await k.applyRetention()
  await k.broker(1).restart()

  assert.deepEqual(await readValues(k, 'deleted'), [])
  assert.deepEqual(await readValues(k, 'expired'), [])
  assert.deepEqual(await readValues(k, 'compacted'), ['new'])
  await k.stop()
}

async function copyFileThroughConnect() {
  const k = await start({ connect: { properties: { 'offset.flush.interval.ms': '100' } } })
  writeFileSync('in.txt', 'a\r\nb\n')

  const source = { 'connector.class': 'FileStreamSource', file: resolve('in.txt') }
  await k.connect.run({ name: 'in', topic: 'orders', ...source }, { timeoutMs })
  await readValues(k, 'orders', 2)

  const sink = { 'connector.class': 'FileStreamSink', file: resolve('out.txt') }
  await k.connect.run({ name: 'out', topics: 'orders', ...sink }, { timeoutMs })
  await k.until.lag('connect-out', 0, { timeoutMs })

  assert.match(readFileSync('out.txt', 'utf8'), /^a\r?\nb\r?\n$/)
  await k.stop()
}

async function runPluginInThread() {
  const k = await start({ connect: { properties: { 'plugin.path': '../greeter-plugin.mjs' } } })
  const config = { 'connector.class': 'example.Greeter', 'task.isolation': 'thread' }
  await k.connect.run({ name: 'greeter', topic: 'orders', ...config }, { timeoutMs })

  assert.match((await readValues(k, 'orders', 1))[0], /hello/)
  await k.stop()
}

async function countWithStreams() {
  const { KafkaStreams, StreamsBuilder } = await import('kafkette/streams')
  const k = await start({ topics: { orders: { records: [{ key: 'a', value: '1' }] }, counts: {} } })
  const builder = new StreamsBuilder()
  builder.stream('orders').groupByKey().count().toStream().mapValues(String).to('counts')

  const streams = new KafkaStreams(builder.build(), {
    applicationId: 'counter',
    bootstrapServers: k.bootstrapServers,
    commitIntervalMs: 10,
    stateDir: 'state',
  })
  await streams.start()

  assert.deepEqual(await readValues(k, 'counts', 1), ['1'])
  await streams.close()
  await k.stop()
}

async function startContainer() {
  const { KafkaContainer } = await import('kafkette/testcontainers')
  const container = await new KafkaContainer('confluentinc/cp-kafka:7.9.0')
    .withStartupTimeout(timeoutMs)
    .start()

  await produceAndConsume({ brokers: [`${container.getHost()}:${container.getMappedPort(9093)}`] })
  await container.stop()
}

const CHECKS = {
  'failover in memory': () => killLeader(),
  'broker processes': () => killLeader({ isolation: 'process' }),
  'kafkajs with TLS and SASL': () =>
    serveKafkajs({ security: { tls: true, users: { shop: 'secret' } } }),
  'kafkajs with data on disk': () => serveKafkajs({ storage: 'disk' }),
  compression: compressWithEachCodec,
  'a data directory': reopenDataDirectory,
  'retention, compaction and deletion': deleteSegments,
  'file connectors': copyFileThroughConnect,
  'a plugin in a thread': runPluginInThread,
  Streams: countWithStreams,
  KafkaContainer: startContainer,
}

try {
  await CHECKS[process.argv[2]]()
  console.log('passed')
} catch (error) {
  // Bun would also print the source lines of an uncaught error.
  console.error(error.code === 'UNSUPPORTED' ? `UNSUPPORTED: ${error.message}` : error)
  process.exit(1)
}
