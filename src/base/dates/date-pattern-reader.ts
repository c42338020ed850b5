import { daysFromCivil, MONTHS, weekdayIndex, WEEKDAYS } from './calendar.ts'
import type { PatternField, PatternPart } from './pattern-fields.ts'
import { toAsciiDigits } from '../numbers.ts'

const DAY_MS = 86_400_000
const HOUR_MS = 3_600_000
/** Two-digit years below this are in the 2000s, and the others in the 1900s. */
const PIVOT = 50
/** Matches `UTC`, `GMT`, `GMT+1:00` and `+0100`. */
const ZONE = /^(?:(?:UTC|GMT)([+-])(\d\d?):(\d\d)|UTC|GMT(?![+-])|([+-])(\d\d)(\d\d))/i
/** Indexed by the number of `X` letters, minus one. */
const ISO_ZONES = [/^([+-])(\d\d)/, /^([+-])(\d\d)(\d\d)/, /^([+-])(\d\d):(\d\d)/] as const
const NUMBERS = 'yYMLwWDdFuHkKhmsS'
/** Java's pivot is the year of 80 years ago, which is in this range from 2026 to 2039. */
const UNCERTAIN_YEAR = /^(?:4[6-9]|5\d)$/
/** Matches the letters of a pattern from which Java's Calendar selects other fields. */
const COMPETING = /[YwWFu]|^[^dD]*E[^dD]*$|d.*D|D.*d|(?:[HkKh].*){2}|(?:[ML].*){2}|(?:[zZX].*){2}/
const MAX_PLAIN_DIGITS = 5
const SPACE = 0x20
const TAB = 0x09
const ZERO = 0x30
const EXPONENT = 0x45
const FIRST_LETTER = 0x41
const LAST_LETTER = 0x7a

/** Parses strings according to a date pattern. */
export class DatePatternReader {
  readonly #parts: readonly PatternPart[]
  readonly #hasCompetingFields: boolean
  /** The fields that were read, by pattern letter. */
  readonly #values = Array.from<number | undefined>({ length: LAST_LETTER - FIRST_LETTER + 1 })
  #text = ''
  #onDifference: (message: string) => void = () => undefined
  #at = 0

  constructor(parts: readonly PatternPart[]) {
    this.#parts = parts
    const letters = parts.map((part) => ('letter' in part ? part.letter : ''))
    this.#hasCompetingFields = COMPETING.test(letters.join(''))
  }

  /** Returns milliseconds since the epoch, or null if the string does not match. */
  read(text: string, onDifference: (message: string) => void): number | null {
    this.#text = text
    this.#onDifference = onDifference
    this.#values.fill(undefined)
    this.#at = 0

    let index = 0
    for (const part of this.#parts) {
      index += 1
      const isRead =
        'literal' in part ? this.#literal(part.literal) : this.#field(part, this.#parts[index])
      if (!isRead) return null
    }
    if (this.#hasCompetingFields) {
      this.#onDifference('Apache Kafka parses weeks, weekdays and repeated fields differently')
    }
    return this.#toEpochMs()
  }

  #get(letter: string): number | undefined {
    return this.#values[letter.charCodeAt(0) - FIRST_LETTER]
  }

  #set(letter: string, value: number): void {
    this.#values[letter.charCodeAt(0) - FIRST_LETTER] = value
  }

  #literal(literal: string): boolean {
    if (!this.#text.startsWith(literal, this.#at)) return false
    this.#at += literal.length
    return true
  }

  #field({ letter, count }: PatternField, next: PatternPart | undefined): boolean {
    const start = this.#at
    while (isBlank(this.#text.charCodeAt(this.#at))) this.#at += 1
    if ((letter === 'M' || letter === 'L') && count > 2) return this.#name('M', MONTHS, 1)
    if (letter === 'E') return this.#name('E', WEEKDAYS, 0)
    if (letter === 'a') return this.#name('a', ['AM', 'PM'], 0)
    if (letter === 'G') return this.#name('G', ['BC', 'AD'], 0)
    if (!NUMBERS.includes(letter)) return this.#zone(letter, count)
    // Adjacent numeric fields have no separator, so the letter count limits the digits.
    const isAdjacent = next !== undefined && 'letter' in next && isNumeric(next)
    const end = isAdjacent ? start + count : this.#text.length
    const mayBeShortYear = count <= 2 && (letter === 'y' || letter === 'Y')
    if (!mayBeShortYear && this.#plainNumber(letter, end)) return true

    const rest = toAsciiDigits(this.#text.slice(this.#at, end))
    if (/^-?\d+E-?\d|^-?\d{6}/.test(rest) && !(letter === 'S' && /^\d{1,9}(?![\dE])/.test(rest))) {
      this.#onDifference(
        'Apache Kafka parses a date field with an exponent or overflow differently',
      )
    }
    const text = /^-?\d+/.exec(rest)?.[0]
    if (text === undefined || end > this.#text.length) return false
    this.#at += text.length
    const isShortYear = mayBeShortYear && /^\d\d$/.test(text)
    if (isShortYear && UNCERTAIN_YEAR.test(text)) {
      this.#onDifference('Two-digit years start at 1950 here, and 80 years ago in Apache Kafka')
    }
    const value = Number(text)
    this.#set(letter, isShortYear ? value + (value < PIVOT ? 2000 : 1900) : value)
    return true
  }

  /** Reads a few ASCII digits that are followed by neither another digit nor an exponent. */
  #plainNumber(letter: string, end: number): boolean {
    const text = this.#text
    if (end > text.length) return false

    let value = 0
    let at = this.#at
    for (; at < end; at += 1) {
      const code = text.charCodeAt(at)
      if (code > LAST_LETTER || code === EXPONENT) return false
      if (code < ZERO || code > ZERO + 9) break
      value = 10 * value + (code - ZERO)
    }
    if (at === this.#at || at - this.#at > MAX_PLAIN_DIGITS) return false

    this.#at = at
    this.#set(letter, value)
    return true
  }

  /** Matches a full name or its three-letter abbreviation, ignoring case. */
  #name(field: string, names: readonly string[], first: number): boolean {
    const rest = this.#text.slice(this.#at).toLowerCase()
    for (const isFull of [true, false]) {
      const index = names.findIndex((name) =>
        rest.startsWith((isFull ? name : name.slice(0, 3)).toLowerCase()),
      )
      const name = names[index]
      if (name === undefined) continue
      this.#at += isFull ? name.length : 3
      this.#set(field, index + first)
      return true
    }
    return false
  }

  /** Supports UTC, GMT, Z and numeric offsets, but no other zone names. */
  #zone(letter: string, count: number): boolean {
    if (letter === 'X' && this.#literal('Z')) {
      this.#set('z', 0)
      return true
    }

    const form = letter === 'X' ? (ISO_ZONES[count - 1] ?? ISO_ZONES[2]) : ZONE
    const found = form?.exec(this.#text.slice(this.#at))
    if (letter !== 'X' && /^(?!GMT|UTC(?![+-]))[a-z]/i.test(this.#text.slice(this.#at))) {
      this.#onDifference('Only Apache Kafka reads the names of time zones other than UTC and GMT')
    }
    if (found === null || found === undefined || found[0] === '') return false
    this.#at += found[0].length
    const [sign, hours = 0, minutes = 0] = found.slice(1).filter((part) => part !== undefined)
    const offset = Number(hours) * 60 + Number(minutes)
    if (Number(hours) > 23 || Number(minutes) > 59) return false
    this.#set('z', sign === '-' ? -offset : offset)
    return true
  }

  #toEpochMs(): number {
    const msOfDay =
      this.#hours() * HOUR_MS +
      (this.#get('m') ?? 0) * 60_000 +
      (this.#get('s') ?? 0) * 1000 +
      (this.#get('S') ?? 0)
    return this.#days() * DAY_MS + msOfDay - (this.#get('z') ?? 0) * 60_000
  }

  #days(): number {
    const yearOfEra = this.#get('y') ?? this.#get('Y') ?? 1970
    const year = this.#get('G') === 0 ? 1 - yearOfEra : yearOfEra
    const dayOfYear = this.#get('D')
    if (dayOfYear !== undefined) return (daysFromCivil(year, 1, 1) ?? 0) + dayOfYear - 1

    const week = this.#get('w')
    const month = this.#get('M') ?? this.#get('L')
    const day = this.#get('d')
    if (week !== undefined && month === undefined && day === undefined) {
      // Week 1 contains 1 January and begins on Sunday.
      const newYear = daysFromCivil(year, 1, 1) ?? 0
      return newYear - weekdayIndex(newYear) + (week - 1) * 7 + (this.#get('E') ?? 0)
    }

    const months = year * 12 + (month ?? 1) - 1
    const firstOfMonth =
      daysFromCivil(Math.floor(months / 12), (((months % 12) + 12) % 12) + 1, 1) ?? 0
    return firstOfMonth + (day ?? 1) - 1
  }

  #hours(): number {
    const half = this.#get('a') === 1 ? 12 : 0
    const [from0, from1] = [this.#get('H'), this.#get('k')]
    if (from0 !== undefined) return from0
    if (from1 !== undefined) return from1 === 24 ? 0 : from1
    const hourOfHalfDay = this.#get('K') ?? this.#get('h') ?? 0
    return (hourOfHalfDay === 12 && this.#get('K') === undefined ? 0 : hourOfHalfDay) + half
  }
}

function isBlank(code: number): boolean {
  return code === SPACE || code === TAB
}

function isNumeric({ letter, count }: PatternField): boolean {
  return 'ML'.includes(letter) ? count <= 2 : NUMBERS.includes(letter)
}
