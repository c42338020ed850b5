import { shows, within, type ExpectedCondition } from '../lib/expectation.ts'
import { keepsIsr, momentsOf } from '../lib/partition-events.ts'
import { at, cluster, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * A topic is reassigned under load while one of the target brokers is down. The reassignment must
 * wait for that broker, and the ISR must stay at or above min.insync.replicas.
 */
export const reassignUnderFire = scenario('reassign-under-fire', {
  section: 'A',
  number: 13,
  summary: 'A topic moves from brokers 1, 2, 3 to 3, 4, 5 under load while broker 4 is killed',
  lesson:
    'New replicas join the ISR before old ones are removed, so an interrupted reassignment is safe.',
  cluster: cluster({ brokers: 5, controllers: 3 }),
  workload: [producers(2, { valueBytes: 400 }), readers(1)],
  faults: [
    at('1s', 'reassign-topic', 'cluster', { params: { topic: 't', replicas: '1 2 3' } }),
    // The reassignment under test. The first one only establishes a known placement.
    at('5s', 'reassign-topic', 'cluster', { params: { topic: 't', replicas: '3 4 5' } }),
    // The broker is not fenced yet, so the controller adds its replicas and waits.
    at('4950ms', 'kill', 'b4', { until: '8s' }),
  ],
  chaos: '13s',
  expect: [
    within('5s', movedTo('t', [3, 4, 5]), { after: '5s', slack: '20s' }),
    shows('the move waits for the killed broker', (evidence) => {
      const fromMs = evidence.fired.findLast(({ row }) => row.kind === 'reassign-topic')?.atMs ?? 0
      const movedMs = movedTo('t', [3, 4, 5]).firstMs(evidence, fromMs) ?? 0
      const waitedMs = Math.round(movedMs - fromMs)
      return { isMet: waitedMs > 2500, detail: `the move took ${waitedMs} ms` }
    }),
    keepsIsr('the ISR keeps min.insync.replicas', 't', 2),
  ],
  invariants: [
    'isr-completeness',
    'acknowledged-writes-survive',
    'leader-completeness',
    'partitions-recover',
    'requests-complete',
  ],
})

/** The ISR of every partition consists of exactly these brokers. */
function movedTo(name: string, brokers: readonly number[]): ExpectedCondition {
  return {
    description: `${name} is on brokers ${brokers.join(' ')}`,
    firstMs: (evidence, fromMs) => {
      const moved = new Set<string>()
      for (const moment of momentsOf(evidence, name)) {
        if (moment.atMs < fromMs || moment.isr.length === 0) continue
        const isMoved = moment.isr.toSorted((a, b) => a - b).join() === brokers.join()
        if (isMoved) moved.add(moment.name)
        else moved.delete(moment.name)
        if (moved.size === 3) return moment.atMs
      }
      return null
    },
  }
}
