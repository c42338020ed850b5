// What the date patterns of SimpleDateFormat, DateTimeFormatter and Joda-Time have in common.
import { assert } from '../assert.ts'
import { civilFromDays, daysFromCivil, pad, splitDays } from './calendar.ts'

const TOKEN = /'((?:[^']|'')*)'|([A-Za-z])\2*|['[\]]|[^A-Za-z'[\]]+/g

/** A run of one pattern letter. */
export interface PatternField {
  readonly letter: string
  readonly count: number
}

/** A literal's `source` includes its quotes. */
export type PatternPart = PatternField | { readonly literal: string; readonly source: string }

export interface DateFields {
  /** Since 1970-01-01. */
  readonly days: number
  readonly msOfDay: number
  /** 0 is 1 BC. */
  readonly year: number
  readonly month: number
  readonly day: number
  readonly hour: number
}

const NUMERIC_FIELDS: Readonly<Record<string, (time: DateFields) => number>> = {
  M: ({ month }) => month,
  D: ({ days, year }) => days - (daysFromCivil(year, 1, 1) ?? 0) + 1,
  d: ({ day }) => day,
  H: ({ hour }) => hour,
  k: ({ hour }) => (hour === 0 ? 24 : hour),
  K: ({ hour }) => hour % 12,
  h: ({ hour }) => ((hour + 11) % 12) + 1,
  m: ({ msOfDay }) => Math.floor(msOfDay / 60_000) % 60,
  s: ({ msOfDay }) => Math.floor(msOfDay / 1000) % 60,
  S: ({ msOfDay }) => msOfDay % 1000,
}

/** Follows the JDK's quoting rules. An unclosed quote and an unquoted bracket are separate parts. */
export function splitJavaPattern(pattern: string): readonly PatternPart[] {
  return [...pattern.matchAll(TOKEN)].map(([source, quoted, letter]) =>
    letter === undefined
      ? { source, literal: (quoted || source).replaceAll("''", "'") }
      : { letter, count: source.length },
  )
}

export function toDateFields(localMs: number | bigint): DateFields {
  const [days, msOfDay] = splitDays(localMs)
  const { year, month, day } = civilFromDays(days)
  return { days, msOfDay, year, month, day, hour: Math.floor(msOfDay / 3_600_000) }
}

/** `letter` must be a key of `NUMERIC_FIELDS`. Years and weeks differ between the libraries. */
export function numericField(letter: string, time: DateFields): number {
  const read = NUMERIC_FIELDS[letter]
  assert(read !== undefined, 'the pattern letter is numeric')
  return read(time)
}

/** `+HHMM` or `+HH:MM` */
export function formatOffset(offsetMs: number, hasColon: boolean): string {
  const minutes = Math.floor(Math.abs(offsetMs) / 60_000)
  const parts = [pad(Math.floor(minutes / 60)), pad(minutes % 60)]
  return (offsetMs < 0 ? '-' : '+') + parts.join(hasColon ? ':' : '')
}
