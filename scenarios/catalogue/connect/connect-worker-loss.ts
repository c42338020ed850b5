import { copiesLines, movesOf } from '../lib/connect-evidence.ts'
import { during, entriesOf, firstFaultMs } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * A worker is killed. Its tasks must move only after `scheduled.rebalance.max.delay.ms` (2 s here,
 * 5 minutes by default), and the other tasks must keep running.
 */
export const connectWorkerLoss = scenario('connect-worker-loss', {
  section: 'F',
  number: 53,
  summary: 'One of three Connect workers is killed; its tasks move after the rebalance delay',
  lesson:
    'The tasks of a lost worker stay unassigned for scheduled.rebalance.max.delay.ms in case it returns.',
  // The killed worker may have only sink tasks. The late change restarts the source tasks as well,
  // which then report the stored offsets that `source-records-durable` checks.
  workload: [connectWorkers({ changeEveryMs: 11_000 })],
  faults: [at('3s', 'client-kill', 'worker-3')],
  chaos: '14s',
  profile: 'connect',
  expect: [
    copiesLines(100),
    shows('the tasks of the killed worker move', (evidence) => {
      const lostMs = firstFaultMs(evidence) ?? Infinity
      const moves = movesOf(evidence).filter(({ atMs }) => atMs >= lostMs)
      const waits = moves.map(({ atMs }) => Math.round(atMs - lostMs))
      const isMet = moves.length > 0 && Math.min(...waits) >= 2000
      return { isMet, detail: `${moves.length} tasks, after ${waits.join(', ')} ms` }
    }),
    shows('all other tasks keep running', (evidence) => {
      const fromMs = firstFaultMs(evidence) ?? Infinity
      const stops = entriesOf(during(evidence, { fromMs, untilMs: fromMs + 5000 }), 'task-stopped')
      return { isMet: stops.length === 0, detail: `${stops.length} were stopped` }
    }),
  ],
  invariants: ['source-records-durable', 'sink-receives-all', 'one-worker-per-task'],
})
