// Follows the rules in Kafka's ShareCoordinatorShardTest, with one coordinator and an in-memory
// log.
import { describe, expect, it } from 'vitest'
import { decodeShareRecord } from '../../../../broker/share-coordinator/records.ts'
import { present } from '../../../../src/base/assert.ts'
import {
  batchesOf,
  ShareCoordinatorWorld,
  TOPIC_ID,
} from '../../../support/broker/share-coordinator-world.ts'

/** The records in the log, each as `snapshot EPOCH`, `update` or `tombstone`. */
function written(world: ShareCoordinatorWorld): readonly string[] {
  return world.log.records(0).map(({ key, value }) => {
    const record = decodeShareRecord({ key: present(key, 'a key'), value })
    if (record.kind !== 'snapshot') return record.kind
    return record.value === null ? 'tombstone' : `snapshot ${record.value.snapshotEpoch}`
  })
}

describe('the state of a share partition', () => {
  it('is initialized, written and read', () => {
    const world = new ShareCoordinatorWorld()
    expect(world.initialize(3)).toEqual(['NONE'])
    expect(world.read()).toEqual(['3 from -1:'])
    expect(world.state()?.deliveryCompleteCount).toBe(-1)
    expect(world.write('0-4:2x1 5-9:0x1', { stateEpoch: 3, startOffset: 0 })).toEqual(['NONE'])
    expect(world.read()).toEqual(['3 from 0: 0-4:2x1 5-9:0x1'])
    expect(world.write('5-7:2x2', { stateEpoch: 3, startOffset: 8 })).toEqual(['NONE'])
    expect(world.read()).toEqual(['3 from 8: 8-9:0x1'])
    expect(written(world)).toEqual(['snapshot 0', 'update', 'update'])
  })

  it('is not moved back by a delayed request whose retry has completed', () => {
    const world = new ShareCoordinatorWorld()
    world.initialize(1)
    world.write('3-3:2x1', { startOffset: 3, deliveryCompleteCount: 1 })
    world.write('4-6:2x1', { startOffset: 4, deliveryCompleteCount: 3 })
    expect(world.write('3-3:2x1', { startOffset: 3, deliveryCompleteCount: 1 })).toEqual(['NONE'])
    expect(world.read()).toEqual(['1 from 4: 4-6:2x1'])
    expect(world.state()?.deliveryCompleteCount).toBe(3)
  })

  it('is reinitialized at a new offset under a higher epoch, discarding the old state', () => {
    const world = new ShareCoordinatorWorld()
    world.initialize(1)
    world.write('0-4:2x1', { startOffset: 0 })
    expect(world.initialize(0, 7)).toEqual(['FENCED_STATE_EPOCH'])
    expect(world.initialize(2, 7)).toEqual(['NONE'])
    expect(world.read()).toEqual(['2 from 7:'])
    expect(world.summary()).toMatchObject({ startOffset: 7, deliveryCompleteCount: 0 })
    expect(world.write('0-4:2x1')).toEqual(['FENCED_STATE_EPOCH'])
  })

  it('cannot be read or written before it is initialized', () => {
    const world = new ShareCoordinatorWorld()
    expect(world.read()).toEqual(['INVALID_REQUEST'])
    expect(world.write('0-4:2x1')).toEqual(['INVALID_REQUEST'])
    expect(world.summary()).toMatchObject({ errorCode: 0, startOffset: -1, stateEpoch: 0 })
    expect(world.delete()).toEqual(['NONE'])
    expect(written(world)).toEqual([])
  })

  it('requires an existing partition', () => {
    const world = new ShareCoordinatorWorld()
    expect(world.initialize(1, -1, 4)).toEqual(['UNKNOWN_TOPIC_OR_PARTITION'])
    expect(world.initialize(1, -1, -1)).toEqual(['INVALID_REQUEST'])
    world.initialize()
    world.hasTopic = false
    expect(world.write('0-4:2x1')).toEqual(['UNKNOWN_TOPIC_OR_PARTITION'])
    expect(world.read()).toEqual(['UNKNOWN_TOPIC_OR_PARTITION'])
    expect(world.delete()).toEqual(['UNKNOWN_TOPIC_OR_PARTITION'])
  })

  it('is deleted, by request and with its topic', () => {
    const world = new ShareCoordinatorWorld()
    world.initialize()
    world.initialize(1, -1, 1)
    expect(world.delete()).toEqual(['NONE'])
    world.coordinator.onTopicsDeleted(new Set([TOPIC_ID]))
    expect(world.shard.entries.size).toBe(0)
    expect(written(world)).toEqual(['snapshot 0', 'snapshot 0', 'tombstone', 'tombstone'])
  })

  it("fences the old leader from the new leader's first read", () => {
    const world = new ShareCoordinatorWorld()
    world.initialize()
    world.read(5)
    expect(world.read(5)).toEqual(['1 from -1:'])
    expect(written(world)).toEqual(['snapshot 0', 'update'])
    expect(world.read(4)).toEqual(['FENCED_LEADER_EPOCH'])
    expect(world.write('0-4:2x1', { leaderEpoch: 4 })).toEqual(['FENCED_LEADER_EPOCH'])
    world.failOver()
    expect(world.write('0-4:2x1', { leaderEpoch: 4 })).toEqual(['FENCED_LEADER_EPOCH'])
    expect(world.write('0-4:2x1', { leaderEpoch: 5 })).toEqual(['NONE'])
  })

  it('is returned only once it is committed', () => {
    const world = new ShareCoordinatorWorld()
    world.initialize()
    world.log.isHeld = true
    const reported = world.write('0-4:2x1')
    const read = world.read()
    expect([reported, read]).toEqual([[], []])
    world.log.commit(0)
    expect([reported, read]).toEqual([['NONE'], ['1 from -1: 0-4:2x1']])
  })
})

describe('the log', () => {
  it('gets a snapshot after the configured number of updates', () => {
    const world = new ShareCoordinatorWorld({ updatesPerSnapshot: 2 })
    world.initialize()
    for (const first of [0, 1, 2, 3]) world.write(`${first}-${first}:2x1`, { startOffset: 0 })
    expect(written(world)).toEqual(['snapshot 0', 'update', 'update', 'snapshot 1', 'update'])
    expect(world.read()).toEqual(['1 from 0: 0-3:2x1'])
  })

  it('is pruned below newer snapshots once they are committed', () => {
    const world = new ShareCoordinatorWorld({ updatesPerSnapshot: 1, pruneIntervalMs: 1000 })
    world.initialize()
    world.initialize(1, -1, 1)
    for (const first of [0, 1, 2]) world.write(`${first}-${first}:2x1`)
    world.world.runFor(1000)
    // Partition 1 has its only snapshot at offset 1.
    expect(world.pruned).toEqual([1])
    world.log.isHeld = true
    world.initialize(2, -1, 1)
    world.world.runFor(1000)
    expect(world.pruned).toEqual([1])
    world.log.commit(0)
    world.world.runFor(0)
    expect(world.pruned).toEqual([1, 3])
    expect(world.replayedDump()).toBe(world.dump())
  })

  it('gets new snapshots of idle partitions for pruning, until all are idle', () => {
    const world = new ShareCoordinatorWorld({ coldSnapshotIntervalMs: 1000 })
    world.initialize()
    world.world.runFor(1500)
    world.initialize(1, -1, 1)
    world.world.runFor(500)
    expect(written(world)).toEqual(['snapshot 0', 'snapshot 0', 'snapshot 1'])
    world.world.runFor(10_000)
    const count = written(world).length
    world.world.runFor(10_000)
    expect(written(world)).toHaveLength(count)
  })
})

it('returns an empty response to an incomplete request, as Kafka does', () => {
  const { coordinator } = new ShareCoordinatorWorld()
  const responses: unknown[] = []
  const partitions = [{ partition: 0 }]
  for (const request of [
    { groupId: '', topics: [{ topicId: TOPIC_ID, partitions }] },
    { groupId: 'g', topics: [] },
    { groupId: 'g', topics: [{ topicId: TOPIC_ID, partitions: [] }] },
  ]) {
    coordinator.deleteState(request, (response) => responses.push(response))
  }
  expect(responses).toEqual([{ results: [] }, { results: [] }, { results: [] }])
})

it('keeps the batches of a snapshot as they were written', () => {
  const world = new ShareCoordinatorWorld({ updatesPerSnapshot: 0 })
  world.initialize()
  world.write('0-4:2x1 7-9:0x2', { startOffset: 0, deliveryCompleteCount: 5 })
  expect(world.state()).toMatchObject({
    batches: batchesOf('0-4:2x1 7-9:0x2'),
    deliveryCompleteCount: 5,
    snapshotEpoch: 1,
  })
})
