import {
  acksIn,
  appliedFaults,
  entriesOf,
  eventsOf,
  type Evidence,
  type Span,
} from '../lib/evidence.ts'
import {
  leaderChange,
  listOf,
  LOSES_NOTHING,
  showsIn,
  sometimes,
  within,
} from '../lib/expectation.ts'
import { at, cluster, CONTROLLER, leaderOf, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const FAILOVER_LIMIT_MS = 3000
/** On real processes the killed broker is also a voter, so the election may have to wait for it. */
const FAILOVER_LIMIT_REAL_MS = 9000

/**
 * The active controller is killed three times: during a stream of topic creations, between
 * committing a topic and responding, and while electing partition leaders. Each change must be
 * applied completely or not at all.
 */
export const controllerFailover = scenario('controller-failover', {
  section: 'C',
  number: 27,
  summary: 'The active controller is killed while it creates topics and elects leaders',
  lesson: 'The next controller continues from the committed metadata and discards the rest.',
  // On real processes, three of the five brokers are also the voters.
  cluster: cluster({
    brokers: 5,
    controllers: 3,
    properties: { 'default.replication.factor': '3' },
  }),
  workload: [producers(3), readers(1), { kind: 'admin', name: 'admin', everyMs: 100 }],
  faults: [
    at('2s', 'kill', CONTROLLER, { until: '5s' }),
    at('6s', 'kill', CONTROLLER, {
      until: '9s',
      atProbe: { name: 'controller.topic-created', hit: 1 },
    }),
    at('11s', 'kill', leaderOf('t', 0), { until: '15s' }),
    at('11100ms', 'kill', CONTROLLER, {
      until: '14s',
      atProbe: { name: 'controller.elected', hit: 1 },
    }),
  ],
  chaos: '18s',
  expect: [
    showsIn(['sim', 'real'], 'another controller becomes active each time', (evidence) => {
      const limitMs = evidence.mode === 'sim' ? FAILOVER_LIMIT_MS : FAILOVER_LIMIT_REAL_MS
      const times = outages(evidence).map(({ fromMs, untilMs }) => untilMs - fromMs)
      const texts = times.map((ms) => (ms === Infinity ? 'never' : `${Math.round(ms)} ms`))
      const isMet = times.length >= 2 && times.every((ms) => ms <= limitMs)
      return { isMet, detail: `after ${texts.join(', ')}` }
    }),
    sometimes('controller.activated-again'),
    showsIn(['sim'], 'topic creation is atomic', topicsAreAtomic),
    showsIn(['sim'], 'writes continue without an active controller', (evidence) => {
      const { fromMs = 0, untilMs = 0 } = outages(evidence)[0] ?? {}
      const span = { fromMs, untilMs: Math.min(untilMs, fromMs + FAILOVER_LIMIT_MS) }
      const { length } = acksIn(evidence, span)
      return { isMet: length > 0, detail: `${length} acknowledged meanwhile` }
    }),
    within('8s', leaderChange('t', 0), { after: '10s' }),
    LOSES_NOTHING,
  ],
  invariants: [
    'one-quorum-leader',
    'one-vote-per-epoch',
    'quorum-epoch-monotonic',
    'metadata-log-matching',
    'quorum-leader-completeness',
    'metadata-agreement',
    'majority-commit',
    'metadata-watermark-monotonic',
    'cluster-recovers',
    'acknowledged-writes-survive',
  ],
})

/** The interval from each kill of the active controller until the next one is active. */
function outages(evidence: Evidence): readonly Span[] {
  const activations = eventsOf(evidence, 'controller.activated')
  return appliedFaults(evidence)
    .filter(({ row }) => row.target === CONTROLLER)
    .map(({ atMs: fromMs }) => ({
      fromMs,
      untilMs: activations.find(({ atMs }) => atMs > fromMs)?.atMs ?? Infinity,
    }))
}

/** Acknowledged topics have all their partitions, rejected ones have none, and others either. */
function topicsAreAtomic(evidence: Evidence): { isMet: boolean; detail: string } {
  const seen = new Map<string, Set<string>>()
  for (const { event } of eventsOf(evidence, 'partition.leader-changed')) {
    const { topic: name, partition } = event.fields
    if (typeof name !== 'string') continue
    seen.set(name, (seen.get(name) ?? new Set()).add(String(partition)))
  }
  const wrong: string[] = []
  let created = 0
  for (const { kind, operation } of entriesOf(evidence, 'create-topic')) {
    const count = seen.get(operation.topic)?.size ?? 0
    // A broker that forwards the request again may find the topic from its first attempt.
    const mayExist = kind !== 'fail' || operation.error === 'TOPIC_ALREADY_EXISTS'
    const isConsistent = count === 0 ? kind !== 'ok' : mayExist && count === operation.numPartitions
    if (kind === 'ok') created += 1
    if (!isConsistent) wrong.push(operation.topic)
  }
  return {
    isMet: created > 0 && wrong.length === 0,
    detail: `${created} created; inconsistent: ${listOf(wrong)}`,
  }
}
