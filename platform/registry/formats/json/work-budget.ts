import { JavaPattern } from '../../../../src/base/patterns/java-pattern.ts'
import { PatternError } from '../../../../src/base/patterns/pattern-error.ts'

/** Each match has a step limit, but a schema can require any number of matches. */
const PATTERN_STEPS_PER_STEP = 10
/** A pattern that counted repetitions expand further is cached only as long as the budget lives. */
const MAX_CACHED_EXPANSION = 50

/** Bounds one comparison or validation. It calls `fail` with the limit that was exceeded. */
export class WorkBudget {
  readonly #maxSteps: number
  readonly #fail: (problem: string) => never
  readonly #patterns: Map<string, JavaPattern>
  readonly #largePatterns = new Map<string, JavaPattern>()
  #steps = 0

  /** `patterns` caches the compiled patterns. */
  constructor(
    maxSteps: number,
    fail: (problem: string) => never,
    patterns = new Map<string, JavaPattern>(),
  ) {
    this.#maxSteps = maxSteps
    this.#fail = fail
    this.#patterns = patterns
  }

  spend(steps = 1): void {
    this.#steps += steps
    if (this.#steps > this.#maxSteps) this.#fail(`it takes more than ${this.#maxSteps} steps`)
  }

  /** Patterns have Java's syntax, as in Confluent's registry and serializers. */
  matches(source: string, text: string): boolean {
    const spend = (steps: number): void => this.spend(steps / PATTERN_STEPS_PER_STEP)
    try {
      let pattern = this.#patterns.get(source) ?? this.#largePatterns.get(source)
      if (pattern === undefined) {
        pattern = new JavaPattern(source)
        this.spend(pattern.size)
        const isLarge = pattern.size > MAX_CACHED_EXPANSION * source.length
        const cache = isLarge ? this.#largePatterns : this.#patterns
        cache.set(source, pattern)
      }
      spend(text.length)
      return pattern.occursIn(text, spend)
    } catch (error) {
      if (!(error instanceof PatternError)) throw error
      return this.#fail(error.message)
    }
  }
}
