import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../src/base/patterns/pattern-error.ts'
import { ToolError } from '../tool-errors.ts'

/** Compiles the Java pattern of an option. Throws a `ToolError` that names the option. */
export function compilePatternOption(option: string, source: string): JavaPattern {
  const pattern = catchPatternError(() => new JavaPattern(source))
  if (pattern instanceof JavaPattern) return pattern
  throw new ToolError(`${option}: ${pattern.message}`)
}
