import type { Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import {
  at,
  leaderOf,
  readers,
  topic,
  transactional,
  txnCoordinatorOf,
} from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'
import { commitsAtLeast, committedValues } from '../lib/transaction-outcome.ts'

const BANK = { transfers: true, partitions: [0, 1, 2, 3], abortPermille: 150, openMs: 10 } as const

const MONEY = shows('no money is made or lost', (evidence) => {
  const amounts = amountsOf(evidence)
  const sum = amounts.reduce((total, amount) => total + amount, 0)
  return {
    isMet: amounts.length > 0 && sum === 0,
    detail: `${amounts.length} entries sum to ${sum}`,
  }
})

/**
 * Each transaction debits one partition and credits another while brokers and clients are killed.
 * The committed entries must sum to zero.
 */
export const bank = scenario('bank', {
  section: 'D',
  number: 37,
  summary: 'Transfers between accounts continue while brokers are killed; the total stays zero',
  lesson: 'A transaction is committed on all of its partitions or on none.',
  profile: 'transactions',
  topics: [topic('t', { partitions: 4 })],
  workload: [
    transactional('teller-1', BANK),
    transactional('teller-2', BANK),
    transactional('teller-3', BANK),
    readers(1, { partitions: [0, 1, 2, 3], isolation: 'read_committed' }),
  ],
  faults: [
    at('1s', 'kill', txnCoordinatorOf('teller-1'), { until: '3s' }),
    at('4500ms', 'kill', leaderOf('t', 1), { until: '7s' }),
    at('8s', 'client-kill', 'teller-2', { until: '8500ms' }),
    at('9s', 'lost-response', txnCoordinatorOf('teller-3')),
  ],
  chaos: '11s',
  expect: [MONEY, commitsAtLeast(50), sometimes('transaction.aborted')],
  invariants: [
    'atomic-transactions',
    'no-aborted-reads',
    'no-dirty-reads',
    'transaction-log-valid',
    'transactions-end',
  ],
  negativeControls: [
    {
      name: 'a partition forgotten',
      description:
        'Adding a partition to a transaction replaces the earlier ones, which never get a marker.',
      mutant: 'new-partitions-replace-the-old',
      seeds: 3,
      mustFail: [
        'atomic-transactions',
        'transaction-log-valid',
        'transactions-end',
        'requests-complete',
        MONEY.name,
      ],
    },
    {
      name: 'aborts that commit',
      description: 'Aborted transactions get commit markers, so partial transfers become visible.',
      mutant: 'every-marker-commits',
      seeds: 3,
      mustFail: ['atomic-transactions', 'no-aborted-reads', 'transaction-log-valid', MONEY.name],
    },
  ],
})

/** The amounts that a read_committed consumer sees. */
function amountsOf(evidence: Evidence): readonly number[] {
  return committedValues(evidence, 't').flatMap((value) => {
    const at = value.indexOf('=')
    return at === -1 ? [] : [Number(value.slice(at + 1))]
  })
}
