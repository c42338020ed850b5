import { describe, expect, it } from 'vitest'
import { realPorts } from '../../../../fixture/launch/real-ports.ts'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import { parseRegistryConfig } from '../../../../platform/registry/registry-config.ts'
import { RegistryServer } from '../../../../platform/registry/rest/registry-server.ts'
import { present } from '../../../../src/base/assert.ts'
import { eventually } from '../../../support/eventually.ts'
import { avro, call } from '../../../support/fixture/registry-requests.ts'

const SCHEMAS = {
  _schemas: { configs: { 'cleanup.policy': 'compact', 'delete.retention.ms': '0' } },
}

/** A server that regards itself as the leader, whatever other servers exist. */
async function startLeader(k: Cluster, properties = {}) {
  const warnings: string[] = []
  const settings = {
    'kafkastore.bootstrap.servers': k.bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    ...properties,
  }
  const config = { ...parseRegistryConfig(settings, () => undefined), election: null }
  const log = (_level: string, message: string) => void warnings.push(message)
  const server = new RegistryServer({ config, ports: realPorts(), auth: null, log })
  await server.start().catch(async (error: unknown) => {
    await server.stop()
    throw error
  })
  const api = <Result>(request: string, body?: unknown) =>
    call<Result>(server.urls[0]!, request, body)
  return { api, warnings, [Symbol.asyncDispose]: () => server.stop() }
}

/** Compacts twice, because tombstones survive the first pass. */
async function compact(k: Cluster) {
  await k.compact()
  await k.clock.advance('1m')
  await k.produce('_schemas', [{ key: '{"keytype":"NOOP","magic":0}', value: null }])
  await k.compact()
}

describe('the _schemas topic', () => {
  it("is written in Confluent's format", async () => {
    await using k = await startCluster({ registry: true })
    await k.registry.register(':.eu:a', { schemaType: 'JSON', schema: '{}' })
    await k.registry.register('b', { schema: '"int"' })
    await k.registry.request('PUT', '/config', { compatibility: 'FULL' })
    await k.registry.request('PUT', '/mode/b', { mode: 'READWRITE' })
    await k.registry.request('DELETE', '/subjects/b')
    await k.registry.request('DELETE', '/subjects/b?permanent=true')
    expect((await k.read('_schemas')).map(({ key, value }) => `${key} ${value}`)).toEqual([
      '{"keytype":"CONTEXT","tenant":"default","context":".eu","magic":0} {"tenant":"default","context":".eu"}',
      '{"keytype":"SCHEMA","subject":":.eu:a","version":1,"magic":1} {"subject":":.eu:a","version":1,"id":1,"schemaType":"JSON","schema":"{}","deleted":false}',
      '{"keytype":"SCHEMA","subject":"b","version":1,"magic":1} {"subject":"b","version":1,"id":1,"schema":"\\"int\\"","deleted":false}',
      '{"keytype":"CONFIG","magic":0} {"compatibilityLevel":"FULL"}',
      '{"keytype":"MODE","subject":"b","magic":0} {"subject":"b","mode":"READWRITE"}',
      '{"keytype":"DELETE_SUBJECT","subject":"b","magic":0} {"subject":"b","version":1}',
      '{"keytype":"NOOP","maxIdOf":".","magic":0} {"maxId":1}',
      '{"keytype":"SCHEMA","subject":"b","version":1,"magic":1} null',
      '{"keytype":"MODE","subject":"b","magic":0} null',
    ])
  })

  it("loads the records of Confluent's registry, and skips malformed ones", async () => {
    const version = (subject: string, id: number, more = {}) => ({
      key: JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: id % 2 }),
      value: {
        subject,
        version: 1,
        id,
        schema: `{"type":"fixed","name":"F","size":${id}}`,
        deleted: false,
        ...more,
      },
    })
    const records = [
      { key: '{"keytype":"NOOP","magic":0}', value: null },
      {
        key: '{"keytype":"CONFIG","subject":null,"magic":0}',
        value: { compatibilityLevel: 'NONE' },
      },
      version('kept', 21, {
        schemaType: 'AVRO',
        references: null,
        md5: 'AAECAwQFBgcICQoLDA0ODw==',
        ts: 1,
      }),
      version('cleared', 22),
      {
        key: '{"keytype":"DELETE_SUBJECT","subject":"cleared","magic":0}',
        value: { subject: 'cleared', version: 1 },
      },
      {
        key: '{"keytype":"CLEAR_SUBJECT","subject":"cleared","magic":0}',
        value: { subject: 'cleared' },
      },
      { key: '{"keytype":"ASSOC","magic":0}', value: {} },
      'no key',
      version('broken', 23, { id: 'x' }),
    ]
    await using k = await startCluster({
      topics: { _schemas: { ...SCHEMAS._schemas, configs: {}, records } },
    })
    await expect(startLeader(k)).rejects.toThrow('cleanup.policy=delete and would lose schemas')
    await using registry = await startLeader(k, { 'kafkastore.topic.skip.validation': 'true' })
    expect(await registry.api('GET /subjects?deleted=true')).toEqual(['kept'])
    expect(await registry.api('GET /config')).toEqual({ compatibilityLevel: 'NONE' })
    expect(await registry.api('GET /schemas/ids/21')).toMatchObject({
      guid: '00010203-0405-0607-0809-0a0b0c0d0e0f',
    })
    expect(await registry.api('POST /subjects/kept/versions', { schema: '"int"' })).toMatchObject({
      id: 23,
      version: 2,
    })
    expect(registry.warnings).toEqual([
      expect.stringContaining('offset 7'),
      expect.stringContaining('offset 8'),
    ])
  })

  it('remembers the highest ID after a hard delete has been compacted away', async () => {
    await using k = await startCluster({ clock: 'virtual', topics: SCHEMAS, registry: true })
    const id = await k.registry.register('a', { schema: '"int"' })
    await k.registry.request('DELETE', '/subjects/a')
    await k.registry.request('DELETE', '/subjects/a?permanent=true')
    await compact(k)
    expect((await k.read('_schemas')).filter(({ value }) => value?.includes('"id"'))).toEqual([])
    await k.registry.instance(1).restart()
    expect(await k.registry.register('b', { schema: '"long"' })).toBe(id + 1)
  })

  it('can be copied to other offsets', async () => {
    await using k = await startCluster({ registry: true })
    await k.registry.register('a', { schema: '"int"' })
    const records = (await k.read('_schemas')).map(({ key, value, headers }) => ({
      key,
      value,
      headers: headers as Record<string, string>,
    }))
    await using copy = await startCluster({
      registry: true,
      topics: {
        _schemas: {
          ...SCHEMAS._schemas,
          records: [
            ...records,
            ...records.map((it) => ({ ...it, value: it.value!.replace('int', 'long') })),
          ],
        },
      },
    })
    expect(await copy.registry.request('GET', '/schemas/ids/1')).toMatchObject({ schema: '"long"' })
  })

  it('loses nothing when two leaders write at once, even after compaction', async () => {
    await using k = await startCluster({ clock: 'virtual', topics: SCHEMAS })
    // The last write waits for all others, which takes long on a busy machine.
    const patient = { 'kafkastore.write.max.retries': '100', 'kafkastore.timeout.ms': '50000' }
    await using first = await startLeader(k, patient)
    await using second = await startLeader(k, patient)
    const schemas = Array.from({ length: 40 }, (_, index) => avro(`f${index}?`))
    const acknowledged = await Promise.all(
      schemas.map((schema, index) =>
        (index % 2 === 0 ? first : second).api<{ version: number }>('POST /subjects/a/versions', {
          schema,
        }),
      ),
    )
    expect((await k.read('_schemas')).length).toBeGreaterThan(schemas.length)
    await compact(k)
    await using third = await startLeader(k)
    expect(await third.api('GET /schemas')).toEqual(
      acknowledged.toSorted((a, b) => a.version - b.version),
    )
    expect(await third.api('GET /schemas')).toMatchObject(
      schemas.map((_, index) => ({ id: index + 1 })),
    )
  })
})

describe('several instances', () => {
  const properties = { 'kafkagroup.session.timeout.ms': 1500 }
  const brokerProperties = { 'group.min.session.timeout.ms': 100 }

  it('forward writes to one leader, and then read their own writes', async () => {
    await using k = await startCluster({ registry: { instances: 3 } })
    for (const [index, { url }] of k.registry.instances.entries()) {
      const schema = avro(`f${index}?`)
      const { id } = await eventually(async () => {
        const result = await call<{ id: number }>(url, 'POST /subjects/a/versions', { schema })
        expect(result).toMatchObject({ id: index + 1 })
        return result
      })
      expect(await call(url, 'GET /subjects/a/versions')).toHaveLength(index + 1)
      for (const other of k.registry.instances)
        expect(await call(other.url, `GET /schemas/ids/${id}`)).toMatchObject({ schema })
      expect(await call(url, 'POST /subjects/a/versions', { schema: '"int"' })).toBe(409)
    }
    expect(k.registry.instances.filter(({ isLeader }) => isLeader)).toHaveLength(1)
    await k.registry.leader!.stop()
    await eventually(() => expect(k.registry.leader).not.toBeNull())
    await k.reset()
    for (const { url } of k.registry.instances) expect(await call(url, 'GET /subjects')).toEqual([])
  })

  it('forward a DELETE request that has a body', async () => {
    await using k = await startCluster({ registry: { instances: 2 } })
    for (const { url } of k.registry.instances) {
      await eventually(() => k.registry.register('a', { schema: '"int"' }))
      expect(await call(url, 'DELETE /subjects/a', {})).toHaveLength(1)
    }
    await k.registry.request('DELETE', '/config', {})
  })

  it('return the ID of a known schema while the broker or the leader is dead', async () => {
    const patient = { 'kafkagroup.session.timeout.ms': 600_000, 'kafkastore.timeout.ms': 600_000 }
    await using k = await startCluster({ registry: { instances: 2, properties: patient } })
    const id = await eventually(() => k.registry.register('a', { schema: '"int"' }))
    const leader = await eventually(() => present(k.registry.leader, 'a leader'))
    const { url } = k.registry.instance(3 - leader.number)
    await call(url, `GET /schemas/ids/${id}`)
    await k.broker(1).kill()
    expect(await call(url, 'POST /subjects/a/versions', { schema: '"int"' })).toMatchObject({ id })
    await leader.kill()
    expect(await call(url, 'POST /subjects/a/versions', { schema: '"int"' })).toMatchObject({ id })
    expect([50003, 50004]).toContain(
      await call(url, 'POST /subjects/a/versions', { schema: '"long"' }),
    )
  })

  it('keep every acknowledged schema and ID when brokers and leaders are killed', async () => {
    await using k = await startCluster({
      brokers: 3,
      properties: brokerProperties,
      registry: { instances: 3, properties },
    })
    const acknowledged = new Map<string, number>()
    const state = { isWriting: true, sent: 0 }
    const writers = k.registry.instances.map(async ({ url }) => {
      while (state.isWriting) {
        const schema = avro(`f${state.sent++}`)
        const result = await call<{ id?: number }>(url, `POST /subjects/s${state.sent}/versions`, {
          schema,
        }).catch(() => null)
        if (result?.id !== undefined) acknowledged.set(schema, result.id)
      }
    })
    const progress = () => {
      const target = acknowledged.size + 10
      return eventually(() => expect(acknowledged.size).toBeGreaterThan(target))
    }
    try {
      for (let round = 0; round < 2; round += 1) {
        await progress()
        const [topic] = await k.admin.describeTopics(['_schemas'])
        const broker = k.broker([...topic!.partitions.values()][0]!.leader)
        await broker.kill()
        await progress()
        await broker.start()
        const leader = await eventually(() => present(k.registry.leader, 'a leader'))
        await leader.kill()
        await progress()
        await leader.start()
        await k.until.isr('_schemas', 0, 3)
      }
    } finally {
      state.isWriting = false
      await Promise.all(writers)
    }
    expect(new Set(acknowledged.values()).size).toBe(acknowledged.size)
    await Promise.all(k.registry.instances.map((instance) => instance.restart()))
    for (const [schema, id] of acknowledged) {
      expect(await k.registry.request('GET', `/schemas/ids/${id}`)).toMatchObject({ schema })
    }
  })
})

it('returns the ID of a known schema if no instance is eligible to lead', async () => {
  const subjects = { a: { schema: '"int"' } }
  const properties = { 'leader.eligibility': false }
  await using k = await startCluster({ registry: { instances: 2, subjects, properties } })
  expect(await k.registry.register('a', subjects.a)).toBe(1)
  await expect(k.registry.register('b', subjects.a)).rejects.toMatchObject({ errorCode: 50004 })
})

it('serves reads, and reports a timeout for writes, while the brokers are down', async () => {
  await using k = await startCluster({
    registry: { properties: { 'kafkastore.timeout.ms': 1000 } },
  })
  const id = await eventually(() => k.registry.register('a', { schema: '"int"' }))
  await k.broker(1).kill()
  expect(await k.registry.register('a', { schema: '"int"' })).toBe(id)
  await expect(k.registry.register('a', { schema: '"long"' })).rejects.toMatchObject({
    errorCode: 50002,
  })
  await k.broker(1).start()
  expect(await eventually(() => k.registry.register('a', { schema: '"long"' }))).toBe(id + 1)
})
