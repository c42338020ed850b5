// Parses PostgreSQL's text output, with DateStyle=ISO and IntervalStyle=postgres.
import { findClosingQuote } from '../../../src/base/json-limits.ts'
import { DataError } from '../../../connect/api/index.ts'
import { daysFromCivil } from '../../../src/base/dates/calendar.ts'
import { dateTimeOf, type DateTime } from '../common/temporal-types.ts'

export interface Interval {
  readonly years: number
  readonly months: number
  readonly days: number
  /** Hours, minutes and microseconds have the same sign. */
  readonly hours: number
  readonly minutes: number
  readonly micros: number
}

const DATE_TIME = /^(\d{4,})-(\d\d)-(\d\d)(?: ([\d:.]+)([+-][\d:]+)?)?( BC)?$/
const INTERVAL =
  /^(?:([+-]?\d+) years? ?)?(?:([+-]?\d+) mons? ?)?(?:([+-]?\d+) days? ?)?(?:([+-]?)(\d+):(\d\d):([\d.]+))?$/

/** Parses a date or a timestamp, and converts it to UTC if it has an offset. */
export function parseDateTime(text: string): DateTime {
  const [, year, month, day, time, offset, era] = DATE_TIME.exec(text) ?? []
  const isoYear = era === undefined ? Number(year) : 1 - Number(year)
  const days = year === undefined ? null : daysFromCivil(isoYear, Number(month), Number(day))
  if (days === null) throw new DataError('Expected a finite date in ISO format')
  const micros = time === undefined ? 0 : parseTime(time)
  return offset === undefined ? { days, micros } : dateTimeOf(days, micros - parseOffset(offset))
}

/** Returns the microseconds of `HH:MM:SS.ffffff`. */
export function parseTime(text: string): number {
  const minutes = Number(text.slice(0, 2)) * 60 + Number(text.slice(3, 5))
  return minutes * 60_000_000 + Math.round(Number(text.slice(6)) * 1_000_000)
}

/** Returns the microseconds since midnight UTC of a time with an offset. */
export function parseZonedTime(text: string): number {
  const sign = text.search(/[+-]/)
  return dateTimeOf(0, parseTime(text.slice(0, sign)) - parseOffset(text.slice(sign))).micros
}

function parseOffset(text: string): number {
  return (text.startsWith('-') ? -1 : 1) * parseTime(text.slice(1))
}

export function parseInterval(text: string): Interval {
  const match = INTERVAL.exec(text)
  if (match === null) throw new DataError('Expected a finite interval')
  const [, years = 0, months = 0, days = 0, sign, hours = 0, minutes = 0, seconds = 0] = match
  const factor = sign === '-' ? -1 : 1
  return {
    years: Number(years),
    months: Number(months),
    days: Number(days),
    hours: factor * Number(hours),
    minutes: factor * Number(minutes),
    micros: factor * Math.round(Number(seconds) * 1_000_000),
  }
}

/** Throws `DataError` for more than one dimension, which the array's schema cannot describe. */
export function parseArray(text: string, delimiter: string): (string | null)[] {
  const items: (string | null)[] = []
  // An array whose lower bound is not 1 starts with its bounds, as in [0:1]={a,b}.
  let at = text.indexOf('{') + 1
  if (text[at] === '{') throw new DataError('Multidimensional arrays are not supported')
  while (at < text.length - 1) {
    if (text[at] === '"') {
      const end = findClosingQuote(text, at)
      items.push(unescape(text.slice(at + 1, end)))
      at = end + 2
    } else {
      const next = text.indexOf(delimiter, at)
      const item = text.slice(at, next)
      items.push(item === 'NULL' ? null : item)
      at += item.length + 1
    }
  }
  return items
}

/** Counts the inner arrays of a multidimensional array whose items contain no braces. */
export function outerLength(text: string): number {
  let [depth, length] = [0, 0]
  for (const character of text) {
    if (character === '{') depth += 1
    if (character === '{' && depth === 2) length += 1
    if (character === '}') depth -= 1
  }
  return length
}

export function parseHstore(text: string): Map<string, string | null> {
  const entries = new Map<string, string | null>()
  for (let at = 0; at < text.length;) {
    const keyEnd = findClosingQuote(text, at)
    const start = keyEnd + '"=>'.length
    const isNull = text[start] !== '"'
    const end = isNull ? start + 'NULL'.length - 1 : findClosingQuote(text, start)
    const value = isNull ? null : unescape(text.slice(start + 1, end))
    entries.set(unescape(text.slice(at + 1, keyEnd)), value)
    at = end + '", '.length
  }
  return entries
}

function unescape(text: string): string {
  return text.includes('\\') ? text.replaceAll(/\\(.)/gs, '$1') : text
}

/** Packs a bit string with its last bit first. Like Java's BitSet, it omits trailing zero bytes. */
export function parseBits(text: string): Buffer {
  const bits = text.replace(/^0+/, '')
  const bytes = Buffer.alloc(Math.ceil(bits.length / 8))
  for (let index = 0, end = bits.length; end > 0; index += 1, end -= 8) {
    bytes[index] = Number.parseInt(bits.slice(Math.max(0, end - 8), end), 2)
  }
  return bytes
}
