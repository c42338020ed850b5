import { copiesLines } from '../lib/connect-evidence.ts'
import { appliedFaults, eventsOf } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, connectWorkers, leaderOf } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const POLICY = { topic: 'worker-offset', name: 'cleanup.policy' } as const

/**
 * The leaders of the offset and config topics are killed, and the offset topic then temporarily
 * gets `cleanup.policy=delete`. A worker must not start until the policy is fixed, and no line may
 * be lost.
 */
export const internalTopicTrouble = scenario('internal-topic-trouble', {
  section: 'F',
  number: 64,
  summary: 'Connect’s internal topics lose their leaders, and one gets the wrong cleanup policy',
  lesson:
    'Failed offset commits are retried. Until they succeed, a crash causes duplicates but no loss.',
  modes: ['sim', 'real'],
  // A source task reports its stored offset when it starts, and each change restarts all tasks.
  workload: [connectWorkers({ changeEveryMs: 4000 })],
  faults: [
    at('3s', 'kill', leaderOf('worker-offset', 0), { until: '8s' }),
    at('9s', 'kill', leaderOf('worker-config', 0), { until: '12s' }),
    at('13s', 'alter-topic', 'cluster', { params: { ...POLICY, value: 'delete' } }),
    at('14s', 'client-kill', 'worker-3', { until: '15s' }),
    at('17500ms', 'alter-topic', 'cluster', { params: { ...POLICY, value: 'compact' } }),
  ],
  chaos: '19s',
  profile: 'connect',
  expect: [
    copiesLines(100),
    shows('the leaders of both internal topics are killed', (evidence) => {
      const count = appliedFaults(evidence, 'crash').length
      return { isMet: count === 2, detail: `${count}` }
    }),
    shows('a worker rejects the wrong policy', (evidence) => {
      const { length } = eventsOf(evidence, 'workload.worker-refused').filter(
        ({ event }) => event.fields['setting'] === 'offset.storage.topic',
      )
      return { isMet: length > 0, detail: `${length} times` }
    }),
  ],
  invariants: [
    'source-records-durable',
    'source-offsets-monotonic',
    'sink-receives-all',
    'groups-and-tasks-run',
  ],
})
