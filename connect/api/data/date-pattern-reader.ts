import { daysOf, MONTHS, WEEKDAYS } from './calendar.ts'
import type { PatternPart } from './date-pattern.ts'

const DAY_MS = 86_400_000
const HOUR_MS = 3_600_000
/** Years of two digits below this are of this century. */
const PIVOT = 50
/** UTC, GMT and offsets without a colon; after GMT with one. */
const ZONE = /^(?:(?:UTC|GMT)([+-])(\d\d?):(\d\d)|UTC|GMT|([+-])(\d\d)(\d\d))/
/** By the number of X. */
const ISO_ZONES = [
  /^(?:Z|([+-])(\d\d))/,
  /^(?:Z|([+-])(\d\d)(\d\d))/,
  /^(?:Z|([+-])(\d\d):(\d\d))/,
] as const
const NUMBERS = 'yYMLwWDdFuHkKhmsS'

/** Reads one text by the parts of a pattern. */
export class DatePatternReader {
  readonly #parts: readonly PatternPart[]
  readonly #text: string
  readonly #fields = new Map<string, number>()
  #at = 0

  constructor(parts: readonly PatternPart[], text: string) {
    this.#parts = parts
    this.#text = text
  }

  /** Milliseconds since the epoch; null when the text does not fit. */
  read(): number | null {
    for (const [index, part] of this.#parts.entries()) {
      const isRead =
        'literal' in part ? this.#literal(part.literal) : this.#field(part, this.#parts[index + 1])
      if (!isRead) return null
    }
    return this.#total()
  }

  #literal(literal: string): boolean {
    if (!this.#text.startsWith(literal, this.#at)) return false
    this.#at += literal.length
    return true
  }

  #field(
    { letter, count }: { readonly letter: string; readonly count: number },
    next: PatternPart | undefined,
  ): boolean {
    while (/[ \t]/.test(this.#text[this.#at] ?? '')) this.#at += 1
    if ((letter === 'M' || letter === 'L') && count > 2) return this.#name('M', MONTHS, 1)
    if (letter === 'E') return this.#name('E', WEEKDAYS, 0)
    if (letter === 'a') return this.#name('a', ['AM', 'PM'], 0)
    if (letter === 'G') return this.#name('G', ['BC', 'AD'], 0)
    if (!NUMBERS.includes(letter)) return this.#zone(letter, count)
    // Where a number follows without a sign between them, the count says how many digits are whose.
    const isCut = next !== undefined && 'letter' in next && NUMBERS.includes(next.letter)
    const digits = new RegExp(isCut ? `^\\d{1,${count}}` : '^\\d+').exec(this.#text.slice(this.#at))
    if (digits === null) return false
    const [text] = digits
    this.#at += text.length
    const isShortYear = letter.toLowerCase() === 'y' && count <= 2 && text.length === 2
    const value = Number(text)
    this.#fields.set(letter, isShortYear ? value + (value < PIVOT ? 2000 : 1900) : value)
    return true
  }

  /** The longest of the names, in full or with three letters, in any case. */
  #name(field: string, names: readonly string[], first: number): boolean {
    const rest = this.#text.slice(this.#at).toLowerCase()
    for (const isFull of [true, false]) {
      const index = names.findIndex((name) =>
        rest.startsWith((isFull ? name : name.slice(0, 3)).toLowerCase()),
      )
      const name = names[index]
      if (name === undefined) continue
      this.#at += isFull ? name.length : 3
      this.#fields.set(field, index + first)
      return true
    }
    return false
  }

  /** UTC, GMT, Z and offsets; other names of zones are not known. */
  #zone(letter: string, count: number): boolean {
    const form = letter === 'X' ? (ISO_ZONES[count - 1] ?? ISO_ZONES[2]) : ZONE
    const found = form?.exec(this.#text.slice(this.#at))
    if (found === null || found === undefined || found[0] === '') return false
    this.#at += found[0].length
    const [sign, hours = 0, minutes = 0] = found.slice(1).filter((part) => part !== undefined)
    const offset = Number(hours) * 60 + Number(minutes)
    this.#fields.set('z', sign === '-' ? -offset : offset)
    return true
  }

  #total(): number {
    const field = (name: string, otherwise: number): number => this.#fields.get(name) ?? otherwise
    const given = field('y', field('Y', 1970))
    const year = this.#fields.get('G') === 0 ? 1 - given : given
    const months = year * 12 + field('M', field('L', 1)) - 1
    const firstOfMonth = daysOf(Math.floor(months / 12), (((months % 12) + 12) % 12) + 1, 1) ?? 0
    const newYear = daysOf(year, 1, 1) ?? 0
    const [dayOfYear, week] = [this.#fields.get('D'), this.#fields.get('w')]
    const isWeek = week !== undefined && !['M', 'L', 'd'].some((name) => this.#fields.has(name))
    // The week with 1 January is the first, and begins on Sunday.
    const ofWeek = newYear - ((((newYear + 4) % 7) + 7) % 7) + ((week ?? 1) - 1) * 7 + field('E', 0)
    const ofMonth = firstOfMonth + field('d', 1) - 1
    const days = dayOfYear !== undefined ? newYear + dayOfYear - 1 : isWeek ? ofWeek : ofMonth
    const ofDayMs =
      this.#hours() * HOUR_MS + field('m', 0) * 60_000 + field('s', 0) * 1000 + field('S', 0)
    return days * DAY_MS + ofDayMs - field('z', 0) * 60_000
  }

  #hours(): number {
    const half = this.#fields.get('a') === 1 ? 12 : 0
    const [from0, from1] = [this.#fields.get('H'), this.#fields.get('k')]
    if (from0 !== undefined) return from0
    if (from1 !== undefined) return from1 === 24 ? 0 : from1
    const ofHalf = this.#fields.get('K') ?? this.#fields.get('h') ?? 0
    return (ofHalf === 12 && !this.#fields.has('K') ? 0 : ofHalf) + half
  }
}
