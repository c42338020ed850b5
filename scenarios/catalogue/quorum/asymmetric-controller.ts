import { eventsOf, type Evidence } from '../lib/evidence.ts'
import { LOSES_NOTHING, shows, sometimes } from '../lib/expectation.ts'
import { at, CONTROLLER, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const FAILOVER_LIMIT_MS = 5000
const ELECTIONS_MAX = 4

/**
 * The active controller can send but not receive. It must resign because no majority fetches from
 * it, and another controller must take over after only a few elections.
 */
export const asymmetricController = scenario('asymmetric-controller', {
  section: 'C',
  number: 31,
  summary: 'The active controller can send but not receive; it resigns and another takes over',
  lesson: 'A quorum leader must resign when it stops receiving fetches from a majority.',
  modes: ['sim'],
  workload: [producers(3), readers(1), { kind: 'admin', name: 'admin', everyMs: 250 }],
  faults: [at('2s', 'cut', CONTROLLER, { until: '10s', params: { direction: 'in' } })],
  chaos: '14s',
  expect: [
    sometimes('quorum.resigned-alone'),
    shows('another controller becomes active promptly', (evidence) => {
      const tookMs = failoverMs(evidence)
      return {
        isMet: tookMs <= FAILOVER_LIMIT_MS,
        detail: tookMs === Infinity ? 'never' : `after ${Math.round(tookMs)} ms`,
      }
    }),
    shows('few elections', (evidence) => {
      const count = electionsSince(evidence)
      return { isMet: count >= 1 && count <= ELECTIONS_MAX, detail: `${count}` }
    }),
    LOSES_NOTHING,
  ],
  invariants: [
    'one-quorum-leader',
    'cluster-recovers',
    'cluster-goes-idle',
    'acknowledged-writes-survive',
  ],
  figures: [{ name: 'elections', value: electionsSince }],
})

function failoverMs(evidence: Evidence): number {
  const [cut] = evidence.fired
  if (cut === undefined) return Infinity
  const next = eventsOf(evidence, 'controller.activated').find(
    ({ atMs, event }) => atMs > cut.atMs && event.node !== cut.node,
  )
  return (next?.atMs ?? Infinity) - cut.atMs
}

function electionsSince({ events, fired }: Evidence): number {
  const fromMs = fired[0]?.atMs ?? Infinity
  return events.filter(({ atMs, event }) => event.kind === 'quorum.elected' && atMs > fromMs).length
}
