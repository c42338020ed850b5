import { expect, it } from 'vitest'
import { linkClusters } from '../../../../fixture/index.ts'
import {
  collectValues,
  sendInTransaction,
  transactionalProducer,
} from '../../../support/fixture/fixture-clients.ts'
import {
  commit,
  linkedPair,
  numbered,
  testClusters,
} from '../../../support/fixture/linked-clusters.ts'

it('moves a group to the backup after the primary has been lost', async () => {
  const { primary, backup, link } = await linkedPair()
  await primary.produce('orders', numbered(10))
  await link.caughtUp()
  await backup.produce('primary.orders', ['shifts the offsets'])
  await primary.produce('orders', numbered(10, 10))
  await commit(primary, 'app', 15)
  await link.caughtUp()

  link.cut()
  await primary.produce('orders', ['lost'])
  await commit(primary, 'app', 18)
  expect(await link.lag()).toEqual([{ topic: 'orders', partition: 0, records: 1 }])
  await primary.broker(1).kill()

  const translated = [
    { topic: 'primary.orders', partition: 0, offset: 16, upstreamOffset: 15, metadata: '' },
  ]
  expect(await link.moveGroup('app')).toEqual(translated)
  const { values } = await collectValues(backup, 'primary.orders')
  await expect.poll(() => values).toEqual(numbered(5, 15))
  await expect(link.moveGroup('app')).rejects.toMatchObject({ code: 'GROUP_ACTIVE' })
  await expect(link.moveGroup('other')).rejects.toMatchObject({ code: 'NO_CHECKPOINTS' })
  await primary.stop()
  expect(await link.translateOffsets('app')).toEqual(translated)
})

it('translates every offset of a topic with transaction markers to the next unconsumed record', async () => {
  const { primary, backup, link } = await linkedPair({ exactlyOnce: true })
  const producer = await transactionalProducer(primary)
  for (const round of [0, 1, 2]) {
    await (await sendInTransaction(producer, ...numbered(2, 2 * round))).commit()
    await (await sendInTransaction(producer, 'aborted')).abort()
  }
  await primary.produce('orders', ['6'])
  const source = await primary.read('orders', { count: 7 })
  const offsets = numbered(source.at(-1)!.offset + 2).map(Number)
  await Promise.all(offsets.map((offset) => commit(primary, `at-${offset}`, offset)))
  await link.caughtUp()
  const remote = await backup.read('primary.orders')
  const from = (records: typeof source, first: number) =>
    records.filter(({ offset }) => offset >= first).map(({ value }) => value)
  for (const offset of offsets) {
    const [translated] = await link.translateOffsets(`at-${offset}`)
    expect(from(remote, translated!.offset)).toEqual(from(source, offset))
  }
})

it('syncs the offsets of selected groups, only forwards and only while they are idle', async () => {
  const { primary, backup, link } = await linkedPair({
    syncGroupOffsets: true,
    groups: ['app', 'ahead', 'idle'],
    properties: { 'offset-syncs.topic.location': 'target' },
  })
  const committed = async (group: string) =>
    (await backup.admin.groups.offsets(group)).get('primary.orders-0')?.offset
  await primary.produce('orders', numbered(10))
  await commit(backup, 'ahead', 9, 'primary.orders')
  // Its handler never returns, so the member commits nothing.
  const handled = Promise.withResolvers<void>()
  await collectValues(backup, 'primary.orders', { handled: handled.promise })
  await backup.until.assigned('app')
  const groups = ['app', 'ahead', 'idle', 'unselected']
  await Promise.all(groups.map((group) => commit(primary, group, 4)))
  await link.caughtUp()
  const offsets = await Promise.all(groups.map(committed))
  handled.resolve()
  expect(offsets).toEqual([undefined, 9, 4, undefined])
  expect(await link.translateOffsets('unselected')).toEqual([])
  const latency = link.workers[0]!.metrics().filter(
    ({ name }) => name === 'checkpoint-latency-ms-max',
  )
  expect(latency.map(({ tags }) => tags['topic'])).toContain('primary.orders')
})

it('moves a checkpoint back when the remote topic has been recreated', async () => {
  const { primary, backup, link } = await linkedPair()
  await primary.produce('orders', numbered(5))
  await commit(primary, 'app', 5)
  await link.caughtUp()
  await backup.admin.deleteTopics(['primary.orders'])
  await primary.produce('orders', numbered(8, 5))
  await commit(primary, 'app', 6)
  await link.caughtUp()
  expect(await link.translateOffsets('app')).toMatchObject([{ offset: 1, upstreamOffset: 6 }])
})

it('finds a new group while one of the source brokers is down', async () => {
  const { primary, link } = await linkedPair({}, { brokers: 3 })
  await primary.produce('orders', numbered(2))
  await primary.broker(2).kill()
  await commit(primary, 'app', 1)
  await link.caughtUp()
  expect(await link.translateOffsets('app')).toMatchObject([{ offset: 1 }])
})

it('keeps writing checkpoints for a principal that may not read them, or describe every group', async () => {
  const acls = [
    { user: 'mm', allow: 'ALL', topic: '*' },
    { user: 'mm', allow: 'ALL', group: '*' },
    { user: 'mm', allow: 'ALL', cluster: true },
    { user: 'mm', deny: 'DESCRIBE', group: 'private' },
    { user: 'mm', deny: 'READ', topic: 'primary.checkpoints.internal' },
  ] as const
  const security = { users: { mm: 'secret' }, acls }
  const { primary, backup } = await testClusters({
    primary: { security, topics: { orders: { records: ['0', '1'] } } },
    backup: { security },
  })
  await Promise.all(['app', 'private'].map((group) => commit(primary, group, 1)))
  await using link = await linkClusters({
    primary: primary.clientConfig('java'),
    backup: backup.clientConfig('java'),
  })
  await link.caughtUp()
  expect(await backup.read('primary.checkpoints.internal')).toMatchObject([
    { key: expect.stringContaining('app') },
  ])
  await expect(link.translateOffsets('app')).rejects.toThrow(
    /Cannot read topic "primary.checkpoints.internal" on cluster "backup": Not authorized/,
  )
})

it('follows a rewind of the group, and repeats no checkpoint or record after a restart', async () => {
  const { primary, backup, link } = await linkedPair()
  await primary.produce('orders', numbered(10))
  await link.caughtUp()
  await backup.produce('primary.checkpoints.internal', [{ key: 'not', value: 'a checkpoint' }])
  for (const offset of [8, 3]) {
    await commit(primary, 'app', offset)
    await link.caughtUp()
    expect(await link.translateOffsets('app')).toMatchObject([{ offset }])
  }
  const [worker] = link.workers
  await worker!.stop()
  await expect(link.lag()).rejects.toMatchObject({ code: 'NO_WORKER' })
  await worker!.start()
  await link.caughtUp()
  expect(await backup.read('primary.checkpoints.internal')).toHaveLength(3)
  expect(await backup.read('primary.orders')).toHaveLength(10)
})
