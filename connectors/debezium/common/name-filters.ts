import { problemFromError } from '../../../connect/api/index.ts'
import { matchesAnyOf } from '../../../connect/common/name-patterns.ts'
import type { ConfigProblem } from '../../../src/base/errors.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../../../src/base/patterns/pattern-error.ts'

export type NameFilter = (name: string) => boolean

export { matchesAnyOf }

/** Splits a list of regular expressions at commas. `\,` is a comma inside an expression. */
export function splitPatterns(list: string | null): readonly string[] {
  const patterns = (list ?? '').split(/(?<!\\),/)
  return patterns.map((each) => each.replaceAll('\\,', ',').trim()).filter((each) => each !== '')
}

/** The inverse of `splitPatterns`. */
export function joinPatterns(patterns: readonly string[]): string {
  return patterns.map((pattern) => pattern.replaceAll(',', '\\,')).join()
}

/** Matches whole names, ignoring case. An empty list matches nothing. */
export function matchesAny(list: string | null): NameFilter {
  return matchesAnyOf(splitPatterns(list))
}

/** Applies a pair of include and exclude lists. Without either, every name passes. */
export function nameFilter(include: string | null, exclude: string | null = null): NameFilter {
  if (splitPatterns(include).length > 0) return matchesAny(include)
  const isExcluded = matchesAny(exclude)
  return (name) => !isExcluded(name)
}

/** Describes the first invalid expression of a list, or returns null. */
export function patternListProblem(list: string | null): ConfigProblem | null {
  for (const source of splitPatterns(list)) {
    if (!(catchPatternError(() => matchesAnyOf([source])) instanceof PatternError)) continue
    // The message must quote the user's own text, without the flag.
    const compiled = catchPatternError(() => new JavaPattern(source))
    if (compiled instanceof PatternError) return problemFromError(compiled, 'Invalid regex: ')
  }
  return null
}

/**
 * Parses `message.key.columns` into one pattern for the qualified name of each key column. Returns
 * null unless every entry has the form `table:column,column`.
 */
export function keyColumnPatterns(setting: string | null): readonly string[] | null {
  const patterns: string[] = []
  for (const entry of (setting ?? '').split(';').filter((each) => each.trim() !== '')) {
    const [, table, columns] = /^([^:]+):([^:]+)$/.exec(entry.trim()) ?? []
    if (table === undefined || columns === undefined) return null
    patterns.push(...columns.split(',').map((column) => `${table}.${column.trim()}`))
  }
  return patterns
}
