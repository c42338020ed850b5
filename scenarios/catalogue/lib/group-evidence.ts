import type { OwnershipOperation } from '../../simulator/history/operation.ts'
import {
  acksIn,
  chaosSpan,
  entriesOf,
  finalValues,
  valuesOf,
  type EntryOf,
  type Evidence,
} from './evidence.ts'
import { listOf, shows, type ScenarioExpectation } from './expectation.ts'

/** The topic that the consumer groups read. */
const TOPIC = 't'

type Ownership = EntryOf<OwnershipOperation['op']>

/** The assignments and revocations that a group's members recorded, in order. */
export function ownershipsOf({ history }: Evidence, groupId: string): readonly Ownership[] {
  return history.filter(
    (entry): entry is Ownership =>
      'partitions' in entry.operation && entry.operation.group === groupId,
  )
}

/** The generations or member epochs in which partitions were assigned. */
export function generationsOf(evidence: Evidence, groupId: string): readonly number[] {
  const assigned = ownershipsOf(evidence, groupId).filter(
    ({ operation }) => operation.op === 'assigned',
  )
  return [...new Set(assigned.map(({ operation }) => operation.generation))]
}

/** Counts revocations from members that stayed in the group. */
export function revocationsOf(evidence: Evidence, groupId: string): number {
  return ownershipsOf(evidence, groupId)
    .filter(({ operation }) => operation.op === 'revoked' && operation.isLeaving !== true)
    .reduce((sum, { operation }) => sum + operation.partitions.length, 0)
}

/** How often each value was delivered to members whose names start with `name`. */
export function processedBy(evidence: Evidence, name: string): ReadonlyMap<string, number> {
  const polls = entriesOf(evidence, 'poll', 'ok').filter(
    ({ process, operation }) => operation.purpose === 'group' && process.startsWith(`${name}-`),
  )
  const counts = new Map<string, number>()
  for (const value of valuesOf(polls)) counts.set(value, (counts.get(value) ?? 0) + 1)
  return counts
}

/** Values that were delivered more than once. */
export function processedTwice(evidence: Evidence, name: string): readonly string[] {
  return [...processedBy(evidence, name)].filter(([, count]) => count > 1).map(([value]) => value)
}

/** Values from the plan's producers that were never delivered to a member. */
export function neverProcessed(evidence: Evidence, name: string): readonly string[] {
  const processed = processedBy(evidence, name)
  const senders = new Set(evidence.plan.workload.map((client) => client.name))
  return [...new Set(finalValues(evidence, TOPIC))].filter((value) => {
    const [sender = ''] = value.split(':')
    return senders.has(sender) && !processed.has(value)
  })
}

export function processesAll(name: string): ScenarioExpectation {
  return shows(`${name} processes every record`, (evidence) => {
    const missing = neverProcessed(evidence, name)
    return { isMet: missing.length === 0, detail: `never processed: ${listOf(missing)}` }
  })
}

/** kafkajs consumers stop with their producer, so they may miss records acknowledged this late. */
const IN_FLIGHT_MS = 2000

/** Expects a kafkajs group to consume the acknowledged records. */
export function consumesAcked(name: string): ScenarioExpectation {
  return shows(`${name} gets what was acknowledged`, (evidence) => {
    const processed = processedBy(evidence, name)
    const untilMs = chaosSpan(evidence).untilMs - IN_FLIGHT_MS
    const missing = acksIn(evidence, { fromMs: 0, untilMs })
      .map(({ operation }) => operation.value)
      .filter((value) => !processed.has(value))
    return { isMet: missing.length === 0, detail: `never consumed: ${listOf(missing)}` }
  })
}
