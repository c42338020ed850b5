import {
  parseJavaPattern,
  type PatternNode,
  type RepeatNode,
} from '../../src/base/patterns/java-parser.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../../src/base/patterns/pattern-error.ts'

const MAX_EXAMPLES = 64
const MAX_LENGTH = 1000
const PLAIN_NAME = /^(?:[\w.-]|\\\.)+$/
/** In order of preference. */
const NAME_CHARACTERS = 'abcdefghijklmnopqrstuvwxyz1234567890ABCDEFGHIJKLMNOPQRSTUVWXYZ_-. '
/** What a repeated class, such as `.*`, stands for. */
const WORDS = ['sample', 'public.sample', '.sample', '.public.sample']

/**
 * Returns some names that a Java pattern matches as a whole, the most natural first. The result is
 * empty for an invalid pattern, and may be empty for a pattern with lookarounds or backreferences.
 */
export function exampleMatches(patternText: string): readonly string[] {
  if (PLAIN_NAME.test(patternText)) return [patternText.replaceAll('\\', '')]

  const examples = catchPatternError(() => {
    const pattern = new JavaPattern(patternText)
    const characters = [...new Set(NAME_CHARACTERS + patternText)]
    const candidates = examplesOf(parseJavaPattern(patternText).root, characters)
    return [...new Set(candidates)].filter((name) => name !== '' && pattern.test(name))
  })
  return examples instanceof PatternError ? [] : examples
}

function examplesOf(node: PatternNode, characters: readonly string[]): readonly string[] {
  switch (node.kind) {
    case 'character': {
      // Users rarely escape the dots of a name.
      if (acceptsAll(node, './a_-1')) return ['.']
      const character = characters.find((each) => acceptsAll(node, each))
      return character === undefined ? [] : [character]
    }
    case 'sequence':
      return node.items.map((item) => examplesOf(item, characters)).reduce(concatenate, [''])
    case 'alternation':
    case 'linebreak':
      return interleave(node.items.map((item) => examplesOf(item, characters)))
    case 'capture':
    case 'atomic':
      return examplesOf(node.body, characters)
    case 'repeat':
      return repetitionsOf(node, characters)
    case 'anchor':
    case 'backreference':
    case 'lookahead':
    case 'lookbehind':
      return ['']
  }
}

function repetitionsOf(
  { body, min, max }: RepeatNode,
  characters: readonly string[],
): readonly string[] {
  const empty = min === 0 ? [''] : []
  const words = WORDS.filter(
    (word) => word.length >= min && word.length <= max && acceptsAll(body, word),
  )
  if (words.length > 0) return [...words, ...empty]

  const count = Math.max(min, 1)
  const bodies = examplesOf(body, characters).filter((text) => text.length * count <= MAX_LENGTH)
  return [...bodies.map((text) => text.repeat(count)), ...empty]
}

function acceptsAll(node: PatternNode, text: string): boolean {
  if (node.kind !== 'character') return false
  for (const character of text) if (!node.test(character.codePointAt(0) ?? 0)) return false
  return true
}

function concatenate(heads: readonly string[], tails: readonly string[]): readonly string[] {
  return tails.flatMap((tail) => heads.map((head) => head + tail)).slice(0, MAX_EXAMPLES)
}

/** Takes from each list in turn, so that the limit leaves an example of every alternative. */
function interleave(lists: readonly (readonly string[])[]): readonly string[] {
  const ranked = lists.flatMap((list) => list.map((text, rank) => ({ text, rank })))
  return ranked
    .sort((a, b) => a.rank - b.rank)
    .slice(0, MAX_EXAMPLES)
    .map(({ text }) => text)
}
