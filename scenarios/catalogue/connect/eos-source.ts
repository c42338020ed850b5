import { copiesLines } from '../lib/connect-evidence.ts'
import { countDuplicates } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, changeClients, connectWorkers, leaderOf } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const COPIES_TWICE = shows('lines are copied twice', (evidence) => {
  const count = countDuplicates(evidence, 't')
  return { isMet: count > 0, detail: `${count}` }
})

/** Workers and a broker are killed. An exactly-once source (KIP-618) must write each line once. */
export const eosSource = scenario('eos-source', {
  section: 'F',
  number: 55,
  summary: 'An exactly-once source writes each line once while workers and a broker are killed',
  lesson:
    'Records and source offsets share a transaction, and new tasks fence the producers of old ones.',
  workload: [connectWorkers({ exactlyOnce: true, delayMs: 1000 })],
  faults: [
    at('2s', 'client-kill', 'worker-1', { until: '3s' }),
    at('5s', 'kill', leaderOf('t', 0), { until: '7s' }),
    at('9s', 'client-kill', 'worker-2', { until: '10s' }),
  ],
  chaos: '14s',
  profile: 'connect',
  expect: [copiesLines(50)],
  // Counts duplicate lines as a read_uncommitted consumer sees them.
  figures: [
    {
      name: 'lines in the log more than once, aborted ones included',
      value: (evidence) => countDuplicates(evidence, 't'),
    },
  ],
  invariants: ['exactly-once-source', 'source-records-durable', 'sink-receives-all'],
  negativeControls: [
    {
      name: 'without transactions',
      description:
        'With exactly.once.source.support=disabled, lines after the last stored offset are copied again.',
      change: changeClients('connect-group', { exactlyOnce: false }),
      mustShow: [COPIES_TWICE],
    },
    {
      name: 'records without their offset',
      description:
        'The transaction omits the source offset, so the next worker starts from the beginning.',
      mutant: 'transaction-without-its-offset',
      seeds: 2,
      mustFail: ['exactly-once-source'],
    },
  ],
})
