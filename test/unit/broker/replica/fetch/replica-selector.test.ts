import { describe, expect, it } from 'vitest'
import { replicaSelectorOf } from '../../../../../broker/replica/fetch/replica-selector.ts'
import { PartitionBench } from '../../../../support/broker/replica-partition.ts'

const RACK_AWARE = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
const LISTENERS = [{ name: 'PLAINTEXT', host: 'h', port: 1, securityProtocol: 0 }]

/** Broker 1 in rack a leads; 2 and 3 in rack b are in sync and have fetched up to 2 of 3. */
function setUp() {
  const bench = new PartitionBench()
  const inRack = (id: number, rack: string | null, change = {}) =>
    bench.register(id, 100 + id, { rack, listeners: LISTENERS, ...change })
  inRack(1, 'a')
  inRack(2, 'b')
  inRack(3, 'b')
  bench.lead()
  for (const value of ['x', 'y', 'z']) bench.append(value)
  bench.fetched(2, 2)
  bench.fetched(3, 2)
  const select = replicaSelectorOf(RACK_AWARE, 1, (id) => bench.registrations.get(id))!
  const sendRequest = (rackId: string, offset = 0, listenerName = 'PLAINTEXT') =>
    select(bench.partition, { rackId, listenerName }, offset)
  return { bench, inRack, sendRequest }
}

describe('RackAwareReplicaSelector', () => {
  it('selects the most caught-up replica in the rack, and the higher ID on a tie', () => {
    const { bench, sendRequest } = setUp()
    expect(sendRequest('b')).toBe(3)
    bench.fetched(2, 3)
    expect(sendRequest('b')).toBe(2)
  })

  it('selects no replica if the leader is in the rack, no replica is, or the client has no rack', () => {
    const { inRack, sendRequest } = setUp()
    expect([sendRequest('a'), sendRequest('c'), sendRequest('')]).toEqual([null, null, null])
    inRack(1, 'b')
    expect(sendRequest('b')).toBeNull()
  })

  it('skips replicas that lack the offset or the listener, are out of sync or are fenced', () => {
    const { bench, inRack, sendRequest } = setUp()
    bench.fetched(2, 3)
    expect([sendRequest('b', 3), sendRequest('b', 4)]).toEqual([2, null])
    inRack(2, 'b', { isFenced: true })
    expect(sendRequest('b')).toBe(3)
    expect(sendRequest('b', 0, 'OTHER')).toBeNull()
    bench.lead({ isr: [1, 2], partitionEpoch: 2 })
    expect(sendRequest('b')).toBeNull()
  })

  it('runs on the leader only', () => {
    const { bench, sendRequest } = setUp()
    bench.follow({ leaderEpoch: 2 })
    expect(sendRequest('b')).toBeNull()
  })

  it('exists only for a known class', () => {
    expect(replicaSelectorOf(null, 1, () => undefined)).toBeNull()
    const leader = 'org.apache.kafka.common.replica.LeaderSelector'
    expect(replicaSelectorOf(leader, 1, () => undefined)).toBeNull()
    expect(() => replicaSelectorOf('com.example.Mine', 1, () => undefined)).toThrow(
      'replica.selector.class is com.example.Mine',
    )
  })
})
