import type { OwnershipOperation } from '../../checker/history/operation.ts'
import { endedSends, finalValues, type Evidence } from './evidence.ts'
import { shows, type Expectation } from './expectation.ts'
import { listOf } from './outcome.ts'
import { chaosSpan } from './span.ts'

/** The topic that groups of scenarios read. */
const TOPIC = 't'

/** A member was given partitions, or gave them up. */
export interface Ownership {
  readonly atMs: number
  readonly process: string
  readonly operation: OwnershipOperation
}

/** What the members of a group noted about their partitions, in order. */
export function ownershipsOf({ history }: Evidence, groupId: string): readonly Ownership[] {
  return history.flatMap(({ atMs, process, operation }) => {
    const isOwnership = 'partitions' in operation && operation.group === groupId
    return isOwnership ? [{ atMs, process, operation }] : []
  })
}

/** Generations (or member epochs) in which somebody was given partitions, from then on. */
export function generationsOf(evidence: Evidence, groupId: string, fromMs = 0): readonly number[] {
  const generations = new Set<number>()
  for (const { atMs, operation } of ownershipsOf(evidence, groupId)) {
    if (operation.op === 'assigned' && atMs >= fromMs) generations.add(operation.generation)
  }
  return [...generations]
}

/** How often a member had to give up partitions that it would rather have kept. */
export function revocationsOf(evidence: Evidence, groupId: string): number {
  return ownershipsOf(evidence, groupId)
    .filter(({ operation }) => operation.op === 'revoked' && operation.isLeaving !== true)
    .reduce((sum, { operation }) => sum + operation.partitions.length, 0)
}

/** How often each value was given to members whose names begin with `name`. */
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

/** Values that were given to members more than once. */
export function processedTwice(evidence: Evidence, name: string): readonly string[] {
  return [...processedBy(evidence, name)].filter(([, count]) => count > 1).map(([value]) => value)
}

/** Values of the plan's producers in the topic that no member was ever given. */
export function neverProcessed(evidence: Evidence, name: string): readonly string[] {
  const processed = processedBy(evidence, name)
  const senders = new Set(evidence.plan.workload.map((part) => part.name))
  return [...new Set(finalValues(evidence, TOPIC))].filter((value) => {
    const [sender = ''] = value.split(':')
    return senders.has(sender) && !processed.has(value)
  })
}

/** The group gets every record, whatever else happened. */
export function processesAll(name: string): Expectation {
  return shows(`${name} processes every record`, (evidence) => {
    const missing = neverProcessed(evidence, name)
    return { isMet: missing.length === 0, detail: `never processed: ${listOf(missing)}` }
  })
}

/** What was acknowledged so late may be on its way when kafkajs ends: its consumers stop with its producer. */
const ON_THE_WAY_MS = 2000

/** A group of kafkajs gets what was acknowledged. */
export function getsWhatWasAcked(name: string): Expectation {
  return shows(`${name} gets what was acknowledged`, (evidence) => {
    const processed = processedBy(evidence, name)
    const untilMs = chaosSpan(evidence).untilMs - ON_THE_WAY_MS
    const missing = endedSends(evidence)
      .filter(({ kind, atMs }) => kind === 'ok' && atMs < untilMs)
      .map(({ operation }) => operation.value)
      .filter((value) => !processed.has(value))
    return { isMet: missing.length === 0, detail: `never came: ${listOf(missing)}` }
  })
}
