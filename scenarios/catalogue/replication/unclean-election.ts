import { countFetchErrors } from '../lib/evidence.ts'
import { LOSES_NOTHING, losesAcked, shows, sometimes } from '../lib/expectation.ts'
import {
  at,
  cluster,
  followerOf,
  leaderOf,
  producers,
  readers,
  topic,
} from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const FLAG = 'unclean.leader.election.enable'

/**
 * Both ISR members are killed, and a lagging replica is elected. The partition must become
 * available again, and the lost records must be reported.
 */
export const uncleanElection = scenario('unclean-election', {
  section: 'A',
  number: 5,
  summary:
    'All ISR members are killed and a lagging replica is elected; acknowledged records are lost',
  lesson: 'Unclean leader election restores availability at the cost of acknowledged records.',
  // On real processes the two killed brokers are also voters, so the quorum needs five.
  cluster: cluster({
    brokers: 5,
    controllers: 5,
    properties: { 'replica.lag.time.max.ms': '1500' },
  }),
  topics: [topic('t', { partitions: 1, configs: { [FLAG]: 'true' } })],
  workload: [producers(2, { partitions: [0] }), readers(1, { partitions: [0] })],
  faults: [
    // Isolates the follower with the higher ID, so that the next fault selects the other one.
    at('1s', 'cut', followerOf('t', 0, 1), { until: '9s', params: { peers: 'brokers' } }),
    at('5s', 'kill', followerOf('t', 0, 0), { until: '10s' }),
    at('5100ms', 'kill', leaderOf('t', 0), { until: '10s' }),
  ],
  chaos: '13s',
  expect: [
    sometimes('controller.elected-uncleanly'),
    losesAcked(),
    sometimes('replica.truncated'),
    shows('consumers beyond the new log end are reset', (evidence) => {
      const count = countFetchErrors(evidence, 'OFFSET_OUT_OF_RANGE')
      return { isMet: count > 0, detail: `${count} fetches got OFFSET_OUT_OF_RANGE` }
    }),
  ],
  invariants: ['no-phantom-reads', 'replicas-converge', 'partitions-recover', 'requests-complete'],
  negativeControls: [
    {
      name: 'unclean.leader.election.enable=false',
      // The last known leader may still be elected (KIP-966). It has every acknowledged record.
      description: 'The partition stays offline until its last leader returns, and loses nothing.',
      change: { topics: [topic('t', { partitions: 1 })] },
      mustFail: [losesAcked().name],
      mustShow: [sometimes('leader.none'), LOSES_NOTHING],
    },
  ],
})
