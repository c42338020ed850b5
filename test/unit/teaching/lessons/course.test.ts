import { expect, it } from 'vitest'
import { LESSON_ORDER, nextLesson, numberLessons } from '../../../../teaching/model/course.ts'
import { GLOSSARY } from '../../../../teaching/model/glossary.ts'
import { findUntaughtTerms, taughtConcepts } from '../../../../teaching/model/taught.ts'
import { LESSONS } from '../../../../teaching/lessons/catalogue.ts'
import { RECORDINGS } from '../../../../teaching/playground/lessons/recordings.ts'
import { DEFAULTS, EXPECTED_ANSWERS } from '../../../support/lessons/expected-answers.ts'
import { listEarlyTerms } from '../../../support/lessons/untaught-terms.ts'

const MINE = { name: 'mine', title: 'Mine', summary: 'My lesson' }

it('has every built-in lesson in a chapter', () => {
  expect(LESSONS.map(({ name }) => name)).toEqual(LESSON_ORDER)
})

it("numbers a teacher's lessons without changing the other numbers", () => {
  const numbers = numberLessons([MINE, ...LESSONS]).map(({ number, name }) => `${number} ${name}`)
  expect(numbers.slice(0, 4)).toEqual(['T.1 mine', '1.1 records', '1.2 keys', '2.1 groups'])
})

it.each([
  [[], 'records'],
  [['of-another-page'], 'records'],
  [['records', 'acks'], 'isr'],
  [['records', 'mirroring'], 'keys'],
  [LESSON_ORDER, undefined],
])('continues after %j with %s', (completed, expected) => {
  expect(nextLesson(numberLessons(LESSONS), completed)?.name).toBe(expected)
})

it("continues with a teacher's open lesson first", () => {
  expect(nextLesson(numberLessons([MINE, ...LESSONS]), ['keys'])?.name).toBe('mine')
})

it('shows offsets only after the question about them', () => {
  expect(taughtConcepts(['records', 1, 'question'])).toEqual(['partition'])
  expect(taughtConcepts(['records', 1, 'result'])).toEqual(['partition', 'offset'])
})

it('finds an untaught term in its other forms', () => {
  const text = 'The Leaders truncated a record at-least-once, and selected a flag.'
  expect(findUntaughtTerms(text, ['keys', 1, 'question'])).toEqual([
    'Leader',
    'Truncate',
    'At least once',
  ])
})

it('defines each term in a round that exists, and without later terms', () => {
  for (const { name, at, definition } of GLOSSARY) {
    const [lesson, round] = at
    const recorded = RECORDINGS.find((each) => each.name === lesson)?.runs[0]?.rounds
    const rounds = recorded ?? EXPECTED_ANSWERS[lesson]?.[DEFAULTS]

    expect(rounds?.length, `the round of ${name}`).toBeGreaterThanOrEqual(round)
    expect(findUntaughtTerms(definition, at), `the definition of ${name}`).toEqual([])
  }
})

it.each(RECORDINGS)('uses no term before it is taught in $name', ({ name, runs }) => {
  expect(runs.flatMap(({ rounds }) => listEarlyTerms(name, rounds))).toEqual([])
})
