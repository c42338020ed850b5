import { existsSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { realPorts } from '../../../../fixture/launch/real-ports.ts'
import { Consumer } from '../../../../src/client/index.ts'
import {
  QueryableStoreTypes,
  StreamsBuilder,
  Topology,
  type StreamsState,
} from '../../../../platform/streams/index.ts'
import {
  copyingTopology,
  countingTopology,
  soon,
  TestApplication,
} from '../../../support/streams/test-application.ts'

const GUARANTEES = ['at_least_once', 'exactly_once_v2'] as const

describe.concurrent('an instance', () => {
  it.each(GUARANTEES)('commits and leaves when it closes, with %s', async (processingGuarantee) => {
    await using app = await TestApplication.create()
    const options = { processingGuarantee, commitIntervalMs: 9000 }
    const { streams, log } = app.instance(countingTopology(), options)
    const states: StreamsState[] = []
    streams.on('state', (state) => states.push(state))
    await streams.start()
    await app.produceKeys('aba')
    await soon(() => expect(streams.metrics().processedRecords).toBe(3))
    expect(await app.committed()).toBeUndefined()

    await Promise.all([streams.close(), streams.close(), streams.closed])
    expect(states).toEqual(['REBALANCING', 'RUNNING', 'PENDING_SHUTDOWN', 'NOT_RUNNING'])
    expect(await app.output(3)).toEqual(['a1', 'b1', 'a2'])
    expect(await app.committed()).toBe(3)
    expect(await app.k.admin.groups.describe('app')).toMatchObject({ members: [] })
    expect(streams.metrics()).toMatchObject({ commits: 1, producedRecords: 6, rebalances: 1 })
    expect(log).toEqual([])
    await expect(streams.start()).rejects.toThrow('requires the state CREATED, not NOT_RUNNING')
  })

  it('is a consumer group that lag tools can describe', async () => {
    await using app = await TestApplication.create(2)
    await app.start(copyingTopology(), { clientId: 'first' })
    expect(await app.k.admin.consumerGroups.describe('app')).toMatchObject({
      assignor: 'kafkette-streams',
      members: [{ clientId: 'first-consumer', partitions: [{ partition: 0 }, { partition: 1 }] }],
    })
  })

  it('answers queries from its local stores while it is running', async () => {
    await using app = await TestApplication.create(3)
    const { streams } = app.instance(countingTopology())
    const counts = streams.store('counts', QueryableStoreTypes.keyValueStore<string, number>())
    expect(() => counts.get('a')).toThrow('only in the state RUNNING, not CREATED')
    await streams.start()
    await app.produceKeys('abcdea')
    await app.output(6)
    expect(counts.get('a')).toBe(2)
    expect([...counts.all()].map(({ key }) => key).sort()).toEqual('abcde'.split(''))
    expect(() => streams.store('count', QueryableStoreTypes.keyValueStore())).toThrow(
      'did you mean "counts"',
    )
    expect(() => streams.store('counts', QueryableStoreTypes.windowStore())).toThrow(
      'QueryableStoreTypes.keyValueStore()',
    )
    await streams.close()
    expect(() => counts.get('a')).toThrow('not NOT_RUNNING')
  })

  it('runs wall-clock punctuators without input, and commits when a processor asks', async () => {
    await using app = await TestApplication.create()
    const topology = new Topology()
      .addSource('source', 'in')
      .addProcessor(
        'tick',
        () => ({
          init: (context) =>
            void context.schedule(10, 'wallClockTime', (timestampMs) => {
              context.forward({ key: null, value: 'tick', timestampMs, headers: [] })
              context.commit()
            }),
          process: () => undefined,
        }),
        'source',
      )
      .addSink('sink', 'out', 'tick')
    const { streams } = await app.start(topology, {
      processingGuarantee: 'exactly_once_v2',
      commitIntervalMs: 100_000,
      properties: { 'transaction.timeout.ms': 200_000 },
    })
    expect(await app.output(3)).toContain('tick')
    expect(streams.metrics().commits).toBeGreaterThanOrEqual(2)
  })

  it('uses TLS and SASL from its properties, and rejects a wrong password', async () => {
    const security = { tls: true, mechanisms: ['PLAIN' as const], users: { alice: 'secret' } }
    await using app = await TestApplication.create(1, { security })
    const properties = app.k.clientConfig('java', { user: 'alice' })
    const jaas = String(properties['sasl.jaas.config']).replace('secret', 'wrong')
    await expect(
      app.start(copyingTopology(), { properties: { ...properties, 'sasl.jaas.config': jaas } }),
    ).rejects.toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED' })
    await app.start(countingTopology(), { properties, processingGuarantee: 'exactly_once_v2' })
    await app.produceKeys('a')
    expect(await app.output(1)).toEqual(['a1'])
  })

  it('needs no directory without a persistent store', async () => {
    await using app = await TestApplication.create()
    const applicationId = `memory-${app.k.clusterId}`
    await app.start(countingTopology('inMemory'), { applicationId, stateDir: undefined })
    expect(existsSync(join(tmpdir(), 'kafkette-streams', applicationId))).toBe(false)
  })

  it('survives a listener that throws, and rejects an unknown event', async () => {
    await using app = await TestApplication.create()
    const { streams, log } = await app.start(copyingTopology())
    expect(() => streams.on('comit' as 'commit', () => undefined)).toThrow('did you mean "commit"')
    streams.on('commit', () => {
      throw new Error('oops')
    })
    await app.produceKeys('a')
    await soon(() => expect(log).toContain('A listener for "commit" threw: oops'))
    expect(streams.state).toBe('RUNNING')
  })

  it('gives up closing after the timeout if the brokers are gone', async () => {
    await using app = await TestApplication.create()
    const { streams, log } = await app.start(copyingTopology(), { commitIntervalMs: 100_000 })
    await app.k.broker(1).kill()
    await streams.close({ timeoutMs: 100 })
    expect(streams.state).toBe('NOT_RUNNING')
    expect(log.at(-1)).toContain('Closing timed out after 100 ms')
  })

  it.each(GUARANTEES)(
    'does not wait for linger.ms to make room, with %s',
    async (processingGuarantee) => {
      await using app = await TestApplication.create()
      const builder = new StreamsBuilder()
      builder
        .stream('in')
        .flatMapValues((value) => Array.from({ length: 1000 }, () => value))
        .to('out')
      const properties = {
        'linger.ms': 100_000,
        'batch.size': 1_000_000,
        'max.poll.records': 1,
        'delivery.timeout.ms': 200_000,
        'transaction.timeout.ms': 200_000,
      }
      const options = { processingGuarantee, commitIntervalMs: 100_000, properties }
      const { streams } = await app.start(builder.build(), options)
      await app.produceKeys('k'.repeat(50))
      await soon(() => expect(streams.metrics().processedRecords).toBe(50))
      await streams.close()
      expect(streams.metrics()).toMatchObject({ producedRecords: 50_000, commits: 1 })
    },
  )
})

describe.concurrent('start()', () => {
  it('rejects a missing source topic, and does not create it', async () => {
    const properties = { 'auto.create.topics.enable': true }
    await using app = await TestApplication.create(1, { properties })
    const { streams, log } = app.instance(copyingTopology('source', ['in', 'orders']))
    const message =
      'Source topic "orders" does not exist; create it before starting the application'
    await expect(streams.start()).rejects.toMatchObject({ code: 'MISSING_SOURCE_TOPIC', message })
    await expect(streams.closed).rejects.toThrow(message)
    await streams.close()
    expect(streams.state).toBe('ERROR')
    expect(log).toEqual([`Stopping because of a fatal error: ${message}`])
    expect(await app.k.admin.listTopics()).toHaveLength(2)
    expect(await app.k.admin.groups.describe('app')).toMatchObject({ members: [] })
  })

  it('rejects unreachable brokers after default.api.timeout.ms', async () => {
    await using app = await TestApplication.create()
    await app.k.broker(1).kill()
    const properties = { 'default.api.timeout.ms': 200 }
    const { streams } = app.instance(copyingTopology(), { properties })
    await expect(streams.start()).rejects.toMatchObject({
      code: 'BROKERS_UNREACHABLE',
      message: expect.stringContaining(`Cannot reach Kafka at ${app.k.bootstrapServers}`),
    })
  })

  it('warns while it waits for the brokers, and rejects if the instance is closed', async () => {
    await using app = await TestApplication.create()
    await app.k.broker(1).kill()
    const { streams, log } = app.instance(copyingTopology(), {
      processingGuarantee: 'exactly_once_v2',
    })
    const starting = streams.start()
    await soon(() => expect(log[0]).toContain('and will keep trying'))
    await streams.close()
    await expect(starting).rejects.toMatchObject({ code: 'CLOSED' })
  })

  it('leaves no pending member behind if it is closed during its first JoinGroup', async () => {
    await using app = await TestApplication.create()
    const { streams } = app.instance(copyingTopology())
    app.k.fault({ api: 'JoinGroup', onResponse: () => void streams.close() })
    await expect(streams.start()).rejects.toMatchObject({ code: 'CLOSED' })
    expect(await app.k.countRequests({ api: 'LeaveGroup' })).toBeGreaterThan(0)
    await app.start(copyingTopology())
  })

  it('explains that it cannot share a group with other clients', async () => {
    await using app = await TestApplication.create()
    const properties = { 'bootstrap.servers': app.k.bootstrapServers, 'group.id': 'app' }
    const consumer = new Consumer(properties, realPorts())
    consumer.subscribe(['in'])
    await soon(async () => {
      await consumer.poll(10)
      expect(consumer.assignment()).toHaveLength(1)
    })
    await expect(app.start(copyingTopology())).rejects.toMatchObject({
      code: 'INCOMPATIBLE_GROUP',
      message: expect.stringContaining('Java Streams instances'),
    })
    await consumer.close()
  })

  it('rejects a state directory that cannot be created', async () => {
    await using app = await TestApplication.create()
    const stateDir = join(app.stateDir, 'file')
    writeFileSync(stateDir, '')
    await expect(app.start(countingTopology(), { stateDir })).rejects.toMatchObject({
      code: 'STATE_DIRECTORY',
      message: expect.stringContaining(stateDir),
    })
  })
})
