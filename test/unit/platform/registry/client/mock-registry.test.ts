import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { registryConverterPlugins } from '../../../../../connectors/converters/converter-plugins.ts'
import { RegistryClient } from '../../../../../platform/registry/client/registry-client.ts'
import type { SchemaType } from '../../../../../platform/registry/formats/schema-format.ts'
import { Stores, Topology, TopologyTestDriver } from '../../../../../platform/streams/index.ts'
import { registrySerde } from '../../../../../platform/streams/registry/index.ts'

const newUrl = (): string => `mock://my test ${randomUUID()}`
const USE_LATEST = {
  'auto.register.schemas': 'false',
  'use.latest.version': 'true',
  'latest.compatibility.strict': 'false',
}
const ENUM = { type: 'enum', name: 'E', symbols: ['A'] }
const record = (a: unknown, b: unknown): object => ({
  type: 'record',
  name: 'R',
  fields: [
    { name: 'a', type: a },
    { name: 'b', type: b },
  ],
})
const object = (a: object, rest = {}): object => ({ type: 'object', properties: { a }, ...rest })
const proto3 = (fields: string): string =>
  `syntax = "proto3"; import "validate.proto"; message M { ${fields} }`

it('serves a test driver', async () => {
  const valueSerde = registrySerde({ url: newUrl(), schema: ENUM })
  const store = Stores.keyValue('store', { valueSerde })
  const topology = new Topology()
    .addSource('in', 'in')
    .addProcessor('p', () => ({ process() {} }), 'in')
  using driver = new TopologyTestDriver(topology.addStateStore(store, 'p'))
  await driver.prepareSerdes()
  driver.getStateStore(store).put('key', 'A')
  expect(driver.getStateStore(store).get('key')).toBe('A')
})

it('is shared by URL, assigns distinct IDs and resolves references', async () => {
  const url = newUrl()
  const [a, b, other] = [url, url, newUrl()].map((each) => new RegistryClient({ urls: [each] }))
  const schemas = ['"int"', JSON.stringify(ENUM), '"int"']
  const ids = await Promise.all(schemas.map((schema) => a!.register('a/b', { schema })))
  expect(ids).toEqual([ids[0], 3 - ids[0]!, ids[0]])
  const references = [{ name: 'E', subject: 'a/b', version: ids[1]! }]
  const id = await b!.register('c', { schema: '{"type":"E"}', references })
  expect((await a!.parse(await a!.schema(id))).name).toBe('E')
  await expect(other!.schema(id)).rejects.toMatchObject({ errorCode: 40403 })
  await expect(a!.register('d', { schema: '"E"' })).rejects.toThrow('Undefined type')
  expect(() => registrySerde({ url: `${url},mock://b` })).toThrow('cannot combine a mock:// URL')
})

it.each<[SchemaType, string | object, object]>([
  ['AVRO', record(ENUM, { type: 'E' }), { a: 'A', b: 'A' }],
  ['AVRO', record(['null', { ...ENUM, symbols: [] }], 'int'), { a: null, b: 1 }],
  ['JSON', object({ enum: ['x', 'x'] }, { required: ['a', 'a'] }), { a: 'x' }],
  ['JSON', object({ type: ['string', 'string'], allOf: [] }), { a: 'x' }],
  [
    'JSON',
    object({ $ref: '#/$defs/a' }, { definitions: { a: { type: 'integer' }, b: 5 } }),
    { a: 1 },
  ],
  ['JSON', object({ $ref: 'http://json-schema.org/draft-07/schema#' }), { a: { minimum: 1 } }],
  ['PROTOBUF', proto3('reserved 1; oneof o {} int32 a_b = 1; int32 aB = 2;'), { a_b: 1, aB: 2 }],
  ['PROTOBUF', proto3('enum e { X = 0; } enum f { X = 1; } e a = 1; f b = 2;'), { a: 'X', b: 'X' }],
  ['PROTOBUF', proto3('int32 __proto__ = 1;'), { ['__proto__']: 1 }],
  ['PROTOBUF', 'message M { optional group G = 1 { optional int32 a = 1; } }', { g: { a: 1 } }],
  ['PROTOBUF', 'edition = "2023"; message M { int32 a = 1; int32 b = 2; }', { a: 0 }],
])(
  'passes an unusual %s schema between a serde and a converter (%#)',
  async (schemaType, schema, value) => {
    const url = newUrl()
    const serde = registrySerde({ url, schemaType, schema })
    await serde.prepare?.({ topic: 't', isKey: false, isWriter: true })
    const plugin = registryConverterPlugins.find((it) =>
      it.className.toUpperCase().includes(schemaType),
    )!
    const [reader, writer] = [{}, USE_LATEST].map((settings) =>
      plugin.create(
        {
          'schema.registry.url': url,
          ...(schemaType === 'JSON' && { 'use.optional.for.nonrequired': 'true' }),
          ...settings,
        },
        'value',
        { warn: (text) => expect.fail(text) },
      ),
    )
    const data = await reader!.toConnectData('t', serde.serialize(value, 't'))
    const written = await writer!.fromConnectData('t', data.schema, data.value)
    expect(serde.deserialize(written!, 't')).toMatchObject(value)
  },
)
