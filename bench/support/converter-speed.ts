import assert from 'node:assert/strict'
import { Bench } from 'tinybench'
import { jsonConverterPlugin } from '../../connect/converters/json-converter.ts'
import * as data from '../../connect/plugin-api.ts'
import { registryConverterPlugins } from '../../connectors/converters/converter-plugins.ts'
import { startCluster } from '../../fixture/index.ts'
import { median, rounded, type NamedFigures } from './figures.ts'

const ROUNDS = 9
const ROUND_MS = 150
/** Records per timed call, so that the clock's cost does not count. */
const RECORDS = 100

const SCHEMA = data.structSchema(
  {
    id: data.INT64_SCHEMA,
    customer: data.STRING_SCHEMA,
    email: data.optionalSchema('STRING'),
    quantity: data.INT32_SCHEMA,
    weight: data.FLOAT64_SCHEMA,
    paid: data.BOOLEAN_SCHEMA,
    total: data.decimalSchema(2),
    created: data.timestampSchema(),
    note: data.optionalSchema('STRING'),
    tags: new data.Schema('ARRAY', { valueSchema: data.STRING_SCHEMA }),
  },
  { name: 'Order' },
)

function order(index: number): data.Struct {
  return new data.Struct(SCHEMA)
    .put('id', 9_000_000_000 + index)
    .put('customer', `customer-${index}`)
    .put('email', `customer-${index}@example.com`)
    .put('quantity', index)
    .put('weight', index / 8)
    .put('paid', index % 2 === 0)
    .put('total', new data.Decimal(BigInt(1999 + index), 2))
    .put('created', new data.Instant(1_700_000_000_000 + index))
    .put('tags', ['gift', 'express'])
}

/** Returns thousands of records per second, as medians of rounds in which the converters take turns. */
export async function compareConverters(): Promise<Record<string, NamedFigures>> {
  await using k = await startCluster({ registry: true, keepAlive: true })
  const [avro] = registryConverterPlugins
  const converters = {
    AvroConverter: avro!.create(k.registry.clientProperties, 'value', { warn: console.warn }),
    JsonConverter: jsonConverterPlugin.create({}, 'value'),
    'JsonConverter, schemas.enable=false': jsonConverterPlugin.create(
      { 'schemas.enable': 'false' },
      'value',
    ),
  }
  const values = Array.from({ length: RECORDS }, (_, index) => order(index))
  const tasks = new Map<string, () => void>()
  for (const [name, converter] of Object.entries(converters)) {
    const written: (Buffer | null)[] = []
    for (const value of values)
      written.push(await converter.fromConnectData('orders', SCHEMA, value))
    assert.notEqual((await converter.toConnectData('orders', written[0]!)).value, null)
    tasks.set(`${name}/write`, () => {
      for (const value of values)
        assert(converter.fromConnectData('orders', SCHEMA, value) instanceof Buffer)
    })
    tasks.set(`${name}/read`, () => {
      for (const bytes of written) assert('value' in converter.toConnectData('orders', bytes))
    })
  }
  const rates = new Map([...tasks.keys()].map((name) => [name, [] as number[]]))
  for (let round = 0; round < ROUNDS; round += 1) {
    const bench = new Bench({ time: ROUND_MS, warmupTime: ROUND_MS, throws: true })
    for (const [name, task] of tasks) bench.add(name, task)
    for (const { name, result } of await bench.run()) {
      if (result.state === 'completed') rates.get(name)?.push(RECORDS / result.latency.mean)
    }
  }
  const rateOf = (name: string): number => rounded(median(rates.get(name) ?? []))
  return Object.fromEntries(
    Object.keys(converters).map((name) => [
      name,
      { 'written, 1,000/s': rateOf(`${name}/write`), 'read, 1,000/s': rateOf(`${name}/read`) },
    ]),
  )
}
