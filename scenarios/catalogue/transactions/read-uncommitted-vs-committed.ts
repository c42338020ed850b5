import { entriesOf, type Evidence } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { readers, topic, transactional } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const EVERYTHING = 'everything'
const COMMITTED = 'committed'

/**
 * One producer commits, one is slow and one aborts, without any faults. The read_committed consumer
 * must wait for open transactions and never see aborted records.
 */
export const readUncommittedVsCommitted = scenario('read-uncommitted-vs-committed', {
  section: 'D',
  number: 42,
  summary: 'Both isolation levels read committed, open and aborted transactions',
  lesson:
    'read_committed waits for open transactions and skips aborted records, which stay in the log.',
  profile: 'transactions',
  topics: [topic('t', { partitions: 1 })],
  workload: [
    transactional('commits', { partitions: [0], everyMs: 200 }),
    transactional('slow', { partitions: [0], everyMs: 300, openMs: 1200 }),
    transactional('aborts', { partitions: [0], everyMs: 250, abortPermille: 1000 }),
    readers(1, { name: EVERYTHING, partitions: [0] }),
    readers(1, { name: COMMITTED, partitions: [0], isolation: 'read_committed' }),
  ],
  chaos: '8s',
  expect: [
    shows('read_uncommitted sees aborted records', (evidence) => {
      const seen = seenOf(evidence, EVERYTHING, 'aborts').size
      return { isMet: seen > 0, detail: `${seen}` }
    }),
    shows('read_committed sees no aborted records', (evidence) => {
      const aborted = seenOf(evidence, COMMITTED, 'aborts').size
      const others = seenOf(evidence, COMMITTED, 'commits').size
      const detail = `${aborted} aborted, ${others} committed ones`
      return { isMet: aborted === 0 && others > 0, detail }
    }),
    shows('read_committed waits for the open transaction', (evidence) => {
      const waitMs = longestLead(evidence)
      const detail = `read_uncommitted was up to ${Math.round(waitMs)} ms ahead`
      return { isMet: waitMs > 500, detail }
    }),
  ],
  invariants: [
    'no-aborted-reads',
    'no-dirty-reads',
    'reads-are-stable',
    'last-stable-offset-correct',
    'aborted-index-matches-log',
  ],
  negativeControls: [
    {
      name: 'isolation level ignored',
      description: 'read_committed fetches return everything up to the high watermark.',
      mutant: 'committed-readers-see-open-transactions',
      seeds: 2,
      mustFail: ['reads-are-stable', 'no-dirty-reads', 'no-aborted-reads'],
    },
  ],
  figures: [
    {
      name: 'seen with read_uncommitted',
      value: (evidence) => seenOf(evidence, EVERYTHING, '').size,
    },
    { name: 'seen with read_committed', value: (evidence) => seenOf(evidence, COMMITTED, '').size },
  ],
})

/** The time at which a consumer first received each value of a producer. */
function seenOf(evidence: Evidence, reader: string, producer: string): ReadonlyMap<string, number> {
  const seen = new Map<string, number>()
  for (const { atMs, operation, process } of entriesOf(evidence, 'poll', 'ok')) {
    if (process !== reader) continue
    for (const { value } of operation.records ?? []) {
      if (value.startsWith(producer) && !seen.has(value)) seen.set(value, atMs)
    }
  }
  return seen
}

/** The longest delay between the two consumers receiving the same record. */
function longestLead(evidence: Evidence): number {
  const first = seenOf(evidence, EVERYTHING, '')
  let longestMs = 0
  for (const [value, atMs] of seenOf(evidence, COMMITTED, '')) {
    longestMs = Math.max(longestMs, atMs - (first.get(value) ?? atMs))
  }
  return longestMs
}
