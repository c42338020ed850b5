import type { Evidence } from '../lib/evidence.ts'
import { leaderChange, shows, sometimes, within } from '../lib/expectation.ts'
import { listOf, LOSES_NOTHING } from '../lib/outcome.ts'

import {
  at,
  cluster,
  CONTROLLER,
  leaderOf,
  producers,
  readers,
  topic,
} from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'
import { acksIn, type Span } from '../lib/span.ts'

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
  modes: ['sim', 'real', 'kafka'],
  // On real processes, three of the five brokers are also the voters.
  cluster: cluster({
    brokers: 5,
    controllers: 3,
    properties: { 'default.replication.factor': '3' },
  }),
  topics: [topic('t')],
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
    shows(
      'another controller becomes active each time',
      (evidence) => {
        const limitMs = evidence.mode === 'sim' ? FAILOVER_LIMIT_MS : FAILOVER_LIMIT_REAL_MS
        const late = failoverTimes(evidence).filter((tookMs) => tookMs > limitMs)
        const detail = `after ${failoverTimes(evidence)
          .map((tookMs) => (tookMs === Infinity ? 'never' : `${Math.round(tookMs)} ms`))
          .join(', ')}`
        return { isMet: failoverTimes(evidence).length >= 2 && late.length === 0, detail }
      },
      { modes: ['sim', 'real'] },
    ),
    sometimes('controller.activated-again'),
    shows('topic creation is atomic', topicsAreAtomic, {
      modes: ['sim'],
    }),
    shows(
      'writes continue without an active controller',
      (evidence) => {
        const span = withoutController(evidence)
        const { length } = acksIn(evidence, span)
        return { isMet: length > 0, detail: `${length} acknowledged meanwhile` }
      },
      { modes: ['sim'] },
    ),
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

/** The time from each kill of the active controller until the next one is active. */
function failoverTimes({ events, fired }: Evidence): readonly number[] {
  return fired
    .filter(({ row, isIdle }) => row.target === CONTROLLER && !isIdle)
    .map(({ atMs }) => {
      const next = events.find(
        (each) => each.event.kind === 'controller.activated' && each.atMs > atMs,
      )
      return (next?.atMs ?? Infinity) - atMs
    })
}

/** The first interval without an active controller. */
function withoutController(evidence: Evidence): Span | null {
  const [tookMs] = failoverTimes(evidence)
  const first = evidence.fired.find(({ row, isIdle }) => row.target === CONTROLLER && !isIdle)
  if (first === undefined || tookMs === undefined) return null
  return { fromMs: first.atMs, untilMs: first.atMs + Math.min(tookMs, FAILOVER_LIMIT_MS) }
}

/** Acknowledged topics have all their partitions, and rejected topics have none. */
function topicsAreAtomic(evidence: Evidence): { isMet: boolean; detail: string } {
  const seen = new Map<string, Set<string>>()
  for (const { event } of evidence.events) {
    const { topic: name, partition } = event.fields
    if (event.kind !== 'partition.leader-changed' || typeof name !== 'string') continue
    seen.set(name, (seen.get(name) ?? new Set()).add(String(partition)))
  }
  const wrong: string[] = []
  let created = 0
  for (const { kind, operation } of evidence.history) {
    if (operation.op !== 'create-topic' || kind === 'invoke' || kind === 'info') continue
    const partitions = seen.get(operation.topic) ?? new Set()
    const isComplete = [...partitions].every((each) => Number(each) < partitions.size)
    if (kind === 'ok') created += 1
    const isConsistent = kind === 'ok' ? partitions.size > 0 && isComplete : partitions.size === 0
    if (!isConsistent && operation.error !== 'TOPIC_ALREADY_EXISTS') wrong.push(operation.topic)
  }
  return {
    isMet: created > 0 && wrong.length === 0,
    detail: `${created} created; inconsistent: ${listOf(wrong)}`,
  }
}
