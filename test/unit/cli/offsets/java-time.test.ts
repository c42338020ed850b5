import { describe, expect, it } from 'vitest'
import { parseDateTime, parseDuration } from '../../../../cli/offsets/java-time.ts'

describe('--to-datetime', () => {
  it.each([
    ['2026-01-31T12:00:00.500', '2026-01-31T12:00:00.500Z'],
    ['2026-01-31T12:00:00.500Z', '2026-01-31T12:00:00.500Z'],
    ['2026-01-31T12:00:00.000+02:00', '2026-01-31T10:00:00.000Z'],
    ['2026-01-31T12:00:00.000-0130', '2026-01-31T13:30:00.000Z'],
    ['2026-01-31T12:00:00.000+02', '2026-01-31T10:00:00.000Z'],
  ])('%s', (text, same) => {
    expect(parseDateTime(text)).toBe(Date.parse(same))
  })

  it.each([
    ['yesterday', /does not contain a 'T'/],
    ['2026-01-31T12:00', /^Unparseable date: "2026-01-31T12:00Z"$/],
    ['2026-02-30T12:00:00.000', /^Unparseable date/],
    ['2026-01-31T25:00:00.000', /^Unparseable date/],
  ])('rejects %s', (text, message) => {
    expect(() => parseDateTime(text)).toThrow(message)
  })
})

describe('--by-duration', () => {
  it.each([
    ['PT1H30M', 5_400_000],
    ['P1DT1S', 86_401_000],
    ['pt0.5s', 500],
    ['PT-1H', -3_600_000],
    ['-PT1H', -3_600_000],
  ])('%s', (text, ms) => {
    expect(parseDuration(text)).toBe(ms)
  })

  it.each(['1h', 'P', 'PT', 'PT1', ''])('rejects "%s"', (text) => {
    expect(() => parseDuration(text)).toThrow('Text cannot be parsed to a Duration')
  })
})
