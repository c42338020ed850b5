// Each replica check detects violations of its invariant and nothing else. The tests drive real
// partitions and logs step by step, on simulated disks.
import { describe, expect, it } from 'vitest'
import { invariantCode } from '../../../../../scenarios/simulator/invariants.ts'
import {
  clusterRecords,
  fetched,
  follow,
  partitionChanged,
  produce,
  producedBatch,
  StateBench,
  stateOf,
  TOPIC,
} from '../../../../support/simulator/state-bench.ts'
import { appendAsFollower } from '../../../../../broker/replica/follower/follower-append.ts'
import { truncateReplica } from '../../../../../broker/replica/follower/follower-truncation.ts'

/** Appends a batch to all replicas and commits it. */
function committed(bench: StateBench, values = ['a', 'b']) {
  const replicas = bench.replicas()
  const [leader, second, third] = replicas
  const bytes = produce(leader!, producedBatch(values))
  bench.look(1)
  for (const follower of [second!, third!]) follow(follower, bytes)
  bench.look(2, 3)
  const end = leader!.log.logEndOffset
  for (const id of [2, 3]) fetched(leader!, id, end)
  bench.look(1)
  return [leader!, second!, third!] as const
}

describe('a replicated partition without faults', () => {
  it.each([true, false])('passes, files read directly: %s', (readsFiles) => {
    const bench = new StateBench({ readsFiles })
    const [leader, second, third] = committed(bench)
    for (const follower of [second, third]) follow(follower, Buffer.alloc(0), 2)
    bench.look(2, 3)
    bench.barrier()
    bench.end()
    expect(bench.messages).toEqual([])
    expect(leader.log.highWatermark).toBe(2)
    for (const id of [
      'log-matching',
      'replicas-agree',
      'offsets-increase',
      'one-leader-per-epoch',
      'high-watermark-bounded',
      'high-watermark-monotonic',
      'stale-fetches-ignored',
      'corruption-contained',
    ] as const) {
      expect({ id, count: bench.count(id) }).not.toEqual({ id, count: 0 })
    }
  })

  it('evaluates no log invariant for an empty log', () => {
    const bench = new StateBench()
    bench.replicas()
    bench.barrier()
    expect([...bench.counts.keys()].filter((id) => /^[RDP]/.test(invariantCode(id)))).toEqual([
      'one-leader-per-epoch',
    ])
  })
})

describe('logs', () => {
  it('log-matching: a follower with different bytes at the same offset', () => {
    const bench = new StateBench()
    const [leader, second] = bench.replicas()
    produce(leader!, producedBatch(['a']))
    bench.look(1)
    const forged = producedBatch(['x'])
    forged.writeInt32BE(1, 12)
    follow(second!, forged)
    bench.look(2)
    expect(bench.broken).toEqual(['log-matching'])
  })

  it.each([
    ['log-matching: the same batch behind another one', 0, ['log-matching']],
    ['log-matching does not reach below the start of a log', 1, []],
  ])('%s', (_what, logStartOffset, broken) => {
    const bench = new StateBench()
    const [leader, second] = bench.replicas()
    produce(leader!, producedBatch(['a']))
    const records = produce(leader!, producedBatch(['b']))
    bench.look(1)
    // This batch is from epoch 0, and was uncommitted when its leader failed.
    const older = producedBatch(['x'])
    older.writeInt32BE(0, 12)
    follow(second!, older)
    bench.look(2)
    expect(bench.broken).toEqual([])
    appendAsFollower(second!, { leaderEpoch: 1, records, highWatermark: 1, logStartOffset })
    bench.look(2)
    expect(bench.broken.filter((id) => id === 'log-matching')).toEqual(broken)
  })

  it('offsets-increase: an epoch that decreases within the log', () => {
    const bench = new StateBench()
    const [, second] = bench.replicas()
    for (const [base, epoch] of [
      [0, 1],
      [1, 0],
    ]) {
      const batch = producedBatch(['x'])
      batch.writeBigInt64BE(BigInt(base!), 0)
      batch.writeInt32BE(epoch!, 12)
      second!.log.appendAsFollower(batch, 1)
    }
    bench.look(2)
    expect(bench.broken).toContain('offsets-increase')
  })

  it('corruption-contained: a batch that enters a log with a wrong CRC', () => {
    const bench = new StateBench()
    const [leader] = bench.replicas()
    produce(leader!, producedBatch(['abc']))
    const file = 'orders-0/00000000000000000000.log'
    bench.world.node('n1').disk.flipBit(file, leader!.log.sizeBytes - 2, 0)
    bench.look(1)
    expect(bench.broken).toEqual(['corruption-contained'])
  })

  it('does not report corruption that a node finds at startup', () => {
    const bench = new StateBench()
    const [leader, second] = bench.replicas()
    for (const value of ['a', 'b', 'c']) {
      follow(second!, produce(leader!, producedBatch([value])))
      bench.look(1, 2)
    }
    second!.log.close()
    bench.world.node('n2').disk.flipBit('orders-0/00000000000000000000.log', 66, 3)
    const again = bench.begin(2).host(undefined, undefined, true)
    expect(again.log.logEndOffset).toBe(3)
    bench.barrier()
    expect(bench.messages).toEqual([])
  })

  it('replicas-agree: a high watermark that covers uncommitted records', () => {
    const bench = new StateBench()
    const [, second] = committed(bench)
    second.log.updateHighWatermark(2)
    truncateReplica(second, 0, 'a test')
    const forged = producedBatch(['x', 'y'])
    second.log.appendAsFollower(forged, 1)
    second.log.updateHighWatermark(2)
    bench.look(2)
    bench.barrier()
    expect(bench.broken).toContain('replicas-agree')
  })
})

describe('leaders', () => {
  it('one-leader-per-epoch: two in one epoch', () => {
    const bench = new StateBench()
    const [, second] = bench.replicas()
    second!.makeLeader(stateOf({ leader: 2, partitionEpoch: 2 }))
    bench.look(2)
    expect(bench.broken).toEqual(['one-leader-per-epoch'])
  })

  it('leader-epoch-monotonic: an older epoch after a restart', () => {
    const bench = new StateBench()
    const [, second] = bench.replicas()
    second!.makeFollower(stateOf({ leader: 3, leaderEpoch: 4, partitionEpoch: 4 }))
    bench.look(2)
    bench
      .begin(2)
      .host()
      .makeFollower(stateOf({ leader: 3, leaderEpoch: 3 }))
    bench.look(2)
    expect(bench.broken).toEqual(['leader-epoch-monotonic'])
  })

  it('leader-completeness: a leader that lacks committed records, or has different ones', () => {
    const short = new StateBench()
    const [leader, second] = short.replicas()
    const bytes = produce(leader!, producedBatch(['a']))
    short.look(1)
    follow(short.node(3).partition('orders-0')!, bytes)
    short.look(3)
    leader!.log.updateHighWatermark(1)
    short.look(1)
    second!.makeLeader(stateOf({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }))
    short.look(2)
    expect(short.broken).toEqual(['leader-completeness'])

    const other = new StateBench()
    const third = committed(other)[2]
    third.log.truncateFullyAndStartAt(0)
    third.log.appendAsFollower(producedBatch(['x', 'y']), 1)
    other.look(3)
    other.messages.length = 0
    third.makeLeader(stateOf({ leader: 3, leaderEpoch: 2, partitionEpoch: 2 }))
    other.look(3)
    expect(other.broken).toEqual(['leader-completeness'])
  })

  it('leader-completeness covers records committed before the election, not later in the same step', () => {
    const bench = new StateBench()
    const third = committed(bench)[2]
    third.makeLeader(stateOf({ leader: 3, leaderEpoch: 2, partitionEpoch: 2, isr: [3] }))
    produce(third, producedBatch(['c']))
    third.log.updateHighWatermark(3)
    bench.emit(3, 'partition.high-watermark', { topic: TOPIC, partition: 0 })
    bench.look(3)
    expect(bench.broken).not.toContain('leader-completeness')

    const late = new StateBench()
    const [leader, second] = late.replicas()
    const bytes = produce(leader!, producedBatch(['a']))
    follow(late.node(3).partition('orders-0')!, bytes)
    leader!.log.updateHighWatermark(1)
    late.look(1, 3)
    second!.makeLeader(stateOf({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }))
    produce(second!, producedBatch(['b']))
    late.look(2)
    expect(late.broken).toContain('leader-completeness')
  })

  // Node 2 is elected in epoch 2, and learns of that only after node 3 has committed in epoch 3.
  it.each([
    { lacks: 'only what its successor committed', keeps: 2, broken: [] },
    { lacks: 'records of an earlier epoch', keeps: 0, broken: ['leader-completeness'] },
  ])('leader-completeness: a superseded leader that lacks $lacks', ({ keeps, broken }) => {
    const bench = new StateBench()
    const [, second, third] = committed(bench)
    third.makeLeader(stateOf({ leader: 3, leaderEpoch: 3, partitionEpoch: 3, isr: [3] }))
    bench.look(3)
    produce(third, producedBatch(['c']))
    third.log.updateHighWatermark(3)
    bench.look(3)
    second.log.truncateTo(keeps)
    bench.look(2)
    bench.messages.length = 0
    second.makeLeader(stateOf({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }))
    bench.look(2)
    expect(bench.broken).toEqual(broken)
  })

  it('leader-completeness is not checked beyond the fault budget', () => {
    const bench = new StateBench()
    bench.budget.holdsDurability = false
    const third = committed(bench)[2]
    third.log.truncateFullyAndStartAt(0)
    bench.look(3)
    third.makeLeader(stateOf({ leader: 3, leaderEpoch: 2, partitionEpoch: 2 }))
    bench.look(3)
    expect(bench.broken).not.toContain('leader-completeness')
  })
})

describe('high watermarks', () => {
  it('high-watermark-bounded: beyond the log of a member of the maximal ISR', () => {
    const bench = new StateBench()
    const [leader] = bench.replicas()
    produce(leader!, producedBatch(['a']))
    bench.look(1)
    for (const id of [2, 3]) fetched(leader!, id, 1)
    bench.look(1)
    expect(bench.broken).toEqual(['high-watermark-bounded', 'stale-fetches-ignored'])
  })

  it('high-watermark-bounded: advanced with an ISR smaller than min.insync.replicas', () => {
    const bench = new StateBench()
    const [leader] = bench.replicas()
    leader!.makeLeader(stateOf({ isr: [1], leaderEpoch: 2, partitionEpoch: 2 }))
    produce(leader!, producedBatch(['a']))
    bench.look(1)
    leader!.log.updateHighWatermark(1)
    bench.emit(1, 'partition.high-watermark', { topic: 'orders', partition: 0, highWatermark: 1 })
    bench.look(1)
    expect(bench.broken).toEqual(['high-watermark-bounded'])
  })

  it('high-watermark-bounded: a follower beyond the high watermark of every leader', () => {
    const bench = new StateBench()
    const [leader, second] = bench.replicas()
    follow(second!, produce(leader!, producedBatch(['a'])))
    second!.log.updateHighWatermark(1)
    bench.look(1, 2)
    expect(bench.broken).toEqual(['high-watermark-bounded'])
  })

  it('high-watermark-monotonic: a decrease on one leader within one epoch', () => {
    const bench = new StateBench()
    const [leader] = committed(bench)
    leader.log.updateHighWatermark(1)
    bench.look(1)
    expect(bench.broken).toEqual(['high-watermark-monotonic'])
  })

  it('leader-waits-for-isr: the controller may elect a replica that the leader does not wait for', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    bench.write(1, 1, clusterRecords([1, 2, 3]))
    bench.replicate(1, 2)
    bench.commit(1, 5)
    const [leader, second] = bench.replicas()
    leader!.makeLeader(stateOf({ isr: [1, 2], partitionEpoch: 2 }))
    follow(second!, produce(leader!, producedBatch(['a'])))
    bench.look(1, 2)
    fetched(leader!, 2, 1)
    bench.look(1)
    expect(bench.broken).toContain('leader-waits-for-isr')
  })

  it('leader-waits-for-isr: the leader stops waiting for a replica, even without consequences', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    bench.write(1, 1, clusterRecords([1, 2, 3]))
    bench.replicate(1, 2)
    bench.commit(1, 5)
    const [leader] = bench.replicas()
    leader!.makeLeader(stateOf({ isr: [1, 2, 3] }))
    bench.look(1)
    expect(bench.broken).toEqual([])
    leader!.makeLeader(stateOf({ isr: [1, 2], partitionEpoch: 2 }))
    bench.look(1)
    expect(bench.broken).toEqual(['leader-waits-for-isr'])
  })
})

describe('controller responses', () => {
  const expanded = (bench: StateBench, partitionEpoch: number): void => {
    const leader = bench.node(1).host()
    leader.makeLeader(stateOf({ isr: [1] }))
    bench.look(1)
    bench.elect(1, 1)
    bench.write(1, 1, clusterRecords([1, 2]))
    bench.replicate(1, 2)
    bench.commit(1, 5)
    leader.makeLeader(stateOf({ isr: [1, 2], partitionEpoch }))
    bench.emit(1, 'partition.isr-expanded', { topic: TOPIC, partition: 0 })
  }

  it('pass if their content is committed', () => {
    const bench = new StateBench()
    expanded(bench, 1)
    expect(bench.messages).toEqual([])
    expect(bench.count('deposed-controller-fenced')).toBeGreaterThan(0)
  })

  it('deposed-controller-fenced: a leader has an ISR that is not committed', () => {
    const bench = new StateBench()
    expanded(bench, 2)
    expect(bench.broken).toContain('deposed-controller-fenced')
  })
})

describe('log start offsets, truncations and ISR members', () => {
  it('log-start-bounded: a log start offset that decreases', () => {
    const bench = new StateBench()
    const [leader] = committed(bench)
    leader.log.incrementLogStartOffset(2)
    bench.look(1)
    leader.log.truncateFullyAndStartAt(1)
    bench.look(1)
    expect(bench.broken).toContain('log-start-bounded')
  })

  it('safe-truncation: a truncation of committed records', () => {
    const bench = new StateBench()
    const [, second] = committed(bench)
    truncateReplica(second, 0, 'a test')
    bench.look(2)
    expect(bench.broken).toEqual(['safe-truncation'])
  })

  it('safe-truncation: a truncation of records that the leader has', () => {
    const bench = new StateBench()
    const [leader, second] = bench.replicas()
    follow(second!, produce(leader!, producedBatch(['a'])))
    bench.look(1, 2)
    truncateReplica(second!, 0, 'to the high watermark')
    bench.look(2)
    expect(bench.broken).toEqual(['safe-truncation'])
  })

  it('safe-truncation allows a follower to truncate records that its leader never had', () => {
    const bench = new StateBench()
    const [leader, second, third] = bench.replicas()
    produce(leader!, producedBatch(['lost']))
    bench.look(1)
    second!.makeLeader(stateOf({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }))
    third!.makeFollower(stateOf({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }))
    leader!.makeFollower(stateOf({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }))
    bench.look(1, 2, 3)
    truncateReplica(leader!, 0, 'diverging-epoch')
    follow(leader!, produce(second!, producedBatch(['kept'])))
    bench.look(2, 1)
    bench.barrier()
    expect(bench.messages).toEqual([])
    expect(bench.count('safe-truncation')).toBe(1)
  })

  it('stale-fetches-ignored: a follower that is counted beyond its log end offset', () => {
    const bench = new StateBench()
    const [leader] = bench.replicas()
    produce(leader!, producedBatch(['a']))
    fetched(leader!, 2, 1)
    bench.look(1)
    bench.barrier()
    expect(bench.broken).toEqual(['stale-fetches-ignored'])
  })

  it('isr-completeness: a live member of the ISR without a committed record', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    bench.write(1, 1, clusterRecords())
    bench.replicate(1, 2)
    bench.commit(1, 5)
    const third = committed(bench)[2]
    bench.barrier()
    expect(bench.messages).toEqual([])
    bench.budget.holdsDurability = false
    truncateReplica(third, 0, 'a test')
    bench.look(3)
    bench.messages.length = 0
    bench.barrier()
    expect(bench.broken).not.toContain('isr-completeness')
    bench.budget.holdsDurability = true
    bench.barrier()
    expect(bench.broken).toContain('isr-completeness')
  })

  it('isr-completeness ignores a broker whose incarnation is not yet registered', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    bench.write(1, 1, clusterRecords())
    bench.replicate(1, 2)
    bench.commit(1, 5)
    committed(bench)
    const { disk } = bench.world.node('n3')
    disk.tree.remove('orders-0')
    bench.begin(3, { lostDisk: true }).brokerEpoch = -1
    bench.node(3).host()
    bench.barrier()
    expect(bench.messages).toEqual([])
  })

  it('valid-isr-changes: a leader from outside the ISR, unless the plan allows an unclean election', () => {
    for (const isUnclean of [false, true]) {
      const bench = new StateBench()
      bench.budget.isUnclean = isUnclean
      bench.elect(1, 1)
      bench.write(1, 1, clusterRecords([1, 2]))
      bench.write(1, 1, [partitionChanged({ leader: 3, isr: [3], leaderRecoveryState: 1 })])
      bench.replicate(1, 2)
      bench.commit(1, 6)
      expect(bench.broken).toEqual(isUnclean ? [] : ['valid-isr-changes'])
    }
  })
})
