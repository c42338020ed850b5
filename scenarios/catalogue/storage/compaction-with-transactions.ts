import { COMPACTED, EAGER_CLEANER } from './compaction.ts'
import { entriesOf, finalValues, type Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { c3, readers, topic, transactional } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Enough keys that the last write to some of them is aborted. */
const KEYS = { partitions: [0], keys: 60, valueBytes: 100 }
const OPEN_MS = 1500

/**
 * Three producers write the same keys. One commits, one aborts, and one keeps its transactions open
 * during compaction and aborts half of them. The last committed value of each key must remain.
 */
export const compactionWithTransactions = scenario('compaction-with-transactions', {
  section: 'B',
  number: 24,
  summary: 'A compacted topic has aborted and open transactions; the last committed values remain',
  lesson:
    'An aborted record supersedes nothing, and the cleaner does not compact open transactions.',
  modes: ['sim', 'kafka'],
  profile: 'transactions',
  cluster: c3(EAGER_CLEANER),
  topics: [topic('t', { partitions: 1, configs: COMPACTED })],
  workload: [
    transactional('commits', { ...KEYS, everyMs: 60 }),
    transactional('aborts', { ...KEYS, everyMs: 100, abortPermille: 1000 }),
    transactional('waits', { ...KEYS, everyMs: 700, openMs: OPEN_MS, abortPermille: 500 }),
    readers(1, { partitions: [0], isolation: 'read_committed' }),
  ],
  chaos: '12s',
  expect: [
    sometimes('log.segment-compacted'),
    shows('aborted values leave the log', (evidence) => {
      const [left, sent] = [finalOf(evidence, 'aborts'), ackedOf(evidence, 'aborts')]
      return { isMet: left * 2 < sent, detail: `${left} of ${sent} are left` }
    }),
    shows('most superseded committed values are removed', (evidence) => {
      const [left, sent] = [finalOf(evidence, 'commits'), ackedOf(evidence, 'commits')]
      // One record per key must remain, and a slow machine sends few more than that.
      const isMet = left < sent && left <= Math.max(KEYS.keys, sent / 2)
      return { isMet, detail: `${left} of ${sent} are left` }
    }),
  ],
  invariants: ['compaction-keeps-latest', 'no-aborted-reads', 'aborted-index-matches-log'],
  negativeControls: [
    {
      name: 'a cleaner that does not wait',
      description:
        'A record of an open transaction supersedes a committed one, and is then aborted.',
      mutant: 'compaction-of-the-undecided',
      seeds: 5,
      mustFail: ['compaction-keeps-latest', 'acknowledged-writes-survive'],
    },
  ],
  figures: [
    { name: 'values of aborted transactions left', value: (all) => finalOf(all, 'aborts') },
    { name: 'values of committed transactions left', value: (all) => finalOf(all, 'commits') },
  ],
})

function finalOf(evidence: Evidence, producer: string): number {
  return finalValues(evidence).filter((value) => value.startsWith(producer)).length
}

function ackedOf(evidence: Evidence, producer: string): number {
  const sends = entriesOf(evidence, 'send', 'ok')
  return sends.filter(({ operation }) => operation.value.startsWith(producer)).length
}
