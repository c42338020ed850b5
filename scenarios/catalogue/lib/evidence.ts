import type { EntryKind, HistoryEntry } from '../../simulator/history/history.ts'
import type { Operation } from '../../simulator/history/operation.ts'
import type { ClusterFaultKind } from '../../../failures/faults/index.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import type { FiredFault } from '../../simulator/run/run-result.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'

export const MODES = ['sim', 'real', 'kafka'] as const
/** In simulation, with real processes, sockets and files, or against Apache Kafka. */
export type Mode = (typeof MODES)[number]

/** A node event with the time at which it was received, on the history's clock. */
export interface ObservedEvent {
  readonly atMs: number
  readonly event: NodeEvent
}

/** The record of one run, from which expectations, metrics and the timeline are computed. */
export interface Evidence {
  readonly mode: Mode
  readonly plan: Plan
  readonly history: readonly HistoryEntry[]
  readonly events: readonly ObservedEvent[]
  readonly fired: readonly FiredFault[]
  readonly probes: Readonly<Record<string, number>>
  readonly isFinalReadComplete: boolean
}

export interface EntryOf<Op extends Operation['op']> extends Omit<HistoryEntry, 'operation'> {
  readonly operation: Operation & { readonly op: Op }
}

export type CompletedSend = EntryOf<'send'>

/** The history's entries for one kind of operation. Default: every entry but the invocations. */
export function entriesOf<Op extends Operation['op']>(
  { history }: Evidence,
  op: Op,
  kind?: EntryKind,
): readonly EntryOf<Op>[] {
  const isSelected = (entry: HistoryEntry): boolean =>
    entry.operation.op === op &&
    (kind === undefined ? entry.kind !== 'invoke' : entry.kind === kind)
  return history.filter(isSelected) as EntryOf<Op>[]
}

export function eventsOf({ events }: Evidence, kind: string): readonly ObservedEvent[] {
  return events.filter(({ event }) => event.kind === kind)
}

/** The faults that had an effect, of one kind or of all. */
export function appliedFaults({ fired }: Evidence, kind?: ClusterFaultKind): readonly FiredFault[] {
  return fired.filter(({ row, isIdle }) => !isIdle && row.kind === (kind ?? row.kind))
}

/** The start of the chaos phase, in milliseconds since the start of the run. */
export function chaosBeginMs({ fired }: Evidence): number {
  const timed = fired.find(({ row }) => row.atProbe === undefined)
  return timed === undefined ? 0 : timed.atMs - timed.row.atMs
}

/** The time of the first fault that applied, or null. */
export function firstFaultMs(evidence: Evidence): number | null {
  return appliedFaults(evidence)[0]?.atMs ?? null
}

/** The polls of the final read at one isolation level. */
export function finalPolls(
  evidence: Evidence,
  topic?: string,
  isCommitted = false,
): readonly EntryOf<'poll'>[] {
  return entriesOf(evidence, 'poll', 'ok')
    .filter(({ operation }) => operation.purpose === 'final')
    .filter(({ operation }) => (operation.isolation === 'read_committed') === isCommitted)
    .filter(({ operation }) => operation.topic === (topic ?? operation.topic))
}

export function valuesOf(polls: readonly EntryOf<'poll'>[]): readonly string[] {
  return polls.flatMap(({ operation }) => operation.records ?? []).map(({ value }) => value)
}

/** The values that the final read found in the topic, including duplicates. */
export function finalValues(evidence: Evidence, topic?: string): readonly string[] {
  return valuesOf(finalPolls(evidence, topic))
}

/** The number of surplus copies that the final read found. */
export function countDuplicates(evidence: Evidence, topic?: string): number {
  const values = finalValues(evidence, topic)
  return values.length - new Set(values).size
}

export function countFetchErrors(evidence: Evidence, error: string): number {
  return entriesOf(evidence, 'poll').filter(({ operation }) => operation.error === error).length
}

/** Acknowledged values that the final read did not find, or null if that read did not finish. */
export function lostValues(evidence: Evidence, acks?: -1 | 0 | 1): readonly string[] | null {
  if (!evidence.isFinalReadComplete) return null

  const present = new Set(finalValues(evidence))
  return entriesOf(evidence, 'send', 'ok')
    .filter(({ operation }) => (acks ?? operation.acks) === operation.acks)
    .map(({ operation }) => operation.value)
    .filter((value) => !present.has(value))
}

/** An interval, in milliseconds since the start of the run. */
export interface Span {
  readonly fromMs: number
  readonly untilMs: number
}

/** The interval in which all faults of a kind were active, or null if they never overlapped. */
export function faultOverlap(evidence: Evidence, kind: ClusterFaultKind): Span | null {
  const faults = appliedFaults(evidence, kind)
  if (faults.length === 0) return null
  const fromMs = Math.max(...faults.map(({ atMs }) => atMs))
  const untilMs = Math.min(...faults.map(undoneMs))
  return fromMs < untilMs ? { fromMs, untilMs } : null
}

export function chaosSpan(evidence: Evidence): Span {
  const fromMs = chaosBeginMs(evidence)
  return { fromMs, untilMs: fromMs + evidence.plan.chaosMs }
}

/** The span without its first `skippedMs`. */
export function after(span: Span | null, skippedMs: number): Span | null {
  if (span === null) return null
  const fromMs = span.fromMs + skippedMs
  return fromMs < span.untilMs ? { fromMs, untilMs: span.untilMs } : null
}

/** Returns the items that fall within the span, or none if it is null. */
export function inSpan<T extends { readonly atMs: number }>(
  items: readonly T[],
  span: Span | null,
): readonly T[] {
  return items.filter(({ atMs }) => span !== null && atMs >= span.fromMs && atMs < span.untilMs)
}

/** The evidence with only the history and the events of the span, or with none. */
export function during(evidence: Evidence, span: Span | null): Evidence {
  const { history, events } = evidence
  return { ...evidence, history: inSpan(history, span), events: inSpan(events, span) }
}

/** The sends that were acknowledged within the span. */
export function acksIn(
  evidence: Evidence,
  span: Span | null,
  matches: (send: CompletedSend) => boolean = () => true,
): readonly CompletedSend[] {
  return entriesOf(during(evidence, span), 'send', 'ok').filter(matches)
}

/** The sorted latencies of the acknowledged sends that started within the span. */
export function ackLatenciesMs(evidence: Evidence, span: Span | null): readonly number[] {
  const begun = entriesOf(during(evidence, span), 'send', 'invoke')
  const begunMs = new Map(begun.map(({ index, atMs }) => [index, atMs]))
  return entriesOf(evidence, 'send', 'ok')
    .filter(({ of }) => begunMs.has(of))
    .map(({ of, atMs }) => atMs - (begunMs.get(of) ?? atMs))
    .sort((a, b) => a - b)
}

/** The time at which a fault was due to end. */
export function undoneMs({ atMs, row }: FiredFault): number {
  return atMs + (row.untilMs ?? Infinity) - row.atMs
}
