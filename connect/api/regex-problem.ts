import { problemKindOf } from './problem-kind.ts'
import type { CheckResult } from '../../src/base/config-def.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../../src/base/patterns/pattern-error.ts'
import { invalidValue, type ConfigValue } from '../../src/base/config-value.ts'

/** Kafka's validation error for a setting that is not a valid pattern; null if it is valid. */
export function regexProblem(name: string, value: ConfigValue): CheckResult {
  if (value === null) {
    // Kafka passes on the message of Java's NullPointerException.
    const text = 'Invalid regex: Cannot invoke "String.isEmpty()" because "this.pattern" is null'
    return invalidValue(name, 'null', text)
  }
  const pattern = String(value)
  const compiled = catchPatternError(() => new JavaPattern(pattern))
  if (!(compiled instanceof PatternError)) return null

  const message = invalidValue(name, pattern, `Invalid regex: ${compiled.message}`)
  return { kind: problemKindOf(compiled), message }
}
