import { describe, expect, it } from 'vitest'
import { SimClient } from '../../support/sim/sim-client.ts'
import { SimCluster } from '../../support/sim/sim-cluster.ts'

const PARTITIONS = 150
const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'

/** Restarts broker 1 after a crash, and returns when it has loaded some of its logs. */
function recovering(): SimCluster {
  const cluster = new SimCluster({
    seed: 1,
    brokers: 3,
    properties: { 'kafkette.log.slice.bytes': '1' },
  })
  const { world } = cluster
  expect(cluster.waitReady()).toBe(true)
  const client = new SimClient(world.node('client').ports, cluster.bootstrap())
  client.createTopic('t', PARTITIONS, () => {})
  expect(world.runUntil(() => cluster.view(1).partitions().length === PARTITIONS, 5000)).toBe(true)
  cluster.crash(1)
  cluster.restart(1)
  expect(world.runUntil(() => cluster.view(1).partitions().length > 0, 10_000)).toBe(true)
  expect(cluster.view(1).partitions().length).toBeLessThan(PARTITIONS)
  return cluster
}

describe('a change of many partitions', () => {
  it('is published in slices, and snapshots still end at the end of a batch', () => {
    const properties = {
      'kafkette.log.slice.bytes': '1',
      'metadata.log.max.record.bytes.between.snapshots': '1',
      'metadata.max.retention.bytes': '1',
    }
    const cluster = new SimCluster({ seed: 1, brokers: 3, controllers: 1, properties })
    const { world } = cluster
    expect(cluster.waitReady()).toBe(true)
    new SimClient(world.node('client').ports, cluster.bootstrap()).createTopic('t', 5, () => {})
    world.runFor(1000)
    const states = () => [...cluster.view(1).image.topicsByName.get('t')!.partitions.values()]
    const counts = new Set<number>()
    const hasLeft = (): boolean => {
      counts.add(states().filter(({ isr }) => isr.includes(3)).length)
      return counts.has(0)
    }
    cluster.crash(3)
    expect(world.runUntil(hasLeft, 20_000)).toBe(true)
    expect([...counts]).toEqual([5, 4, 3, 2, 1, 0])
    const { lastOffset } = cluster.view(1).image
    world.runFor(200)
    const ends = cluster.nodes[0]!.ports.disk.list('__cluster_metadata-0')
      .filter((name) => name.endsWith('.checkpoint'))
      .map((name) => Number.parseInt(name, 10))
    expect(Math.max(...ends)).toBeGreaterThan(lastOffset)
  })
})

describe('a broker that is loading its logs', () => {
  it('replicates the metadata log, but stays fenced until the last log is open', () => {
    const cluster = recovering()
    const view = cluster.view(1)
    const before = view.image.lastOffset
    cluster.nodes[0]!.costFactor = 400
    new SimClient(cluster.world.node('other').ports, cluster.bootstrap().slice(1)).createTopic(
      'later',
      1,
      () => {},
    )
    const isLoaded = () => view.partition(`t-${PARTITIONS - 1}`) !== null
    const isUnfenced = () => cluster.view(2).image.brokers.get(1)?.isFenced === false
    expect(cluster.world.runUntil(() => isLoaded() || isUnfenced(), 60_000)).toBe(true)
    expect(isUnfenced()).toBe(false)
    expect(view.image.lastOffset).toBeGreaterThan(before)
    cluster.nodes[0]!.costFactor = 1
    expect(cluster.waitReady()).toBe(true)
    expect(view.partition('later-0')).not.toBeNull()
  })

  it('writes the clean shutdown file only after recovery has completed', () => {
    const cluster = recovering()
    const stopsCleanly = (): boolean => {
      const stop = cluster.shutdown(1)
      expect(cluster.world.runUntil(() => stop.isEnded, 20_000)).toBe(true)
      return cluster.nodes[0]!.ports.disk.exists(CLEAN_SHUTDOWN_FILE)
    }
    expect(stopsCleanly()).toBe(false)
    cluster.crash(1)
    cluster.restart(1)
    expect(cluster.waitReady()).toBe(true)
    expect(stopsCleanly()).toBe(true)
  })
})
