import { describe, expect, it } from 'vitest'
import { re2Problem } from '../../../../../src/base/patterns/re2.ts'

// The expected results come from RE2/J, through kafka-consumer-groups.sh --validate-regex.
describe('RE2 syntax', () => {
  it.each([
    'a.*',
    'a*?',
    '(?i)a',
    '(?<n>a)',
    'a{,2}',
    '[[:alpha:]]',
    '[]a]',
    '\\d+\\.x',
    '\\pL',
    '\\p{Greek}',
    '\\Qa(\\E',
    '\\x{41}',
    '^*',
    '()',
  ])('accepts %s', (pattern) => {
    expect(re2Problem(pattern)).toBeNull()
  })

  it.each([
    ['a(', 'missing closing )'],
    ['a)', 'regexp/syntax: internal error'],
    ['[a', 'missing closing ]'],
    ['a**', 'invalid nested repetition operator'],
    ['a{2}{3}', 'invalid nested repetition operator'],
    ['**', 'missing argument to repetition operator'],
    ['a|*', 'missing argument to repetition operator'],
    ['(?=a)', 'invalid or unsupported Perl syntax'],
    ['(?P<n>a)(?P<n>b)', 'duplicate capture group name'],
    ['a{1001}', 'invalid repeat count'],
    ['a{3,2}', 'invalid repeat count'],
    ['[b-a]', 'invalid character class range'],
    ['[[:nope:]]', 'invalid character class range'],
    ['\\p{Nope}', 'invalid character class range'],
    ['(a)\\1', 'invalid escape sequence'],
    ['\\Z', 'invalid escape sequence'],
    ['\\', 'trailing backslash at end of expression'],
  ])('rejects %s: %s', (pattern, problem) => {
    expect(re2Problem(pattern)).toBe(problem)
  })
})
