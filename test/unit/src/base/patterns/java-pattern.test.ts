// The vectors were recorded from Java 17 by tools/pattern-vectors/run.ts.
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { JavaPattern } from '../../../../../src/base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../../../../../src/base/patterns/pattern-error.ts'

interface Vector {
  readonly pattern: string
  readonly error?: string
  readonly replacement?: string
  readonly results?: readonly [text: string, matches: boolean, replaced: string, parts: string[]][]
}

const VECTORS = JSON.parse(
  readFileSync(new URL('../../../../vectors/java-patterns.json', import.meta.url), 'utf8'),
) as readonly Vector[]

function replay({ pattern, replacement = '', results = [] }: Vector): Vector {
  const compiled = catchPatternError(() => new JavaPattern(pattern))
  if (compiled instanceof PatternError) return { pattern, error: compiled.message }
  return {
    pattern,
    replacement,
    results: results.map(([text]) => [
      text,
      compiled.test(text),
      compiled.replaceFirst(text, replacement),
      compiled.split(text),
    ]),
  }
}

describe('JavaPattern', () => {
  it('matches, captures, splits and reports syntax errors as Java does', () => {
    expect(VECTORS.length).toBeGreaterThan(500)
    for (const vector of VECTORS) expect.soft(replay(vector)).toEqual(vector)
  })

  it.each([
    ['(?x)a', 'flag (?x)'],
    ['(?U:a)', 'flag (?U)'],
    ['\\X', 'escape \\X'],
    ['\\b{g}', 'escape \\b{g}'],
    ['\\N{DIGIT ONE}', 'escape \\N'],
    ['\\p{InGreek}', 'property \\p{InGreek}'],
    ['\\p{javaLowerCase}', 'property \\p{javaLowerCase}'],
    ['\\p{constructor}', 'property \\p{constructor}'],
    ['[a&&]', 'empty operand of &&'],
    ['[a&&b&]', 'unescaped & after &&'],
    ['[a&&b&&c]', 'second && in one class'],
  ])('rejects %s by name', (pattern, construct) => {
    expect(() => new JavaPattern(pattern)).toThrow(`${construct} is not supported`)
  })

  it.each([
    ['(?<table_name>.*)', 'orders'],
    ['a{b}', 'a{b}'],
    ['[.-\\w]+', 'a.b-c'],
    ['.*(?<=(ab|c)+)', 'abc'],
  ])('still accepts %s, which Java rejects', (pattern, text) => {
    expect(new JavaPattern(pattern).test(text)).toBe(true)
  })

  it.each([
    '([a-z]+[.-]?)+\\.dlq',
    '(?!_)((a*)*)*b',
    '(?=(a|aa)+b).*',
    '(.*a){20}b',
    '((?!.*b).)*b',
  ])('decides %s for the longest topic name', (pattern) => {
    expect(new JavaPattern(pattern).test('a'.repeat(249))).toBe(false)
    expect(new JavaPattern(pattern).occursIn('a'.repeat(60))).toBe(false)
  })

  it('matches long texts without recursion', () => {
    expect(new JavaPattern('(a|b)*').test('ab'.repeat(16_000))).toBe(true)
  })

  it('stops a pattern with backreferences at the step limit', () => {
    expect(() => new JavaPattern('(a+)+\\1b').test('a'.repeat(50))).toThrow(
      /exceeded the limit .* backreferences/,
    )
  })

  it('limits length, nesting and repetition', () => {
    expect(() => new JavaPattern('a'.repeat(100_001))).toThrow('longer than 100000')
    expect(() => new JavaPattern('('.repeat(10_000))).toThrow('deeper than 200')
    expect(() => new JavaPattern('['.repeat(10_000))).toThrow('deeper than 200')
    expect(() => new JavaPattern('(?:){2000000000}')).toThrow('more than 200000 elements')
    expect(new JavaPattern(`${'('.repeat(200)}a${')+'.repeat(200)}`).test('a')).toBe(true)
  })

  it('replaces the first match, with groups by number and name', () => {
    const pattern = new JavaPattern('(?<year>\\d+)-(\\d+)')
    expect(pattern.replaceFirst('on 2024-06 and 2025-07', '$2.${year}\\$$11')).toBe(
      'on 06.2024$20241 and 2025-07',
    )
    expect(pattern.replaceFirst('none', 'x')).toBe('none')
    expect(() => pattern.replaceFirst('1-2', '$3')).toThrow('No group 3')
    expect(() => pattern.replaceFirst('1-2', '${month}')).toThrow('No group with name {month}')
  })
})
