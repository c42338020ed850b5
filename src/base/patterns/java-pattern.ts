import { compileJavaPattern } from './java-compiler.ts'
import { JavaMatcher, type CompiledPattern } from './java-matcher.ts'
import { parseJavaPattern } from './java-parser.ts'
import { catchPatternError, PatternError } from './pattern-error.ts'

const MAX_CACHED_NAMES = 10_000

/**
 * A java.util.regex pattern that matches in bounded time. The constructor throws `PatternError`
 * for invalid or unsupported syntax, and the methods throw it if a match exceeds the step limit.
 * See docs/reference/broker.md.
 */
export class JavaPattern {
  /** Whether the whole name matches, as `Matcher.matches`. */
  readonly test: (name: string) => boolean
  readonly groupCount: number
  /** The number of elements after counted repetitions are expanded. */
  readonly size: number
  readonly #program: CompiledPattern
  readonly #groupNames: ReadonlyMap<string, number>

  constructor(source: string) {
    const { root, groupCount, groupNames, hasBackreference } = parseJavaPattern(source)
    const { start, size } = compileJavaPattern(root)
    this.#program = { source, start, hasBackreference }
    this.size = size
    this.groupCount = groupCount
    this.#groupNames = groupNames
    this.test = cacheByName((name) => new JavaMatcher(this.#program, name).matches())
  }

  /** Whether any part of the text matches, as `Matcher.find`. `onSteps` receives the cost. */
  occursIn(text: string, onSteps?: (steps: number) => void): boolean {
    const matcher = new JavaMatcher(this.#program, text)
    const isFound = matcher.find() !== null
    onSteps?.(matcher.steps)
    return isFound
  }

  /** As `Matcher.replaceFirst`: `$1` and `${name}` insert groups, and a backslash escapes. */
  replaceFirst(text: string, replacement: string): string {
    const matcher = new JavaMatcher(this.#program, text)
    const match = matcher.find()
    if (match === null) return text
    const expanded = this.#expandAll(replacement, matcher)
    return matcher.slice(0, match.start) + expanded + matcher.slice(match.end)
  }

  /** As `Matcher.replaceAll`. */
  replaceAll(text: string, replacement: string): string {
    const matcher = new JavaMatcher(this.#program, text)
    let result = ''
    let end = 0
    for (let match = matcher.find(); match !== null; match = matcher.find()) {
      result += matcher.slice(end, match.start) + this.#expandAll(replacement, matcher)
      end = match.end
    }
    return result + matcher.slice(end)
  }

  /** As `Pattern.split`: groups are not included, and by default trailing empty parts are dropped. */
  split(text: string, { keepsTrailingEmpty = false } = {}): string[] {
    const matcher = new JavaMatcher(this.#program, text)
    const parts: string[] = []
    let start = 0
    for (let match = matcher.find(); match !== null; match = matcher.find()) {
      if (match.end > 0) parts.push(matcher.slice(start, match.start))
      start = match.end
    }
    if (start === 0) return [text]
    parts.push(matcher.slice(start))
    if (keepsTrailingEmpty) return parts
    while (parts.at(-1) === '') parts.pop()
    return parts
  }

  toString(): string {
    return this.#program.source
  }

  #expandAll(replacement: string, matcher: JavaMatcher): string {
    return replacement.replaceAll(/\\.?|\$(?:\{\w+\}|\d*)/gs, (token) =>
      this.#expand(token, matcher),
    )
  }

  #expand(token: string, matcher: JavaMatcher): string {
    if (token === '\\') throw new PatternError('character to be escaped is missing')
    if (token === '$') throw new PatternError('Illegal group reference')
    const rest = token.slice(1)
    if (token.startsWith('\\')) return rest
    if (rest.startsWith('{')) {
      const named = this.#groupNames.get(rest.slice(1, -1))
      if (named === undefined) throw new PatternError(`No group with name ${rest}`)
      return matcher.group(named)
    }
    // The reference takes as many digits as still name a group.
    let digits = 1
    while (digits < rest.length && Number(rest.slice(0, digits + 1)) <= this.groupCount) digits += 1
    const group = Number(rest.slice(0, digits))
    if (group > this.groupCount) throw new PatternError(`No group ${group}`)
    return matcher.group(group) + rest.slice(digits)
  }
}

/**
 * Caches the results of a match, including step limit errors. Connect matches the same few topic
 * names once for every record.
 */
export function cacheByName<T extends string | boolean>(
  match: (name: string) => T,
): (name: string) => T {
  const results = new Map<string, T | PatternError>()
  return (name) => {
    let result = results.get(name)
    if (result === undefined) {
      result = catchPatternError(() => match(name))
      if (results.size >= MAX_CACHED_NAMES) results.clear()
      results.set(name, result)
    }
    if (result instanceof PatternError) throw result
    return result
  }
}
