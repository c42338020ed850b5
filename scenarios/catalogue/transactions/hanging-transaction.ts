import { entriesOf } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { at, c3, readers, transactional } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'
import { commitsAtLeast } from '../lib/transaction-outcome.ts'

const TIMEOUT_MS = 1500
/** Covers the coordinator's 500 ms check interval, the markers and the next fetch. */
const SLACK_MS = 1500

/** Measured per partition, because a blocked partition does not block the others. */
const READERS_RESUME = shows('read_committed resumes after the timeout', (evidence) => {
  const lastMs = new Map<number, number>()
  let longestMs = 0
  for (const { atMs, operation, process } of entriesOf(evidence, 'poll', 'ok')) {
    if (process !== 'reader' || (operation.records ?? []).length === 0) continue
    const { partition } = operation
    longestMs = Math.max(longestMs, atMs - (lastMs.get(partition) ?? atMs))
    lastMs.set(partition, atMs)
  }
  const allowedMs = TIMEOUT_MS + SLACK_MS + (evidence.mode === 'sim' ? 0 : 3000)
  const isMet = longestMs > TIMEOUT_MS / 2 && longestMs < allowedMs
  return { isMet, detail: `the longest wait was ${Math.round(longestMs)} ms` }
})

/**
 * A producer is killed with an open transaction and is not replaced. read_committed consumers must
 * block until the transaction times out, and then resume.
 */
export const hangingTransaction = scenario('hanging-transaction', {
  section: 'D',
  number: 40,
  summary: 'A producer is killed mid-transaction; read_committed consumers wait for the timeout',
  lesson: 'An open transaction blocks read_committed consumers for up to transaction.timeout.ms.',
  profile: 'transactions',
  cluster: c3({ 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' }),
  workload: [
    transactional('dying', { openMs: 5000, everyMs: 10, timeoutMs: TIMEOUT_MS }),
    transactional('late', { latePermille: 500, timeoutMs: TIMEOUT_MS, everyMs: 100 }),
    transactional('steady', { everyMs: 20 }),
    readers(1, { isolation: 'read_committed' }),
  ],
  faults: [at('2s', 'client-kill', 'dying', { until: '10s' })],
  chaos: '11s',
  expect: [sometimes('transaction.timed-out'), READERS_RESUME, commitsAtLeast(20)],
  invariants: [
    'last-stable-offset-correct',
    'transactions-isolated',
    'atomic-transactions',
    'no-aborted-reads',
    'transactions-end',
  ],
  negativeControls: [
    {
      name: 'no transaction verification',
      description: 'A leader accepts writes for a finished transaction, which never get a marker.',
      mutant: 'unverified-writes-taken',
      seeds: 5,
      mustFail: [
        READERS_RESUME.name,
        'transactions-end',
        'zombie-producers-fenced',
        'last-stable-offset-correct',
        'requests-complete',
      ],
    },
  ],
})
