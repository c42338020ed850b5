import { acksIn, after, faultOverlap, lostValues } from '../lib/evidence.ts'
import {
  leaderChange,
  LOSES_NOTHING,
  losesAcked,
  shows,
  sometimes,
  within,
} from '../lib/expectation.ts'
import { at, leaderOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Time for in-flight responses to arrive after the leader is isolated. */
const IN_FLIGHT_MS = 50

/**
 * A leader is partitioned from the cluster but not from its clients. It keeps acknowledging acks=1
 * writes, which are lost, and must not acknowledge any acks=all write.
 */
export const isolatedLeader = scenario('isolated-leader', {
  section: 'A',
  number: 8,
  summary: 'A leader is isolated from the cluster but not from its clients; acks=1 writes are lost',
  lesson: 'With acks=1, a broker that is no longer the leader can still acknowledge writes.',
  modes: ['sim', 'real'],
  topics: [topic('t', { partitions: 1 })],
  workload: [
    producers(1, { name: 'careless', partitions: [0], acks: 1, idempotent: false }),
    producers(1, { name: 'careful', partitions: [0] }),
    readers(1, { partitions: [0] }),
  ],
  faults: [
    at('2s', 'cut', leaderOf('t', 0), {
      until: '8s',
      params: { peers: 'b1,b2,b3,c1,c2,c3' },
    }),
  ],
  chaos: '11s',
  expect: [
    within('3500ms', leaderChange('t', 0)),
    shows('the isolated leader accepts acks=1 writes', (evidence) => {
      const span = faultOverlap(evidence, 'cut')
      const acked = acksIn(evidence, span, ({ operation }) => operation.acks === 1)
      return { isMet: acked.length > 0, detail: `${acked.length} acknowledged` }
    }),
    shows('acks=all writes wait for a new leader', (evidence) => {
      const span = after(faultOverlap(evidence, 'cut'), IN_FLIGHT_MS)
      const changedMs = leaderChange('t', 0).firstMs(evidence, span?.fromMs ?? 0)
      if (span === null || changedMs === null) return { isMet: false, detail: 'no leader change' }
      const alone = { fromMs: span.fromMs, untilMs: changedMs }
      const acked = acksIn(evidence, alone, ({ operation }) => operation.acks === -1)
      return { isMet: acked.length === 0, detail: `${acked.length} acknowledged` }
    }),
    sometimes('replica.truncated'),
    losesAcked(1),
  ],
  invariants: [
    'acknowledged-writes-survive',
    'acks-all-waits',
    'safe-truncation',
    'partitions-recover',
  ],
  figures: [
    { name: 'acks=1 lost', value: (evidence) => lostValues(evidence, 1)?.length ?? 'unknown' },
  ],
  negativeControls: [
    {
      name: 'acks=all for everyone',
      description: 'With acks=all, the isolated leader acknowledges nothing, so nothing is lost.',
      change: {
        workload: [...producers(2, { partitions: [0] }), ...readers(1, { partitions: [0] })],
      },
      mustFail: ['acknowledged records are lost'],
      mustShow: [LOSES_NOTHING],
    },
  ],
})
