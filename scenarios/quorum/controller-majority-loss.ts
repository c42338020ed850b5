import { ackedBy, shows, sometimes, within } from '../lib/expectation.ts'
import { chaosBeginMs, type Evidence } from '../lib/evidence.ts'
import { LOSES_NOTHING } from '../lib/outcome.ts'
import { at, cluster, otherController, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'
import { acksIn, after, faultOverlap, type Span } from '../lib/span.ts'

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
  modes: ['sim', 'real', 'kafka'],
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
    shows(
      'every partition accepts writes',
      (evidence) => {
        const keys = new Set(
          acksIn(evidence, withoutQuorum(evidence)).map(
            ({ operation }) => `${operation.topic}-${operation.partition}`,
          ),
        )
        return { isMet: keys.size === 8, detail: `${keys.size} of 8 acknowledge` }
      },
      { modes: ['sim'] },
    ),
    shows(
      'no leader is elected',
      (evidence) => {
        const count = electionsIn(evidence, withoutQuorum(evidence))
        return { isMet: count === 0, detail: `${count} elections` }
      },
      { modes: ['sim', 'real'] },
    ),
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
  return after(
    faultOverlap(evidence, ({ row }) => row.kind === 'crash'),
    RESIGN_MS,
  )
}

function electionsIn({ events }: Evidence, span: Span | null): number {
  return events.filter(
    ({ atMs, event }) =>
      event.kind === 'controller.leader-elected' &&
      span !== null &&
      atMs >= span.fromMs &&
      atMs < span.untilMs,
  ).length
}

function creationsIn(
  { history }: Evidence,
  span: Span | null,
): { readonly created: number; readonly failed: number } {
  let created = 0
  let failed = 0
  for (const { atMs, kind, operation } of history) {
    const isAdmin = operation.op === 'create-topic' || operation.op === 'delete-topic'
    if (!isAdmin || span === null || atMs < span.fromMs || atMs >= span.untilMs) continue
    if (kind === 'ok') created += 1
    if (kind === 'info' || kind === 'fail') failed += 1
  }
  return { created, failed }
}
