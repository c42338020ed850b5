// Records as the page shows them.
import { isUtf8 } from 'node:buffer'
import { observeLoss } from '../../../src/base/data-loss.ts'
import type { BatchRecord } from '../../../platform/history/records/batches.ts'
import type { RecordDecoder } from '../../../platform/history/records/record-decoder.ts'
import {
  findEnvelopePayload,
  findMember,
  isJsonContainer,
  membersOf,
} from '../../model/json-outline.ts'
import type { Payload, Preview, RecordRow } from '../../model/records.ts'

const SHOWN_BYTES = 2048
const SHOWN_HEADERS = 50
/** Parsing a larger value would stall the brokers. */
const MAX_PREVIEWED_BYTES = 4 * 1024 * 1024
const DEBEZIUM_OPERATIONS: ReadonlyMap<string | undefined, string> = new Map([
  ['"c"', 'create'],
  ['"u"', 'update'],
  ['"d"', 'delete'],
  ['"r"', 'snapshot'],
  ['"t"', 'truncate'],
])

interface RowOptions {
  readonly decoder: RecordDecoder | null
  /** Truncates nothing. */
  readonly isFull?: boolean
  /** Hides secrets. It sees the data after decoding and before truncation. */
  readonly redact?: (bytes: Buffer) => Buffer
}

export function recordRowOf(
  partition: number,
  record: BatchRecord,
  options: RowOptions,
): RecordRow {
  const { offset, timestampMs, key, value, headers } = record
  const { isFull = false } = options
  const shown = isFull ? headers : headers.slice(0, SHOWN_HEADERS)

  return {
    partition,
    offset,
    timestampMs,
    key: key && decodedPayloadOf('key', key, options),
    value: value && decodedPayloadOf('value', value, options),
    headers: shown.map((header) => ({
      name: isFull ? header.key : truncate(header.key),
      value: header.value && payloadOf(header.value, options),
    })),
    ...(headers.length > shown.length && { omittedHeaders: headers.length - shown.length }),
  }
}

function decodedPayloadOf(part: 'key' | 'value', bytes: Buffer, options: RowOptions): Payload {
  const { decoder, isFull, redact } = options
  const textOf = (text: string): string => truncate(String(redact?.(Buffer.from(text)) ?? text))
  const losses = new Set<string>()
  const decoded = observeLoss(
    () => decoder?.toJson(part, bytes) ?? null,
    (loss) => losses.add(loss),
  )
  if (decoded === null) return payloadOf(bytes, options)
  if ('error' in decoded)
    return { ...payloadOf(bytes, options), decodeError: textOf(decoded.error) }

  const framed = isFull === true ? decoder?.open(part, bytes) : undefined
  return {
    ...payloadOf(Buffer.from(decoded.json), options),
    sizeBytes: bytes.length,
    schema: decoded.schema,
    ...(framed && {
      hex: bytes.toString('hex'),
      message: framed.schema.messageName?.(framed.payload),
    }),
    ...(losses.size > 0 && { decodeWarning: textOf([...losses].join('; ')) }),
  }
}

function payloadOf(original: Buffer, { isFull = false, redact }: RowOptions): Payload {
  const bytes = redact?.(original) ?? original
  const shown = isFull ? bytes : bytes.subarray(0, SHOWN_BYTES)
  const isTruncated = shown.length < bytes.length
  const sizeBytes = original.length
  if (shown.includes(0) || !isUtf8(bytes)) {
    return { text: shown.toString('hex'), isBinary: true, isTruncated, sizeBytes }
  }

  // In streaming mode, the decoder drops a character that the limit has split.
  const text = isTruncated
    ? new TextDecoder('utf-8', { ignoreBOM: true }).decode(shown, { stream: true })
    : shown.toString()
  const preview = isFull ? null : previewOf(bytes)
  return { text, isBinary: false, isTruncated, sizeBytes, ...(preview && { preview }) }
}

function previewOf(bytes: Buffer): Preview | null {
  if (bytes.length > MAX_PREVIEWED_BYTES) return null
  if (!bytes.includes('"payload"') && !bytes.includes('"op"')) return null
  const json = bytes.toString()
  if (!isJsonContainer(json)) return null

  const members = membersOf(json)
  const payload = findEnvelopePayload(members)
  const event = payload === undefined ? members : membersOf(payload)
  const operation = DEBEZIUM_OPERATIONS.get(findMember(event, 'op'))
  const rows = [findMember(event, 'after'), findMember(event, 'before')]
  if (operation === undefined || rows.includes(undefined) || !findMember(event, 'source')) {
    return payload === undefined ? null : { text: truncate(payload) }
  }
  return { text: truncate(rows.find((row) => row !== 'null') ?? payload ?? json), operation }
}

/** Returns a copy, because a slice of a string keeps the whole string in memory. */
function truncate(text: string): string {
  return Buffer.from(text.length > SHOWN_BYTES ? `${text.slice(0, SHOWN_BYTES)}…` : text).toString()
}
