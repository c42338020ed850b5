// Compares date formatting and parsing with vectors that tools/connect-vectors recorded from Java's
// SimpleDateFormat.
import * as fc from 'fast-check'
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

  it('parses ASCII digits like those of another script, which take the general path', async () => {
    const formats = ['yyyy-MM-dd', 'yyyyMMdd', 'yy-D', 'H:m:s.S', 'HHmmssSSS']
    const pieces = fc.array(fc.constantFrom('0', '12', '59', '2024', '-', ':', '.', ' ', 'E'))
    const parse = (pattern: DatePattern, text: string) => {
      const differences: string[] = []
      return [pattern.parse(text, (message) => differences.push(message)), differences]
    }

    const pattern = fc.constantFrom(...formats.map((format) => new DatePattern(format)))
    const property = fc.property(
      pattern,
      fc.nat(),
      fc.nat(12),
      pieces,
      (each, seconds, at, rest) => {
        const text = each.format(seconds * 1001).slice(0, at) + rest.join('')
        const arabic = text.replace(/\d/g, (digit) => String.fromCharCode(0x660 + Number(digit)))
        expect(parse(each, text)).toEqual(parse(each, arabic))
      },
    )
    await fc.assert(property, { numRuns: 2000 })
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
