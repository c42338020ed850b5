// Parses times with the common letters of Java's DateTimeFormatter, including optional sections.
import { daysFromCivil, MONTHS } from '../../../src/base/dates/calendar.ts'
import { splitJavaPattern, type PatternField } from '../../../src/base/dates/pattern-fields.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { findTimeZone, localToUtc } from '../../common/time-zone.ts'

type Part = 'year' | 'month' | 'day' | 'hour' | 'minute' | 'second' | 'fraction' | 'zone'

const TIME = 'HH:mm:ss[[.][SSSSSS][SSS]]'
export const DEFAULT_TIME_FORMAT = `yyyy-MM-dd[['T'][ ]][${TIME}[ ]VV[ ]'['VV']'][${TIME}[ ]X][${TIME}]`

/** Optional sections make the match exponential in the worst case. */
const MAX_SECTIONS = 32
const DAY_MS = 86_400_000
const TWO_DIGITS = new Map<string, Part>([
  ['M', 'month'],
  ['d', 'day'],
  ['H', 'hour'],
  ['m', 'minute'],
  ['s', 'second'],
])
const OTHER_LETTERS = new Map<string, readonly [Part, string]>([
  ['yyyy', ['year', String.raw`\d{4}`]],
  ['uuuu', ['year', String.raw`\d{4}`]],
  ['yy', ['year', String.raw`\d\d`]],
  ['MMM', ['month', MONTHS.map((name) => name.slice(0, 3)).join('|')]],
  ['X', ['zone', String.raw`Z|[+-]\d\d(?:\d\d)?`]],
  ['XX', ['zone', String.raw`Z|[+-]\d{4}`]],
  ['X'.repeat(3), ['zone', String.raw`Z|[+-]\d\d:\d\d`]],
  ['Z', ['zone', String.raw`[+-]\d{4}`]],
  ['VV', ['zone', String.raw`[+-]\d\d:\d\d|[A-Za-z][\w/+:-]*`]],
])

export class TimeFormat {
  /** What each group of the pattern captures. */
  readonly #parts: Part[] = []
  readonly #pattern: RegExp

  /** Throws `ConfigError` for a pattern that is invalid or not supported. */
  constructor(pattern: string) {
    const tokens = splitJavaPattern(pattern)
    if (tokens.filter((token) => 'source' in token && token.source === '[').length > MAX_SECTIONS)
      throw new ConfigError(`A date format has at most ${MAX_SECTIONS} optional sections`)
    let depth = 0
    const sources = tokens.map((token) => {
      if ('letter' in token) return this.#capture(token)
      const { source: text, literal } = token
      depth += Number(text === '[') - Number(text === ']')
      if (depth < 0 || text === "'")
        throw new ConfigError(`The date format has an unmatched ${text}`)
      if (text === '[' || text === ']') return text === '[' ? '(?:' : ')?'
      return literal.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)
    })
    this.#pattern = new RegExp(`^${sources.join('')}${')?'.repeat(depth)}$`)
  }

  /** Returns milliseconds since the epoch, or null. A time without a zone is in UTC. */
  parse(text: string): number | null {
    const groups: readonly (string | undefined)[] = this.#pattern.exec(text)?.slice(1) ?? []
    const found: Partial<Record<Part, string>> = {}
    for (const [index, part] of this.#parts.entries()) {
      const given = groups[index]
      // Two sections may both match a fraction, and then neither has all of its digits.
      if (part === 'fraction' && given !== undefined && part in found) return null
      if (given !== undefined) found[part] = given
    }
    const { year = '', month = '', day, hour = 0, minute = 0, second = 0, fraction = '' } = found
    const days = daysOf(
      year === '' ? Number.NaN : Number(year.padStart(4, '20')),
      Number(month) || MONTHS.findIndex((name) => name.slice(0, 3) === month) + 1,
      Number(day),
    )
    const zone = findTimeZone(found.zone ?? 'Z')
    const seconds = (+hour * 60 + +minute) * 60 + +second
    const ofDayMs = seconds * 1000 + Number(fraction.padEnd(3, '0').slice(0, 3))
    // Java accepts 24:00 as the end of the day.
    const isTime = ofDayMs <= DAY_MS && +minute <= 59 && +second <= 59
    return days === null || zone === null || !isTime
      ? null
      : localToUtc(zone, days * DAY_MS + ofDayMs)
  }

  #capture({ letter, count }: PatternField): string {
    const [part, source] = OTHER_LETTERS.get(letter.repeat(count)) ?? digitsOf(letter, count)
    this.#parts.push(part)
    return `(${source})`
  }
}

/** Java reads a day from 29 to 31 that the month lacks as the month's last day. */
function daysOf(year: number, month: number, day: number): number | null {
  const days = daysFromCivil(year, month, day)
  return days === null && day > 28 && day <= 31 ? daysOf(year, month, day - 1) : days
}

function digitsOf(letter: string, count: number): readonly [Part, string] {
  if (letter === 'S') return ['fraction', String.raw`\d{${count}}`]
  const part = TWO_DIGITS.get(letter)
  if (part !== undefined && count <= 2) return [part, String.raw`\d{${count},2}`]
  throw new ConfigError(
    `${letter.repeat(count)} is not supported in a date format. Use M, d, H, m, s, S, ${[...OTHER_LETTERS.keys()].join(', ')}`,
    { kind: 'unsupported' },
  )
}
