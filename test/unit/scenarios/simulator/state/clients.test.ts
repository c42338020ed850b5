// Tests the checks that compare responses, producer sessions and groups with broker state. The
// setup is that of replicas.test.ts, plus a history and stub group shards.
import { describe, expect, it } from 'vitest'
import type { GroupShardView, GroupView } from '../../../../../broker/index.ts'
import type { Partition } from '../../../../../broker/replica/partition.ts'
import type { SendOperation } from '../../../../../scenarios/simulator/history/operation.ts'
import {
  clusterRecords,
  follow,
  produce,
  producedBatch,
  StateBench,
  TOPIC,
} from '../../../../support/simulator/state-bench.ts'
import { truncateReplica } from '../../../../../broker/replica/follower/follower-truncation.ts'

const SEND: SendOperation = {
  op: 'send',
  topic: TOPIC,
  partition: 0,
  value: 'a',
  key: null,
  acks: -1,
  idempotent: false,
  producerId: -1,
  producerEpoch: -1,
}

/** Returns a function that appends a batch on the leader, where it commits immediately. */
function lonely(bench: StateBench): (batch: Buffer) => void {
  const leader = bench.replicas()[0]!
  return (batch) => {
    produce(leader, batch)
    bench.look(1)
    leader.log.updateHighWatermark(leader.log.logEndOffset)
    bench.look(1)
  }
}

function acknowledge(bench: StateBench, offset: number, change: Partial<SendOperation> = {}): void {
  const send = { ...SEND, ...change }
  bench.history.end(bench.history.invoke('c', send), 'c', 'ok', { ...send, offset })
}

describe('responses', () => {
  it('pass for committed records', () => {
    const bench = new StateBench()
    lonely(bench)(producedBatch(['a', 'b'], 4))
    const session = { producerId: 7, producerEpoch: 0 }
    acknowledge(bench, 0, { ...session, sequence: 4 })
    acknowledge(bench, 1, { ...session, sequence: 5, value: 'b' })
    expect(bench.messages).toEqual([])
    expect([bench.count('acks-all-waits'), bench.count('acknowledged-offset-correct')]).toEqual([
      2, 2,
    ])
  })

  it('acks-all-waits: an acknowledged record above the high watermark', () => {
    const bench = new StateBench()
    lonely(bench)(producedBatch(['a']))
    acknowledge(bench, 1)
    expect(bench.broken).toEqual(['acks-all-waits'])
  })

  it('acks-all-waits: a record that was committed below min.insync.replicas', () => {
    const bench = new StateBench()
    const leader = bench.replicas()[0]!
    leader.leaderRole!.inSync.commit([1])
    produce(leader, producedBatch(['a']))
    bench.look(1)
    leader.log.updateHighWatermark(1)
    bench.emit(1, 'partition.high-watermark', { topic: TOPIC, partition: 0 })
    bench.look(1)
    acknowledge(bench, 0)
    expect(bench.broken).toContain('acks-all-waits')
  })

  it('acknowledged-offset-correct: the offset of another producer or another record', () => {
    const bench = new StateBench()
    lonely(bench)(producedBatch(['a', 'b'], 4))
    acknowledge(bench, 0)
    expect(bench.broken).toEqual(['acknowledged-offset-correct'])
    const other = new StateBench()
    lonely(other)(producedBatch(['a', 'b'], 4))
    acknowledge(other, 1, { producerId: 7, producerEpoch: 0, sequence: 4 })
    expect(other.broken).toEqual(['acknowledged-offset-correct'])
  })

  it('acknowledged-offset-correct: checks only for a producer ID if the client hides its session', () => {
    const bench = new StateBench()
    lonely(bench)(producedBatch(['a'], 4))
    acknowledge(bench, 0, { idempotent: true, producerId: -1 })
    expect(bench.messages).toEqual([])
    const other = new StateBench()
    lonely(other)(producedBatch(['a']))
    acknowledge(other, 0, { idempotent: true, producerId: -1 })
    expect(other.broken).toEqual(['acknowledged-offset-correct'])
  })

  it('reads-are-stable: a read above the high watermark', () => {
    const bench = new StateBench()
    const leader = bench.replicas()[0]!
    produce(leader, producedBatch(['a']))
    bench.look(1)
    bench.history.note('r', {
      op: 'poll',
      topic: TOPIC,
      partition: 0,
      position: 0,
      isolation: 'read_uncommitted',
      isFirst: true,
      purpose: 'reader',
      records: [{ offset: 0, value: 'a', key: null }],
      highWatermark: 0,
    })
    expect(bench.broken).toEqual(['reads-are-stable'])
  })
})

describe('producer sessions', () => {
  it.each([
    ['no-duplicates', 'a sequence twice', [0, 0], [0, 0]],
    ['sequence-gaps-rejected', 'a gap', [0, 9], [0, 0]],
    ['sequence-gaps-rejected', 'a new epoch that does not begin at 0', [0, 5], [0, 1]],
    ['old-producer-epoch-rejected', 'an older epoch after a newer one', [0, 0], [1, 0]],
  ])('%s: %s', (invariant, _what, sequences, epochs) => {
    const bench = new StateBench()
    const leader = bench.replicas()[0]!
    for (const [index, sequence] of sequences.entries()) {
      const batch = producedBatch(['a'], sequence, epochs[index])
      batch.writeBigInt64BE(BigInt(index), 0)
      batch.writeInt32BE(1, 12)
      // Simulates a leader that does not validate sequence numbers.
      leader.log.appendAsFollower(batch, 1)
    }
    bench.look(1)
    leader.log.updateHighWatermark(2)
    bench.look(1)
    expect(bench.broken).toContain(invariant)
  })

  it('accepts sessions in order', () => {
    const bench = new StateBench()
    const append = lonely(bench)
    append(producedBatch(['a', 'b'], 0))
    append(producedBatch(['c'], 2))
    append(producedBatch(['d'], 0, 1))
    bench.barrier()
    expect(bench.messages).toEqual([])
    expect([
      bench.count('no-duplicates'),
      bench.count('old-producer-epoch-rejected'),
      bench.count('producer-state-matches-log'),
    ]).toEqual([1, 1, 1])
  })

  it('producer-state-matches-log: a leader that has forgotten a producer of its log', () => {
    const bench = new StateBench()
    lonely(bench)(producedBatch(['a'], 0))
    const { log } = bench.node(1).partition(`${TOPIC}-0`)!
    Object.defineProperty(log, 'producerEntries', { value: () => [] })
    bench.barrier()
    expect(bench.broken).toEqual(['producer-state-matches-log'])
  })
})

function shard(change: Partial<GroupView>, dump = ''): GroupShardView {
  const group: GroupView = {
    isSubscribedTo: () => false,
    awaitedMembers: () => [],
    assignments: () => [],
    groupId: 'g',
    type: 'classic',
    state: 'Stable',
    generation: 2,
    leader: 'm1',
    protocol: 'range',
    members: ['m1', 'm2'],
    offsets: new Map(),
    ...change,
  }
  return { partition: 0, leaderEpoch: 1, isActive: true, dump: () => dump, groups: () => [group] }
}

function show(bench: StateBench, change: Partial<GroupView>): void {
  bench.node(1).shards = [shard(change)]
  bench.emit(1, 'group.state-changed', { group: 'g', state: 'Stable' })
  bench.look(1)
}

describe('groups', () => {
  it.each([
    ['a generation that goes back', { generation: 1 }],
    ['two protocols', { protocol: 'roundrobin' }],
    ['two leaders', { leader: 'm2' }],
  ])('generations-increase: %s', (_what, change) => {
    const bench = new StateBench()
    show(bench, {})
    show(bench, {})
    expect(bench.messages).toEqual([])
    show(bench, change)
    expect(bench.broken).toEqual(['generations-increase'])
  })

  it('generations-increase allows a static leader to return with another member ID', () => {
    const bench = new StateBench()
    show(bench, {})
    show(bench, { leader: 'm3', members: ['m2', 'm3'] })
    expect(bench.messages).toEqual([])
  })

  it.each([
    ['forgets', true, []],
    ['may not forget, within the budget,', false, ['generations-increase']],
  ])(
    'generations-increase: a coordinator that lost its disk %s generations',
    (_what, isOverBudget, broken) => {
      const bench = new StateBench()
      bench.budget.holdsDurability = !isOverBudget
      show(bench, {})
      bench.begin(1, { lostDisk: true })
      show(bench, { generation: 1 })
      expect(bench.broken).toEqual(broken)
    },
  )

  it('generations-increase starts over if the voters lost the metadata, beyond the fault budget', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    bench.write(1, 1, clusterRecords())
    bench.replicate(1, 2)
    bench.commit(1, 5)
    show(bench, {})
    bench.world.node('n1').disk.tree.remove('__cluster_metadata-0')
    bench.budget.holdsQuorum = false
    bench.begin(1, { lostDisk: true })
    bench.elect(1, 3)
    expect(bench.isMetadataLost).toBe(true)
    show(bench, { generation: 1 })
    expect(bench.broken).toEqual([])
  })

  it('generations-increase: a coordinator that loads an older generation than a member received', () => {
    const bench = new StateBench()
    bench.elect(1, 1)
    const records = clusterRecords().map((record) =>
      record.type === 'TopicRecord'
        ? { ...record, data: { ...record.data, name: '__consumer_offsets' } }
        : record,
    ) as ReturnType<typeof clusterRecords>
    bench.write(1, 1, records)
    bench.replicate(1, 2)
    bench.commit(1, 5)
    const assignment = { group: 'g', member: 'm1', generation: 3, topic: TOPIC, partitions: [0] }
    bench.history.note('m1', { op: 'assigned', ...assignment })
    bench.node(1).shards = [shard({ generation: 2 })]
    bench.emit(1, 'coordinator.loaded', { partition: 0 })
    bench.look(1)
    expect(bench.broken).toEqual(['generations-increase'])
  })

  it('stale-commits-rejected: an acknowledged commit from an old generation', () => {
    const bench = new StateBench()
    const assigned = { group: 'g', member: 'm1', topic: TOPIC, partitions: [0] }
    const commit = { group: 'g', member: 'm1', topic: TOPIC, partition: 0, offset: 5 }
    const { history } = bench
    history.note('m1', { op: 'assigned', ...assigned, generation: 2 })
    const good = { op: 'commit', ...commit, generation: 2 } as const
    history.end(history.invoke('m1', good), 'm1', 'ok', good)
    expect(bench.messages).toEqual([])
    const stale = { op: 'commit', ...commit, generation: 1 } as const
    history.end(history.invoke('m1', stale), 'm1', 'ok', stale)
    expect(bench.broken).toEqual(['stale-commits-rejected'])
  })

  it('stale-commits-rejected: a rejected commit that changed the offset', () => {
    const bench = new StateBench()
    const { history } = bench
    const place = { group: 'g', member: 'm1', generation: 1, topic: TOPIC, partition: 0 }
    const commit = { op: 'commit', ...place, offset: 5 } as const
    history.end(history.invoke('m1', commit), 'm1', 'fail', { ...commit, error: 'X' })
    bench.node(1).shards = [shard({ offsets: new Map([[`${TOPIC}-0`, 4]]) })]
    bench.barrier()
    expect(bench.messages).toEqual([])
    bench.node(1).shards = [shard({ offsets: new Map([[`${TOPIC}-0`, 5]]) })]
    bench.barrier()
    expect(bench.broken).toEqual(['stale-commits-rejected'])
  })

  it('group-state-matches-log: state that differs from a replay of the log', () => {
    const bench = new StateBench()
    const offsets = bench.node(1).host('__consumer_offsets')
    offsets.log.appendAsLeader(producedBatch(['x']), {
      leaderEpoch: 1,
      nowMs: 1,
      origin: 'raft',
    })
    bench.look(1)
    bench.node(1).shards = [shard({}, 'offset of nobody\n')]
    bench.emit(1, 'coordinator.loaded', { coordinator: 'group', partition: 0 })
    bench.look(1)
    expect(bench.broken).toEqual(['group-state-matches-log'])
  })
})

describe('an idle cluster', () => {
  /** Three identical replicas of a partition that is in the metadata. */
  function rest(bench: StateBench): readonly Partition[] {
    bench.elect(1, 1)
    bench.write(1, 1, clusterRecords())
    bench.replicate(1, 2)
    bench.commit(1, 5)
    const replicas = bench.replicas()
    const [leader, ...followers] = replicas
    const bytes = produce(leader!, producedBatch(['a', 'b']))
    leader!.log.updateHighWatermark(2)
    bench.look(1)
    for (const follower of followers) follow(follower, bytes, 2)
    bench.look(2, 3)
    return replicas
  }

  it('passes equal replicas', () => {
    const bench = new StateBench()
    rest(bench)
    acknowledge(bench, 1, { value: 'b' })
    bench.end()
    expect(bench.messages).toEqual([])
    expect(bench.count('replicas-converge')).toBeGreaterThan(3)
  })

  it.each([
    ['a shorter log', (third: Partition): void => truncateReplica(third, 0, 'a test')],
    ['another high watermark', (third: Partition): void => third.log.updateHighWatermark(0)],
    [
      'an epoch that begins elsewhere',
      (third: Partition): void => {
        const value = [{ epoch: 1, startOffset: 1 }]
        Object.defineProperty(third.log, 'epochEntries', { value })
      },
    ],
  ])('replicas-converge: %s', (_what, change) => {
    const bench = new StateBench()
    change(rest(bench)[2]!)
    bench.look(3)
    bench.messages.length = 0
    bench.end()
    expect(bench.broken).toEqual(['replicas-converge'])
  })

  it('replicas-converge: state that differs from the files', () => {
    const bench = new StateBench()
    const { log } = rest(bench)[1]!
    Object.defineProperty(log, 'producerEntries', {
      value: () => [
        {
          producerId: 1,
          producerEpoch: 0,
          lastSequence: 0,
          lastOffset: 0,
          offsetDelta: 0,
          lastTimestampMs: 0,
          coordinatorEpoch: -1,
          currentTxnFirstOffset: -1,
        },
      ],
    })
    bench.end()
    expect(bench.broken).toEqual(['replicas-converge'])
  })

  it('acknowledged-offset-correct: another value at an acknowledged offset', () => {
    const bench = new StateBench()
    rest(bench)
    acknowledge(bench, 1, { value: 'other' })
    bench.end()
    expect(bench.broken).toEqual(['acknowledged-offset-correct'])
  })
})
