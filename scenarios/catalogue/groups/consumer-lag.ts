import type { CommittedOperation } from '../../simulator/history/operation.ts'
import { entriesOf, type Evidence } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, group, producers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** The minimum lag after a five-second pause. */
const MIN_LAG = 50

/**
 * One group member is paused while producers continue. A client polls the lag, as `kafkette
 * consumer-groups --describe` does. The lag must be exact, grow and return to zero.
 */
export const consumerLag = scenario('consumer-lag', {
  section: 'E',
  number: 48,
  summary: 'A consumer is paused; its lag grows, is reported exactly and returns to zero',
  lesson: 'Lag is the log end offset minus the committed offset.',
  workload: [
    producers(2),
    // The session outlasts the pause, so the member keeps its partitions.
    group({ sessionTimeoutMs: 12_000, commitEveryMs: 200 }),
    {
      kind: 'lag-watcher',
      name: 'lag',
      groupId: 'g',
      topic: 't',
      partitions: [0, 1, 2],
      everyMs: 100,
    },
  ],
  faults: [at('2s', 'client-pause', 'member-1', { until: '7s' })],
  chaos: '12s',
  expect: [
    shows('every lag is the end of the log minus what is committed', (evidence) => {
      const wrong = lags(evidence).filter(
        ({ end = 0, offset = 0, lag }) => lag !== end - offset || lag < 0,
      )
      return { isMet: wrong.length === 0, detail: `${lags(evidence).length} samples` }
    }),
    shows(`the lag of the paused consumer exceeds ${MIN_LAG}`, (evidence) => {
      const most = mostLag(evidence)
      return { isMet: most > MIN_LAG, detail: `up to ${most}` }
    }),
    shows('the lag returns to zero', (evidence) => {
      const last = new Map(lags(evidence).map(({ partition, lag }) => [partition, lag]))
      const left = [...last.values()].reduce((sum, lag) => sum + lag, 0)
      return { isMet: last.size === 3 && left === 0, detail: `${left} records` }
    }),
  ],
  invariants: ['committed-offset-current', 'consumers-catch-up'],
  figures: [{ name: 'greatest lag of a partition', value: mostLag }],
  negativeControls: [
    {
      name: 'no pause',
      description: 'Without the pause, the group keeps up and the lag stays small.',
      change: { faults: [] },
      mustFail: [`the lag of the paused consumer exceeds ${MIN_LAG}`],
    },
  ],
})

type Lag = CommittedOperation & { readonly lag: number }

/** The responses that reported a lag, in order. */
function lags(evidence: Evidence): readonly Lag[] {
  const responses = entriesOf(evidence, 'committed', 'ok').map(({ operation }) => operation)
  return responses.filter((each): each is Lag => each.lag !== undefined)
}

function mostLag(evidence: Evidence): number {
  return Math.max(0, ...lags(evidence).map(({ lag }) => lag))
}
