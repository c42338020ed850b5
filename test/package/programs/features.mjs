// Uses each component that the package loads lazily, from another file or from a dependency.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { faults, startCluster } from 'kafkette'
import { startConnector } from 'kafkette/connect/testing'
import { KafkaStreams, Serdes, StreamsBuilder } from 'kafkette/streams'

// Under Yarn Plug'n'Play, each thread and process spends a second of CPU time in Yarn's loader, and
// CI runs other suites at the same time. install.test.ts limits the number of imports instead.
const timeoutMs = 240_000

async function start(t, options) {
  const topics = { orders: { partitions: 1 } }
  const k = await startCluster({ topics, startTimeoutMs: timeoutMs, ...options })
  t.after(() => k.stop())
  return k
}

async function assertRoundTrip(k, topic = 'orders') {
  await k.produce(topic, ['two books'])
  assert.equal((await k.read(topic))[0].value, 'two books')
}

test('the control API', async (t) => {
  const k = await start(t)
  await assertRoundTrip(k)
  const response = await fetch(`${(await k.control()).url}/topics/orders/records`)
  assert.equal((await response.json())[0].value, 'two books')
})

test('broker processes with data on disk', async (t) => {
  const k = await start(t, { isolation: 'process' })
  assert.notEqual(k.broker(1).pid, process.pid)
  await assertRoundTrip(k)
  await k.broker(1).kill()
  await k.broker(1).restart()
  assert.equal((await k.read('orders')).length, 1)
})

test('generated certificates', async (t) => {
  const k = await start(t, { security: { tls: true } })
  assert.match(String(k.clientConfig('kafkajs').ssl.ca), /BEGIN CERTIFICATE/)
})

test('compression codecs', async (t) => {
  const k = await start(t)
  for (const codec of ['gzip', 'snappy', 'lz4', 'zstd']) {
    await assertRoundTrip(k, await k.topic({ configs: { 'compression.type': codec } }))
  }
})

test('faults and checks', async (t) => {
  const k = await start(t, { topics: { orders: {}, copies: {} } })
  assert.equal(faults.lostResponse().disconnect, true)
  await k.produce('orders', [{ key: 'a', value: 'two books' }])
  await assert.rejects(k.check.exactlyOnce({ from: 'orders', into: 'copies' }), {
    code: 'CHECK_FAILED',
  })
})

test('plugins, inline and in threads', async (t) => {
  const k = await start(t, {
    topics: { inline: {}, thread: {} },
    connect: { properties: { 'plugin.path': 'greeter-plugin.mjs' } },
  })
  for (const name of ['inline', 'thread']) {
    const config = { 'connector.class': 'example.Greeter', 'task.isolation': name }
    await k.connect.run({ name, topic: name, ...config }, { timeoutMs })
    assert.match((await k.read(name, { count: 1 }))[0].value, /hello/)
  }
})

test('Streams with LMDB and MessagePack', async (t) => {
  const k = await start(t, { topics: { orders: {}, counts: {} } })
  const builder = new StreamsBuilder()
  builder
    .stream('orders')
    .groupByKey()
    .count({ materialized: { valueSerde: Serdes.msgpack() } })
    .toStream()
    .mapValues(String)
    .to('counts')
  const streams = new KafkaStreams(builder.build(), {
    applicationId: 'counter',
    bootstrapServers: k.bootstrapServers,
    commitIntervalMs: 10,
    stateDir: 'state',
  })
  await streams.start()
  await k.produce('orders', [{ key: 'a', value: 'two books' }])
  const [count] = await k.read('counts', { count: 1 })
  await streams.close()
  assert.equal(count.value, '1')
})

test('the connector test harness', async () => {
  const sink = await startConnector({
    config: { 'connector.class': 'FileStreamSink', topics: 'orders', file: 'out.txt' },
  })
  sink.send({ value: 'two books' })
  await sink.processed()
  await sink.stop()
  assert.equal(readFileSync('out.txt', 'utf8'), 'two books\n')
})
