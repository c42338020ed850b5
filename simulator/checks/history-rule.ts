import type { Invariant } from '../invariants.ts'
import { CheckRecorder } from './check-recorder.ts'
import type { CheckOutcome, HistoryCheck } from './history-check.ts'
import { HistoryIndex } from './history-index.ts'

/** A check that runs on the shared `HistoryIndex`. */
export interface HistoryRule {
  readonly invariant: Invariant
  check(history: HistoryIndex, recorder: CheckRecorder): void
}

export function outcomeOf(rule: HistoryRule, history: HistoryIndex): CheckOutcome {
  const recorder = new CheckRecorder(rule.invariant)
  rule.check(history, recorder)
  return recorder.outcome()
}

/** Wraps a rule as a standalone check that builds its own index. */
export function asCheck(rule: HistoryRule): HistoryCheck {
  return {
    invariant: rule.invariant,
    check: (evidence) => outcomeOf(rule, new HistoryIndex(evidence)),
  }
}
