import { crashSweep } from '../lib/crash-sweep.ts'
import type { Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { at, cluster, producers, topic } from '../lib/plan-builders.ts'
import { LIVENESS_INVARIANTS, scenario } from '../lib/scenario.ts'

const NODE = 'n1'
/** Long enough for appends, segment rolls, checkpoints, retention and re-creating a topic. */
const SCRIPT_MS = 700
const OPERATIONS_MIN = 40

/**
 * One broker's run is repeated with a crash after each disk operation in turn. The crash is a kill,
 * a power cut that tears the tail, or a power cut that leaves holes. The broker must always recover
 * a valid prefix of its log.
 */
export const crashEverywhere = scenario('crash-everywhere', {
  section: 'B',
  number: 17,
  summary: 'A broker crashes after every single disk operation, in three ways, and always recovers',
  lesson: 'The crash points of a short run are finite, so all of them can be tested.',
  modes: ['sim'],
  cluster: cluster({
    brokers: 1,
    controllers: 1,
    layout: 'combined',
    properties: {
      'log.retention.check.interval.ms': '300',
      'replica.high.watermark.checkpoint.interval.ms': '120',
    },
  }),
  topics: [
    topic('t', {
      partitions: 1,
      rf: 1,
      minIsr: 1,
      configs: { 'internal.segment.bytes': '1500', 'retention.bytes': '4000' },
    }),
    topic('u', { partitions: 1, rf: 1, minIsr: 1 }),
  ],
  workload: [
    producers(1, { partitions: [0], inFlight: 1, everyMs: 80, valueBytes: 120 }),
    producers(1, { name: 'other', topic: 'u', partitions: [0], inFlight: 1, everyMs: 250 }),
  ],
  // Early enough to fall within the sweep even when fault times are shifted.
  faults: [at('50ms', 'recreate-topic', 'u', { params: { topic: 'u' } })],
  chaos: '1200ms',
  simulate: (plan, onEvent, observer) =>
    crashSweep(plan, { node: NODE, untilMs: SCRIPT_MS, topic: 't', observer }, onEvent),
  expect: [
    shows('the broker crashes after every disk operation', (evidence) => {
      const { operations, crashes } = sweepOf(evidence)
      const detail = `${crashes} crashes, up to ${operations} operations`
      return { isMet: operations >= OPERATIONS_MIN && crashes >= 3 * OPERATIONS_MIN, detail }
    }),
    sometimes('log.rolled'),
    sometimes('log.segments-deleted'),
    sometimes('log.segment-recovered'),
    sometimes('log.tail-cut'),
    sometimes('disk.lost-tail'),
    sometimes('disk.lost-names'),
    sometimes('controller.topic-deleted'),
  ],
  invariants: [
    'replicas-converge',
    'log-start-bounded',
    'producer-state-matches-log',
    'offsets-increase',
    'no-phantom-reads',
  ],
  figures: [{ name: 'crashes', value: (evidence) => sweepOf(evidence).crashes }],
  negativeControls: [
    {
      name: 'fsync without effect',
      description:
        'fsync makes nothing durable, so a power cut loses data that the broker relied on.',
      change: (plan) => ({ faults: [at(0, 'lying-fsync', NODE), ...plan.faults] }),
      mustFail: [
        'replicas-converge',
        'one-vote-per-epoch',
        'quorum-epoch-monotonic',
        'log-start-bounded',
        'producer-state-matches-log',
        'CRASH',
        ...LIVENESS_INVARIANTS,
        'unavailable',
      ],
    },
  ],
})

function sweepOf({ events, fired }: Evidence): { operations: number; crashes: number } {
  const counts = fired.map(({ row }) =>
    row.kind === 'crash' || row.kind === 'power-cut' ? (row.params?.afterOperations ?? 0) : 0,
  )
  return {
    // The last run for each kind of crash finds no operation left to crash after.
    operations: Math.max(0, ...counts) - 1,
    crashes: events.filter(({ event }) => event.kind === 'node.crashed').length,
  }
}
