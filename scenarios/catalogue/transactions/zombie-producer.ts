import { entriesOf } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { at, c3, kafkajs, readers, transactional } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'
import { commitsAtLeast, committedValues, transactionCounts } from '../lib/transaction-outcome.ts'

/** The coordinator returns the first error, and partition leaders return the second. */
const FENCED: ReadonlySet<string> = new Set(['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'])
const RIVALS = ['kjs-a', 'kjs-b']

/**
 * A producer keeps writing after another has taken over its transactional ID, and a second one is
 * paused past its transaction timeout. Both must be fenced, and their writes must not be committed.
 */
export const zombieProducer = scenario('zombie-producer', {
  section: 'D',
  number: 38,
  summary: 'A producer resumes after another has taken its transactional ID, and is fenced',
  lesson: 'InitProducerId bumps the producer epoch, which fences the previous producer.',
  profile: 'transactions',
  cluster: c3({ 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' }),
  workload: [
    transactional('replaced', { zombiePermille: 300, everyMs: 60 }),
    transactional('sleeper', { openMs: 400, timeoutMs: 1500 }),
    // Two clients with the same ID fence each other repeatedly.
    ...RIVALS.map((name) => kafkajs({ name, members: 0, transactionalId: 'kjs', everyMs: 200 })),
    readers(1, { isolation: 'read_committed' }),
  ],
  faults: [
    at('2s', 'client-pause', 'sleeper', { until: '5500ms' }),
    at('7s', 'client-pause', 'sleeper', { until: '10s' }),
  ],
  chaos: '11s',
  expect: [
    sometimes('transaction.producer-fenced'),
    shows('replaced producers are fenced', (evidence) => {
      const { failed } = transactionCounts(evidence, 'replaced')
      return { isMet: failed > 0, detail: `${failed} EndTxn requests failed` }
    }),
    shows('no fenced transaction is committed', (evidence) => {
      const ends = entriesOf(evidence, 'end-transaction').map(({ operation }) => operation)
      const fenced = ends.filter(({ error }) => FENCED.has(error ?? ''))
      const rejected = new Set(fenced.map(({ transaction }) => transaction))
      const seen = new Set(committedValues(evidence, 't'))
      const found = entriesOf(evidence, 'send', 'invoke').filter(
        ({ operation }) => rejected.has(operation.transaction ?? '') && seen.has(operation.value),
      )
      return { isMet: rejected.size > 0 && found.length === 0, detail: `${found.length} records` }
    }),
    shows('kafkajs producers are fenced too', ({ history }) => {
      const { length } = history.filter(
        ({ process, operation }) =>
          RIVALS.includes(process) && 'error' in operation && FENCED.has(operation.error ?? ''),
      )
      return { isMet: length > 0, detail: `${length} times` }
    }),
    commitsAtLeast(20),
  ],
  invariants: [
    'zombie-producers-fenced',
    'atomic-transactions',
    'no-aborted-reads',
    'transactions-isolated',
    'transactions-end',
  ],
  negativeControls: [
    {
      name: 'the same epoch',
      description: 'The new producer gets the old producer’s epoch, so both can write.',
      mutant: 'new-producer-keeps-the-epoch',
      seeds: 5,
      mustFail: [
        'zombie-producers-fenced',
        'atomic-transactions',
        'transaction-log-valid',
        'no-duplicates',
        'sequence-gaps-rejected',
        'producer-order',
        'acknowledged-offset-correct',
        'requests-complete',
      ],
    },
  ],
})
