// test/package/lesson-code runs this code with the real clients.
import { describe, expect, it } from 'vitest'
import { CODE_LANGUAGES } from '../../../../teaching/model/round-code.ts'
import { highlight } from '../../../../teaching/app/lessons/highlight.ts'
import { LESSONS } from '../../../../teaching/lessons/catalogue.ts'
import { builtInCode } from '../../../../teaching/lessons/code/rounds.ts'
import { RECORDINGS } from '../../../../teaching/playground/lessons/recordings.ts'
import { DEFAULTS, EXPECTED_ANSWERS } from '../../../support/lessons/expected-answers.ts'
import { CODE_VARIANTS } from '../../../support/lessons/round-code.ts'

const unindent = (text: string) => text.replaceAll(/^ +/gm, '')

describe.each(LESSONS)('the client code of $name', ({ name }) => {
  const variants = CODE_VARIANTS.filter(({ lesson }) => lesson === name)
  const samples = variants.flatMap(({ rounds }) =>
    rounds.flatMap((round) => CODE_LANGUAGES.map((language) => round[language])),
  )

  it('has statements for every round in every language', () => {
    const recorded = RECORDINGS.find((recording) => recording.name === name)?.runs[0]?.rounds
    const rounds = recorded ?? EXPECTED_ANSWERS[name]![DEFAULTS]!

    expect(variants[0]?.rounds).toHaveLength(rounds.length)
    for (const { lines } of samples) expect(lines).toMatch(/\.\w+\(/)
  })

  it('shows only lines of the full program, and few enough for the panel', () => {
    for (const { lines, program } of samples) {
      for (const part of lines.split('\n\n')) expect(unindent(program)).toContain(unindent(part))

      expect(program).not.toMatch(/undefined|NaN| $/m)
      expect(lines).not.toMatch(/.{51}/)
      expect(lines.split('\n').length).toBeLessThanOrEqual(32)
    }
  })

  it('shows each choice of a setting', () => {
    for (const language of CODE_LANGUAGES) {
      const shown = variants.map(({ rounds }) => rounds.map((each) => each[language].lines).join())
      const lacksApi = name === 'share-groups' && language === 'javascript'

      expect(new Set(shown).size, `in ${language}`).toBe(lacksApi ? 1 : variants.length)
    }
  })
})

it("has no built-in code for a teacher's lesson", () => {
  expect(builtInCode('constructor', [], 0)).toBeUndefined()
})

it.each([
  [
    'javascript',
    String.raw`await a.catch('//\'', v2) // 'b'`,
    String.raw`keyword await|string '//\''|comment // 'b'`,
  ],
  ['python', 'x = ms // 1000  # if', 'number 1000|comment # if'],
  ['java', 'var a = "<b>unclosed\n', 'keyword var'],
] as const)('highlights %s without changing the text', (language, line, expected) => {
  const tokens = highlight(line, language)
  const coloured = tokens.flatMap(({ kind, text }) => (kind === undefined ? [] : `${kind} ${text}`))

  expect(tokens.map(({ text }) => text).join('')).toBe(line)
  expect(coloured.join('|')).toBe(expected)
})
