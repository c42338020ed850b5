import { completedSends, finalValues, firstFaultMs, lostValues, type Evidence } from './evidence.ts'
import type { Figure } from './scenario.ts'

/** The metrics that every report includes. */
export const STANDARD_FIGURES: readonly Figure[] = [
  { name: 'acknowledged', value: (evidence) => countOf(evidence, 'ok') },
  { name: 'rejected', value: (evidence) => countOf(evidence, 'fail') },
  { name: 'outcome unknown', value: (evidence) => countOf(evidence, 'info') },
  { name: 'read back', value: (evidence) => finalValues(evidence).length },
  { name: 'lost', value: (evidence) => lostValues(evidence).length },
  { name: 'duplicated', value: duplicates },
  { name: 'longest gap between acks', value: longestGap },
]

function countOf(evidence: Evidence, kind: 'ok' | 'fail' | 'info'): number {
  return completedSends(evidence).filter((send) => send.kind === kind).length
}

function duplicates(evidence: Evidence): number {
  const values = finalValues(evidence)
  return values.length - new Set(values).size
}

/** The longest interval between two acks=all responses from a partition, after the first fault. */
function longestGap(evidence: Evidence): string {
  const fromMs = firstFaultMs(evidence) ?? 0
  const lastMs = new Map<string, number>()
  let longestMs = 0
  for (const { atMs, kind, operation } of completedSends(evidence)) {
    if (kind !== 'ok' || operation.acks !== -1) continue
    const key = `${operation.topic}-${operation.partition}`
    const beforeMs = lastMs.get(key)
    lastMs.set(key, atMs)
    if (beforeMs !== undefined && atMs >= fromMs) longestMs = Math.max(longestMs, atMs - beforeMs)
  }
  return `${Math.round(longestMs)} ms`
}
