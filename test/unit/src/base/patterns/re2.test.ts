// The expected results come from RE2/J 1.8, which Kafka uses: for each pattern, the strings that
// match in full, or the syntax error.
import { describe, expect, it } from 'vitest'
import { PatternError } from '../../../../../src/base/patterns/pattern-error.ts'
import { compileRe2 } from '../../../../../src/base/patterns/re2.ts'

const TEXTS = [
  'data',
  'foo',
  'a.b',
  'aab',
  'DATA',
  'a',
  'ab',
  'b',
  '1',
  'k',
  ']',
  '-',
  'αβ',
  'a\nb',
  'é',
  'aa',
  '',
  '_',
  'A',
  '.',
  'x',
  'e',
  '^',
  'aQ',
]

const CASES: readonly (readonly [pattern: string, matches: readonly string[] | string])[] = [
  ['dat.', ['data']],
  ['data|foo', ['data', 'foo']],
  ['^data$', ['data']],
  ['a+?b*', ['aab', 'a', 'ab', 'aa']],
  ['(?i)DATA', ['data', 'DATA']],
  ['(?i:DA)ta', ['data']],
  ['[[:alpha:]]+', ['data', 'foo', 'aab', 'DATA', 'a', 'ab', 'b', 'k', 'aa', 'A', 'x', 'e', 'aQ']],
  [
    '[^[:digit:]]+',
    [
      'data',
      'foo',
      'a.b',
      'aab',
      'DATA',
      'a',
      'ab',
      'b',
      'k',
      ']',
      '-',
      'αβ',
      'a\nb',
      'é',
      'aa',
      '_',
      'A',
      '.',
      'x',
      'e',
      '^',
      'aQ',
    ],
  ],
  [
    '\\pL+',
    ['data', 'foo', 'aab', 'DATA', 'a', 'ab', 'b', 'k', 'αβ', 'é', 'aa', 'A', 'x', 'e', 'aQ'],
  ],
  ['\\p{Greek}+', ['αβ']],
  ['\\PL', ['1', ']', '-', '_', '.', '^']],
  ['\\d+', ['1']],
  [
    '\\w+\\b',
    ['data', 'foo', 'aab', 'DATA', 'a', 'ab', 'b', '1', 'k', 'aa', '_', 'A', 'x', 'e', 'aQ'],
  ],
  ['\\Qa.b\\E.*', ['a.b']],
  ['\\Aa\\z', ['a']],
  ['\\Z', 'invalid escape sequence'],
  ['(?P<x>a)(?P<y>b)', ['ab']],
  ['(?P<x>a)(?P<x>b)', 'duplicate capture group name'],
  ['(?<x>a)', ['a']],
  ['(?=a)', 'invalid or unsupported Perl syntax'],
  ['(?!a)', 'invalid or unsupported Perl syntax'],
  ['(?<=a)', 'invalid named capture'],
  ['\\1', 'invalid escape sequence'],
  ['(a)\\1', 'invalid escape sequence'],
  ['[a', 'missing closing ]'],
  ['a]', []],
  ['a)', 'regexp/syntax: internal error'],
  ['(a', 'missing closing )'],
  ['a**', 'invalid nested repetition operator'],
  ['a*+', 'invalid nested repetition operator'],
  ['a{2}', ['aa']],
  ['a{2,1}', 'invalid repeat count'],
  ['a{1001}', 'invalid repeat count'],
  ['a{,2}', []],
  ['{1}', 'missing argument to repetition operator'],
  ['a{1', []],
  ['x{2}{3}', 'invalid nested repetition operator'],
  ['*a', 'missing argument to repetition operator'],
  ['+', 'missing argument to repetition operator'],
  ['?', 'missing argument to repetition operator'],
  ['a|*', 'missing argument to repetition operator'],
  ['(|a)*', ['a', 'aa', '']],
  ['\\', 'trailing backslash at end of expression'],
  ['a\\', 'trailing backslash at end of expression'],
  ['\\q', 'invalid escape sequence'],
  ['\\x41', ['A']],
  ['\\x{1F600}', []],
  ['\\x4', 'invalid escape sequence'],
  ['\\07', []],
  ['\\8', 'invalid escape sequence'],
  ['[z-a]', 'invalid character class range'],
  ['[a-\\d]', 'invalid escape sequence'],
  ['[]a]', ['a', ']']],
  ['[^]a]', ['b', '1', 'k', '-', 'é', '_', 'A', '.', 'x', 'e', '^']],
  ['[]', 'missing closing ]'],
  ['\\pX', 'invalid character class range'],
  ['\\p{Foo}', 'invalid character class range'],
  ['(?z)a', 'invalid or unsupported Perl syntax'],
  ['(?', 'invalid or unsupported Perl syntax'],
  ['(?i', 'invalid or unsupported Perl syntax'],
  ['(?P<x', 'invalid named capture'],
  ['(?P<>a)', 'invalid named capture'],
  ['(?P<a-b>x)', 'invalid named capture'],
  ['(?s).', ['a', 'b', '1', 'k', ']', '-', 'é', '_', 'A', '.', 'x', 'e', '^']],
  ['(?m)^a$', ['a']],
  ['(?U)a+', ['a', 'aa']],
  ['(?-i)a', ['a']],
  ['[[:foo:]]', 'invalid character class range'],
  ['[[:^alpha:]]', ['1', ']', '-', 'é', '_', '.', '^']],
  ['\\C', 'invalid escape sequence'],
  ['\\a\\f\\t\\n\\r\\v', []],
  ['\\.', ['.']],
  ['\\_', ['_']],
  ['\\-', ['-']],
  ['a.b', ['a.b', 'aab']],
  [
    '[\\w.-]+',
    [
      'data',
      'foo',
      'a.b',
      'aab',
      'DATA',
      'a',
      'ab',
      'b',
      '1',
      'k',
      '-',
      'aa',
      '_',
      'A',
      '.',
      'x',
      'e',
      'aQ',
    ],
  ],
  ['\\s\\S', []],
  ['é+', ['é']],
  ['a$b', []],
  ['(?i)[k]', ['k']],
  ['a??', ['a', '']],
  ['(?:a|b)+', ['aab', 'a', 'ab', 'b', 'aa']],
  ['[a-z&&b]', ['a', 'b', 'k', 'x', 'e']],
  ['x{0}', ['']],
  ['a{0,1000}', ['a', 'aa', '']],
  ['\\Q', ['']],
  ['\\Qab', ['ab']],
  ['[\\Qa\\E]', 'invalid escape sequence'],
  ['\\E', 'invalid escape sequence'],
  ['$^', ['']],
  ['(?#c)a', 'invalid or unsupported Perl syntax'],
  ['(?P=x)', 'invalid or unsupported Perl syntax'],
  ['(?>a)', 'invalid or unsupported Perl syntax'],
  ['a++', 'invalid nested repetition operator'],
  ['\\G', 'invalid escape sequence'],
  ['\\h', 'invalid escape sequence'],
  ['\\R', 'invalid escape sequence'],
  ['\\X', 'invalid escape sequence'],
  ['[a-c-e]', ['a', 'b', '-', 'e']],
  ['[-a]', ['a', '-']],
  ['[a-]', ['a', '-']],
  ['\\b', []],
  ['\\B', ['']],
]

function matching(source: string, texts: readonly string[]): readonly string[] | string {
  const pattern = compileRe2(source)
  if (pattern instanceof PatternError) return pattern.message
  return texts.filter((text) => pattern.testExact(text))
}

describe('an RE2 pattern', () => {
  it.each(CASES)('%s', (pattern, expected) => {
    expect(matching(pattern, TEXTS)).toEqual(expected)
  })

  it('accepts a repeated flag', () => {
    expect(matching('(?ii)data', TEXTS)).toEqual(['data', 'DATA'])
  })

  it('does not backtrack on nested repetitions', () => {
    expect(matching('([a-z]+[.-]?)+\\.dlq', ['a'.repeat(249), 'a-b.dlq'])).toEqual(['a-b.dlq'])
  })

  it('accepts nested counts whose product exceeds 1,000, as RE2/J does', () => {
    const texts = [1, 2, 20, 21].map((count) => 'ab.'.repeat(count))
    expect(matching('(?P<part>[a-z)]{1,64}\\.){2,20}?', texts)).toEqual(texts.slice(1, 3))
    expect(matching('([[:alpha:](]{1,64}\\)?.){20,}', texts)).toEqual(texts.slice(2))
    expect(matching('(a){1001}', [])).toBe('invalid repeat count')
    expect(matching('((a{1000}){1000}){1000}', [])).toBe('expression too large')
  })

  it('is rejected if it is too large or too deep', () => {
    expect(matching('a{1000}'.repeat(60), [])).toBe('expression too large')
    expect(matching('('.repeat(5000) + ')'.repeat(5000), [])).toBe('expression nests too deeply')
  })
})
