import { leaderChange, LOSES_NOTHING, sometimes, within } from '../lib/expectation.ts'
import { at, c3, followerOf, leaderOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** The followers can still reach the controllers, so they are not fenced. */
const PARTITIONED = { until: '9s', params: { peers: 'brokers' } } as const

/**
 * The ISR shrinks to the leader, which then loses power. Nothing is committed below
 * min.insync.replicas, so the last follower removed still has every committed record. The
 * controller must elect it as an eligible leader replica (KIP-966).
 */
export const lastReplicaStanding = scenario('last-replica-standing', {
  section: 'A',
  number: 6,
  summary: 'The last ISR member loses power, and an eligible leader replica takes over',
  lesson: 'The controller tracks complete replicas outside the ISR (KIP-966), so nothing is lost.',
  modes: ['sim', 'real'],
  cluster: c3({ 'replica.lag.time.max.ms': '1500' }),
  topics: [topic('t', { partitions: 1 })],
  workload: [producers(2, { partitions: [0] }), readers(1, { partitions: [0] })],
  faults: [
    at('2s', 'cut', followerOf('t', 0, 0), PARTITIONED),
    at('2100ms', 'cut', followerOf('t', 0, 1), PARTITIONED),
    at('7s', 'power-cut', leaderOf('t', 0), { until: '12s' }),
  ],
  chaos: '15s',
  expect: [
    sometimes('isr.alone'),
    sometimes('node.lost-power'),
    within('4s', leaderChange('t', 0), { after: '7s' }),
    LOSES_NOTHING,
  ],
  invariants: [
    'stale-fetches-ignored',
    'valid-isr-changes',
    'replicas-converge',
    'partitions-recover',
  ],
  negativeControls: [
    {
      name: 'min.insync.replicas=1',
      description: 'The leader commits records alone, and loses them in the power cut.',
      change: { topics: [topic('t', { partitions: 1, minIsr: 1 })] },
      mustFail: ['no acknowledged record is lost'],
    },
  ],
})
