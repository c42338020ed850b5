// Decides whether any qualified name, such as SCHEMA.TABLE, passes several lists of patterns.
import { PatternAutomaton } from './pattern-automaton.ts'
import { exampleMatches } from './pattern-examples.ts'
import { catchPatternError, PatternError } from '../../src/base/patterns/pattern-error.ts'
import { matchesAnyOf } from './name-patterns.ts'

/** The patterns of a list that still match the start of a name, with their states. */
type Progress = readonly {
  readonly index: number
  readonly automaton: PatternAutomaton
  readonly states: readonly number[]
}[]

export interface NameCondition {
  readonly patterns: readonly string[]
  /** The patterns apply to this many parts at the start of the name. */
  readonly parts: number
  readonly excludes: boolean
}

interface OpenCondition extends NameCondition {
  readonly progress: Progress
}

const DOT = 0x2e
const MAX_VISITS = 1000
/** The quotes around an identifier are not part of its name. */
const QUOTES = /["`]/g
const COMMON_CHARACTERS = `${String.fromCodePoint(...Array.from({ length: 95 }, (_, index) => 126 - index))}\u00e9`
/** A placeholder, or an escape for characters that the search does not try. */
const UNDECIDABLE = /\$[{A-Z]|\{\{|\\[0acefnpPrRtuvx]/

export function nameCondition(
  patterns: readonly string[],
  parts: number,
  excludes = false,
): NameCondition {
  return { patterns, parts, excludes }
}

/**
 * Returns false only if no name meets all conditions. `allowsDots` has an entry for each part of the
 * name, which says whether that part may contain dots.
 */
export function anyNamePasses(
  conditions: readonly NameCondition[],
  allowsDots: readonly boolean[],
): boolean {
  // Most patterns spell out a name that passes, which saves the search.
  const examples = [
    ...conditions.flatMap(({ patterns, excludes }) => (excludes ? [] : patterns.slice(0, 1))),
    'a',
  ]
  const isPassing = (name: string): boolean =>
    catchPatternError(() => passes(name, conditions, allowsDots.length)) === true
  return (
    examples.some((pattern) => exampleMatches(pattern).some(isPassing)) ||
    searchNames(conditions, allowsDots)
  )
}

/** A name with too few parts is completed. */
function passes(name: string, conditions: readonly NameCondition[], partCount: number): boolean {
  const all = name.split('.')
  while (all.length < partCount) all.push('a')
  if (all.length !== partCount || !all.every((part) => /^\w+$/.test(part))) return false
  return conditions.every(
    ({ patterns, parts, excludes }) =>
      matchesAnyOf(patterns)(all.slice(0, parts).join('.')) !== excludes,
  )
}

/** Tries names character by character, and skips those that lead to states seen before. */
function searchNames(
  conditions: readonly NameCondition[],
  allowsDots: readonly boolean[],
): boolean {
  const characters = conditions.flatMap(({ patterns }) => patterns).join('') + COMMON_CHARACTERS
  const codes = Array.from(
    new Set(characters.replaceAll(QUOTES, '')),
    (each) => each.codePointAt(0) ?? 0,
  )
  const visited = new Set<string>()

  const search = (open: readonly OpenCondition[], text: readonly number[], part: number): boolean =>
    codes.some((code) => {
      if (code === DOT && allowsDots[part - 1] !== true) return false
      const longer = [...text, code]
      const advanced = advance(open, longer)
      if (advanced === null) return false

      const key = `${part} ${keyOf(advanced, code)}`
      if (visited.has(key)) return false
      if (visited.add(key).size > MAX_VISITS) return true
      return endPart(advanced, longer, part) || search(advanced, longer, part)
    })

  const endPart = (
    open: readonly OpenCondition[],
    text: readonly number[],
    part: number,
  ): boolean => {
    if (!open.every((condition) => condition.parts > part || isMet(condition, text))) return false
    if (part === allowsDots.length) return true

    const longer = [...text, DOT]
    const advanced = advance(
      open.filter(({ parts }) => parts > part),
      longer,
    )
    return advanced !== null && search(advanced, longer, part + 1)
  }

  return search(conditions.map(openCondition), [], 1)
}

/** A pattern that cannot be analyzed is assumed to let every name pass. */
function openCondition(condition: NameCondition): OpenCondition {
  const { patterns, excludes } = condition
  const automata = patterns.flatMap((pattern) => {
    const automaton = catchPatternError(() => new PatternAutomaton(`(?i)${pattern}`))
    if (automaton instanceof PatternError || UNDECIDABLE.test(pattern)) {
      return excludes ? [] : new PatternAutomaton('.*')
    }
    return excludes && !automaton.isExact ? [] : automaton
  })

  const progress = automata.map((automaton, index) => ({
    index,
    automaton,
    states: automaton.start,
  }))
  return { ...condition, progress }
}

/** Reads the last character of `text`. Returns null if an include list can no longer match. */
function advance(
  conditions: readonly OpenCondition[],
  text: readonly number[],
): readonly OpenCondition[] | null {
  const advanced: OpenCondition[] = []
  for (const condition of conditions) {
    const progress = condition.progress
      .map(({ index, automaton, states }) => ({
        index,
        automaton,
        states: automaton.step(states, text),
      }))
      .filter(({ states }) => states.length > 0)
    if (progress.length === 0 && !condition.excludes) return null
    advanced.push({ ...condition, progress })
  }
  return advanced
}

function isMet({ progress, excludes }: OpenCondition, text: readonly number[]): boolean {
  return progress.some(({ automaton, states }) => automaton.accepts(states, text)) !== excludes
}

/** Names with equal keys have the same continuations. The last character matters to `\b`. */
function keyOf(conditions: readonly OpenCondition[], lastCode: number): string {
  const lists = conditions.map(({ progress }) =>
    progress.map(({ index, states }) => [index, states]),
  )
  return JSON.stringify([/\w/.test(String.fromCodePoint(lastCode)), lists])
}
