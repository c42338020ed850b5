import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { committedBatches } from '../../../../../broker/controller/quorum/committed-batch.ts'
import { leaderChangeRecord } from '../../../../../broker/controller/quorum/control-records.ts'
import { openMetadataLog } from '../../../../../broker/controller/quorum/metadata-log.ts'
import { RaftLog } from '../../../../../broker/controller/quorum/raft-log.ts'
import type { SnapshotId } from '../../../../../broker/controller/quorum/snapshot-files.ts'
import { snapshotBatches } from '../../../../../broker/metadata/snapshot-batches.ts'
import { CommittedLossError, DiskError, WireError } from '../../../../../src/base/errors.ts'
import { SimWorld } from '../../../../../src/sim/sim-world.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { encodeMetadataRecord, metadataRecord } from '../../../../../src/wire/metadata-record.ts'
import { writeBatch } from '../../../../../src/wire/record-batch.ts'

function open(world: SimWorld, name: string) {
  const { ports } = world.node(name)
  const flushed: (Error | null)[] = []
  const raftLog = new RaftLog({
    ...openMetadataLog({ ports }),
    clock: ports.clock,
    events: ports.events,
    onFlushed: (error) => flushed.push(error),
  })
  return { raftLog, flushed }
}

function batchOf(...names: readonly string[]): Buffer {
  const records = names.map((name) => ({
    key: null,
    value: encodeMetadataRecord(metadataRecord('TopicRecord', { name })),
  }))
  return writeBatch({ records, timestampMs: 0 })
}

/** A log that holds one record in each of these epochs. */
function logOf(world: SimWorld, name: string, epochs: readonly number[]): RaftLog {
  const { raftLog } = open(world, name)
  for (const epoch of epochs) raftLog.appendAsLeader(batchOf(`of epoch ${epoch}`), epoch)
  return raftLog
}

/** Fetches, truncates and appends as a follower does. Returns the number of rounds. */
function copy(leader: RaftLog, follower: RaftLog): number {
  for (let round = 1; round <= 50; round += 1) {
    const divergence = leader.divergenceFrom(follower.endOffset, follower.lastEpoch)
    if (divergence !== null) {
      follower.truncateTo(divergence)
    } else if (follower.endOffset === leader.endOffset) {
      return round
    } else {
      const bytes = leader.read(follower.endOffset, leader.endOffset, 1)
      const errorCode = follower.appendAsFollower(Buffer.from(bytes), leader.lastEpoch)
      if (errorCode !== ErrorCode.NONE) throw new Error(`rejected with ${errorCode}`)
    }
  }
  throw new Error('the logs do not converge')
}

function withTopicRenamed(batch: Buffer): Buffer {
  return Buffer.from(batch.toString('latin1').replace('orders', 'Orders'), 'latin1')
}

function rising(values: readonly number[]): number[] {
  return values.toSorted((a, b) => a - b)
}

/** Reads all bytes of a log, which may take several reads. */
function whole(log: RaftLog): Buffer {
  const parts: Buffer[] = []
  for (let offset = 0; offset < log.endOffset;) {
    const part = log.read(offset, log.endOffset, 1_000_000)
    parts.push(part)
    offset = committedBatches(part).at(-1)!.lastOffset + 1
  }
  return Buffer.concat(parts)
}

describe('durability of the metadata log', () => {
  it('comes with the fsync, one for all that was appended before it', () => {
    const world = new SimWorld({ seed: 1 })
    const { raftLog, flushed } = open(world, 'a')
    expect(raftLog.appendAsLeader(batchOf('1'), 1)).toBe(0)
    raftLog.appendAsLeader(batchOf('2', '3'), 1)
    raftLog.appendAsLeader(batchOf('4'), 1)
    expect([raftLog.endOffset, raftLog.durableEnd]).toEqual([4, 0])
    world.runUntil(() => flushed.length === 1, 100)
    expect(raftLog.durableEnd).toBe(1)
    world.runFor(100)
    expect([raftLog.durableEnd, flushed]).toEqual([4, [null, null]])
  })

  it('does not cover records found at startup until they are synced', () => {
    const world = new SimWorld({ seed: 1 })
    open(world, 'a').raftLog.appendAsLeader(batchOf('1'), 1)
    world.node('a').crash()
    world.node('a').restart()
    const { raftLog } = open(world, 'a')
    expect([raftLog.endOffset, raftLog.durableEnd, raftLog.highWatermark]).toEqual([1, 0, 0])
    raftLog.flush()
    world.runFor(100)
    expect(raftLog.durableEnd).toBe(1)
  })

  it('is not claimed by an fsync that began before a truncation', () => {
    const world = new SimWorld({ seed: 1 })
    const { raftLog } = open(world, 'a')
    raftLog.appendAsLeader(batchOf('1', '2', '3'), 1)
    raftLog.appendAsLeader(batchOf('4'), 2)
    raftLog.truncateTo({ epoch: 1, endOffset: 0 })
    raftLog.appendAsLeader(batchOf('5'), 3)
    expect(raftLog.durableEnd).toBe(0)
    world.runFor(100)
    expect([raftLog.endOffset, raftLog.durableEnd]).toEqual([1, 1])
  })

  it('is not claimed when an fsync fails', () => {
    const world = new SimWorld({ seed: 1 })
    const { raftLog, flushed } = open(world, 'a')
    world.node('a').disk.failNext('fsync', 'EIO')
    raftLog.appendAsLeader(batchOf('1'), 1)
    world.runFor(100)
    expect(raftLog.durableEnd).toBe(0)
    expect(flushed[0]).toBeInstanceOf(DiskError)
    expect(() => raftLog.appendAsLeader(batchOf('2'), 1)).toThrow(DiskError)
  })
})

describe('the high watermark of the metadata log', () => {
  it('never goes back and never passes the end', () => {
    const world = new SimWorld({ seed: 1 })
    const raftLog = logOf(world, 'a', [1, 1, 1])
    expect(raftLog.updateHighWatermark(2)).toBe(true)
    expect(raftLog.updateHighWatermark(1)).toBe(false)
    expect(raftLog.updateHighWatermark(-1)).toBe(false)
    expect(raftLog.updateHighWatermark(9)).toBe(true)
    expect(raftLog.highWatermark).toBe(3)
  })

  it('prevents the truncation of committed records', () => {
    const world = new SimWorld({ seed: 1 })
    const raftLog = logOf(world, 'a', [1, 1, 2])
    raftLog.updateHighWatermark(2)
    expect(() => raftLog.truncateTo({ epoch: 1, endOffset: 1 })).toThrow(CommittedLossError)
    expect(raftLog.endOffset).toBe(3)
    raftLog.truncateTo({ epoch: 1, endOffset: 2 })
    expect(raftLog.endOffset).toBe(2)
  })
})

describe('two metadata logs', () => {
  it('diverge where epochs and offsets stop matching', () => {
    const world = new SimWorld({ seed: 1 })
    const leader = logOf(world, 'a', [1, 1, 3, 3, 5])
    expect(leader.divergenceFrom(0, 0)).toBeNull()
    expect(leader.divergenceFrom(4, 3)).toBeNull()
    expect(leader.divergenceFrom(5, 3)).toEqual({ epoch: 3, endOffset: 4 })
    expect(leader.divergenceFrom(4, 2)).toEqual({ epoch: 1, endOffset: 2 })
    expect(leader.divergenceFrom(9, 7)).toEqual({ epoch: 5, endOffset: 5 })
  })

  it('become equal by truncation and fetching, whatever epochs they hold', async () => {
    // The logs share a prefix, as log matching requires, and diverge after it.
    const tail = fc.array(fc.integer({ min: 1, max: 4 }), { maxLength: 8 })
    await fc.assert(
      fc.property(tail, tail, tail, (shared, a, b) => {
        const world = new SimWorld({ seed: 1 })
        const prefix = rising(shared)
        const base = prefix.at(-1) ?? 0
        const leaderEpochs = [...prefix, ...rising(a.map((step) => base + step * 2))]
        const followerEpochs = [...prefix, ...rising(b.map((step) => base + step * 2 - 1))]
        const leader = logOf(world, 'a', leaderEpochs)
        const follower = logOf(world, 'b', followerEpochs)
        copy(leader, follower)
        expect(whole(follower).equals(whole(leader))).toBe(true)
        expect(follower.lastEpoch).toBe(leader.lastEpoch)
      }),
      { numRuns: 60 },
    )
  })
})

describe('a batch sent to a follower', () => {
  it('is rejected when it leaves a gap or is corrupt', () => {
    const world = new SimWorld({ seed: 1 })
    const leader = logOf(world, 'a', [1, 1])
    const { raftLog } = open(world, 'b')
    const second = leader.read(1, 2, 10_000)
    expect(raftLog.appendAsFollower(Buffer.from(second), 9)).toBe(ErrorCode.OFFSET_OUT_OF_RANGE)
    const corrupted = Buffer.from(leader.read(0, 1, 10_000))
    corrupted[corrupted.length - 1]! ^= 1
    expect(raftLog.appendAsFollower(corrupted, 9)).toBe(ErrorCode.CORRUPT_MESSAGE)
    const early = Buffer.from(leader.read(0, 1, 10_000))
    expect(raftLog.appendAsFollower(early, 0)).toBe(ErrorCode.CORRUPT_MESSAGE)
    expect(raftLog.endOffset).toBe(0)
  })
})

describe('committed batches', () => {
  it('carry offsets, epoch and decoded records; control batches none', () => {
    const world = new SimWorld({ seed: 1 })
    const { raftLog } = open(world, 'a')
    const records = [leaderChangeRecord(1, [1, 2], [1])]
    raftLog.appendAsLeader(writeBatch({ records, timestampMs: 77, isControl: true }), 2)
    raftLog.appendAsLeader(batchOf('a', 'b'), 2)
    const batches = committedBatches(raftLog.read(0, 3, 10_000))
    expect(batches[0]).toMatchObject({
      baseOffset: 0,
      lastOffset: 0,
      epoch: 2,
      timestampMs: 77,
      records: [],
    })
    expect(batches[1]).toMatchObject({ baseOffset: 1, lastOffset: 2, epoch: 2 })
    expect(batches[1]!.records).toMatchObject([{ data: { name: 'a' } }, { data: { name: 'b' } }])
  })

  it('with records of no known type are an error', () => {
    const value = Buffer.from([1, 200, 1, 0])
    const bytes = writeBatch({ records: [{ key: null, value }], timestampMs: 0 })
    expect(() => committedBatches(bytes)).toThrow(WireError)
  })
})

describe('a metadata log that begins at a snapshot', () => {
  const INSTALLED = { endOffset: 5, epoch: 2 }

  const records = [metadataRecord('TopicRecord', { name: 'orders' })]
  const BATCHES = snapshotBatches({ epoch: 2, lastContainedTimestampMs: 0, nowMs: 0, records })

  function keep(world: SimWorld, raftLog: RaftLog, id: SnapshotId, batches = BATCHES): void {
    const file = raftLog.snapshots.create(id)
    file.append(batches)
    file.finish(() => {})
    world.runFor(100)
  }

  function installed(world: SimWorld): RaftLog {
    const raftLog = logOf(world, 'a', [1, 1])
    keep(world, raftLog, { endOffset: 1, epoch: 1 })
    keep(world, raftLog, INSTALLED)
    raftLog.installSnapshot(INSTALLED)
    raftLog.appendAsLeader(batchOf('after it'), 3)
    return raftLog
  }

  it('has the epoch of the snapshot when all its records were truncated', () => {
    const raftLog = installed(new SimWorld({ seed: 1 }))
    raftLog.truncateTo(INSTALLED)
    expect([raftLog.endOffset, raftLog.lastEpoch]).toEqual([5, 2])
  })

  it('is not truncated below a snapshot, even without a high watermark after a restart', () => {
    const world = new SimWorld({ seed: 1 })
    const raftLog = logOf(world, 'a', [1, 1, 1])
    keep(world, raftLog, { endOffset: 2, epoch: 1 })
    const older = { endOffset: 1, epoch: 1 }
    expect(() => raftLog.truncateTo(older)).toThrow(CommittedLossError)
    expect(() => raftLog.installSnapshot(older)).toThrow(CommittedLossError)
  })

  it.each([
    ['is empty', () => []],
    ['lacks its last batches', (batches) => batches.slice(0, 1)],
    ['has a flipped bit', (batches) => batches.map((batch) => withTopicRenamed(batch))],
  ] satisfies [string, (batches: readonly Buffer[]) => readonly Buffer[]][])(
    'is not opened when the snapshot %s',
    (_, corrupt) => {
      const world = new SimWorld({ seed: 1 })
      keep(world, logOf(world, 'a', [1]), INSTALLED, corrupt(BATCHES))
      expect(() => open(world, 'a')).toThrow(/0005-0000000002\.checkpoint is corrupt/)
    },
  )

  it('rejects a conflicting snapshot with the same end, and can delete the first after a restart', () => {
    const world = new SimWorld({ seed: 1 })
    const first = installed(world)
    const other = { ...INSTALLED, epoch: 4 }
    keep(world, first, other)
    expect(() => first.installSnapshot(other)).toThrow(CommittedLossError)
    const { raftLog } = open(world, 'a')
    raftLog.trim({ bytes: 1, ms: -1 })
    expect(raftLog.snapshots.ids).toEqual([other])
  })

  it('deletes the older snapshots', () => {
    expect(installed(new SimWorld({ seed: 1 })).snapshots.ids).toEqual([INSTALLED])
  })

  it('validates replicas against that snapshot, even if an older one became durable later', () => {
    const world = new SimWorld({ seed: 1 })
    const raftLog = installed(world)
    keep(world, raftLog, { endOffset: 2, epoch: 1 })
    // A log with five records of epoch 1 diverges from the snapshot, which ends in epoch 2.
    expect(raftLog.snapshotFor(5, 1)).toEqual(INSTALLED)
    expect([raftLog.snapshotFor(5, 2), raftLog.divergenceFrom(5, 2)]).toEqual([null, null])
  })
})
