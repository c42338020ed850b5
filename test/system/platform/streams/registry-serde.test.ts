import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import { schemaPrefix } from '../../../../platform/registry/client/wire-format.ts'
import {
  KafkaStreams,
  SerdeNotReady,
  Stores,
  Topology,
  TopologyTestDriver,
  type Serde,
} from '../../../../platform/streams/index.ts'
import { registrySerde } from '../../../../platform/streams/registry/index.ts'
import { eventually } from '../../../support/eventually.ts'
import { stateDirectory } from '../../../support/streams/store-harness.ts'

const SCHEMAS = {
  AVRO: { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] },
  JSON: { type: 'object', properties: { id: { type: 'integer' } } },
  PROTOBUF: 'syntax = "proto3"; message Note { string text = 1; } message Order { int64 id = 1; }',
} as const
const WRITER = { topic: 'orders', isKey: false, isWriter: true }
const READER = { ...WRITER, isWriter: false }
/** The Avro encoding of an order with ID 1. */
const order = (schemaId: number): Buffer => Buffer.concat([schemaPrefix(schemaId), Buffer.of(2)])
let k: Cluster

beforeAll(async () => {
  k = await startCluster({ registry: true, topics: { orders: {} } })
})
beforeEach(() => k.reset())
afterAll(() => k.stop())

/** Deserializes bytes whose schema is not loaded, and returns the lookup that this starts. */
function lookUp(serde: Serde<unknown>, bytes: Buffer): Promise<unknown> {
  try {
    serde.deserialize(bytes, 'orders')
  } catch (error) {
    if (error instanceof SerdeNotReady) return error.ready
    throw error
  }
  throw new Error('The schema was already loaded')
}

it.each(['AVRO', 'JSON', 'PROTOBUF'] as const)('writes and reads %s', async (schemaType) => {
  const schema = { schemaType, schema: SCHEMAS[schemaType] }
  const message = schemaType === 'PROTOBUF' ? 'Order' : undefined
  const serde = registrySerde({ url: k.registry.url, ...schema, message })
  await serde.prepare?.(WRITER)
  await k.produce('orders', [{ value: serde.serialize({ id: 5 }, 'orders') }])
  expect(await k.read('orders')).toMatchObject([{ decoded: { id: 5 } }])
  expect(await k.registry.request('GET', '/subjects')).toEqual(['orders-value'])
  expect(() => serde.serialize({ id: [] }, 'orders')).toThrow(/id/)

  const reader = registrySerde({ properties: k.registry.clientProperties })
  await reader.prepare?.(READER)
  expect(reader.deserialize(serde.serialize({ id: 6 }, 'orders'), 'orders')).toEqual({ id: 6 })
})

it('reads store values of an old, soft-deleted version without waiting', async () => {
  const subject = 'test-store-changelog-value'
  const oldId = await k.registry.register(subject, { schema: SCHEMAS.AVRO })
  await k.registry.request('DELETE', `/subjects/${subject}/versions/1`)
  const fields = [...SCHEMAS.AVRO.fields, { name: 'note', type: 'string', default: '' }]
  const valueSerde = registrySerde({ url: k.registry.url, schema: { ...SCHEMAS.AVRO, fields } })
  const store = Stores.keyValue('store', { valueSerde })
  const topology = new Topology()
    .addSource('in', 'orders')
    .addProcessor('noop', () => ({ process() {} }), 'in')
    .addStateStore(store, 'noop')
  using driver = new TopologyTestDriver(topology)
  const api = driver.getStateStore(store)
  expect(() => api.put('a', { id: 1, note: 'n' })).toThrow(/await driver.prepareSerdes\(\)/)
  await driver.prepareSerdes()
  api.put('a', { id: 1, note: 'n' })
  expect(api.get('a')).toEqual({ id: 1, note: 'n' })
  expect(valueSerde.deserialize(order(oldId), 'test-store-changelog')).toEqual({ id: 1 })
})

it('writes with a registered or the latest schema, and explains a missing one', async () => {
  const { url } = k.registry
  const strict = registrySerde({
    url,
    schema: SCHEMAS.AVRO,
    autoRegister: false,
    subject: 'shared',
  })
  const latest = registrySerde({ url, subject: () => 'shared' })
  await expect(strict.prepare?.(WRITER)).rejects.toThrow(/find the schema under subject "shared"/)
  await expect(latest.prepare?.(WRITER)).rejects.toThrow(/a serde without a "schema"/)
  const id = await k.registry.register('shared', { schema: SCHEMAS.AVRO })
  for (const serde of [strict, latest]) {
    await serde.prepare?.(WRITER)
    expect(serde.serialize({ id: 1 }, 'orders')).toEqual(order(id))
  }
})

it('reports an unknown ID once, and finds it after it has been assigned', async () => {
  const serde = registrySerde({ url: k.registry.url, parse: (value) => [value] })
  const nextId = (await k.registry.register('other', { schema: '"boolean"' })) + 1
  for (const id of [nextId, -1, 0]) {
    await lookUp(serde, order(id))
    expect(() => serde.deserialize(order(id), 'orders')).toThrow(`no schema with ID ${id}`)
  }
  await k.registry.register('orders-value', { schema: { ...SCHEMAS.AVRO, name: 'Later' } })
  await lookUp(serde, order(nextId))
  expect(serde.deserialize(order(nextId), 'orders')).toEqual([{ id: 1 }])
  expect(() => serde.deserialize(Buffer.from('plain'), 'orders')).toThrow(/magic byte/)
})

it('retries while the registry is unavailable, and never blames the record', async () => {
  const id = await k.registry.register('orders-value', { schema: SCHEMAS.AVRO })
  const serde = registrySerde({ url: k.registry.url, maxRetries: 1, retryBackoffMs: 1 })
  using _down = k.registry.fault({ error: 503, times: 3 })
  await expect(lookUp(serde, order(id))).rejects.toMatchObject({ code: 'SCHEMA_REGISTRY' })
  await lookUp(serde, order(id))
  expect(serde.deserialize(order(id), 'orders')).toEqual({ id: 1 })
})

it('lets a handler skip an unknown ID, but not a record whose lookup failed', async () => {
  const seen: unknown[] = []
  const topology = new Topology()
    .addSource('in', 'orders', {
      valueSerde: registrySerde({ url: k.registry.url, maxRetries: 0 }),
    })
    .addProcessor('collect', () => ({ process: ({ value }) => void seen.push(value) }), 'in')
  await using streams = new KafkaStreams(topology, {
    applicationId: 'registry-app',
    bootstrapServers: k.bootstrapServers,
    stateDir: stateDirectory(),
    deserializationExceptionHandler: () => 'continue',
    logger: { warn() {}, error() {} },
  })
  streams.on('skipped', ({ message }) => seen.push(message))
  await streams.start()
  const id = await k.registry.register('orders-value', { schema: SCHEMAS.AVRO })
  await k.produce('orders', [{ value: order(9999) }, { value: order(id) }])
  await eventually(() => expect(seen).toHaveLength(2))
  expect(seen).toEqual([expect.stringMatching(/orders-0 at offset 0.*ID 9999/), { id: 1 }])

  using _down = k.registry.fault({ error: 503 })
  await k.produce('orders', [{ value: order(9998) }])
  await expect(streams.closed).rejects.toThrow(/orders-0 at offset 2.*fetch schema 9998/)
})

it.each<[object, RegExp]>([
  [{ url: undefined }, /either the option "url"/],
  [{ url: 'localhost' }, /must list URLs/],
  [{ shema: '"int"' }, /Unknown option "shema"/],
  [{ autoRegister: 'no' }, /"autoRegister" must be of type boolean/],
  [{ schemaType: 'JSON' }, /"schemaType" requires the option "schema"/],
  [{ schema: '"int"', schemaType: 'avro' }, /must be "AVRO", "JSON" or "PROTOBUF"/],
  [{ schema: '"int"', message: 'Order' }, /requires the schemaType "PROTOBUF"/],
  [{ properties: { 'auto.register.schemas': 'false' } }, /not a connection setting/],
])('rejects the options %j', (options, message) => {
  expect(() => registrySerde({ url: k.registry.url, ...options })).toThrow(message)
})
