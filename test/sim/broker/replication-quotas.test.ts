import { describe, expect, it } from 'vitest'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { alterPartitionReassignmentsApi } from '../../../src/wire/messages/45-alter-partition-reassignments.ts'
import { produceBody } from '../../support/client/quota-client.ts'
import { QuotaWorld } from '../../support/sim/quota-world.ts'

/** Broker 1 leads two topics. `moved` has 300 kB and no follower, and `steady` is on both brokers. */
async function throttledWorld(side: string, replicas: string): Promise<QuotaWorld> {
  const world = new QuotaWorld({ brokers: 2, properties: { 'replica.fetch.max.bytes': '11000' } })
  const topics = Object.entries({ moved: [1], steady: [1, 2] }).map(([name, brokerIds]) => ({
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds }],
    configs: [{ name: `${side}.replication.throttled.replicas`, value: replicas }],
  }))
  await world.apply(world.admin.ask(createTopicsApi, 7, { topics, timeoutMs: 5000 }))
  await world.settle(
    Promise.all(Array.from({ length: 30 }, () => world.admin.produce('moved', 10_000))),
  )
  await world.configure('broker', '', { [`${side}.replication.throttled.rate`]: '10000' })
  const move = [{ name: 'moved', partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }]
  await world.settle(
    world.admin.ask(alterPartitionReassignmentsApi, 0, { topics: move, timeoutMs: 5000 }),
  )
  return world
}

function secondsToMove(world: QuotaWorld): number {
  const startMs = world.nowMs
  const isMoved = (): boolean => world.cluster.view(1).image.partition('moved', 0)!.isr.length === 2
  expect(world.cluster.world.runUntil(isMoved, 100_000)).toBe(true)
  return (world.nowMs - startMs) / 1000
}

describe.each([
  ['leader', '0:1', '0:2'],
  ['follower', '0:2', '0:1'],
])('the %s throttle', (side, own, other) => {
  it.each([own, '*'])('holds a move to its rate if the replicas are %s', async (replicas) => {
    const world = await throttledWorld(side, replicas)
    const seconds = secondsToMove(world)
    expect(seconds).toBeGreaterThan(25)
    expect(seconds).toBeLessThan(40)
    expect(world.fieldsOf('replica.throttled')[0]).toMatchObject({ topic: 'moved', side })
  })

  it('ignores the replicas of another broker', async () => {
    expect(secondsToMove(await throttledWorld(side, other))).toBeLessThan(2)
  })

  it('never holds back an in-sync replica, and ends when the rate is removed', async () => {
    const world = await throttledWorld(side, '*')
    const startMs = world.nowMs
    for (let sent = 0; sent < 10; sent += 1) {
      await world.settle(world.admin.ask(produceApi, 9, produceBody('steady', 10_000, -1)))
    }
    expect(world.nowMs - startMs).toBeLessThan(500)
    await world.configure('broker', '', { [`${side}.replication.throttled.rate`]: null })
    expect(secondsToMove(world)).toBeLessThan(2)
  })
})
