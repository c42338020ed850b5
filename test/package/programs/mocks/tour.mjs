// Uses every component that opens a socket. Prints what the mock saw of that, and then the response
// that a user's connector got from SERVICE_URL. The mock is loaded last unless it was preloaded.
import assert from 'node:assert/strict'
import { startCluster } from 'kafkette'
import { defineConfig, sourceRecord, STRING_SCHEMA } from 'kafkette/connect'
import { KafkaStreams, StreamsBuilder } from 'kafkette/streams'
import { registrySerde } from 'kafkette/streams/registry'

const { seen } = await import('./install-mock.mjs')

const timeoutMs = 120_000
const mayCallService = Promise.withResolvers()

const quoteSource = {
  kind: 'source',
  className: 'example.Quotes',
  version: '1',
  config: defineConfig({}),
  create: () => ({ start() {}, taskConfigs: () => [{}] }),
  createTask() {
    const steps = [() => 'first', () => mayCallService.promise.then(fetchQuote)]
    let context
    return {
      start: (_, taskContext) => void (context = taskContext),
      async poll() {
        if (steps.length === 0) return context.sleep(100).then(() => [])

        const value = await steps.shift()()
        const position = { sourcePartition: {}, sourceOffset: {} }
        return [sourceRecord({ topic: 'quotes', value, valueSchema: STRING_SCHEMA, ...position })]
      },
      stop() {},
    }
  },
}

async function fetchQuote() {
  const response = await fetch(`${process.env.SERVICE_URL}/quote`)
  return response.text()
}

const k = await startCluster({
  isolation: 'process',
  startTimeoutMs: timeoutMs,
  topics: { quotes: {}, copies: {} },
  registry: true,
  connect: { workers: 2, plugins: [quoteSource] },
  ...(process.argv.includes('--tls') && { security: { tls: true } }),
})
await k.control()

const connector = {
  name: 'quotes',
  'connector.class': 'example.Quotes',
  'value.converter': 'io.confluent.connect.avro.AvroConverter',
}
await k.connect.run(connector, { timeoutMs })

const { 'bootstrap.servers': bootstrapServers, ...properties } = k.clientConfig('java')
const valueSerde = registrySerde({ properties: k.registry.clientProperties })
const builder = new StreamsBuilder()
builder.stream('quotes', { valueSerde }).mapValues(String).to('copies')
const streams = new KafkaStreams(builder.build(), {
  applicationId: 'copier',
  bootstrapServers: bootstrapServers.replace('127.0.0.1', 'localhost'),
  properties,
  stateDir: 'state',
})
await streams.start()

const [first] = await k.read('copies', { count: 1, timeoutMs })
assert.equal(first.value, 'first')
console.log(`own traffic: [${seen.splice(0).join()}]`)

mayCallService.resolve()
const [, quote] = await k.read('copies', { count: 2, timeoutMs })
console.log(`connector: ${quote.value} [${seen.join()}]`)

await streams.close()
await k.stop()
