import { sometimes } from '../lib/expectation.ts'
import {
  at,
  coordinatorOf,
  copier,
  leaderOf,
  producers,
  readers,
  topic,
  txnCoordinatorOf,
} from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'
import { commitsAtLeast, copiedExactlyOnce } from '../lib/transaction-outcome.ts'

const EXACTLY_ONCE = copiedExactlyOnce('t', 'copy')

/**
 * A consume-transform-produce loop commits its offsets in its transactions while both coordinators,
 * a leader and the client are killed. Each record must be copied exactly once. kafkajs makes a
 * second copy in parallel.
 */
export const exactlyOnceTransfer = scenario('exactly-once-transfer', {
  section: 'D',
  number: 36,
  summary: 'A topic is copied exactly once while coordinators, leaders and the copier are killed',
  lesson: 'Exactly-once processing commits the output and the input offsets in one transaction.',
  profile: 'transactions',
  topics: [topic('t'), topic('copy'), topic('kjs-copy')],
  workload: [
    producers(2),
    copier({ abortPermille: 50, rereadPermille: 700 }),
    copier({
      library: 'kafkajs',
      name: 'kjs',
      transactionalId: 'kjs',
      groupId: 'kjs',
      into: 'kjs-copy',
      protocol: 1,
      abortPermille: 100,
      requestTimeoutMs: 3000,
    }),
    readers(1, { topic: 'copy', isolation: 'read_committed' }),
  ],
  faults: [
    at('1s', 'kill', txnCoordinatorOf('copier'), { until: '3500ms' }),
    // Early enough for the client to rejoin before the next broker is killed.
    at('3300ms', 'client-kill', 'kjs', { until: '3400ms' }),
    at('4500ms', 'client-kill', 'copier', { until: '4700ms' }),
    at('6s', 'kill', leaderOf('copy', 0), { until: '8s' }),
    at('9s', 'lost-response', coordinatorOf('copier')),
    at('9200ms', 'client-kill', 'copier', { until: '9300ms' }),
    at('10s', 'kill', coordinatorOf('copier'), { until: '12s' }),
  ],
  chaos: '13s',
  expect: [
    EXACTLY_ONCE,
    copiedExactlyOnce('t', 'kjs-copy'),
    commitsAtLeast(20, 'copier'),
    commitsAtLeast(10, 'kjs'),
    sometimes('transaction.session-began'),
    sometimes('coordinator.loaded-much'),
  ],
  invariants: [
    'atomic-transactions',
    'no-aborted-reads',
    'no-dirty-reads',
    'exactly-once-processing',
    'transaction-log-valid',
    'acknowledged-writes-survive',
    'transactions-end',
  ],
  negativeControls: [
    {
      name: 'unstable offsets returned',
      description:
        'OffsetFetch returns the old offset while a transaction with a newer one is still committing.',
      mutant: 'pending-offsets-not-waited-for',
      mustFail: ['exactly-once-processing', EXACTLY_ONCE.name],
    },
    {
      name: 'offsets outside the transaction',
      description:
        'Offsets take effect before the commit, so the input of an aborted transaction is skipped.',
      mutant: 'offsets-of-open-transactions-count',
      seeds: 5,
      mustFail: ['exactly-once-processing', EXACTLY_ONCE.name],
    },
  ],
})
