// The records of `k.read` decode both wire formats, have types, and print their decoded form.
import { inspect } from 'node:util'
import { describe, expect, expectTypeOf, it, onTestFinished, vi } from 'vitest'
import type { Cluster, ReadRecord, RecordToProduce } from '../../../../fixture/index.ts'
import { testCluster } from '../../../support/fixture/fixture-clients.ts'

interface Order {
  readonly id: number
}

const AVRO = { schema: { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'int' }] } }
const PROTOBUF = {
  schemaType: 'PROTOBUF',
  schema: 'syntax = "proto3"; message Other { string a = 1; } message Order { int32 id = 1; }',
} as const
/** In Avro, the ID 100 is the bytes c8 01, which are not UTF-8. */
const ORDER = { id: 100 }

function clusterWithSchemas(): Promise<Cluster> {
  const subjects = { avro: AVRO, protobuf: PROTOBUF, 'orders-key': { schema: '"string"' } }
  return testCluster({ topics: { orders: {} }, registry: { subjects } })
}

/** The header that Confluent's serializers write: a one byte, the GUID and any message indexes. */
async function headerOf(k: Cluster, subject: string, indexes = ''): Promise<Buffer> {
  const version = await k.registry.request('GET', `/subjects/${subject}/versions/1`)
  return Buffer.from(`01${(version as { guid: string }).guid.replaceAll('-', '')}${indexes}`, 'hex')
}

async function avroInHeader(k: Cluster): Promise<RecordToProduce> {
  const headers = { __value_schema_id: await headerOf(k, 'avro') }
  return { value: Buffer.from('c801', 'hex'), headers }
}

describe('a schema GUID in a header', () => {
  it('decodes keys and values, and takes precedence over what looks like a prefix', async () => {
    const k = await clusterWithSchemas()
    const avro = await headerOf(k, 'avro')
    await k.produce('orders', [
      await avroInHeader(k),
      { value: Buffer.from([0]), headers: { __value_schema_id: [Buffer.from('old'), avro] } },
      {
        key: Buffer.from('\u0002a'),
        value: Buffer.from('0864', 'hex'),
        headers: {
          __key_schema_id: await headerOf(k, 'orders-key'),
          __value_schema_id: await headerOf(k, 'protobuf', '0202'),
        },
      },
      { value: null, headers: { __value_schema_id: avro } },
    ])

    const read = await k.read('orders')
    expect(read.map(({ decoded }) => decoded)).toEqual([ORDER, { id: 0 }, ORDER, null])
    expect(read[2]?.decodedKey).toBe('a')
  })

  it('is named if the registry does not know it', async () => {
    const k = await clusterWithSchemas()
    const headers = { __value_schema_id: Buffer.alloc(17, 1) }
    await k.produce('orders', [{ value: 'a', headers }])

    const [record] = await k.read('orders')
    expect(() => record?.decoded).toThrow('Schema 01010101-0101-0101-0101-010101010101 not found')
  })
})

it('takes the types of the value and the key', async () => {
  const k = await clusterWithSchemas()
  await k.produce('orders', [{ value: ORDER }])

  const typed = await k.read<Order, string>('orders', { until: ({ json }) => json.id === 100 })
  const untyped: readonly ReadRecord[] = typed

  expect(untyped).toHaveLength(1)
  expectTypeOf(typed[0]!).toHaveProperty('decoded').toEqualTypeOf<Order>()
  expectTypeOf(typed[0]!).toHaveProperty('decodedKey').toEqualTypeOf<string>()
  expectTypeOf(await k.read('orders')).toEqualTypeOf<readonly ReadRecord[]>()
})

it('prints a record with its decoded parts, and warns only about binary data without a schema', async () => {
  const k = await clusterWithSchemas()
  const schemas = { keySchema: 'latest', valueSchema: AVRO } as const
  await k.produce('orders', [{ key: 'a', value: ORDER }], schemas)
  await k.produce('orders', [await avroInHeader(k), { value: Buffer.from([0xff]) }])
  const [prefixed, inHeader, binary] = await k.read('orders')
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined)
  onTestFinished(() => warn.mockRestore())

  expect(inspect(prefixed)).toMatch(/decodedKey: 'a',\s+decoded: \{ id: 100 \}/)
  expect(inspect(inHeader)).toContain('decoded: { id: 100 }')
  expect(inspect(binary)).not.toMatch(/decoded|Getter/)
  // A runner's diff reads every enumerable property.
  JSON.stringify([prefixed, inHeader])
  expect(warn).not.toHaveBeenCalled()

  JSON.stringify(binary)
  expect(warn).toHaveBeenCalledOnce()
})
