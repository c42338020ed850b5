import { acksWithin, LOSES_NOTHING, shows, sometimes } from '../lib/expectation.ts'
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
  return { isMet: count > 0 && count < PARTITIONS.length, detail: `it left ${count}` }
})

/**
 * One of a broker's two log directories (JBOD) fails. Its replicas must go offline while the broker
 * serves the others, and must be replicated again after a restart with a new disk.
 */
export const logDirLoss = scenario('log-dir-loss', {
  section: 'B',
  number: 22,
  summary: 'One of two log directories fails; the broker keeps serving the other',
  lesson:
    'The broker reports a failed directory, and the controller moves only the affected partitions.',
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
  invariants: ['partitions-recover', 'replicas-converge', 'acknowledged-writes-survive'],
  negativeControls: [
    {
      name: 'one log directory',
      description: 'With a single log directory, the fault does not apply.',
      change: { cluster: c3() },
      mustFail: ['sometimes replica.offline', LOSES_SOME.name],
    },
    {
      name: 'directory failure not reported',
      description:
        'The controller never learns of the failure, so the broker remains leader of offline replicas.',
      mutant: 'offline-directory-not-heard',
      mustFail: ['valid-isr-changes'],
    },
  ],
})
