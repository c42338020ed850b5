import { shows, sometimes } from '../lib/expectation.ts'
import { acksWithin, LOSES_NOTHING } from '../lib/outcome.ts'
import { at, c3, leaderOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const PARTITIONS = [0, 1, 2, 3, 4, 5]

/** Uses only metadata, so it also works against Apache Kafka. */
const LOSES_SOME = shows('the broker leaves some ISRs and stays in others', ({ events, fired }) => {
  const untilMs = fired.find(({ row }) => row.kind === 'shutdown')?.atMs ?? 0
  const isOut = new Map<unknown, boolean>()
  for (const { atMs, event } of events) {
    const { topic: name, partition, isr } = event.fields
    if (atMs < untilMs && name === 't' && Array.isArray(isr)) isOut.set(partition, !isr.includes(1))
  }
  const count = [...isOut.values()].filter(Boolean).length
  return { isMet: count > 0 && count < PARTITIONS.length, detail: `it has left ${count}` }
})

/**
 * One of a broker's two log directories (JBOD) fails. Its replicas must go offline while the broker
 * serves the others, and must be replicated again after a restart with a new disk.
 */
export const logDirLoss = scenario('log-dir-loss', {
  section: 'B',
  number: 22,
  summary: 'one of two log directories fails: its replicas move, the broker serves the others',
  lesson:
    'The unit of failure is a disk, not a broker; the controller hears which replicas it took along.',
  modes: ['sim', 'real', 'kafka'],
  cluster: c3({
    'log.dirs': '/disk-1,/disk-2',
    // Apache Kafka detects a failed directory when it writes this checkpoint.
    'replica.high.watermark.checkpoint.interval.ms': '500',
  }),
  topics: [topic('t', { partitions: PARTITIONS.length })],
  workload: [producers(3, { partitions: PARTITIONS }), readers(2, { partitions: PARTITIONS })],
  faults: [
    at('2s', 'log-dir-failure', 'b1', { until: '6s' }),
    at('7s', 'stop', 'b1', { until: '8s' }),
    at('9s', 'kill', leaderOf('t', 1), { until: '10s' }),
  ],
  chaos: '12s',
  expect: [
    sometimes('replica.offline'),
    LOSES_SOME,
    sometimes('isr.whole-again'),
    acksWithin(2000),
    LOSES_NOTHING,
  ],
  invariants: ['L2', 'D9', 'D1'],
  twins: [
    {
      name: 'one log directory',
      says: 'a broker without a second one has none to lose, and the fault tests nothing',
      change: (plan) => ({ ...plan, cluster: c3() }),
      mustFail: ['sometimes replica.offline', LOSES_SOME.name],
    },
    {
      name: 'nobody is told',
      says: 'a planted bug keeps the failure from the controller, and the broker stays leader of what it has lost',
      plant: 'offline-directory-not-heard',
      mustFail: ['R16'],
    },
  ],
})
