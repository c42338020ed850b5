import { sometimes } from '../lib/expectation.ts'
import {
  at,
  kafkajs,
  leaderOf,
  readers,
  transactional,
  txnCoordinatorOf,
} from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'
import { commitsAtLeast } from '../lib/transaction-outcome.ts'

const STARTED = { name: 'transaction.markers-started', hit: 1 } as const

/**
 * The transaction coordinator is killed before it writes any marker, and again when only some
 * partitions have theirs. Its successor must complete each transaction as prepared.
 */
export const coordinatorCrashInCommit = scenario('coordinator-crash-in-commit', {
  section: 'D',
  number: 41,
  summary: 'The transaction coordinator is killed before and between writing markers',
  lesson:
    'The outcome is logged before any marker is sent, so the next coordinator can complete it.',
  modes: ['sim', 'real'],
  profile: 'transactions',
  workload: [
    transactional('payer', { openMs: 5, abortPermille: 200 }),
    // No kafkajs consumers: 2.2.4 returns aborted records when two producers' transactions overlap.
    kafkajs({ name: 'box', members: 0, transactionalId: 'box', everyMs: 100 }),
    readers(1, { isolation: 'read_committed' }),
  ],
  faults: [
    at('1s', 'kill', txnCoordinatorOf('payer'), { until: '3s', atProbe: STARTED }),
    at('5s', 'cut', leaderOf('t', 1), {
      until: '6s',
      params: { peers: txnCoordinatorOf('payer') },
    }),
    at('5300ms', 'kill', txnCoordinatorOf('payer'), { until: '7s' }),
    at('9s', 'kill', txnCoordinatorOf('payer'), { until: '11s', atProbe: STARTED }),
  ],
  chaos: '13s',
  expect: [
    sometimes('transaction.markers-started'),
    sometimes('coordinator.loaded-much'),
    sometimes('transaction.committed'),
    commitsAtLeast(20),
    commitsAtLeast(10, 'box'),
  ],
  invariants: [
    'atomic-transactions',
    'transaction-log-valid',
    'no-aborted-reads',
    'last-stable-offset-correct',
    'transactions-end',
  ],
  negativeControls: [
    {
      name: 'prepared transactions not completed',
      description: 'The next coordinator never completes prepared transactions.',
      mutant: 'decided-ends-not-taken-up',
      seeds: 3,
      mustFail: ['transactions-end', 'requests-complete'],
    },
    {
      name: 'markers first',
      description:
        'Markers are sent before the outcome is replicated, and the next coordinator decides differently.',
      mutant: 'markers-before-the-decision',
      seeds: 3,
      mustFail: ['transaction-log-valid', 'atomic-transactions'],
    },
  ],
})
