// Compares date formatting and parsing with vectors that tools/connect-vectors recorded from Java's
// SimpleDateFormat.
import { describe, expect, it } from 'vitest'
import { DatePattern } from '../../../../../src/base/dates/date-pattern.ts'
import { readVectors } from '../../../../support/connect/connect-vectors.ts'

interface Vectors {
  readonly times: readonly number[]
  readonly patterns: readonly {
    readonly pattern: string
    readonly error?: string
    readonly texts?: readonly string[]
    readonly parsed?: Readonly<Record<string, number | null>>
  }[]
}

const GREGORIAN_MS = Date.UTC(1582, 9, 15)
const { times, patterns } = readVectors<Vectors>('dates')

describe('DatePattern', () => {
  it.each(patterns.map((each) => [each.pattern, each] as const))('%s', (pattern, theirs) => {
    // Older dates are Julian in Java, and Gregorian here.
    const parsed = Object.entries(theirs.parsed ?? {}).filter(
      ([, epochMs]) => epochMs === null || epochMs > GREGORIAN_MS,
    )
    const expected =
      theirs.parsed === undefined ? theirs : { ...theirs, parsed: Object.fromEntries(parsed) }
    expect(
      outcome(
        pattern,
        parsed.map(([text]) => text),
      ),
    ).toEqual(expected)
  })
})

function outcome(pattern: string, texts: readonly string[]): unknown {
  let made: DatePattern
  try {
    made = new DatePattern(pattern)
  } catch (error) {
    return { pattern, error: (error as Error).message }
  }
  return {
    pattern,
    texts: times.map((time) => made.format(time)),
    parsed: Object.fromEntries(texts.map((text) => [text, made.parse(text)])),
  }
}
