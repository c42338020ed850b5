import { copiesLines, countSinkLines } from '../lib/connect-evidence.ts'
import { shows } from '../lib/expectation.ts'
import { connectWorkers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * A sink rejects every seventh record. Each record must reach the sink or the dead letter queue.
 */
export const connectDlq = scenario('connect-dlq', {
  section: 'F',
  number: 59,
  summary: 'A sink rejects every seventh record, which goes to the dead letter queue',
  lesson:
    'With errors.tolerance=all, failed records are kept only in the dead letter queue, so monitor it.',
  topics: [topic('t'), topic('dead-letters', { partitions: 1 })],
  workload: [connectWorkers({ poisonEvery: 7 })],
  chaos: '8s',
  profile: 'connect',
  expect: [
    copiesLines(100),
    shows('the sink rejects one line in seven', (evidence) => {
      const rejected = countSinkLines(evidence, 'line-refused')
      const share = rejected / Math.max(1, rejected + countSinkLines(evidence))
      return { isMet: share > 0.1 && share < 0.18, detail: `${rejected} lines` }
    }),
  ],
  invariants: ['dead-letters-exact', 'sink-receives-all'],
})
