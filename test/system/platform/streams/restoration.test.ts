import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { realPorts } from '../../../../fixture/launch/real-ports.ts'
import { Producer } from '../../../../src/client/index.ts'
import {
  QueryableStoreTypes,
  Serdes,
  Stores,
  Topology,
} from '../../../../platform/streams/index.ts'
import {
  countingTopology,
  soon,
  taskIdsOf,
  TestApplication,
} from '../../../support/streams/test-application.ts'

const CHANGELOG = 'app-counts-changelog'
const EXACTLY_ONCE = { processingGuarantee: 'exactly_once_v2' } as const

async function countAndClose(app: TestApplication, keys: string, topology = countingTopology()) {
  const instance = await app.start(topology)
  await app.produceKeys(keys)
  await soon(() => expect(instance.streams.metrics().processedRecords).toBe(keys.length))
  await instance.streams.close()
  return instance
}

describe.concurrent('restoration', () => {
  it.each([
    ['lmdb', { startOffset: 3, records: 0 }],
    ['inMemory', { startOffset: 0, records: 3 }],
  ] as const)('continues a %s store after a restart', async (storeType, expected) => {
    await using app = await TestApplication.create()
    await countAndClose(app, 'aba', countingTopology(storeType))
    const { restored } = await countAndClose(app, 'ab', countingTopology(storeType))
    expect(await app.output(5)).toEqual(['a1', 'b1', 'a2', 'a3', 'b2'])
    const where = { taskId: '0_0', storeName: 'counts', topic: CHANGELOG, partition: 0 }
    expect(restored).toEqual([{ ...where, endOffset: 3, ...expected }])
  })

  it('rebuilds the state that cleanUp() deleted', async () => {
    await using app = await TestApplication.create()
    const { streams } = await countAndClose(app, 'aba')
    streams.cleanUp()
    const second = await app.start(countingTopology())
    expect(second.restored).toMatchObject([{ startOffset: 0, records: 3 }])
    expect(() => second.streams.cleanUp()).toThrow('the state is RUNNING')
    streams.cleanUp()
    expect(existsSync(join(app.stateDir, 'app/instance-0/0_0'))).toBe(true)
  })

  it('wipes state that belongs to another cluster', async () => {
    await using first = await TestApplication.create()
    await using second = await TestApplication.create()
    await countAndClose(first, 'aa')
    await countAndClose(second, 'bbb')
    const { log } = await second.start(countingTopology(), { stateDir: first.stateDir })
    await second.produceKeys('ab')
    expect((await second.output(5)).slice(3)).toEqual(['a1', 'b4'])
    expect(log).toEqual([
      'Wiping the local state of task 0_0 because it belongs to another cluster',
    ])
  })

  it('wipes state whose changelog was recreated', async () => {
    await using app = await TestApplication.create()
    await countAndClose(app, 'aa')
    await app.k.admin.deleteTopics([CHANGELOG])
    const { log } = await countAndClose(app, 'a')
    expect(await app.output(3)).toEqual(['a1', 'a2', 'a1'])
    expect(log).toEqual([expect.stringContaining(`topic ${CHANGELOG} is new or was recreated`)])
  })

  it('wipes state whose checkpoint is outside the changelog', async () => {
    const topics = { [CHANGELOG]: { configs: { 'cleanup.policy': 'compact,delete' } } }
    await using app = await TestApplication.create(1, { topics })
    await countAndClose(app, 'aa')
    const value = Serdes.long().serialize(7, CHANGELOG)
    await app.k.produce(CHANGELOG, [
      { key: 'a', value: null },
      { key: 'b', value },
    ])
    await app.k.admin.deleteRecords({ topic: CHANGELOG, partition: 0 }, 3)
    const { log } = await countAndClose(app, 'ab')
    expect((await app.output(4)).slice(2)).toEqual(['a1', 'b8'])
    expect(log).toContainEqual(expect.stringContaining('its checkpoint is at offset 2'))
  })

  it.each([
    ['commitTransaction', 'a8'],
    ['abortTransaction', 'a2'],
  ] as const)('waits for an open transaction until %s', async (end, expected) => {
    await using app = await TestApplication.create()
    await countAndClose(app, 'a')
    const properties = { 'bootstrap.servers': app.k.bootstrapServers, 'transactional.id': 'old' }
    const producer = new Producer(properties, realPorts())
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send({ topic: CHANGELOG, key: 'a', value: Serdes.long().serialize(7, '') })
    await app.produceKeys('a')

    const { streams } = app.instance(countingTopology(), { ...EXACTLY_ONCE, clientId: 'new' })
    const starting = streams.start()
    const fetches = { api: 'Fetch', clientId: 'new-restore-consumer' } as const
    await soon(async () => expect(await app.k.countRequests(fetches)).toBeGreaterThan(1))
    expect(streams.state).toBe('REBALANCING')
    await producer[end]()
    await Promise.all([starting, producer.close()])
    expect(await app.output(2)).toEqual(['a1', expected])
  })

  it('fills a global store before it runs, follows it, and resumes from its checkpoint', async () => {
    const records = 'abc'.split('').map((key) => ({ key, value: key.toUpperCase() }))
    await using app = await TestApplication.create(1, {
      topics: { names: { partitions: 2, records } },
    })
    const names = Stores.keyValue('names', {})
    const topology = new Topology()
      .addGlobalStore(names, {
        topic: 'names',
        processor: () => ({
          process: ({ key, value }, context) => context.getStateStore(names).put(key, value),
        }),
      })
      .addSource('source', 'in')
      .addProcessor(
        'lookup',
        () => ({
          process: (record, context) =>
            context.forward({ ...record, value: context.getStateStore(names).get(record.key) }),
        }),
        'source',
      )
      .addSink('sink', 'out', 'lookup')
    await app.produceKeys('cab')
    const { streams } = await app.start(topology)
    expect(await app.output(3)).toEqual('CAB'.split(''))
    expect(streams.metrics().restoredRecords).toBe(3)
    await app.k.produce('names', [{ key: 'd', value: 'D' }])
    const store = streams.store('names', QueryableStoreTypes.keyValueStore())
    await soon(() => expect(store.get('d')).toBe('D'))
    await streams.close()

    const second = await app.start(topology)
    await app.produceKeys('da')
    expect(await app.output(5)).toEqual('CABDA'.split(''))
    expect(second.restored).toMatchObject([{ taskId: 'global', records: 0 }, { records: 0 }])
  })
})

describe.concurrent('a rebalance', () => {
  it('moves only half the tasks, and restores only those', async () => {
    await using app = await TestApplication.create(4)
    const first = await app.start(countingTopology('inMemory'), EXACTLY_ONCE)
    await app.produceKeys('abcdefgh')
    await app.output(8)
    const second = await app.start(countingTopology('inMemory'), EXACTLY_ONCE)
    await soon(() => expect(taskIdsOf(first)).toHaveLength(2))
    expect([...taskIdsOf(first), ...taskIdsOf(second)].sort()).toEqual(['0_0', '0_1', '0_2', '0_3'])
    expect(first.restored).toHaveLength(4)
    expect(second.restored.map(({ taskId }) => taskId).sort()).toEqual(taskIdsOf(second))

    await second.streams.close()
    await app.produceKeys('abcdefgh')
    const counts = (await app.output(16)).slice(8).sort()
    expect(counts).toEqual('abcdefgh'.split('').map((key) => `${key}2`))
    expect(first.restored).toHaveLength(6)
    expect([...first.log, ...second.log]).toEqual([])
  })

  it('deletes the directory of a task that has moved away', async () => {
    await using app = await TestApplication.create(2)
    const properties = { 'state.cleanup.delay.ms': 20 }
    const first = await app.start(countingTopology(), { properties })
    await app.start(countingTopology())
    await soon(() => {
      const names = readdirSync(join(app.stateDir, 'app/instance-0'))
      expect(taskIdsOf(first)).toHaveLength(1)
      expect(names.filter((name) => name.startsWith('0_'))).toEqual(taskIdsOf(first))
    })
  })

  it('does not wait for the session of an instance that crashed in the same directory', async () => {
    await using app = await TestApplication.create()
    const properties = { 'session.timeout.ms': 200_000, 'transaction.timeout.ms': 200_000 }
    const options = { ...EXACTLY_ONCE, properties }
    const { streams } = await app.start(countingTopology(), {
      ...options,
      commitIntervalMs: 100_000,
    })
    await app.produceKeys('aa')
    await soon(() => expect(streams.metrics().producedRecords).toBe(4))
    streams.kill()
    await app.start(countingTopology(), options)
    expect(await app.output(2)).toEqual(['a1', 'a2'])
  })
})
