// Decides whether any qualified name, such as SCHEMA.TABLE, passes several lists of patterns.
import { PatternAutomaton } from '../../../common/pattern-automaton.ts'
import { catchPatternError, PatternError } from '../../../../src/base/patterns/pattern-error.ts'

/** The patterns of a list that still match the start of a name, with their states. */
type Progress = readonly {
  readonly index: number
  readonly automaton: PatternAutomaton
  readonly states: readonly number[]
}[]

export interface NameCondition {
  /** The patterns apply to this many parts at the start of the name. */
  readonly parts: number
  readonly excludes: boolean
  readonly characters: string
  readonly progress: Progress
}

const DOT = 0x2e
const MAX_VISITS = 1000
/** The quotes around an identifier are not part of its name. */
const QUOTES = /["`]/g
const COMMON_CHARACTERS = `${String.fromCodePoint(...Array.from({ length: 95 }, (_, index) => 126 - index))}\u00e9`
/** A placeholder, or an escape for characters that the search does not try. */
const UNDECIDABLE = /\$[{A-Z]|\{\{|\\[0acefnpPrRtuvx]/

/** A pattern that cannot be analyzed is assumed to let every name pass. */
export function nameCondition(
  patterns: readonly string[],
  parts: number,
  excludes = false,
): NameCondition {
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
  return { parts, excludes, characters: [...new Set(patterns.join(''))].join(''), progress }
}

/**
 * Returns false only if no name meets all conditions. `allowsDots` has an entry for each part of the
 * name, which says whether that part may contain dots.
 */
export function anyNamePasses(
  conditions: readonly NameCondition[],
  allowsDots: readonly boolean[],
): boolean {
  const characters = conditions.map((each) => each.characters).join('') + COMMON_CHARACTERS
  const codes = Array.from(
    new Set(characters.replaceAll(QUOTES, '')),
    (each) => each.codePointAt(0) ?? 0,
  )
  const visited = new Set<string>()

  const search = (open: readonly NameCondition[], text: readonly number[], part: number): boolean =>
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
    open: readonly NameCondition[],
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

  return search(conditions, [], 1)
}

/** Reads the last character of `text`. Returns null if an include list can no longer match. */
function advance(
  conditions: readonly NameCondition[],
  text: readonly number[],
): readonly NameCondition[] | null {
  const advanced: NameCondition[] = []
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

function isMet({ progress, excludes }: NameCondition, text: readonly number[]): boolean {
  return progress.some(({ automaton, states }) => automaton.accepts(states, text)) !== excludes
}

/** Names with equal keys have the same continuations. The last character matters to `\b`. */
function keyOf(conditions: readonly NameCondition[], lastCode: number): string {
  const lists = conditions.map(({ progress }) =>
    progress.map(({ index, states }) => [index, states]),
  )
  return JSON.stringify([/\w/.test(String.fromCodePoint(lastCode)), lists])
}
