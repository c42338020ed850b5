// Each quorum and metadata check detects violations of its invariant. The metadata logs are real,
// on simulated disks; the tests set the votes, roles and high watermarks.
import { describe, expect, it } from 'vitest'
import { ZERO_UUID } from '../../../../../src/base/uuid.ts'
import { metadataRecord } from '../../../../../src/wire/metadata-record.ts'
import {
  clusterRecords,
  partitionChanged,
  registered,
  StateBench,
} from '../../../../support/simulator/state-bench.ts'

const NO_OP = metadataRecord('NoOpRecord', {})
const INCARNATION = 'BbcdefghijklmnopqrstuQ'

/** Node 1 leads epoch 1; two records are committed on nodes 1 and 2. */
function quorum(): StateBench {
  const bench = new StateBench()
  bench.elect(1, 1)
  bench.write(1, 1, [NO_OP, NO_OP])
  bench.replicate(1, 2)
  bench.commit(1, 2)
  return bench
}

describe('a quorum without faults', () => {
  it('passes', () => {
    const bench = quorum()
    bench.replicate(1, 3)
    bench.commit(2, 2)
    bench.commit(3, 2)
    bench.elect(2, 2, [2, 3])
    bench.write(2, 2, [NO_OP])
    bench.replicate(2, 3)
    bench.commit(2, 3)
    bench.barrier()
    bench.end()
    expect(bench.messages).toEqual([])
    for (const id of [
      'one-quorum-leader',
      'one-vote-per-epoch',
      'quorum-epoch-monotonic',
      'metadata-log-matching',
      'quorum-leader-completeness',
      'metadata-agreement',
      'majority-commit',
      'metadata-watermark-monotonic',
      'safe-metadata-truncation',
      'deposed-controller-fenced',
    ] as const) {
      expect({ id, count: bench.count(id) }).not.toEqual({ id, count: 0 })
    }
  })

  it('does not check votes and logs beyond the fault budget', () => {
    const bench = quorum()
    bench.budget.holdsQuorum = false
    bench.elect(3, 1, [2, 3])
    bench.node(3).quorum.epoch = 0
    bench.look(3)
    bench.write(3, 1, [NO_OP])
    bench.commit(3, 1)
    bench.barrier()
    expect(bench.messages).toEqual([])
  })
})

describe('elections', () => {
  it('one-quorum-leader: two leaders in one epoch', () => {
    const bench = quorum()
    bench.replicate(1, 3)
    bench.elect(3, 1, [3])
    expect(bench.broken).toContain('one-quorum-leader')
  })

  it('one-vote-per-epoch: two votes in one epoch', () => {
    const bench = quorum()
    bench.emit(3, 'quorum.voted', { epoch: 2, candidate: 1 })
    bench.emit(3, 'quorum.voted', { epoch: 2, candidate: 2 })
    expect(bench.broken).toEqual(['one-vote-per-epoch'])
  })

  it('one-vote-per-epoch: a vote that was counted is gone after a power cut', () => {
    const bench = quorum()
    bench.begin(2, { lostTail: true })
    expect(bench.broken).toContain('quorum-epoch-monotonic')
    const forgot = quorum()
    forgot.node(2).quorum.votedFor = -1
    forgot.look(2)
    expect(forgot.broken).toEqual(['one-vote-per-epoch'])
  })

  it('one-vote-per-epoch allows a power cut to lose a vote that was not counted', () => {
    const bench = new StateBench()
    bench.emit(3, 'quorum.voted', { epoch: 1, candidate: 1 })
    bench.begin(3, { lostTail: true })
    bench.emit(3, 'quorum.voted', { epoch: 1, candidate: 2 })
    expect(bench.messages).toEqual([])
  })

  it('one-vote-per-epoch: a process crash must not lose any vote', () => {
    const bench = new StateBench()
    bench.emit(3, 'quorum.voted', { epoch: 1, candidate: 1 })
    bench.begin(3)
    bench.emit(3, 'quorum.voted', { epoch: 1, candidate: 2 })
    expect(bench.broken).toEqual(['one-vote-per-epoch'])
  })

  it('quorum-epoch-monotonic: an epoch that decreases', () => {
    const bench = quorum()
    bench.node(3).quorum.epoch = 4
    bench.look(3)
    bench.node(3).quorum.epoch = 3
    bench.look(3)
    expect(bench.broken).toEqual(['quorum-epoch-monotonic'])
  })

  it('quorum-leader-completeness: a leader without a committed entry', () => {
    const bench = quorum()
    bench.elect(3, 2, [2, 3])
    expect(bench.broken).toEqual(['quorum-leader-completeness'])
  })
})

describe('the metadata log', () => {
  it('metadata-log-matching: different logs at the same offset and epoch', () => {
    const bench = quorum()
    bench.node(3).quorum.role = 'leader'
    bench.write(3, 1, [metadataRecord('FeatureLevelRecord', { name: 'x', featureLevel: 1 })])
    expect(bench.broken).toContain('metadata-log-matching')
  })

  it('metadata-agreement: a node that considers another entry committed', () => {
    const bench = quorum()
    bench.write(3, 2, [NO_OP])
    bench.node(3).quorum.highWatermark = 1
    bench.look(3)
    expect(bench.broken).toContain('metadata-agreement')
  })

  it('majority-commit: a commit by a minority, and a commit of an entry from an older epoch', () => {
    const minority = quorum()
    minority.write(1, 1, [NO_OP])
    minority.commit(1, 3)
    expect(minority.broken).toEqual(['majority-commit'])
    const older = quorum()
    older.write(1, 1, [NO_OP])
    older.replicate(1, 2)
    older.elect(2, 2)
    older.commit(2, 3)
    expect(older.broken).toEqual(['majority-commit'])
  })

  it('majority-commit: a commit that a majority has not synced, and a restart that keeps synced data', () => {
    const bench = quorum()
    bench.write(1, 1, [NO_OP])
    bench.replicate(1, 2)
    bench.node(2).quorum.durableEndOffset = 0
    bench.commit(1, 3)
    expect(bench.messages).toEqual([])
    bench.begin(2, { lostDisk: true })
    bench.node(2).quorum.durableEndOffset = 0
    bench.replicate(1, 2)
    bench.write(1, 1, [NO_OP])
    bench.replicate(1, 2)
    bench.commit(1, 4)
    expect(bench.broken).toContain('majority-commit')
  })

  it('metadata-watermark-monotonic: a high watermark that decreases', () => {
    const bench = quorum()
    bench.node(1).quorum.highWatermark = 1
    bench.look(1)
    expect(bench.broken).toEqual(['metadata-watermark-monotonic'])
  })

  it('committed-metadata-kept and safe-metadata-truncation: a truncation below the high watermark', () => {
    const bench = quorum()
    bench.commit(2, 2)
    bench.node(2).quorum.log.truncateTo(0)
    bench.look(2)
    bench.barrier()
    expect(bench.broken.slice(0, 2)).toEqual([
      'committed-metadata-kept',
      'safe-metadata-truncation',
    ])
  })

  describe('a node that stops because its leader lacks committed records', () => {
    const LOST = { to: 0, highWatermark: 2, epoch: 2 }

    /** Restarts node 1 with an empty disk, which exceeds the fault budget. */
    function wiped(): StateBench {
      const bench = quorum()
      bench.commit(2, 2)
      bench.world.node('n1').disk.tree.remove('__cluster_metadata-0')
      bench.budget.holdsQuorum = false
      bench.begin(1, { lostDisk: true })
      return bench
    }

    it('is allowed beyond the fault budget, if a voter lost committed records', () => {
      const bench = wiped()
      bench.emit(2, 'quorum.committed-lost', LOST)
      expect(bench.broken).toEqual([])
      expect(bench.isMetadataLost).toBe(true)
    })

    it('committed-metadata-kept: is not allowed within the budget, or if no voter lost data', () => {
      const within = wiped()
      within.budget.holdsQuorum = true
      within.emit(2, 'quorum.committed-lost', LOST)
      const intact = quorum()
      intact.budget.holdsQuorum = false
      intact.begin(1)
      intact.emit(2, 'quorum.committed-lost', LOST)
      for (const bench of [within, intact]) {
        expect(bench.broken).toEqual(['committed-metadata-kept'])
        expect(bench.isMetadataLost).toBe(false)
      }
    })

    it('counts as lost metadata when the empty voter is elected', () => {
      const bench = wiped()
      bench.elect(1, 3)
      expect(bench.isMetadataLost).toBe(true)
      const intact = quorum()
      intact.budget.holdsQuorum = false
      intact.begin(1)
      intact.elect(1, 3)
      expect(intact.isMetadataLost).toBe(false)
    })
  })

  it('safe-metadata-truncation: a committed entry that only a minority still has', () => {
    const bench = quorum()
    bench.world.node('n2').disk.tree.remove('__cluster_metadata-0')
    bench.budget.holdsQuorum = false
    bench.begin(2, { lostDisk: true })
    bench.budget.holdsQuorum = true
    bench.barrier()
    expect(bench.broken).toEqual(['safe-metadata-truncation'])
  })

  it('deposed-controller-fenced: entries written by a node that does not lead the epoch', () => {
    const bench = quorum()
    bench.elect(1, 2)
    bench.replicate(1, 3)
    bench.write(3, 2, [NO_OP])
    expect(bench.broken).toEqual(['deposed-controller-fenced'])
  })
})

describe('metadata', () => {
  it('metadata-applied-in-order: a node that applies uncommitted records, or goes back', () => {
    const bench = quorum()
    bench.node(3).image.lastOffset = 2
    bench.look(3)
    expect(bench.broken).toEqual(['metadata-applied-in-order'])
    const back = quorum()
    back.node(1).image.lastOffset = 1
    back.look(1)
    back.node(1).image.lastOffset = 0
    back.look(1)
    expect(back.broken).toEqual(['metadata-applied-in-order'])
  })

  it('metadata-agreement: an image that differs from the records', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    bench.write(1, 1, clusterRecords())
    bench.replicate(1, 2)
    bench.commit(1, 5)
    const { image } = bench.node(2)
    for (const record of clusterRecords()) image.apply(record)
    bench.look(2)
    bench.barrier()
    expect(bench.messages).toEqual([])
    const other = bench.node(3).image
    for (const record of clusterRecords([1, 2])) other.apply(record)
    bench.look(3)
    bench.barrier()
    expect(bench.broken).toEqual(['metadata-agreement'])
  })

  it('one-broker-epoch: a new incarnation while the previous one is not fenced', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    bench.write(1, 1, clusterRecords())
    bench.write(1, 1, [registered(2, 200, INCARNATION, true)])
    bench.replicate(1, 2)
    bench.commit(1, 6)
    expect(bench.broken).toContain('one-broker-epoch')
  })

  it('one-broker-epoch: a smaller epoch, and one epoch on two nodes', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    bench.write(1, 1, [registered(2, 102, ZERO_UUID, true), registered(2, 101, INCARNATION, true)])
    bench.replicate(1, 2)
    bench.commit(1, 2)
    expect(bench.broken).toEqual(['one-broker-epoch'])
    bench.messages.length = 0
    bench.node(3).brokerEpoch = 101
    bench.barrier()
    expect(bench.broken).toEqual(['one-broker-epoch'])
  })

  it('valid-isr-changes: a fenced broker in an ISR of several', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    bench.write(1, 1, [...clusterRecords(), partitionChanged({ isr: [1, 2] })])
    bench.replicate(1, 2)
    bench.commit(1, 6)
    expect(bench.messages).toEqual([])
    bench.write(1, 1, [metadataRecord('FenceBrokerRecord', { id: 2, epoch: 102 })])
    bench.replicate(1, 2)
    bench.commit(1, 7)
    expect(bench.broken).toEqual(['valid-isr-changes'])
  })
})
