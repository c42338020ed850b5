// Finds the patterns that match no name, whatever the database contains.
import type { Harm } from '../../../connect/api/index.ts'
import { exampleMatches } from '../../../connect/common/pattern-examples.ts'
import { splitPatterns } from './name-filters.ts'
import {
  anyNamePasses,
  nameCondition,
  type NameCondition,
} from '../../../connect/common/name-search.ts'

/** One part of a qualified name, with the values of NOUN.include.list and NOUN.exclude.list. */
export interface NameLevel {
  readonly noun: string
  readonly include: string | null
  readonly exclude: string | null
}

export interface PatternList {
  readonly setting: string
  readonly patterns: readonly string[]
  /** The parts of the names that the patterns are compared with. */
  readonly nouns: readonly string[]
  /** The harm of a pattern that matches nothing. `fails` applies only if no pattern matches. */
  readonly harm: Harm
}

export interface FilterProblem {
  readonly harm: Harm
  readonly setting: string
  readonly message: string
}

interface Filter extends NameCondition {
  readonly setting: string
}

interface Mismatch {
  /** Only a name with a dot in one of its parts can match an `overqualified` pattern. */
  readonly kind: 'malformed' | 'overqualified' | 'filtered'
  readonly pattern: string
  readonly reason: string
}

/** Dots are common only in these names. */
const DOTTED_NOUNS = new Set(['collection', 'field'])
const CONSEQUENCES: Readonly<Record<Harm, string>> = {
  fails: ' The list selects nothing.',
  exposes: ' The data that it should hide is published.',
  doubtful: '',
}

/**
 * Checks the include and exclude lists of `levels`, and then `lists`. `qualifiers` are the names that
 * users mistake for the first part of a name, such as the topic prefix.
 */
export function filterProblems(
  levels: readonly NameLevel[],
  lists: readonly PatternList[],
  qualifiers: readonly string[] = [],
): readonly FilterProblem[] {
  const problems: FilterProblem[] = []
  const filters: Filter[] = []
  for (const [index, { noun, include, exclude }] of levels.entries()) {
    const excludes = splitPatterns(include).length === 0
    const patterns = splitPatterns(excludes ? exclude : include)
    if (patterns.length === 0) continue

    const setting = `${noun}.${excludes ? 'exclude' : 'include'}.list`
    const nouns = levels.slice(0, index + 1).map((level) => level.noun)
    const harm = excludes ? 'exposes' : 'fails'
    problems.push(...listProblems({ setting, patterns, nouns, harm }, filters, qualifiers))
    filters.push({ setting, ...nameCondition(patterns, nouns.length, excludes) })

    if (excludes && !anyNamePasses(filters, usualDots(nouns))) {
      problems.push({ harm: 'fails', setting, message: `${setting} excludes every ${noun}.` })
    }
    // Every other pattern would be reported for the same reason.
    if (problems.at(-1)?.harm === 'fails') return problems
  }

  return [...problems, ...lists.flatMap((list) => listProblems(list, filters, qualifiers))]
}

function listProblems(
  list: PatternList,
  filters: readonly Filter[],
  qualifiers: readonly string[],
): FilterProblem[] {
  const { setting, patterns, nouns } = list
  const applicable = filters.filter(({ parts }) => parts <= nouns.length)
  const mismatches = patterns.flatMap(
    (pattern) => findMismatch(pattern, nouns, applicable, qualifiers) ?? [],
  )

  return mismatches.map((mismatch) => {
    const harm = isHarmful(list, mismatch, mismatches) ? list.harm : 'doubtful'
    const message = `"${mismatch.pattern}" in ${setting} ${mismatch.reason}.${CONSEQUENCES[harm]}`
    return { harm, setting, message }
  })
}

function isHarmful(
  { harm, patterns }: PatternList,
  { kind, pattern }: Mismatch,
  all: readonly Mismatch[],
): boolean {
  const working = patterns.filter((each) => !all.some((mismatch) => mismatch.pattern === each))
  if (harm === 'fails')
    return working.length === 0 && all.every((each) => each.kind !== 'overqualified')

  // A list may have several spellings of one name, of which only one has to match.
  const hasTwin = working.some(
    (each) => each.endsWith(`.${pattern}`) || pattern.endsWith(`.${each}`),
  )
  return kind === 'malformed' && !hasTwin
}

function findMismatch(
  pattern: string,
  nouns: readonly string[],
  filters: readonly Filter[],
  qualifiers: readonly string[],
): Mismatch | null {
  const condition = nameCondition([pattern], nouns.length)
  const examples = exampleMatches(pattern).map((name) =>
    name.split('.').filter((part) => part !== ''),
  )
  const hasExtraPart =
    !usualDots(nouns).includes(true) &&
    examples.length > 0 &&
    examples.every((parts) => parts.length > nouns.length)
  if (!hasExtraPart && anyNamePasses([condition, ...filters], usualDots(nouns))) return null

  const form = `it must match a whole name of the form ${nouns.join('.').toUpperCase()}, without quotes`
  const anyDots = nouns.map(() => true)
  const [first = '', ...rest] = examples[0] ?? []
  const requalified = nameCondition([`(?:[^.]+\\.)?\\Q${rest.join('.')}\\E`], nouns.length)
  const isMisqualified =
    qualifiers.includes(first) &&
    (hasExtraPart || anyNamePasses([requalified, ...filters], usualDots(nouns)))
  if (isMisqualified || !anyNamePasses([condition], anyDots)) {
    return { kind: 'malformed', pattern, reason: `matches nothing, because ${form}` }
  }
  if (hasExtraPart)
    return { kind: 'overqualified', pattern, reason: `seems to have too many parts: ${form}` }

  const culprit = filters.find((filter) => !anyNamePasses([condition, filter], usualDots(nouns)))
  const settings = culprit?.setting ?? filters.map(({ setting }) => setting).join(' or ')
  if (settings === '') return null
  return { kind: 'filtered', pattern, reason: `matches only names that ${settings} filters out` }
}

function usualDots(nouns: readonly string[]): readonly boolean[] {
  return nouns.map((noun) => DOTTED_NOUNS.has(noun))
}
