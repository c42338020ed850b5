import { countFetchErrors, entriesOf, type Evidence, type ObservedEvent } from '../lib/evidence.ts'
import { shows, showsIn, sometimes } from '../lib/expectation.ts'
import {
  at,
  c3,
  leaderOf,
  offsetsWatcher,
  producers,
  readers,
  replicaOf,
  topic,
} from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * A leader is killed just after its high watermark advanced. The new leader has the records but an
 * older high watermark, which cannot advance while the other follower is unreachable. Clients must
 * never see the older value (KIP-207).
 */
export const staleHw = scenario('stale-hw', {
  section: 'A',
  number: 11,
  summary: 'A new leader has a stale high watermark; clients retry and never see it decrease',
  lesson: 'A new leader returns OFFSET_NOT_AVAILABLE until its high watermark has caught up.',
  modes: ['sim', 'kafka'],
  // On slow links, a high watermark update is always in flight to the followers.
  cluster: {
    ...c3(),
    network: { minUs: 5000, maxUs: 15_000, tailPermille: 0, tailFactor: 1, cutPermille: 20 },
  },
  topics: [topic('t', { partitions: 1 })],
  workload: [
    producers(2, { partitions: [0], everyMs: 20 }),
    readers(2, { partitions: [0], everyMs: 10 }),
    offsetsWatcher({ partitions: [0], everyMs: 20 }),
  ],
  faults: [
    // Isolates the third replica. The probe ties this fault to the kill, even with shifted times.
    at(0, 'cut', replicaOf('t', 0, 2), {
      until: '3500ms',
      params: { peers: 'brokers' },
      atProbe: { name: 'node.crashed', hit: 1 },
    }),
    // The third replica holds the high watermark back until the next leader no longer gets updates.
    at('1700ms', 'cut', replicaOf('t', 0, 2), {
      until: '1850ms',
      params: { direction: 'in', peers: 'brokers' },
    }),
    // The next leader's fetches arrive but the responses do not, so it misses the last updates.
    at('1800ms', 'cut', replicaOf('t', 0, 1), {
      until: '2100ms',
      params: { direction: 'in', peers: 'brokers' },
    }),
    at('2s', 'kill', leaderOf('t', 0), { until: '7s' }),
  ],
  chaos: '10s',
  expect: [
    sometimes('leader.began-with-uncommitted'),
    sometimes('leader.end-withheld'),
    // Only the simulator can time the faults precisely enough.
    showsIn(['sim'], 'ListOffsets succeeds after retries', (evidence) => {
      const lookups = entriesOf(evidence, 'list-offsets')
      const rejected = lookups.filter(({ operation }) => operation.error === 'OFFSET_NOT_AVAILABLE')
      const firstIndex = rejected[0]?.index ?? Infinity
      const isMet = lookups.some(({ kind, index }) => kind === 'ok' && index > firstIndex)
      return { isMet, detail: `${rejected.length} times OFFSET_NOT_AVAILABLE` }
    }),
    shows('no reader is reset', (evidence) => {
      const count = countFetchErrors(evidence, 'OFFSET_OUT_OF_RANGE')
      return { isMet: count === 0, detail: `${count} times OFFSET_OUT_OF_RANGE` }
    }),
  ],
  invariants: [
    'high-watermark-monotonic',
    'reads-in-order',
    'reads-are-stable',
    'acknowledged-writes-survive',
    'consumers-catch-up',
  ],
  figures: [
    // These are equal if the new leader received the last update just in time.
    { name: 'end seen by clients', value: (evidence) => seenBefore(evidence, beginOf(evidence)) },
    {
      name: 'high watermark of the new leader',
      value: ({ events }) => Number(events.find(isNewLeader)?.event.fields['highWatermark'] ?? -1),
    },
  ],
  negativeControls: [
    {
      name: 'latest offset returned too early',
      description: 'A new leader returns its stale high watermark to clients, as before KIP-207.',
      mutant: 'latest-offset-answered-too-early',
      seeds: 5,
      mustFail: ['high-watermark-monotonic'],
    },
  ],
})

/** Leader epoch 0 starts when the topic is created. */
function isNewLeader({ event: { kind, fields } }: ObservedEvent): boolean {
  const isBegun = kind === 'partition.leader-changed' && fields['role'] === 'leader'
  return isBegun && fields['topic'] === 't' && Number(fields['leaderEpoch']) > 0
}

function beginOf({ events }: Evidence): number {
  return events.find(isNewLeader)?.atMs ?? 0
}

/** The highest end offset or high watermark that any client received before `beforeMs`. */
function seenBefore({ history }: Evidence, beforeMs: number): number {
  let seen = -1
  for (const { atMs, kind, operation } of history) {
    if (kind !== 'ok' || atMs > beforeMs) continue
    if (operation.op === 'poll') seen = Math.max(seen, operation.highWatermark ?? -1)
    if (operation.op === 'list-offsets') seen = Math.max(seen, operation.offset ?? -1)
  }
  return seen
}
