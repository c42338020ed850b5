import { describe, expect, it } from 'vitest'
import { LagMonitor, type LagMonitorOptions } from '../../../../platform/monitor/index.ts'
import { createClient, type Properties } from '../../../../src/client/index.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { trackTimers } from '../../../support/ports/tracked-timers.ts'
import { SimCluster } from '../../../support/sim/sim-cluster.ts'
import { settle, settleFor } from '../../../support/sim/sim-promise.ts'

const SERVERS = { 'bootstrap.servers': 'b1:9092' }
const PARTITION = { topic: 't', partition: 0 }
const SINGLE_BROKER = {
  'auto.create.topics.enable': 'true',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '1',
}

/** A broker with ten records in topic `t`, and a monitor that has not been started. */
async function setUp(options: LagMonitorOptions = {}) {
  const cluster = new SimCluster({ seed: 1, brokers: 1, properties: SINGLE_BROKER })
  const { world } = cluster
  cluster.waitReady()
  const client = createClient({ bootstrapServers: 'b1:9092', ports: world.node('app').ports })
  const done = <T>(promise: Promise<T>) => settle(world, promise)
  const producer = client.producer()
  await done(
    Promise.all(Array.from({ length: 10 }, () => producer.send({ ...PARTITION, value: 'v' }))),
  )
  const { ports } = world.node('monitor')
  const { clock, pending } = trackTimers(ports.clock)
  const monitor = new LagMonitor(SERVERS, { ...ports, clock }, { offsetRefreshMs: 500, ...options })
  const admin = client.admin()
  return {
    cluster,
    client,
    admin,
    monitor,
    pending,
    done,
    commit: (offset: number) => done(admin.groups.alterOffsets('g', [{ ...PARTITION, offset }])),
    run: (ms = 2000) => settleFor(world, ms),
    partition: () => monitor.status('g')?.partitions[0],
  }
}

describe('LagMonitor', () => {
  it('creates nothing, and finds the first group without waiting for a topic refresh', async () => {
    const { admin, monitor, done, commit, run, partition } = await setUp()
    monitor.start()
    await run()
    expect([monitor.isReady, monitor.store.topics()]).toEqual([true, ['t']])
    await commit(4)
    await run()
    expect(partition()).toMatchObject({ current_lag: 6 })
    expect(await done(admin.groups.list())).toMatchObject([{ groupId: 'g' }])
  })

  it('fails when the commits that it still holds exceed the memory limit', async () => {
    const { monitor, commit, run, done, partition } = await setUp({ maxStateBytes: 1600 })
    monitor.start()
    for (const offset of [1, 2, 3, 4, 5]) {
      monitor.store.removeCommits('g')
      await commit(offset)
      await run()
      expect(partition()).toMatchObject({ current_lag: 10 - offset })
    }
    for (const offset of [6, 7, 8, 9]) await commit(offset)
    expect(await done(monitor.rejected)).toMatchObject({ code: 'MEMORY_LIMIT' })
  })

  it('backfills commits without a lag, and is ready afterwards', async () => {
    const { monitor, commit, run, partition } = await setUp()
    await commit(1)
    await commit(2)
    monitor.start()
    expect([monitor.isReady, monitor.groups()]).toEqual([false, []])
    await run()
    await commit(3)
    await run(100)
    expect(monitor.isReady).toBe(true)
    expect(partition()).toMatchObject({
      status: 'OK',
      start: { offset: 1, lag: null },
      end: { offset: 3, lag: 7 },
    })
  })

  it('counts the offsets of committed transactions only', async () => {
    const { client, monitor, done, run, partition } = await setUp()
    const producer = client.producer({ 'transactional.id': 'tx' })
    const group = client.consumer({ 'group.id': 'g' }).groupMetadata()
    await done(producer.initTransactions())
    for (const offset of [3, 8]) {
      producer.beginTransaction()
      await done(producer.sendOffsetsToTransaction([{ ...PARTITION, offset }], group))
      await done(offset === 3 ? producer.commitTransaction() : producer.abortTransaction())
    }
    monitor.start()
    await run()
    expect(monitor.isReady).toBe(true)
    expect(partition()).toMatchObject({ end: { offset: 3 }, current_lag: 7 })
  })

  it('follows the owner of a partition in a KIP-848 group', async () => {
    const { client, monitor, done, commit, run, partition } = await setUp()
    await commit(0)
    monitor.start()
    const properties = { 'group.id': 'g', 'group.protocol': 'consumer', 'client.id': 'modern' }
    const consumer = client.consumer(properties)
    consumer.subscribe(['t'])
    await done(consumer.poll(30_000))
    await run()
    expect(partition()).toMatchObject({ client_id: 'modern', owner: expect.stringMatching(/^\//) })
    await done(consumer.close())
    await run()
    expect(partition()).toMatchObject({ client_id: '', owner: '', current_lag: 0 })
  })

  it.each(['group', 'topic'])('forgets a group when the %s is deleted', async (deleted) => {
    const { admin, monitor, done, commit, run } = await setUp()
    await commit(1)
    monitor.start()
    await run()
    expect(monitor.groups()).toEqual(['g'])
    await done(deleted === 'group' ? admin.groups.delete('g') : admin.deleteTopics(['t']))
    await run()
    expect([monitor.groups(), monitor.status('g')]).toEqual([[], null])
  })

  it('reads the offsets topic again if its position is out of range', async () => {
    const { cluster, admin, monitor, done, commit, run, partition } = await setUp()
    await commit(1)
    cluster.shutdown(1)
    await run(5000)
    cluster.crash(1)
    cluster.restart(1)
    monitor.start()
    await commit(2)
    await run()
    expect(partition()).toMatchObject({ end: { offset: 2 } })
    cluster.crash(1, { losesUnsynced: true })
    cluster.restart(1)
    await run(10_000)
    expect((await done(admin.groups.offsets('g'))).get('t-0')).toMatchObject({ offset: 1 })
    expect(partition()).toMatchObject({ end: { offset: 1 }, complete: 0.1 })
  })

  it.each(['up', 'down'])(
    'closes at once and leaves no timers if the broker is %s',
    async (state) => {
      const { cluster, monitor, pending, commit, run } = await setUp()
      await commit(1)
      monitor.start()
      await run()
      if (state === 'down') cluster.crash(1)
      await run(5000)
      expect(monitor.groups()).toEqual(['g'])
      await settle(cluster.world, Promise.all([monitor.close(), monitor.close()]), 1)
      monitor.start()
      await run(1)
      expect(pending()).toEqual([])
    },
  )

  it.each<[Properties, LagMonitorOptions, string]>([
    [{}, { intervals: 0 }, 'intervals is 0, expected 1 to 1000'],
    [{}, { intervals: 1.5 }, 'expected an integer'],
    [{}, { offsetRefreshMs: Number.NaN }, 'offsetRefreshMs is NaN, expected at least 1'],
    [{}, { clusterName: '' }, 'must not be empty'],
    [{}, { groupDenylist: '(' }, 'denylist "(" is not an RE2 pattern'],
    [{}, { interval: 5 } as LagMonitorOptions, 'Unknown lag monitor option "interval"'],
    [{ 'group.id': 'g' }, {}, 'sets "group.id" itself'],
  ])('rejects %j with %j', (properties, options, message) => {
    const { ports } = new SimWorld({ seed: 1 }).node('monitor')
    expect(() => new LagMonitor({ ...SERVERS, ...properties }, ports, options)).toThrow(message)
  })
})
