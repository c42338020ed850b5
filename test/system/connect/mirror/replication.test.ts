import { describe, expect, it } from 'vitest'
import { linkClusters, type Cluster } from '../../../../fixture/index.ts'
import { AlterOperation, ConfigResourceType } from '../../../../src/client/index.ts'
import {
  sendInTransaction,
  transactionalProducer,
} from '../../../support/fixture/fixture-clients.ts'
import {
  linkedPair,
  numbered,
  testClusters,
  topicsOf,
  valuesOf,
} from '../../../support/fixture/linked-clusters.ts'

async function overridesOf(cluster: Cluster, name: string) {
  const configs = await cluster.admin.configs.describe({ type: ConfigResourceType.TOPIC, name })
  return Object.fromEntries(
    configs.filter(({ source }) => source === 1).map((each) => [each.name, each.value]),
  )
}

describe('one flow', () => {
  it('preserves partitions, keys, headers, timestamps and tombstones, and reports metrics', async () => {
    const { primary, backup, link } = await linkedPair(
      {},
      { brokers: 3, topics: { orders: { partitions: 3 } } },
    )
    const timestampMs = Date.now() - 60_000
    await primary.produce('orders', [
      {
        partition: 2,
        key: 'a',
        value: Buffer.from([0, 255]),
        headers: { h: Buffer.from([1]), e: '' },
        timestampMs,
      },
      { partition: 2, key: 'a', value: null, timestampMs: timestampMs - 1 },
      { partition: 0, value: '' },
    ])
    await link.caughtUp()
    const read = async (cluster: Cluster, topic: string) =>
      (await cluster.read(topic)).map((each) => [
        each.partition,
        each.keyBytes,
        each.bytes,
        each.headers,
        each.timestampMs,
      ])
    expect(await read(backup, link.remoteTopic('orders'))).toEqual(await read(primary, 'orders'))
    const [remote] = await backup.admin.describeTopics(['primary.orders'])
    expect(remote!.partitions.map(({ replicas }) => replicas.length)).toEqual([3, 3, 3])

    const metrics = link.workers[0]!.metrics().filter(
      ({ tags }) => tags['topic'] === 'primary.orders' && tags['partition'] === '2',
    )
    expect(metrics[0]).toMatchObject({
      group: 'MirrorSourceConnector',
      tags: { source: 'primary', target: 'backup' },
    })
    const values = Object.fromEntries(metrics.map(({ name, value }) => [name, value]))
    expect(values).toMatchObject({
      'record-count': 2,
      'byte-count': 2,
      'replicated-offset': 2,
      'replication-offset-lag': 0,
    })
    expect(values['replication-latency-ms-min']).toBeGreaterThanOrEqual(60_000)
    expect(values['record-age-ms-max']).toBeGreaterThan(60_000)
    const [heartbeat] = await backup.read('heartbeats', { count: 1 })
    expect(heartbeat!.key).toBe('\0\u0007primary\0\u0006backup')
  })

  it('discovers topics and partitions that pass the filter, and outlives a deleted topic', async () => {
    const { primary, backup, link } = await linkedPair({
      topics: ['orders', 'pay.*'],
      properties: { 'topics.exclude': 'payroll', 'tasks.max': 2 },
    })
    await primary.admin.createTopics(['payments', 'payroll', 'orders2'].map((name) => ({ name })))
    await primary.admin.createPartitions('orders', 2)
    await primary.produce('orders', [{ partition: 1, value: 'new partition' }])
    await primary.produce('payments', ['new topic'])
    await link.caughtUp()
    expect(await topicsOf(backup)).toEqual(['primary.orders', 'primary.payments'])
    expect(await backup.read('primary.orders')).toMatchObject([
      { partition: 1, value: 'new partition' },
    ])
    expect(
      link.workers[0]!.tasks().filter(({ connector }) => connector === 'MirrorSourceConnector'),
    ).toHaveLength(2)

    await primary.admin.deleteTopics(['payments'])
    await primary.produce('orders', [{ partition: 1, value: 'later' }])
    await link.caughtUp()
    expect(await valuesOf(backup, 'primary.orders')).toEqual(['new partition', 'later'])
    expect(await valuesOf(backup, 'primary.payments')).toEqual(['new topic'])
  })

  it.each([
    ['the task', { 'refresh.topics.enabled': false }],
    ['the connector', {}],
  ])('mirrors a recreated topic from its beginning, if %s notices it', async (_, properties) => {
    const { primary, backup, link } = await linkedPair({ properties })
    await primary.produce('orders', numbered(3))
    await link.caughtUp()
    await primary.admin.deleteTopics(['orders'])
    const isRead = () =>
      link.workers[0]!.metrics().some(({ tags }) => tags['topic'] === 'primary.orders')
    await expect.poll(isRead).toBe('refresh.topics.enabled' in properties)
    link.cut()
    await primary.admin.createTopics([{ name: 'orders' }])
    await primary.produce('orders', numbered(3, 3))
    link.heal()
    await link.caughtUp()
    await link.workers[0]!.stop()
    await link.workers[0]!.start()
    await primary.produce('orders', ['6'])
    await link.caughtUp()
    expect(await valuesOf(backup, 'primary.orders')).toEqual(numbered(7))
  })

  it('does not mirror its own copies within one cluster', async () => {
    const { a } = await testClusters({ a: { topics: { orders: { records: ['1'] }, 'a.old': {} } } })
    const link = await linkClusters({ a, b: { 'bootstrap.servers': a.bootstrapServers } })
    await a.read('a.orders', { count: 1 })
    await link.stop()
    expect(await topicsOf(a)).toEqual(['a.old', 'a.orders', 'orders'])
  })

  it('mirrors the other topics when one remote topic cannot be created, and names that one', async () => {
    const long = 'x'.repeat(249)
    const { primary, backup, link } = await linkedPair({}, { topics: { orders: {}, [long]: {} } })
    await primary.produce('orders', ['1'])
    expect(await backup.read('primary.orders', { count: 1 })).toHaveLength(1)
    await expect(link.caughtUp({ timeoutMs: 200 })).rejects.toThrow(
      `Cannot create topic "primary.${long}" on cluster "backup"`,
    )
  })

  it('copies, changes and removes topic configs, except the excluded ones', async () => {
    const configs = {
      'retention.ms': '1000000',
      'cleanup.policy': 'compact',
      'message.timestamp.type': 'LogAppendTime',
    }
    const { primary, backup } = await linkedPair({}, { topics: { orders: { configs } } })
    expect(await overridesOf(backup, 'primary.orders')).toEqual({
      'retention.ms': '1000000',
      'cleanup.policy': 'compact',
    })
    await primary.admin.configs.alter({ type: ConfigResourceType.TOPIC, name: 'orders' }, [
      { name: 'retention.ms', operation: AlterOperation.SET, value: '2000000' },
      { name: 'cleanup.policy', operation: AlterOperation.DELETE, value: null },
    ])
    await expect
      .poll(() => overridesOf(backup, 'primary.orders'))
      .toEqual({ 'retention.ms': '2000000' })
  })

  it("copies and changes tiered storage's configs", async () => {
    const configs = { 'remote.storage.enable': 'true', 'local.retention.ms': '1000' }
    const { primary, backup } = await linkedPair({}, { topics: { orders: { configs } } })
    expect(await overridesOf(backup, 'primary.orders')).toEqual(configs)

    await primary.admin.configs.alter({ type: ConfigResourceType.TOPIC, name: 'orders' }, [
      { name: 'remote.storage.enable', operation: AlterOperation.SET, value: 'false' },
      { name: 'remote.log.delete.on.disable', operation: AlterOperation.SET, value: 'true' },
    ])
    await expect
      .poll(() => overridesOf(backup, 'primary.orders'))
      .toMatchObject({ 'remote.storage.enable': 'false' })
  })

  it("pins the source's defaults with use.defaults.from=source", async () => {
    const { backup } = await linkedPair({ properties: { 'use.defaults.from': 'source' } })
    expect(await overridesOf(backup, 'primary.orders')).toMatchObject({
      'cleanup.policy': 'delete',
    })
  })

  it('copies ACLs between secured clusters, without the right to write', async () => {
    const security = { tls: true, users: { shop: 'secret' }, acls: [] }
    const { primary, backup } = await linkedPair({ topics: ['orders'] }, { security })
    await primary.acls.add([
      { user: 'shop', allow: ['ALL', 'WRITE'], topic: 'orders' },
      { user: 'eve', deny: 'WRITE', topic: 'orders' },
      { user: 'shop', allow: 'READ', topic: 'orders', prefixed: true },
      { user: 'shop', allow: 'READ', topic: 'other' },
      { user: 'shop', allow: 'READ', group: 'orders' },
    ])
    await expect.poll(() => backup.acls.list()).toHaveLength(2)
    expect(await backup.acls.list()).toEqual(
      expect.arrayContaining([
        { user: 'shop', allow: ['READ'], topic: 'primary.orders' },
        { user: 'eve', deny: ['WRITE'], topic: 'primary.orders' },
      ]),
    )
  })

  it('with exactly-once, leaves out aborted records and repeats none after a kill', async () => {
    const properties = { 'backup.session.timeout.ms': 500, 'backup.heartbeat.interval.ms': 50 }
    const { primary, backup, link } = await linkedPair(
      { exactlyOnce: true, properties },
      { properties: { 'group.min.session.timeout.ms': 1 } },
    )
    const producer = await transactionalProducer(primary)
    await (await sendInTransaction(producer, 'aborted')).abort()
    await (await sendInTransaction(producer, ...numbered(3000))).commit()
    await backup.read('primary.orders', { count: 1 })
    await link.workers[0]!.kill()
    await primary.produce('orders', ['3000'])
    await link.workers[0]!.start()
    await link.caughtUp()
    expect(await valuesOf(backup, 'primary.orders')).toEqual(numbered(3001))
  })

  it('works between clusters that have virtual clocks', async () => {
    const { primary, backup, link } = await linkedPair({}, { clock: 'virtual' })
    await primary.produce('orders', ['1'])
    await link.caughtUp()
    expect(await valuesOf(backup, 'primary.orders')).toEqual(['1'])
  })
})

describe('several flows', () => {
  const withOrder = (value: string) => ({ topics: { orders: { records: [value] } } })

  it('mirror around a ring without a loop', async () => {
    const { a, b, c } = await testClusters({ a: withOrder('from a'), b: {}, c: {} })
    const link = await linkClusters({ a, b, c }, { flows: ['a->b', 'b->c', 'c->a', 'b->a'] })
    await link.caughtUp()
    expect(await valuesOf(c, 'b.a.orders')).toEqual(['from a'])
    await link.caughtUp()
    expect(await Promise.all([a, b, c].map(topicsOf))).toEqual([
      ['orders'],
      ['a.orders'],
      ['b.a.orders'],
    ])
  })

  it('aggregate into one topic under the identity policy, and go on when a source stops', async () => {
    const { a, b, hub } = await testClusters({
      a: withOrder('from a'),
      b: withOrder('from b'),
      hub: {},
    })
    const link = await linkClusters(
      { a, b, hub },
      { flows: ['a->hub', 'b->hub'], policy: 'identity' },
    )
    await link.caughtUp()
    await a.stop()
    await b.produce('orders', ['later'])
    await link.caughtUp()
    expect((await valuesOf(hub, 'orders')).sort()).toEqual(['from a', 'from b', 'later'])
  })
})
