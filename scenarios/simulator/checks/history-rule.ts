import type { Invariant } from '../invariants.ts'
import type { CheckOutcome, Violation } from './history-check.ts'
import type { HistoryIndex } from './history-index.ts'

/** Checks one invariant on a complete history, in O(n log n) of its length. */
export interface HistoryRule {
  readonly invariant: Invariant
  check(history: HistoryIndex, recorder: CheckRecorder): void
}

export function outcomeOf(rule: HistoryRule, history: HistoryIndex): CheckOutcome {
  const recorder = new CheckRecorder(rule.invariant)
  rule.check(history, recorder)
  return recorder.outcome()
}

/** One bug tends to cause many violations, and further ones add no information. */
const VIOLATIONS_MAX = 20

/** Collects the result of one rule while it runs. */
export class CheckRecorder {
  readonly invariant: Invariant
  readonly #violations: Violation[] = []
  #evaluated = 0
  #isUnknown = false

  constructor(invariant: Invariant) {
    this.invariant = invariant
  }

  /** Counts evaluations that could have failed, so that campaigns can detect vacuous checks. */
  evaluated(times = 1): void {
    this.#evaluated += times
  }

  violated(atMs: number, message: string): void {
    if (this.#violations.length >= VIOLATIONS_MAX) return
    this.#violations.push({ invariant: this.invariant, message, atMs })
  }

  /** Records that evidence is missing, which rules out the verdict `valid`. */
  unknown(): void {
    this.#isUnknown = true
  }

  outcome(): CheckOutcome {
    const verdict = this.#violations.length > 0 ? 'invalid' : this.#isUnknown ? 'unknown' : 'valid'
    return {
      invariant: this.invariant,
      verdict,
      evaluated: this.#evaluated,
      violations: this.#violations,
    }
  }
}
