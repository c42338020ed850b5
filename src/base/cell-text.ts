import { SCHEMA_HEADERS } from './schema-headers.ts'

const MAX_BYTES = 64
const MAX_BINARY_BYTES = 16
/** A control character other than white space, or the replacement for invalid UTF-8. */
const UNPRINTABLE = /[^\P{Cc}\t\n\r]|\uFFFD/u

/** Every sample of a broker repeats these bytes. */
const MAX_ENCODED_BYTES = 4096
/** A zero byte and a schema ID. */
const PREFIX_BYTES = 5

interface RecordBytes {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
}

/** A whole key or value that may be in a registry format, and its schema ID header, in base64. */
export interface EncodedPart {
  readonly data: string
  readonly header?: string
}

export interface CellContent {
  readonly key: string | null
  readonly value: string | null
  /** Brokers have no schemas, so they leave the decoding to the reader of their samples. */
  readonly encoded?: { readonly key?: EncodedPart; readonly value?: EncodedPart }
}

export function cellContent(record: RecordBytes): CellContent {
  const texts = { key: cellText(record.key), value: cellText(record.value) }
  const key = encodedPart('key', record)
  const value = encodedPart('value', record)
  return key === undefined && value === undefined ? texts : { ...texts, encoded: { key, value } }
}

function encodedPart(part: 'key' | 'value', record: RecordBytes): EncodedPart | undefined {
  const bytes = record[part]
  const header = record.headers.findLast(({ key }) => key === SCHEMA_HEADERS[part])?.value
  if (bytes === null || bytes.length + (header?.length ?? 0) > MAX_ENCODED_BYTES) return undefined

  if (!header && (bytes[0] !== 0 || bytes.length < PREFIX_BYTES)) return undefined
  return { data: bytes.toString('base64'), header: header?.toString('base64') }
}

/** The start of a record's key or value, for display. Binary data is written in hexadecimal. */
export function cellText(bytes: Buffer | null): string | null {
  if (bytes === null) return null
  let end = Math.min(bytes.length, MAX_BYTES)
  // A character has up to three continuation bytes.
  while (end > MAX_BYTES - 3 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1
  const text = bytes.toString('utf8', 0, end)
  if (!UNPRINTABLE.test(text)) return end < bytes.length ? `${text}…` : text
  const hex = bytes.toString('hex', 0, MAX_BINARY_BYTES)
  return `0x${hex}${bytes.length > MAX_BINARY_BYTES ? '…' : ''}`
}
