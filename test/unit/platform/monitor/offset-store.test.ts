import { describe, expect, it } from 'vitest'
import { OffsetWindow, type NewCommit } from '../../../../platform/monitor/offset-store.ts'
import { applyRecord } from '../../../../platform/monitor/offsets-records.ts'
import { resolveSettings, type LagMonitorOptions } from '../../../../platform/monitor/settings.ts'
import { encodeAssignment } from '../../../../src/client/consumer/consumer-protocol.ts'
import {
  encodeCoordinatorKey,
  encodeCoordinatorValue,
} from '../../../../src/wire/coordinator-record.ts'
import * as records from '../../../../src/wire/records/group-coordinator.ts'

const TOPIC = { name: 't', id: 'id-1', partitions: { length: 2 } }

function setUp(options: LagMonitorOptions = {}) {
  const time = { nowMs: 1000 }
  const settings = resolveSettings({ intervals: 3, ...options })
  const store = new OffsetWindow(settings, { wallMs: () => time.nowMs })
  store.setTopics([TOPIC])
  const commit = (offset: number, more: Partial<NewCommit> = {}, group = 'g') =>
    store.addCommit(
      { group, offsetsPartition: 7 },
      { topic: 't', partition: 0, offset, timestampMs: time.nowMs, isBackfill: false, ...more },
    )
  const apply = (key: Buffer | null, value: Buffer | null) =>
    applyRecord(store, { partition: 7, key, value }, false)
  return { store, time, commit, apply, window: () => store.windows('g')[0]! }
}

describe('OffsetStore', () => {
  it('keeps the newest commits and end offsets, with the lag at commit time', () => {
    const { store, commit, window } = setUp()
    for (const step of [1, 2, 3, 4]) {
      store.addEndOffset('t', 0, step * 10)
      commit(step * 14 - 10)
    }
    expect(window().endOffsets).toEqual([20, 30, 40])
    expect(window().commits).toMatchObject([
      { offset: 18, lag: 2 },
      { offset: 32, lag: 0 },
      { offset: 46, lag: 0 },
    ])
    expect(store.endOffsets('t')).toEqual([40, -1])
    expect(store.windows('g')[1]).toMatchObject({ partition: 1, commits: [] })
  })

  it('records no lag for a backfilled commit or without an end offset', () => {
    const { store, commit, window } = setUp()
    commit(1)
    store.addEndOffset('t', 0, 10)
    commit(2, { isBackfill: true })
    commit(3)
    expect(window().commits.map(({ lag }) => lag)).toEqual([null, null, 7])
  })

  it('merges commits within minDistanceMs under the earlier timestamp', () => {
    const { commit, window } = setUp({ minDistanceMs: 100 })
    for (const timestampMs of [0, 60, 99, 100]) commit(timestampMs, { timestampMs })
    expect(window().commits).toMatchObject([
      { offset: 99, timestamp: 0 },
      { offset: 100, timestamp: 100 },
    ])
  })

  it('expires groups and drops expired commits', () => {
    const { store, time, commit, window } = setUp({ expireGroupMs: 500 })
    commit(1, { timestampMs: 499 })
    expect(store.groups()).toEqual([])
    commit(2)
    time.nowMs += 500
    expect(store.groups()).toEqual(['g'])
    time.nowMs += 1
    expect([store.groups(), store.windows('g')]).toEqual([[], []])
    store.purge()
    commit(3)
    expect(window().commits).toMatchObject([{ offset: 3 }])
  })

  it('applies the allowlist and the denylist', () => {
    const { store, commit } = setUp({ groupAllowlist: '^app', groupDenylist: 'test' })
    for (const group of ['app-1', 'app-test-2', 'my-app']) commit(1, {}, group)
    expect(store.groups()).toEqual(['app-1'])
  })

  it('hides commits until their topic is listed and their backfill has ended', () => {
    const { store, commit } = setUp()
    commit(1, { topic: 'new' })
    expect([store.groups(), store.isTopicListStale]).toEqual([[], true])
    store.setTopics([TOPIC, { ...TOPIC, name: 'new', id: 'id-2' }])
    expect([store.groups('new'), store.groups('t')]).toEqual([['g'], []])
    expect(store.isTopicListStale).toBe(false)
    store.loading.add(7)
    expect(store.groups()).toEqual([])
  })

  it('keeps end offsets when a topic grows, but not when it is recreated', () => {
    const { store } = setUp()
    store.addEndOffset('t', 0, 5)
    store.setTopics([{ ...TOPIC, partitions: { length: 3 } }])
    expect(store.endOffsets('t')).toEqual([5, -1, -1])
    store.setTopics([{ ...TOPIC, id: 'id-2' }])
    expect(store.endOffsets('t')).toEqual([-1, -1])
  })
})

describe('applyRecord', () => {
  const name = { group: 'g', topic: 't', partition: 0 }
  const commitKey = encodeCoordinatorKey(records.offsetCommitKey, name)
  const groupKey = encodeCoordinatorKey(records.groupMetadataKey, { group: 'g' })
  const commitValue = (version: number, offset: number) =>
    encodeCoordinatorValue(records.offsetCommitValue, version, { offset, commitTimestamp: 900 })
  const groupValue = (version: number, protocolType: string) => {
    const assignment = encodeAssignment([name])
    const members = [{ clientId: 'app', clientHost: '/10.0.0.1', assignment }]
    return encodeCoordinatorValue(records.groupMetadataValue, version, { protocolType, members })
  }

  it.each([0, 1, 2, 3, 4])('reads commits and classic groups of version %i', (version) => {
    const { apply, window } = setUp()
    apply(encodeCoordinatorKey(records.legacyOffsetCommitKey, name), commitValue(version, 5))
    apply(commitKey, commitValue(version, 6))
    apply(groupKey, groupValue(version, 'consumer'))
    expect(window()).toMatchObject({
      commits: [{ offset: 5, timestamp: 900, observedAt: 1000 }, { offset: 6 }],
      owner: '/10.0.0.1',
      clientId: 'app',
    })
    apply(groupKey, groupValue(version, 'connect'))
    expect(window().owner).toBe('')
  })

  it('removes owners for a group tombstone, and commits for an offset tombstone', () => {
    const { store, apply, window } = setUp()
    apply(commitKey, commitValue(3, 6))
    apply(groupKey, groupValue(3, 'consumer'))
    apply(groupKey, null)
    expect(window()).toMatchObject({ owner: '', commits: [{ offset: 6 }] })
    apply(commitKey, null)
    expect(store.groups()).toEqual([])
  })

  it('keeps the largest offset finite, and treats a negative offset as none', () => {
    const { store, apply, window } = setUp()
    apply(commitKey, commitValue(3, Infinity))
    expect(window().commits[0]!.offset).toBe(2 ** 63)
    apply(commitKey, commitValue(3, -1))
    expect(store.groups()).toEqual([])
  })

  it('skips unknown and malformed records', () => {
    const { apply, window } = setUp()
    const value = commitValue(3, 6)
    const unknown = Buffer.from([0, 99])
    apply(commitKey, value)
    for (const key of [null, Buffer.alloc(0), unknown, commitKey.subarray(0, 5)]) apply(key, value)
    apply(commitKey, Buffer.concat([unknown, value.subarray(2)]))
    for (const key of [commitKey, groupKey]) apply(key, value.subarray(0, 5))
    expect(window().commits).toMatchObject([{ offset: 6 }])
  })
})
