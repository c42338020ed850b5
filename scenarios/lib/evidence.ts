import type { HistoryEntry } from '../../simulator/history/history.ts'
import type { SendOperation } from '../../simulator/history/operation.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import type { FiredFault } from '../../simulator/run/run-result.ts'
import type { NodeEvent } from '../../src/ports/events.ts'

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
}

export interface CompletedSend {
  readonly atMs: number
  readonly process: string
  readonly kind: 'ok' | 'fail' | 'info'
  readonly operation: SendOperation
}

/** The start of the chaos phase, in milliseconds since the start of the run. */
export function chaosBeginMs({ fired }: Evidence): number {
  const timed = fired.find(({ row }) => row.atProbe === undefined)
  return timed === undefined ? 0 : timed.atMs - timed.row.atMs
}

/** The time of the first fault that applied, or null. */
export function firstFaultMs({ fired }: Evidence): number | null {
  return fired.find(({ isIdle }) => !isIdle)?.atMs ?? null
}

/** All completed sends, in completion order. */
export function completedSends({ history }: Evidence): readonly CompletedSend[] {
  const ended: CompletedSend[] = []
  for (const { atMs, process, kind, operation } of history) {
    if (operation.op === 'send' && kind !== 'invoke') ended.push({ atMs, process, kind, operation })
  }
  return ended
}

/** The values that the final read found in the topic, including duplicates. */
export function finalValues({ history }: Evidence, topic?: string): readonly string[] {
  const values: string[] = []
  for (const { kind, operation } of history) {
    if (kind !== 'ok' || operation.op !== 'poll' || operation.purpose !== 'final') continue
    if (operation.isolation === 'read_committed') continue
    if (topic !== undefined && operation.topic !== topic) continue
    for (const { value } of operation.records ?? []) values.push(value)
  }
  return values
}

/** Acknowledged values that the final read did not find. */
export function lostValues(evidence: Evidence, acks?: -1 | 0 | 1): readonly string[] {
  const present = new Set(finalValues(evidence))
  return completedSends(evidence)
    .filter(({ kind, operation }) => kind === 'ok' && (acks ?? operation.acks) === operation.acks)
    .map(({ operation }) => operation.value)
    .filter((value) => !present.has(value))
}
