import { isUtf8 } from 'node:buffer'
import type { RecordMatch } from './scenario.ts'

/** The parts of a record that can hold its ID. `ReadRecord` has these fields. */
export interface RecordContent {
  readonly keyBytes: Buffer | null
  readonly bytes: Buffer | null
  readonly headers: Readonly<Record<string, string | null>>
}

const SHOWN_LENGTH = 60

export function isRecordMatch(value: unknown): value is RecordMatch {
  return typeof value === 'string' && /^(key|value|(header|json):.+)$/.test(value)
}

/** Returns null if the record has no ID. IDs are text, so the JSON number 7 matches the key "7". */
export function idOf(record: RecordContent, match: RecordMatch): string | null {
  if (match === 'key') return textOf(record.keyBytes)
  if (match === 'value') return textOf(record.bytes)
  const name = match.slice(match.indexOf(':') + 1)
  if (match.startsWith('json:')) return jsonField(record.bytes, name)
  return Object.hasOwn(record.headers, name) ? (record.headers[name] ?? null) : null
}

/** For messages: `key`, `header "id"` or `JSON field "order.id"`. */
export function describeMatch(match: RecordMatch): string {
  const name = JSON.stringify(match.slice(match.indexOf(':') + 1))
  if (match.startsWith('json:')) return `JSON field ${name}`
  return match.startsWith('header:') ? `header ${name}` : match
}

/** Quotes user data for a message. */
export function quote(text: string): string {
  return JSON.stringify(text.length > SHOWN_LENGTH ? `${text.slice(0, SHOWN_LENGTH)}...` : text)
}

function textOf(bytes: Buffer | null): string | null {
  if (bytes === null) return null
  return isUtf8(bytes) ? bytes.toString() : `0x${bytes.toString('hex')}`
}

function jsonField(bytes: Buffer | null, path: string): string | null {
  let value: unknown
  try {
    value = JSON.parse(bytes?.toString() ?? 'null', keepLongIntegers)
  } catch {
    return null
  }
  for (const name of path.split('.')) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return null
    value = (value as Record<string, unknown>)[name]
  }
  if (value === null) return null
  return typeof value === 'string' ? value : JSON.stringify(value)
}

/** Different int64 IDs above 2^53 would otherwise become the same number. */
function keepLongIntegers(_key: string, value: unknown, context?: { source?: string }): unknown {
  return Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source : value
}
