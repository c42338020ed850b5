// Real clients use the registry, and exchange records with the converters in running tasks.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { Agent } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { Decimal, Instant, type Struct } from '../../../connect/plugin-api.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import {
  converter,
  ConverterPipeline,
  FORMATS,
  plain,
  type Format,
} from '../../support/fixture/converter-pipeline.ts'
import { avro } from '../../support/fixture/registry-requests.ts'
import {
  confluentClient,
  connectConfluent,
  deserializeWith,
  protobufSerializer,
} from './confluent-client.ts'
import { connectKafkajs, kafkajsClient } from './kafkajs-client.ts'
import { installNpmClients } from './npm-clients.ts'
import { COMMON, connectOrder, CREATED_MS, ID, paymentOf, TOTAL } from './orders.ts'
import { hasPythonClient, PythonClient } from './python-client.ts'

const TOPIC = 'orders'
const [V1, V2, INCOMPATIBLE] = [avro('a'), avro('a', 'b?'), avro('c')].map((schema) => ({ schema }))
/** With these settings, enums stay enums and null stays null. */
const SETTINGS = {
  Avro: { 'enhanced.avro.schema.support': true },
  JsonSchema: {},
  Protobuf: { 'optional.for.nullables': true },
}

const hasPython = hasPythonClient()
const python = new PythonClient()
const pipeline = new ConverterPipeline()
let k: Cluster

beforeAll(async () => {
  await installNpmClients()
  const connect = { plugins: pipeline.plugins }
  k = await startCluster({ topics: { [TOPIC]: {} }, registry: true, connect })
})
beforeEach(() => k.reset())
afterAll(() => Promise.all([k.stop(), python[Symbol.asyncDispose]()]))

/** Produces a serialized value, and returns what a sink task receives. */
async function consume(cluster: Cluster, format: Format, value: Buffer): Promise<Struct> {
  await cluster.produce(TOPIC, [{ value }])
  const [received] = await pipeline.read(cluster, TOPIC, converter(format, SETTINGS[format]))
  return received as Struct
}

function expectedInSink(format: Format, id: number | bigint, hasTotal: boolean): object {
  return {
    ...COMMON,
    id,
    stock: new Map([['north', 3]]),
    coupon: null,
    [format === 'Protobuf' ? 'payment_0' : 'payment']: paymentOf(format),
    status: 'SHIPPED',
    created: new Instant(CREATED_MS),
    ...(hasTotal && { total: Decimal.parse(TOTAL) }),
  }
}

describe.each([
  ['@confluentinc/schemaregistry', confluentClient],
  ['@kafkajs/confluent-schema-registry', kafkajsClient],
  ['confluent-kafka for Python', python],
])('%s', (_, client) => {
  describe.skipIf(client === python && !hasPython).each(FORMATS)('with %s', (format) => {
    const id = format === 'JsonSchema' && client !== python ? Number.MAX_SAFE_INTEGER : ID
    const order = client.orders[format]
    const hasTotal = 'total' in order
    const inSink = expectedInSink(format, id, hasTotal)
    const serializer = () => client.serializer(k.registry.url, format, TOPIC)
    const deserialize = (bytes: Buffer, { registry } = k) =>
      client.deserialize(registry.url, format, TOPIC, bytes)

    it('writes a record with references that a sink task reads', async () => {
      const serialize = await serializer()
      expect(plain(await consume(k, format, await serialize()))).toEqual(inSink)
      const registered = await k.registry.request('GET', `/subjects/${TOPIC}-value/versions/1`)
      expect(registered).toHaveProperty('references.0.name', expect.stringMatching(/address/i))
    })

    it('reads a record whose schema a source task registers', async () => {
      const needsImports = client === kafkajsClient && format === 'Protobuf'
      const settings = { ...SETTINGS[format], ...(needsImports && { 'skip.known.types': false }) }
      const value = connectOrder(format, id, hasTotal)
      const bytes = await pipeline.write(k, TOPIC, value, converter(format, settings))
      // As in Confluent's converter, a Connect map becomes a repeated message.
      const stock = format === 'Protobuf' && { stock: [{ key: 'north', value: 3 }] }
      expect(await deserialize(bytes)).toEqual({ ...order, ...stock })
    })

    it("reads a record that a source task writes with the client's schema", async () => {
      const own = await (await serializer())()
      const settings = converter(format, {
        ...SETTINGS[format],
        'auto.register.schemas': false,
        'use.latest.version': true,
        'latest.compatibility.strict': false,
      })
      const bytes = await pipeline.write(k, TOPIC, connectOrder(format, id, hasTotal), settings)
      expect(bytes.readInt32BE(1)).toBe(own.readInt32BE(1))
      expect(await deserialize(bytes)).toEqual(order)
    })

    it('keeps working with its cached ID on a fork and after a reset', async () => {
      const serialize = await serializer()
      const before = await serialize()
      // Otherwise the fork's worker waits until the session of the copied group member expires.
      await k.connect.stop()
      {
        await using fork = await k.fork()
        expect(await deserialize(before, fork)).toEqual(order)
        expect(plain(await consume(fork, format, before))).toEqual(inSink)
      }
      await k.reset()
      expect(await k.registry.request('GET', '/subjects')).toEqual([])
      const after = await serialize()
      expect(after).toEqual(before)
      expect(await deserialize(after)).toEqual(order)
      expect(plain(await consume(k, format, after))).toEqual(inSink)
    })
  })
})

describe('Protobuf in @confluentinc/schemaregistry', () => {
  it('writes the index of the third message, and a decimal that a sink task reads', async () => {
    const bytes = await protobufSerializer(connectConfluent(k.registry.url), TOPIC, true)()
    expect([...bytes.subarray(5, 7)]).toEqual([2, 4])
    expect(plain(await consume(k, 'Protobuf', bytes))).toEqual(expectedInSink('Protobuf', ID, true))
  })

  it("cannot read a decimal, even its own from the client's mock registry", async () => {
    const mock = connectConfluent('mock://')
    const own = await protobufSerializer(mock, TOPIC, true)()
    await expect(deserializeWith(mock, 'Protobuf', TOPIC, own)).rejects.toThrow(
      'confluent/types/decimal.proto',
    )
    const order = connectOrder('Protobuf', ID, true)
    const ours = await pipeline.write(k, TOPIC, order, converter('Protobuf'))
    await expect(
      confluentClient.deserialize(k.registry.url, 'Protobuf', TOPIC, ours),
    ).rejects.toThrow('confluent/type/decimal.proto')
  })
})

describe('the registry API', () => {
  const error = (status: number, errorCode: number) => ({ status, errorCode })

  it('works with @confluentinc/schemaregistry', async () => {
    // A new client has no cached responses.
    const api = (method: string, ...args: unknown[]) =>
      connectConfluent(k.registry.url)[method]!(...args)
    const ids = [await api('register', 'a', V1), await api('register', 'a', V2)]
    expect(await api('getAllSubjects')).toEqual(['a'])
    expect(await api('getAllVersions', 'a')).toEqual([1, 2])
    expect([await api('getId', 'a', V1), await api('getVersion', 'a', V2)]).toEqual([ids[0], 2])
    const latest = (await api('getLatestSchemaMetadata', 'a')) as { guid: string }
    expect(latest).toMatchObject({ id: ids[1], version: 2, ...V2 })
    expect(await api('getByGuid', latest.guid)).toMatchObject(V2!)
    expect(await api('testSubjectCompatibility', 'a', V1)).toBe(true)
    expect(await api('testCompatibility', 'a', 1, INCOMPATIBLE)).toBe(false)
    await expect(api('register', 'a', INCOMPATIBLE)).rejects.toMatchObject(error(409, 409))
    await expect(api('register', 'c', { schema: '{' })).rejects.toMatchObject(error(422, 42201))
    await expect(api('getCompatibility', 'a')).rejects.toMatchObject(error(404, 40408))
    expect(await api('updateCompatibility', 'a', 'NONE')).toBe('NONE')
    expect(await api('getCompatibility', 'a')).toBe('NONE')
    expect(await api('getDefaultCompatibility')).toBe('BACKWARD')
    expect(await api('testSubjectCompatibility', 'a', INCOMPATIBLE)).toBe(true)
    expect(await api('deleteSubjectVersion', 'a', 1)).toBe(1)
    await expect(api('getSchemaMetadata', 'a', 1)).rejects.toMatchObject(error(404, 40402))
    await expect(api('deleteSubject', 'a', true)).rejects.toMatchObject(error(404, 40405))
    expect(await api('deleteSubject', 'a')).toEqual([2])
    expect(await api('deleteSubject', 'a', true)).toEqual([1, 2])
    await expect(api('getAllVersions', 'a')).rejects.toMatchObject(error(404, 40401))
    await expect(api('getBySubjectAndId', 'a', 9999)).rejects.toMatchObject(error(404, 40403))
  })

  it('works with @kafkajs/confluent-schema-registry, which cannot delete', async () => {
    const registry = connectKafkajs(k.registry.url)
    const typed = (schema = V1) => ({ type: 'AVRO', ...schema })
    const register = async (schema = V1, compatibility = 'FULL') =>
      (await registry.register(typed(schema), { subject: 'a', compatibility })).id
    const api = async (method: string, params?: object) =>
      (await registry.api.Subject[method]!(params)).data()
    const ids = [await register(V1), await register(V2)]
    expect(await api('all')).toEqual(['a'])
    expect(await api('config', { subject: 'a' })).toEqual({ compatibilityLevel: 'FULL' })
    expect(await api('compatible', { subject: 'a', body: V1 })).toMatchObject({
      is_compatible: true,
    })
    expect(await api('compatible', { subject: 'a', body: INCOMPATIBLE })).toMatchObject({
      is_compatible: false,
    })
    expect([await registry.getRegistryId('a', 1), await registry.getLatestSchemaId('a')]).toEqual(
      ids,
    )
    expect(await registry.getRegistryIdBySchema('a', typed(V2))).toBe(ids[1])
    await expect(register(V2, 'NONE')).rejects.toThrow('(NONE != FULL)')
    await expect(register(INCOMPATIBLE)).rejects.toMatchObject({ status: 409 })
    await expect(registry.getRegistryIdBySchema('a', typed(INCOMPATIBLE))).rejects.toThrow(
      'not found',
    )
    await expect(registry.getRegistryId('a', 3)).rejects.toMatchObject({ status: 404 })
    await expect(registry.getSchema(9999)).rejects.toMatchObject({ status: 404 })
  })

  it.skipIf(!hasPython)('works with confluent-kafka for Python', async () => {
    const api = (method: string, ...args: unknown[]) =>
      python.callRegistry({ url: k.registry.url }, method, ...args)
    const ids = [await api('register_schema', 'a/b', V1), await api('register_schema', 'a/b', V2)]
    expect([await api('get_subjects'), await api('get_versions', 'a/b')]).toEqual([['a/b'], [1, 2]])
    expect(await api('lookup_schema', 'a/b', V1)).toMatchObject({ id: ids[0], version: 1 })
    expect(await api('get_latest_version', 'a/b')).toMatchObject({ id: ids[1], version: 2, ...V2 })
    expect(await api('get_subjects_by_schema_id', ids[1])).toEqual(['a/b'])
    expect(await api('test_compatibility_all_versions', 'a/b', V1)).toBe(true)
    expect(await api('test_compatibility', 'a/b', INCOMPATIBLE)).toBe(false)
    await expect(api('register_schema', 'a/b', INCOMPATIBLE)).rejects.toMatchObject(error(409, 409))
    await expect(api('lookup_schema', 'a/b', INCOMPATIBLE)).rejects.toMatchObject(error(404, 40403))
    await expect(api('set_compatibility', 'a/b', 'ANY')).rejects.toMatchObject(error(422, 42203))
    await api('set_compatibility', 'a/b', 'FULL')
    expect(await api('get_compatibility', 'a/b')).toBe('FULL')
    expect(await api('get_compatibility')).toBe('BACKWARD')
    expect(await api('update_mode', 'a/b', 'READONLY')).toBe('READONLY')
    await expect(api('delete_version', 'a/b', 1)).rejects.toMatchObject(error(422, 42205))
    await api('delete_mode', 'a/b')
    expect(await api('delete_version', 'a/b', 1)).toBe(1)
    await expect(api('get_version', 'a/b', 1)).rejects.toMatchObject(error(404, 40402))
    expect(await api('delete_subject', 'a/b')).toEqual([2])
    expect(await api('delete_subject', 'a/b', true)).toEqual([1, 2])
    await expect(api('get_versions', 'a/b')).rejects.toMatchObject(error(404, 40401))
  })
})

describe('over HTTPS with basic authentication', () => {
  let secured: Cluster
  let ca: string

  beforeAll(async () => {
    const security = { tls: true, users: { alice: 'secret' } }
    secured = await startCluster({ security, registry: true })
    ca = secured.registry.clientProperties['schema.registry.ssl.truststore.certificates']!
  })
  afterAll(() => secured.stop())

  it('@confluentinc/schemaregistry registers a schema', async () => {
    const register = (userInfo: string) =>
      connectConfluent(secured.registry.url, {
        basicAuthCredentials: { credentialsSource: 'USER_INFO', userInfo },
        createAxiosDefaults: { httpsAgent: new Agent({ ca }) },
      }).register!('a', V1)
    expect(await register('alice:secret')).toBe(1)
    await expect(register('alice:wrong')).rejects.toMatchObject({ status: 401, errorCode: 401 })
  })

  it.skipIf(!hasPython)('confluent-kafka for Python registers a schema', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'kafkette-registry-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    writeFileSync(join(directory, 'ca.pem'), ca)
    const config = { url: secured.registry.url, 'ssl.ca.location': join(directory, 'ca.pem') }
    const register = (login: string) =>
      python.callRegistry({ ...config, 'basic.auth.user.info': login }, 'register_schema', 'b', V1)
    expect(await register('alice:secret')).toBe(1)
    await expect(register('alice:wrong')).rejects.toMatchObject({ status: 401, errorCode: 401 })
  })
})
