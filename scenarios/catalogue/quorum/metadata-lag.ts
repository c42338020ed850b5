import { acksIn, after, faultOverlap, type Evidence } from '../lib/evidence.ts'
import { leaderChange, LOSES_NOTHING, shows, sometimes, within } from '../lib/expectation.ts'
import { leaderMoves } from '../lib/partition-events.ts'
import { at, leaderOf, offsetsWatcher, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Time for the session to expire and the first election to finish. */
const MOVED_MS = 3000

/**
 * A leader is partitioned from the controllers for ten seconds while leadership moves twice.
 * Clients and brokers can still reach it, and leader epochs must fence it.
 */
export const metadataLag = scenario('metadata-lag', {
  section: 'C',
  number: 29,
  summary: 'A leader misses two elections; clients and followers have newer metadata than it does',
  lesson:
    'Some node always has stale metadata. Epochs turn that into a rejected request instead of lost data.',
  modes: ['sim'],
  workload: [producers(4), readers(2), offsetsWatcher()],
  faults: [
    at('2s', 'cut', leaderOf('t', 0), { until: '12s', params: { peers: 'controllers' } }),
    at('6s', 'kill', leaderOf('t', 0), { until: '9s' }),
  ],
  chaos: '16s',
  expect: [
    within('4s', leaderChange('t', 0)),
    shows('the partition moves twice meanwhile', (evidence) => {
      const moves = leaderMoves(evidence, 't', faultOverlap(evidence, 'cut'))
      const { length } = moves.filter(({ name }) => name === 't-0')
      return { isMet: length >= 2, detail: `${length} moves of t-0` }
    }),
    shows('fetches with a mismatched epoch are rejected', staleFetches),
    shows('producers switch to the new leader', (evidence) => {
      const moved = evidence.probes['produce.leader-lost-while-waiting'] ?? 0
      const span = after(faultOverlap(evidence, 'cut'), MOVED_MS)
      const acked = acksIn(evidence, span, ({ operation }) => operation.partition === 0).length
      return {
        isMet: acked > 0,
        detail: `${acked} acknowledged by other brokers, ${moved} failed on the old leader`,
      }
    }),
    sometimes('replica.truncated'),
    LOSES_NOTHING,
  ],
  invariants: [
    'one-leader-per-epoch',
    'leader-epoch-monotonic',
    'leader-waits-for-isr',
    'metadata-applied-in-order',
    'acknowledged-writes-survive',
  ],
})

/** Fetches rejected because their leader epoch was older or newer than the broker's. */
function staleFetches({ probes }: Evidence): { isMet: boolean; detail: string } {
  const fenced = probes['fetch.follower-fenced'] ?? 0
  const tooNew = (probes['fetch.follower-too-new'] ?? 0) + (probes['fetch.consumer-too-new'] ?? 0)
  return { isMet: fenced + tooNew > 0, detail: `${fenced} too old, ${tooNew} too new` }
}
