import type * as Re2js from 're2js'
import { lazyPackage } from '../lazy-package.ts'
import { PatternError } from './pattern-error.ts'

const re2js = lazyPackage<typeof Re2js>('re2js')

/** Matching time is proportional to the program size, which counted repetitions multiply. */
const MAX_INSTRUCTIONS = 50_000

/** Error descriptions that RE2/J, the library Kafka uses, words differently. */
const RE2J_DESCRIPTIONS: Readonly<Record<string, string>> = {
  'unexpected )': 'regexp/syntax: internal error',
}

/** `testExact` matches the whole text, and `test` any part of it. Both take linear time. */
export interface Re2Pattern {
  test(text: string): boolean
  testExact(text: string): boolean
}

/** Compiles an RE2 pattern, or returns an error whose message is RE2/J's description. */
export function compileRe2(source: string): Re2Pattern | PatternError {
  const library = re2js()
  let pattern: Re2js.RE2JS
  try {
    pattern = library.RE2JS.compile(source)
  } catch (error) {
    if (!(error instanceof library.RE2JSSyntaxException)) throw error
    const description = error.getDescription()
    return new PatternError(RE2J_DESCRIPTIONS[description] ?? description)
  }
  const isTooLarge = pattern.programSize() > MAX_INSTRUCTIONS
  return isTooLarge ? new PatternError('expression too large') : pattern
}

/** Describes why RE2 rejects the pattern; null if it is valid. */
export function re2Problem(source: string): string | null {
  const pattern = compileRe2(source)
  return pattern instanceof PatternError ? pattern.message : null
}

/** Rewrites the source of a JavaScript regular expression in RE2 syntax. */
export function translateToRe2(source: string): string {
  return re2js().RE2JS.translateRegExp(source)
}
