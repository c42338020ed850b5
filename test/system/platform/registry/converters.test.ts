import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import {
  Decimal,
  decimalSchema,
  Instant,
  INT64_SCHEMA,
  Struct,
  structSchema,
  timestampSchema,
} from '../../../../connect/plugin-api.ts'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import { failureOf } from '../../../support/fixture/connector-runs.ts'
import {
  converter,
  ConverterPipeline,
  FORMATS,
  plain,
} from '../../../support/fixture/converter-pipeline.ts'

const SCHEMA = structSchema({ id: INT64_SCHEMA }, { name: 'shop.Order', version: 5 })
const ORDER = new Struct(SCHEMA, { id: 7 })
const ID = { name: 'id', type: 'long' }
const NOTE = { name: 'note', type: 'string', default: 'none' }
const MANUAL = { 'auto.register.schemas': false }

const pipeline = new ConverterPipeline()
let k: Cluster

const write = (settings = {}) => pipeline.write(k, 'orders', ORDER, converter('Avro', settings))
const subjects = () => k.registry.request('GET', '/subjects')
const register = (...fields: object[]) =>
  k.registry.register('orders-value', { schema: { type: 'record', name: 'shop.Order', fields } })
const idOf = (bytes: Buffer) => bytes.readInt32BE(1)

// The cluster is secured, so every test also checks the default login and CA certificate.
beforeAll(async () => {
  k = await startCluster({
    topics: { orders: {}, other: {}, dlq: {} },
    security: { tls: true, users: { alice: 'secret' } },
    registry: true,
    connect: { plugins: pipeline.plugins },
  })
})
beforeEach(() => k.reset())
afterAll(() => k.stop())

describe.each(FORMATS)('the %s converter', (format) => {
  it('keeps int64 and decimal values exact', async () => {
    const schema = structSchema({ max: INT64_SCHEMA, min: INT64_SCHEMA, total: decimalSchema(4) })
    const total = Decimal.parse('-123456789012345678901234567890.0010')
    const values = { max: 2n ** 63n - 1n, min: -(2n ** 53n) - 1n, total }
    await pipeline.write(k, 'orders', new Struct(schema, values), converter(format))
    expect((await pipeline.read(k, 'orders', converter(format))).map(plain)).toEqual([values])
    expect(k.registry.url).toMatch(/^https:/)
  })

  it('applies each subject name strategy', async () => {
    for (const name of ['TopicName', 'RecordName', 'TopicRecordName']) {
      const strategy = `io.confluent.kafka.serializers.subject.${name}Strategy`
      const settings = converter(format, { 'value.subject.name.strategy': strategy })
      await pipeline.write(k, 'orders', ORDER, settings)
    }
    expect(await subjects()).toEqual(['orders-shop.Order', 'orders-value', 'shop.Order'])
  })
})

describe('schema selection', () => {
  it('requires a registered schema with auto.register.schemas=false', async () => {
    const name = await pipeline.startSource(k, 'orders', ORDER, converter('Avro', MANUAL))
    expect(await failureOf(k, name)).toMatch(/find the schema in subject orders-value.*40401/)
    expect(await subjects()).toEqual([])
    const registered = await write()
    expect(await write(MANUAL)).toEqual(registered)
  })

  it('writes with the latest version, or with the schema of use.schema.id', async () => {
    const ids = [await register(ID), await register(ID, NOTE)]
    const written = [
      await write({ ...MANUAL, 'use.schema.id': ids[0] }),
      await write({ ...MANUAL, 'use.latest.version': true }),
    ]
    expect(written.map(idOf)).toEqual(ids)
    const values = (await pipeline.read(k, 'orders', converter('Avro'), 2)) as Struct[]
    expect(values.map(plain)).toEqual([{ id: 7 }, { id: 7, note: 'none' }])
    expect(values.map(({ schema }) => schema.version)).toEqual([1, 2])
    expect(await k.registry.request('GET', '/subjects/orders-value/versions')).toEqual([1, 2])
  })

  it('rejects a latest version that cannot read the record', async () => {
    await register({ ...ID, type: 'string' })
    const settings = converter('Avro', { ...MANUAL, 'use.latest.version': true })
    const name = await pipeline.startSource(k, 'orders', ORDER, settings)
    expect(await failureOf(k, name)).toContain('Set latest.compatibility.strict=false')
  })

  it('finds an equivalent schema only with normalize.schemas=true', async () => {
    const written = await write({ 'normalize.schemas': true })
    // The subject has only the normalized text, which differs from the generated one.
    const name = await pipeline.startSource(k, 'orders', ORDER, converter('Avro', MANUAL))
    expect(await failureOf(k, name)).toContain('40403')
    expect(await write({ ...MANUAL, 'normalize.schemas': true })).toEqual(written)
  })

  it('registers built-in Protobuf imports only with skip.known.types=false', async () => {
    const schema = structSchema({ at: timestampSchema(), total: decimalSchema(2) })
    const values = { at: new Instant(1500), total: Decimal.parse('1.50') }
    const write = (topic: string, settings: object) =>
      pipeline.write(k, topic, new Struct(schema, values), converter('Protobuf', { ...settings }))
    await write('other', {})
    expect(await subjects()).toEqual(['other-value'])
    // Another client has registered a copy that is incompatible with the built-in file.
    await k.registry.register('google/protobuf/descriptor.proto', {
      schemaType: 'PROTOBUF',
      schema: 'package google.protobuf; message FeatureSet {}',
    })
    const registered = await write('orders', { 'skip.known.types': false })
    expect(await write('orders', { 'skip.known.types': false, ...MANUAL })).toEqual(registered)
    const references = (...names: string[]) => ({
      references: names.map((name) => ({ name, subject: name, version: 1 })),
    })
    expect(await k.registry.request('GET', '/subjects/orders-value/versions/1')).toMatchObject(
      references(
        'confluent/meta.proto',
        'confluent/type/decimal.proto',
        'google/protobuf/timestamp.proto',
      ),
    )
    expect(
      await k.registry.request('GET', '/subjects/confluent%2Fmeta.proto/versions/1'),
    ).toMatchObject(references('google/protobuf/descriptor.proto'))
    const read = await pipeline.read(k, 'orders', converter('Protobuf'), 2)
    expect(read.map(plain)).toEqual([values, values])
  })
})

describe.each([
  ['a bad magic byte', Buffer.from('{"id":7}'), /magic byte/i],
  ['an unknown ID', Buffer.of(0, 0, 0, 0x27, 0x0f, 14), /schema 9999.*40403/],
])('%s', (_, value, message) => {
  beforeEach(async () => {
    await k.produce('orders', [{ value }])
  })

  it('fails the task by default', async () => {
    const names = await Promise.all(
      FORMATS.map((format) => pipeline.startSink(k, 'orders', converter(format))),
    )
    for (const name of names) expect(await failureOf(k, name)).toMatch(message)
  })

  it('goes to the dead letter queue with errors.tolerance=all', async () => {
    await write()
    const values = await pipeline.read(k, 'orders', {
      ...converter('Avro'),
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'dlq',
      'errors.deadletterqueue.context.headers.enable': true,
    })
    expect(values.map(plain)).toEqual([{ id: 7 }])
    const [letter] = await k.read('dlq', { count: 1 })
    expect(letter!.bytes).toEqual(value)
    expect(letter!.headers).toMatchObject({
      '__connect.errors.stage': 'VALUE_CONVERTER',
      '__connect.errors.exception.message': expect.stringMatching(message),
    })
  })
})

describe('a registry fault', () => {
  it('is retried by the converter', async () => {
    const settings = { 'retries.wait.ms': 1 }
    const lost = k.registry.fault({ method: 'POST', disconnect: true, applied: true })
    const unavailable = k.registry.fault({ path: '/schemas/ids', error: 503, times: 3 })
    await write(settings)
    const values = await pipeline.read(k, 'orders', converter('Avro', settings))
    expect([values.map(plain), lost.hits, unavailable.hits]).toEqual([[{ id: 7 }], 1, 3])
    expect(await k.registry.request('GET', '/subjects/orders-value/versions')).toEqual([1])
  })

  it('fails the task after max.retries, unless errors.retry.timeout outlasts it', async () => {
    const settings = converter('Avro', { 'max.retries': 1, 'retries.wait.ms': 1 })
    const fault = k.registry.fault({ error: 50001, times: 5 })
    const name = await pipeline.startSource(k, 'orders', ORDER, settings)
    expect([await failureOf(k, name), fault.hits]).toEqual([expect.stringContaining('50001'), 2])
    const retries = { 'errors.retry.timeout': 30_000, 'errors.retry.delay.max.ms': 1 }
    await pipeline.write(k, 'orders', ORDER, { ...settings, ...retries })
    expect([(await k.read('orders'))[0]!.decoded, fault.hits]).toEqual([{ id: 7 }, 5])
  })
})
