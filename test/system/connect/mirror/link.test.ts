import { describe, expect, it } from 'vitest'
import { linkClusters, type LinkOptions } from '../../../../fixture/index.ts'
import { findFreePort } from '../../../../src/real/free-port.ts'
import {
  linkedPair,
  testClusters,
  topicsOf,
  valuesOf,
} from '../../../support/fixture/linked-clusters.ts'

it('cuts and heals one direction of an active/active link', async () => {
  const orders = { topics: { orders: {} } }
  const { east, west } = await testClusters({ east: orders, west: orders })
  await using link = await linkClusters({ east, west }, { flows: ['east->west', 'west -> east'] })
  await link.caughtUp()
  link.cut({ flow: 'east->west' })
  await Promise.all([east.produce('orders', ['e']), west.produce('orders', ['w'])])
  await link.caughtUp({ flow: 'west->east' })
  expect([await valuesOf(east, 'west.orders'), await valuesOf(west, 'east.orders')]).toEqual([
    ['w'],
    [],
  ])
  await expect(link.caughtUp({ timeoutMs: 200 })).rejects.toThrow(/east->west is cut/)
  link.heal()
  await link.caughtUp()
  expect(await valuesOf(west, 'east.orders')).toEqual(['e'])
  expect([await topicsOf(east), await topicsOf(west)]).toEqual([
    ['orders', 'west.orders'],
    ['east.orders', 'orders'],
  ])
  expect(() => link.remoteTopic('orders')).toThrow('remoteTopic needs the option "flow"')
  expect(() => link.cut({ flow: 'east->north' })).toThrow(
    'no flow "east->north"; it has east->west, west->east',
  )
})

it('catches up with an empty topic, deleted records and a producer that keeps writing', async () => {
  const { primary, backup, link } = await linkedPair()
  link.cut()
  const trimmed = await primary.topic({ records: ['1', '2'] })
  await primary.admin.deleteRecords({ topic: trimmed, partition: 0 }, 2)
  const empty = await primary.topic()
  expect((await link.lag()).map(({ records }) => records)).toEqual([0, 0, 0])
  link.heal()
  const stop = new AbortController()
  const writing = (async () => {
    while (!stop.signal.aborted) await primary.produce('orders', ['more'])
  })()
  await link.caughtUp().finally(() => stop.abort())
  await writing
  expect(await valuesOf(backup, link.remoteTopic(empty))).toEqual([])
})

it('stops with a reset of either cluster, and leaves no client behind', async () => {
  const { primary, backup, link } = await linkedPair()
  await backup.reset()
  expect(await backup.admin.listTopics()).toEqual([])
  await expect(link.caughtUp()).rejects.toMatchObject({ code: 'STOPPED' })
  await expect(link.workers[0]!.start()).rejects.toMatchObject({ code: 'STOPPED' })
  await primary.stop()
  expect(primary.leaks?.clients).toEqual([])
})

it('reports a failed task instead of waiting for it', async () => {
  const { primary, link } = await linkedPair({
    properties: { 'backup.producer.max.request.size': 1000 },
  })
  await primary.produce('orders', ['x'.repeat(2000)])
  await expect(link.caughtUp()).rejects.toThrow(
    /^primary->backup MirrorSourceConnector-0: .*"primary.orders".*max.request.size/s,
  )
})

describe('mistakes', () => {
  it('are reported by name', async () => {
    const clusters = await testClusters({ primary: {}, backup: {} })
    const cases: [unknown, string | RegExp][] = [
      [{ flows: ['primary->bakup'] }, 'unknown cluster alias "bakup"'],
      [{ flows: ['primary'] }, 'must have the form "primary->backup"'],
      [{ flows: ['primary->primary'] }, 'cannot be mirrored to itself'],
      [{ topic: ['orders'] }, 'did you mean "topics"'],
      [{ topics: 'orders' }, 'Option "topics" must be an array of strings'],
      [{ topics: [] }, 'Option "topics" is empty'],
      [{ properties: 'a=b' }, 'Option "properties" must be an object'],
      [{ topics: ['('] }, 'Invalid regex'],
      [{ policy: 'same' }, 'Option "policy" must be'],
      [{ workers: 0 }, 'Option "workers" must be'],
      [
        { properties: { 'replication.factor': 3 } },
        /replication.factor.*"backup"|"backup".*replication.factor/s,
      ],
    ]
    for (const [options, message] of cases) {
      await expect(linkClusters(clusters, options as LinkOptions)).rejects.toThrow(message)
    }
    const { primary, backup } = clusters
    await expect(linkClusters({ primary })).rejects.toThrow('at least two clusters')
    await expect(linkClusters({ primary, again: primary })).rejects.toThrow('are the same cluster')
    await expect(linkClusters({ primary, backup, other: {} })).rejects.toThrow(
      'Cluster "other" must be',
    )
    const again = { 'bootstrap.servers': primary.bootstrapServers }
    await expect(linkClusters({ primary, again }, { policy: 'identity' })).rejects.toThrow(
      'would copy each topic onto itself',
    )
    const gone = { 'bootstrap.servers': `127.0.0.1:${await findFreePort()}` }
    await expect(
      linkClusters({ gone, backup }, { properties: { 'admin.timeout.ms': 300 } }),
    ).rejects.toThrow(/Cluster "gone"/i)
  })
})
