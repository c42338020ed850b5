import type { OwnershipOperation } from '../../simulator/history/operation.ts'
import { completedSends, finalValues, type Evidence } from './evidence.ts'
import { shows, type Expectation } from './expectation.ts'
import { listOf } from './outcome.ts'
import { chaosSpan } from './span.ts'

/** The topic that the consumer groups read. */
const TOPIC = 't'

/** An assignment or revocation of partitions. */
export interface Ownership {
  readonly atMs: number
  readonly process: string
  readonly operation: OwnershipOperation
}

/** The assignments and revocations that a group's members recorded, in order. */
export function ownershipsOf({ history }: Evidence, groupId: string): readonly Ownership[] {
  return history.flatMap(({ atMs, process, operation }) => {
    const isOwnership = 'partitions' in operation && operation.group === groupId
    return isOwnership ? [{ atMs, process, operation }] : []
  })
}

/** The generations or member epochs in which partitions were assigned since `fromMs`. */
export function generationsOf(evidence: Evidence, groupId: string, fromMs = 0): readonly number[] {
  const generations = new Set<number>()
  for (const { atMs, operation } of ownershipsOf(evidence, groupId)) {
    if (operation.op === 'assigned' && atMs >= fromMs) generations.add(operation.generation)
  }
  return [...generations]
}

/** Counts revocations from members that stayed in the group. */
export function revocationsOf(evidence: Evidence, groupId: string): number {
  return ownershipsOf(evidence, groupId)
    .filter(({ operation }) => operation.op === 'revoked' && operation.isLeaving !== true)
    .reduce((sum, { operation }) => sum + operation.partitions.length, 0)
}

/** How often each value was delivered to members whose names start with `name`. */
export function processedBy({ history }: Evidence, name: string): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const { kind, process, operation } of history) {
    if (kind !== 'ok' || operation.op !== 'poll' || operation.purpose !== 'group') continue
    if (!process.startsWith(`${name}-`)) continue
    for (const { value } of operation.records ?? []) {
      counts.set(value, (counts.get(value) ?? 0) + 1)
    }
  }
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

export function processesAll(name: string): Expectation {
  return shows(`${name} processes every record`, (evidence) => {
    const missing = neverProcessed(evidence, name)
    return { isMet: missing.length === 0, detail: `never processed: ${listOf(missing)}` }
  })
}

/** kafkajs consumers stop with their producer, so they may miss records acknowledged this late. */
const IN_FLIGHT_MS = 2000

/** Expects a kafkajs group to consume the acknowledged records. */
export function consumesAcked(name: string): Expectation {
  return shows(`${name} gets what was acknowledged`, (evidence) => {
    const processed = processedBy(evidence, name)
    const untilMs = chaosSpan(evidence).untilMs - IN_FLIGHT_MS
    const missing = completedSends(evidence)
      .filter(({ kind, atMs }) => kind === 'ok' && atMs < untilMs)
      .map(({ operation }) => operation.value)
      .filter((value) => !processed.has(value))
    return { isMet: missing.length === 0, detail: `never consumed: ${listOf(missing)}` }
  })
}
