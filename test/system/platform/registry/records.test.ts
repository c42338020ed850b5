import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import { send } from '../../../support/fixture/registry-requests.ts'

const BIG = 2n ** 63n - 1n
const SCHEMAS = {
  AVRO: { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] },
  JSON: { type: 'object', properties: { id: { type: 'integer' } } },
  PROTOBUF: 'syntax = "proto3"; message Order { int64 id = 1; } message Note { string text = 1; }',
} as const
let k: Cluster

beforeAll(async () => {
  k = await startCluster({ registry: true, topics: { orders: {} } })
})
beforeEach(() => k.reset())
afterAll(() => k.stop())

it.each(['AVRO', 'JSON', 'PROTOBUF'] as const)('produces and reads %s', async (schemaType) => {
  const valueSchema = { schemaType, schema: SCHEMAS[schemaType] }
  const records = [{ key: 7, value: { id: BIG } }, { value: null }]
  await k.produce('orders', records, { keySchema: { schema: '"int"' }, valueSchema })
  const invalid = k.produce('orders', [{ value: { id: 1 } }, { value: { id: [] } }], {
    valueSchema,
  })
  await expect(invalid).rejects.toThrow(/value of record 1 for "orders" does not match.*id/)
  const read = await k.read('orders')
  expect(read.map(({ decodedKey, decoded }) => [decodedKey, decoded])).toEqual([
    [7, { id: BIG }],
    [null, null],
  ])
  expect(await k.registry.request('GET', '/subjects')).toEqual(['orders-key', 'orders-value'])
})

it('selects a version, an ID, another subject or a message, in call order', async () => {
  const first = await k.registry.register('orders-value', { schema: '"string"' })
  const second = await k.registry.register('orders-value', { schema: ['null', 'string'] })
  const notes = await k.registry.register('notes', {
    schemaType: 'PROTOBUF',
    schema: SCHEMAS.PROTOBUF,
  })
  await Promise.all([
    k.produce('orders', ['a'], { valueSchema: 'latest' }),
    k.produce('orders', ['b'], { valueSchema: { version: 1 } }),
    k.produce('orders', ['c'], { valueSchema: { id: first } }),
    k.produce('orders', [{ value: { text: 'd' } }], {
      valueSchema: { subject: 'notes', message: 'Note' },
    }),
  ])
  const read = await k.read('orders', { until: ({ decoded }) => typeof decoded === 'object' })
  expect(read.map(({ bytes, decoded }) => [bytes!.readInt32BE(1), decoded])).toEqual([
    [second, 'a'],
    [first, 'b'],
    [first, 'c'],
    [notes, { text: 'd' }],
  ])
})

it('reads other data as before, and explains why it has no decoded value', async () => {
  await k.produce('orders', ['text', { value: Buffer.of(0, 0, 1, 0, 0) }])
  const [text, unknown] = await k.read('orders')
  expect(text!.value).toBe('text')
  expect(() => text!.decoded).toThrow(/orders-0 at offset 0 .*Unknown magic byte/)
  expect(() => unknown!.decoded).toThrow('Schema 65536 not found')
})

it.each([
  ['latest', "Subject 'orders-value' not found"],
  [SCHEMAS.AVRO, 'must be "latest", { schema }'],
  [{ subject: '', schema: '"string"' }, 'must not be empty'],
  [{ id: 1, version: 1 }, 'cannot be combined'],
  [{ schemaType: 'JSON' }, 'Expected { schema }'],
])('rejects the schema %j', async (valueSchema, message) => {
  await expect(k.produce('orders', ['a'], { valueSchema: valueSchema as never })).rejects.toThrow(
    message,
  )
})

it('keeps int64 exact through the control API', async () => {
  const { url } = await k.control()
  await k.registry.register('orders-value', { schema: SCHEMAS.AVRO })
  const body = `{"records":[{"value":{"id":${BIG}}}],"valueSchema":{}}`
  await send(url, 'POST /topics/orders/records', body, { 'content-type': 'application/json' })
  expect((await send(url, 'GET /topics/orders/records?decode=true')).text).toContain(
    `"decoded":{"id":${BIG}}`,
  )
})
