import type { Fault } from '../../simulator/plan/fault.ts'
import { acksIn, chaosBeginMs, chaosSpan, type Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { leaderMoves } from '../lib/partition-events.ts'
import { at, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const CHAOS_MS = 20_000
const ELECTION_MS = 200
/** Brokers restart regularly, or the preferred replicas would always be the leaders already. */
const SHUTDOWN_MS = 3000
const DOWNTIME_MS = 700
const FIRST_MS = 1000

/**
 * Preferred leader elections run five times per second while brokers restart. Writes must continue,
 * without loss, duplicates or reordering.
 */
export const preferredLeaderStorm = scenario('preferred-leader-storm', {
  section: 'A',
  number: 14,
  summary: 'Preferred leader elections run five times per second while brokers restart',
  lesson:
    'A leader change adds latency, but in-flight batches are retried without loss or duplicates.',
  modes: ['sim', 'real'],
  workload: [producers(2), readers(1)],
  faults: [shutdowns(), elections()],
  chaos: `${CHAOS_MS}ms`,
  expect: [
    shows('leadership moves all the time', (evidence) => {
      const count = leaderMoves(evidence, 't', chaosSpan(evidence)).length
      return { isMet: count >= 8, detail: `${count} moves` }
    }),
    sometimes('broker.left'),
    shows('writes are acknowledged in every second', (evidence) => {
      const slowest = Math.min(...acksBySecond(evidence))
      return { isMet: slowest > 0, detail: `${slowest} in the slowest second` }
    }),
  ],
  invariants: [
    'one-leader-per-epoch',
    'leader-epoch-monotonic',
    'no-duplicates',
    'producer-order',
    'acknowledged-writes-survive',
    'partitions-recover',
  ],
  figures: [
    {
      name: 'acknowledgements per second',
      value: (evidence) => {
        const sorted = acksBySecond(evidence).toSorted((a, b) => a - b)
        return `${sorted[0] ?? 0} to ${sorted.at(-1) ?? 0}`
      },
    },
  ],
})

function shutdowns(): readonly Fault[] {
  return every(SHUTDOWN_MS, CHAOS_MS - SHUTDOWN_MS).map((atMs, index) =>
    at(atMs, 'stop', `any-broker(${index})`, { until: atMs + DOWNTIME_MS }),
  )
}

function elections(): readonly Fault[] {
  return every(ELECTION_MS, CHAOS_MS - 1).map((atMs) => at(atMs, 'elect-preferred', 'cluster'))
}

function every(stepMs: number, lastMs: number): readonly number[] {
  const count = Math.floor((lastMs - FIRST_MS) / stepMs) + 1
  return Array.from({ length: count }, (_, index) => FIRST_MS + index * stepMs)
}

function acksBySecond(evidence: Evidence): readonly number[] {
  const beginMs = chaosBeginMs(evidence)
  return Array.from({ length: CHAOS_MS / 1000 }, (_, second) => {
    const fromMs = beginMs + second * 1000
    return acksIn(evidence, { fromMs, untilMs: fromMs + 1000 }).length
  })
}
