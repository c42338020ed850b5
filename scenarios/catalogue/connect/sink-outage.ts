import { copiesLines } from '../lib/connect-evidence.ts'
import { entriesOf } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** A sink's target system is down for six seconds. The sink must retry and skip no record. */
export const sinkOutage = scenario('sink-outage', {
  section: 'F',
  number: 60,
  summary: 'A sink’s target system is down for six seconds; the sink retries and skips nothing',
  lesson: 'A sink task that throws RetriableException receives the same records until it succeeds.',
  workload: [connectWorkers({ sinkOutage: { afterMs: 4000, forMs: 6000 } })],
  chaos: '14s',
  profile: 'connect',
  expect: [
    copiesLines(100),
    shows('nothing arrives for more than five seconds, then everything', (evidence) => {
      const times = entriesOf(evidence, 'line-sunk').map(({ atMs }) => atMs)
      const gapMs = Math.max(0, ...times.map((atMs, index) => atMs - (times[index - 1] ?? atMs)))
      return { isMet: gapMs > 5000, detail: `the longest gap is ${Math.round(gapMs)} ms` }
    }),
  ],
  invariants: ['sink-receives-all', 'groups-and-tasks-run'],
})
