import { eventsOf, undoneMs, type Evidence } from '../lib/evidence.ts'
import { listOf, LOSES_NOTHING, shows, sometimes } from '../lib/expectation.ts'
import { at, CONTROLLER, producers, readers } from '../lib/plan-builders.ts'
import { LIVENESS_INVARIANTS, scenario } from '../lib/scenario.ts'

const WIPED = 'c1'

/**
 * A voter restarts with an empty disk, having lost its votes and its log. Because the other two
 * voters are healthy, it must replicate everything again, and no committed metadata may be lost.
 */
export const voterDiskWiped = scenario('voter-disk-wiped', {
  section: 'C',
  number: 30,
  summary: 'A voter loses its disk while the others are healthy; it rejoins and nothing is lost',
  lesson:
    'Replace a voter’s disk only while a majority of the other voters has all committed metadata.',
  modes: ['sim'],
  workload: [producers(2), readers(1), { kind: 'admin', name: 'admin', everyMs: 200 }],
  faults: [
    at('2s', 'kill', WIPED, { until: '3s' }),
    // By now, the other two voters have a leader and all committed records.
    at('14s', 'wipe-disk', WIPED, { until: '15s', params: { isWithinBudget: true } }),
    at('25s', 'kill', CONTROLLER, { until: '27s' }),
  ],
  chaos: '30s',
  expect: [
    sometimes('node.wiped'),
    shows('the wiped voter becomes a follower again', (evidence) => {
      const tookMs = rejoinedMs(evidence)
      const detail = tookMs === Infinity ? 'never' : `after ${Math.round(tookMs)} ms`
      return { isMet: tookMs < 5000, detail }
    }),
    shows('a leader is elected after that', (evidence) => {
      const wipedMs = evidence.fired.find(({ row }) => row.kind === 'wipe-disk')?.atMs ?? Infinity
      const { length } = eventsOf(evidence, 'quorum.elected').filter(({ atMs }) => atMs > wipedMs)
      return { isMet: length > 0, detail: `${length} elections` }
    }),
    shows('no committed topic is lost', (evidence) => {
      const lost = lostTopics(evidence)
      return { isMet: lost.length === 0, detail: listOf(lost) }
    }),
    LOSES_NOTHING,
  ],
  invariants: [
    'one-quorum-leader',
    'one-vote-per-epoch',
    'quorum-leader-completeness',
    'metadata-agreement',
    'majority-commit',
    'cluster-recovers',
    'acknowledged-writes-survive',
  ],
  negativeControls: [
    {
      name: 'wiped before the election',
      description:
        'Of the two voters with the newest records, one is wiped as the other is killed.',
      // Isolates the third voter so that it lags, then kills one of the others and wipes the second.
      change: {
        faults: [
          at('1s', 'cut', 'c3', { until: '4100ms', params: { peers: 'nodes' } }),
          at('4s', 'kill', 'c1', { until: '12s' }),
          at('4s', 'wipe-disk', 'c2', { until: '4200ms' }),
        ],
      },
      seeds: 3,
      mustFail: [
        'CRASH',
        'quorum-leader-completeness',
        'metadata-agreement',
        'metadata-log-matching',
        'no committed topic is lost',
        ...LIVENESS_INVARIANTS,
      ],
    },
  ],
})

/** The time from the restart with an empty disk until the voter is a follower. */
function rejoinedMs(evidence: Evidence): number {
  const wipe = evidence.fired.find(({ row }) => row.kind === 'wipe-disk')
  if (wipe === undefined) return Infinity
  const fromMs = undoneMs(wipe)
  const found = eventsOf(evidence, 'quorum.role-changed').find(
    ({ atMs, event }) =>
      atMs >= fromMs && event.node === wipe.node && event.fields['to'] === 'follower',
  )
  return (found?.atMs ?? Infinity) - fromMs
}

/** Topics that were created successfully but were unknown when first deleted. */
function lostTopics({ history }: Evidence): readonly string[] {
  const created = new Set<string>()
  const requested = new Set<string>()
  const lost: string[] = []
  for (const { kind, operation } of history) {
    if (operation.op === 'create-topic' && kind === 'ok') created.add(operation.topic)
    if (operation.op !== 'delete-topic') continue
    const isFirst = kind !== 'invoke' && !requested.has(operation.topic)
    if (kind !== 'invoke') requested.add(operation.topic)
    const isUnknown = operation.error === 'UNKNOWN_TOPIC_OR_PARTITION'
    if (isFirst && isUnknown && created.has(operation.topic)) lost.push(operation.topic)
  }
  return lost
}
