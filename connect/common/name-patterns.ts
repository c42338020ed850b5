import { setBounded } from '../../src/base/bounded-map.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'

const MAX_CACHED_PATTERNS = 4096
/** Validation, the filters and their checks all compile the same patterns. */
const COMPILED = new Map<string, JavaPattern>()

/** Matches whole names, ignoring case. Throws `PatternError` for an invalid pattern. */
export function matchesAnyOf(sources: readonly string[]): (name: string) => boolean {
  const patterns = sources.map(compile)
  return (name) => patterns.some((pattern) => pattern.test(name))
}

function compile(source: string): JavaPattern {
  return (
    COMPILED.get(source) ??
    setBounded(COMPILED, source, new JavaPattern(`(?i)${source}`), MAX_CACHED_PATTERNS)
  )
}
