import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import { LINKED_LIST, record } from '../../../unit/platform/registry/formats/avro/avro-samples.ts'

const SCHEMA = record(
  'shop.Order',
  ['id', { type: 'long', 'arg.properties': { iteration: { start: 100 } } }],
  ['price', { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 }],
  ['box', record('Box', ['n', 'int']), { default: { n: 1 } }],
  ['either', ['string', 'int'], { default: 'x' }],
)

let k: Cluster
beforeAll(async () => {
  k = await startCluster({
    topics: { avro: {}, lists: {}, json: {} },
    registry: true,
    connect: { workers: 1 },
  })
})
afterAll(() => k.stop())

async function generate(topic: string, schema: object, settings: Record<string, string>) {
  await k.connect.run({
    name: topic,
    'connector.class': 'DatagenConnector',
    'kafka.topic': topic,
    'schema.string': JSON.stringify(schema),
    'max.interval': 0,
    iterations: 20,
    ...settings,
  })
  return k.read(topic, { count: 20 })
}

describe('Datagen with a custom schema', () => {
  const avro = { 'value.converter': 'io.confluent.connect.avro.AvroConverter' }

  it('writes Avro', async () => {
    const records = await generate('avro', SCHEMA, avro)
    const price: unknown = expect.stringMatching(/^-?\d+\.\d\d$/)
    expect(records[19]?.decoded).toMatchObject({ id: 119, price })
  })

  it('registers one schema for a recursive record', async () => {
    await generate('lists', LINKED_LIST, avro)
    expect(await k.registry.request('GET', 'subjects/lists-value/versions')).toEqual([1])
  })

  it('writes JSON with schemas', async () => {
    const records = await generate('json', SCHEMA, {
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.schemas.enable': 'true',
    })
    expect(JSON.parse(String(records[0]?.value))).toMatchObject({
      schema: { name: 'shop.Order' },
      payload: { id: 100 },
    })
  })

  it('is rejected when the connector is created if its schema is invalid', async () => {
    const schema = record('R', ['a', { type: 'int', 'arg.properties': { options: [] } }])
    await expect(generate('invalid', schema, avro)).rejects.toThrow('Cannot generate R.a')
  })
})
