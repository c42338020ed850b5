import type { InvariantId } from '../invariants.ts'
import { Finding } from './finding.ts'
import type { CheckOutcome, HistoryCheck } from './history-check.ts'
import { HistoryIndex } from './history-index.ts'

/** A check that runs on the shared `HistoryIndex`. */
export interface HistoryRule {
  readonly invariant: InvariantId
  judge(history: HistoryIndex, finding: Finding): void
}

export function outcomeOf(rule: HistoryRule, history: HistoryIndex): CheckOutcome {
  const finding = new Finding(rule.invariant)
  rule.judge(history, finding)
  return finding.outcome()
}

/** Wraps a rule as a standalone check that builds its own index. */
export function asCheck(rule: HistoryRule): HistoryCheck {
  return {
    invariant: rule.invariant,
    check: (evidence) => outcomeOf(rule, new HistoryIndex(evidence)),
  }
}
