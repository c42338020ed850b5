import {
  acksIn,
  after,
  chaosBeginMs,
  during,
  entriesOf,
  eventsOf,
  faultOverlap,
  type Evidence,
  type Span,
} from '../lib/evidence.ts'
import { ackedBy, LOSES_NOTHING, shows, showsIn, sometimes, within } from '../lib/expectation.ts'
import { at, cluster, otherController, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const RESTART_MS = 10_000
/** The quorum leader notices the lost majority only after the fetch timeout. */
const RESIGN_MS = 2500

/**
 * Two of three controllers are killed. Writes must continue while metadata changes fail. On real
 * processes two brokers die with them, so the topic `alone` has unreplicated partitions that do not
 * depend on those brokers.
 */
export const controllerMajorityLoss = scenario('controller-majority-loss', {
  section: 'C',
  number: 28,
  summary: 'Two of three controllers are down; writes continue, but metadata cannot change',
  lesson: 'Producing and consuming need no controller until a leader or an ISR has to change.',
  cluster: cluster({ brokers: 5, controllers: 3 }),
  topics: [topic('t'), topic('alone', { partitions: 5, rf: 1, minIsr: 1 })],
  workload: [
    producers(2),
    producers(2, { name: 'loner', topic: 'alone', partitions: [0, 1, 2, 3, 4] }),
    readers(1),
    { kind: 'admin', name: 'admin', everyMs: 300 },
  ],
  faults: [
    at('2s', 'kill', otherController(0), { until: `${RESTART_MS}ms` }),
    at('2100ms', 'kill', otherController(1), { until: `${RESTART_MS}ms` }),
  ],
  chaos: '14s',
  expect: [
    shows('writes continue', (evidence) => {
      const { length } = acksIn(evidence, withoutQuorum(evidence))
      return { isMet: length > 0, detail: `${length} acknowledged` }
    }),
    showsIn(['sim'], 'every partition accepts writes', (evidence) => {
      const sends = acksIn(evidence, withoutQuorum(evidence)).map(({ operation }) => operation)
      const { size } = new Set(sends.map((send) => `${send.topic}-${send.partition}`))
      return { isMet: size === 8, detail: `${size} of 8 acknowledge` }
    }),
    showsIn(['sim', 'real'], 'no leader is elected', (evidence) => {
      const outage = during(evidence, withoutQuorum(evidence))
      const { length } = eventsOf(outage, 'controller.leader-elected')
      return { isMet: length === 0, detail: `${length} elections` }
    }),
    shows('admin requests fail', (evidence) => {
      const { created, failed } = creationsIn(evidence, withoutQuorum(evidence))
      return {
        isMet: created === 0 && failed > 0,
        detail: `${failed} failed, ${created} succeeded`,
      }
    }),
    shows('admin requests succeed after recovery', (evidence) => {
      const fromMs = chaosBeginMs(evidence) + RESTART_MS
      const { created } = creationsIn(evidence, { fromMs, untilMs: Infinity })
      return { isMet: created > 0, detail: `${created} succeeded` }
    }),
    sometimes('quorum.resigned-alone'),
    within('8s', ackedBy('t', 0), { after: RESTART_MS }),
    LOSES_NOTHING,
  ],
  invariants: [
    'majority-commit',
    'acknowledged-writes-survive',
    'cluster-recovers',
    'quorum-leader-completeness',
  ],
})

/** From the resignation of the remaining controller until the others restart. */
function withoutQuorum(evidence: Evidence): Span | null {
  return after(faultOverlap(evidence, 'crash'), RESIGN_MS)
}

function creationsIn(
  evidence: Evidence,
  span: Span | null,
): { readonly created: number; readonly failed: number } {
  const part = during(evidence, span)
  const ended = [...entriesOf(part, 'create-topic'), ...entriesOf(part, 'delete-topic')]
  const created = ended.filter(({ kind }) => kind === 'ok').length
  return { created, failed: ended.length - created }
}
