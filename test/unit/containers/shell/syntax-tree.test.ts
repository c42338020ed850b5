import { expect, it } from 'vitest'
import { literalOf, textOf, word, type WordPart } from '../../../../containers/shell/syntax-tree.ts'

const A: WordPart = { type: 'Literal', value: 'a' }
const BRACKET: WordPart = { type: 'Glob', pattern: '[' }

it.each<[string, string | null, WordPart[]]>([
  ['aa', 'aa', [A, A]],
  ['[', '[', [BRACKET]],
  ['[a', null, [BRACKET, A]],
  ['*', null, [{ type: 'Glob', pattern: '*' }]],
  ['ab', null, [A, { type: 'SingleQuoted', value: 'b' }]],
  ['$b', null, [{ type: 'ParameterExpansion', parameter: 'b', operation: null }]],
])('gives the word %s the literal value %j', (text, literal, parts) => {
  const given = { ...word(''), parts }
  expect(literalOf(given)).toBe(literal)
  expect(textOf(given)).toBe(`${text} `)
})
