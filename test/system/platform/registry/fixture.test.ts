import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import { RegistryClient } from '../../../../platform/registry/client/registry-client.ts'
import { avro, call, send } from '../../../support/fixture/registry-requests.ts'

let k: Cluster
const api = (request: string, body?: unknown) => call(k.registry.url, request, body)

beforeAll(async () => {
  const subjects = { initial: [{ schema: JSON.parse(avro('a')) }, { schema: avro('a', 'b?') }] }
  k = await startCluster({ registry: { subjects } })
})
beforeEach(() => k.reset())
afterAll(() => k.stop())

describe('reset and fork', () => {
  it('reset restores subjects, configs and modes, and keeps IDs valid', async () => {
    const initial = await api('GET /schemas')
    const id = await k.registry.register('orders', { schema: avro('first') })
    await api('PUT /config', { compatibility: 'NONE' })
    await api('DELETE /subjects/initial')
    await api('PUT /mode', { mode: 'READONLY' })
    await k.registry.instance(1).kill()
    await k.reset()
    expect(await api('GET /schemas?deleted=true')).toEqual(initial)
    expect(await api('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' })
    expect(await api(`GET /schemas/ids/${id}?subject=orders`)).toMatchObject({
      schema: avro('first'),
    })
    expect(await api(`GET /schemas/ids/${id}/subjects`)).toEqual([])
    expect(await k.registry.register('orders', { schema: avro('incompatible') })).toBeGreaterThan(
      id,
    )
    expect(await api('GET /subjects/orders/versions')).toEqual([1])
    expect(await k.registry.register('again', { schema: avro('first') })).toBe(id)
  })

  it('keeps the meaning of a reference whose subject gets another schema', async () => {
    const part = (symbol: string) => ({ schema: { type: 'enum', name: 'Part', symbols: [symbol] } })
    const all = {
      schema: ['null', 'Part'],
      references: [{ name: 'Part', subject: 'part', version: 1 }],
    }
    await k.registry.register('part', part('OLD'))
    const oldId = await k.registry.register('all', all)
    await k.reset()
    await k.registry.register('part', part('NEW'))
    const newId = await k.registry.register('all', all)
    const client = new RegistryClient({ urls: [k.registry.url] })
    const decode = async (id: number) =>
      (await client.parse(await client.schema(id))).decode(Buffer.of(2, 0))
    expect([await decode(oldId), await decode(newId)]).toEqual(['OLD', 'NEW'])
  })

  it.each(['deleted', 'recreated'])('keeps the IDs if a test has %s the topic', async (action) => {
    const id = await k.registry.register('a', { schema: avro(action) })
    await k.admin.deleteTopics(['_schemas'])
    if (action === 'recreated') {
      const configs = { 'cleanup.policy': 'compact' }
      await k.admin.createTopics([
        { name: '_schemas', partitions: 1, replicationFactor: 1, configs },
      ])
    }
    await k.reset()
    expect(await api('GET /subjects')).toEqual(['initial'])
    expect(await api(`GET /schemas/ids/${id}`)).toMatchObject({ schema: avro(action) })
    expect(await k.registry.register('a', { schema: avro(action, 'next') })).toBe(id + 1)
  })

  it('does not wait for the session of a killed instance', async () => {
    const properties = { 'kafkagroup.session.timeout.ms': 600_000 }
    await using pair = await startCluster({ registry: { instances: 2, properties } })
    await pair.registry.instance(1).kill()
    await pair.reset()
    expect(await pair.registry.register('a', { schema: '"int"' })).toBe(1)
  })

  it('stopping the cluster rejects a start that waits for the brokers', async () => {
    await using down = await startCluster({ registry: true })
    const instance = down.registry.instance(1)
    await instance.kill()
    await down.broker(1).kill()
    const starting = instance.start().catch((error: unknown) => error)
    await down.stop()
    expect(await starting).toMatchObject({ code: 'STOPPED' })
    await expect(instance.start()).rejects.toMatchObject({ code: 'STOPPED' })
  })

  it('lets each test import its own schema under the same ID', async () => {
    for (const schema of ['"int"', '"long"']) {
      await api('PUT /mode/a', { mode: 'IMPORT' })
      await api('POST /subjects/a/versions', { schema, id: 700 })
      await k.reset()
      expect(await api('GET /schemas/ids/700')).toMatchObject({ schema })
    }
  })

  it.each([1, 2])(
    'a fork of %i instances has the same IDs, and is independent',
    async (instances) => {
      await using origin = await startCluster({ registry: { instances } })
      const id = await origin.registry.register('a', { schema: '"int"' })
      await using fork = await origin.fork()
      expect(fork.env['SCHEMA_REGISTRY_URL']).not.toBe(origin.registry.url)
      expect(await fork.registry.register('b', { schema: '"int"' })).toBe(id)
      expect(await origin.registry.request('GET', '/subjects')).toEqual(['a'])
    },
  )

  it('a data directory keeps schemas and connectors, even after a rejected reset', async ({
    onTestFinished,
  }) => {
    const dataDir = mkdtempSync(join(tmpdir(), 'kafkette-registry-'))
    onTestFinished(() => rmSync(dataDir, { recursive: true }))
    {
      await using first = await startCluster({ dataDir, registry: true, connect: { workers: 1 } })
      await first.registry.register('a', { schema: '"int"' })
      await first.connect.run({ name: 'idle', 'connector.class': 'MockSourceConnector' })
      await expect(first.reset()).rejects.toMatchObject({ code: 'KEEPS_DATA' })
      expect(await first.connect.request('GET', 'connectors')).toEqual(['idle'])
    }
    await using second = await startCluster({ dataDir, registry: true })
    expect(await second.registry.request('GET', '/subjects')).toEqual(['a'])
  })
})

describe('faults', () => {
  it('fail the selected requests only', async () => {
    using fault = k.registry.fault({
      method: 'get',
      path: '/schemas/ids',
      nth: 2,
      times: 2,
      error: 50001,
    })
    const outcomes = []
    for (let count = 0; count < 4; count += 1) {
      expect(await api('GET /subjects')).toEqual(['initial'])
      await k.registry.request('GET', '/schemas/ids/1')
      outcomes.push((await send(k.registry.url, 'GET /schemas/ids/1')).status)
    }
    expect([outcomes, fault.hits]).toEqual([[200, 500, 500, 200], 2])
  })

  it.each([false, true])('drop a connection, with applied: %s', async (applied) => {
    using _ = k.registry.fault({ path: /versions$/, disconnect: true, applied })
    await expect(api('POST /subjects/lost/versions', { schema: '"int"' })).rejects.toThrow(
      'fetch failed',
    )
    expect(await api('GET /subjects')).toEqual(applied ? ['initial', 'lost'] : ['initial'])
  })

  it('hold a request until the delay or the fault ends', async () => {
    const slow = k.registry.fault({ delayMs: 3_600_000 })
    const order: string[] = []
    const held = api('GET /subjects').then(() => order.push('held'))
    await slow.hit()
    await api('GET /config').then(() => order.push('later'))
    slow.remove()
    await held
    expect(order).toEqual(['later', 'held'])
    using _ = k.registry.fault({ delayMs: 1, error: 429 })
    expect(await api('GET /subjects')).toBe(429)
  })

  it('leave a request without a response', async () => {
    using _ = k.registry.fault({ silence: true })
    const client = new RegistryClient({ urls: [k.registry.url], timeoutMs: 1000 })
    await expect(client.schema(1)).rejects.toThrow('did not respond in 1000 ms')
  })

  it('fail the test if they never fire', () => {
    k.registry.fault({ path: '/config', error: 503 })
    expect(() => k.endFaults()).toThrow('registry fault for /config has hit 0 requests')
  })

  it('are available through the control API', async () => {
    const control = await k.control()
    const json = { 'content-type': 'application/json' }
    await send(control.url, 'POST /registry/faults', { error: 503 }, json)
    expect(await api('GET /subjects')).toBe(503)
    await send(control.url, 'POST /registry/instances/1/kill')
    expect(await call(control.url, 'GET /registry')).toMatchObject({
      instances: [{ isRunning: false }],
    })
    await control.close()
  })

  it('for Kafka requests do not hit the registry', async () => {
    const fault = k.fault({ api: 'Produce', error: 'POLICY_VIOLATION', optional: true })
    await k.registry.register('a', { schema: avro('unharmed') })
    expect([fault.hits, await k.requests()]).toEqual([0, []])
  })

  it.each([
    [{}, 'requires "error", "delayMs"'],
    [{ error: 200 }, 'must be an HTTP status'],
    [{ error: 503, silence: true }, 'cannot be combined'],
    [{ path: 'subjects', error: 503 }, 'start with a slash'],
    [{ delay: 5 }, 'did you mean "delayMs"'],
  ])('reject %j', (options, message) => {
    expect(() => k.registry.fault(options as never)).toThrow(message)
  })
})

describe('options', () => {
  it('secure the registry like the cluster, also between instances', async () => {
    const security = { tls: true, users: { alice: 'se:cret' }, acls: [] }
    await using secured = await startCluster({ security, registry: { instances: 2 } })
    const ca = secured.registry.clientProperties['schema.registry.ssl.truststore.certificates']
    for (const { url, number } of secured.registry.instances) {
      const register = (login: string, tls = { ca }) =>
        new RegistryClient({
          urls: [url],
          tls,
          headers: { authorization: `Basic ${btoa(login)}` },
        }).register(`s${number}`, { schema: '"int"' })
      expect(url).toMatch(/^https:/)
      expect(await register('alice:se:cret')).toBe(1)
      await expect(register('alice:wrong')).rejects.toMatchObject({ errorCode: 401 })
      await expect(register('mallory:')).rejects.toMatchObject({ errorCode: 401 })
      await expect(register('alice:se:cret', { ca: undefined })).rejects.toThrow('certificate')
    }
  })

  it('work with brokers that predate topic IDs', async () => {
    await using old = await startCluster({ protocol: '2.4', registry: true })
    expect(await old.registry.register('a', { schema: '"int"' })).toBe(1)
  })

  it.each([
    ['yes', 'must be true, false or an object'],
    [{ instance: 2 }, 'did you mean "instances"'],
    [{ tls: true }, 'certificate of "security.tls"'],
    [{ users: { 'a:b': 'c' } }, 'without a colon'],
    [{ properties: { listeners: 'http://:1' } }, 'managed by the cluster'],
    [{ properties: { 'schema.compatibility.level': 'sideways' } }, 'expected NONE, BACKWARD'],
    [{ subjects: { a: { schema: '"none"' } } }, 'subject "a"'],
    [{ subjects: { '': { schema: '"int"' } } }, 'is not valid'],
    [{ subjects: { a: { type: 'string' } } }, 'Expected { schema }'],
  ])('reject %j', async (registry, message) => {
    await expect(startCluster({ registry: registry as never })).rejects.toThrow(message)
  })

  it('report a port that is in use', async () => {
    const port = Number(new URL(k.registry.url).port)
    await expect(startCluster({ registry: { port } })).rejects.toMatchObject({
      code: 'REGISTRY_PORT',
    })
  })
})
