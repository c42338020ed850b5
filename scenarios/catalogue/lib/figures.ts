import {
  countDuplicates,
  entriesOf,
  finalValues,
  firstFaultMs,
  lostValues,
  type Evidence,
} from './evidence.ts'
import type { Figure } from './scenario.ts'

/** The metrics that every report includes. */
export const STANDARD_FIGURES: readonly Figure[] = [
  { name: 'acknowledged', value: (evidence) => entriesOf(evidence, 'send', 'ok').length },
  { name: 'rejected', value: (evidence) => entriesOf(evidence, 'send', 'fail').length },
  { name: 'outcome unknown', value: (evidence) => entriesOf(evidence, 'send', 'info').length },
  { name: 'read back', value: (evidence) => finalValues(evidence).length },
  { name: 'lost', value: (evidence) => lostValues(evidence)?.length ?? 'unknown' },
  { name: 'duplicated', value: countDuplicates },
  { name: 'longest gap between acks', value: longestGap },
]

/** The longest interval between two acks=all responses from a partition, after the first fault. */
function longestGap(evidence: Evidence): string {
  const fromMs = firstFaultMs(evidence) ?? 0
  const lastMs = new Map<string, number>()
  let longestMs = 0
  for (const { atMs, operation } of entriesOf(evidence, 'send', 'ok')) {
    if (operation.acks !== -1) continue
    const key = `${operation.topic}-${operation.partition}`
    const beforeMs = lastMs.get(key)
    lastMs.set(key, atMs)
    if (beforeMs !== undefined && atMs >= fromMs) longestMs = Math.max(longestMs, atMs - beforeMs)
  }
  return `${Math.round(longestMs)} ms`
}
