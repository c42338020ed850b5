import { crc32, inflateSync, zstdDecompressSync } from 'node:zlib'
import { ConnectError } from '../../../../connect/api/index.ts'
import type { Charsets } from '../charsets.ts'
import type { DdlStatement } from '../ddl/statements.ts'
import { Cursor } from './cursor.ts'
import { uuidTextOf } from './packed-values.ts'

export const EventType = {
  QUERY: 2,
  ROTATE: 4,
  FORMAT_DESCRIPTION: 15,
  XID: 16,
  TABLE_MAP: 19,
  INCIDENT: 26,
  HEARTBEAT: 27,
  ROWS_QUERY: 29,
  GTID: 33,
  ANONYMOUS_GTID: 34,
  XA_PREPARE: 38,
  PARTIAL_UPDATE_ROWS: 39,
  TRANSACTION_PAYLOAD: 40,
  TAGGED_GTID: 42,
  MARIADB_ANNOTATE_ROWS: 160,
  MARIADB_GTID: 162,
  MARIADB_COMPRESSED_QUERY: 165,
} as const

export interface BinlogEvent {
  readonly type: number
  readonly seconds: number
  readonly serverId: number
  readonly file: string
  /** Where the event starts and ends. Both are 0 for an event that is not in the file. */
  readonly position: number
  readonly end: number
  readonly body: Buffer
}

export interface RowsFormat {
  readonly operation: 'c' | 'u' | 'd'
  readonly hasExtraData: boolean
  readonly isCompressed: boolean
}

/** Each format has consecutive type codes for inserts, updates and deletes. */
export const ROWS_FORMATS: ReadonlyMap<number, RowsFormat> = new Map(
  [23, 30, 166, 169].flatMap((first) =>
    (['c', 'u', 'd'] as const).map((operation, index) => [
      first + index,
      { operation, hasExtraData: first === 30 || first === 169, isCompressed: first >= 166 },
    ]),
  ),
)

const HEADER_BYTES = 19
const CHECKSUM_BYTES = 4
/** The server's own limit for an event. */
const DECOMPRESSION = { maxOutputLength: 2 ** 30 }
const Status = { FLAGS: 0, SQL_MODE: 1, AUTO_INCREMENT: 3, CHARSETS: 4, CATALOG: 6 } as const
const SqlModeBit = { REAL_AS_FLOAT: 1, ANSI_QUOTES: 4, NO_BACKSLASH_ESCAPES: 1 << 20 } as const

/** Verifies checksums, tracks the current file and unpacks compressed transactions. */
export class EventParser {
  #file = ''
  #hasChecksums = false

  /** Appends the events in one packet to `events`. */
  parse(bytes: Buffer, events: BinlogEvent[]): void {
    const type = bytes.readUInt8(4)
    const isFormat = type === EventType.FORMAT_DESCRIPTION
    if (isFormat) this.#hasChecksums = bytes.readUInt8(bytes.length - CHECKSUM_BYTES - 1) === 1
    const content = this.#hasChecksums ? bytes.subarray(0, -CHECKSUM_BYTES) : bytes
    const end = type === EventType.HEARTBEAT ? 0 : bytes.readUInt32LE(13)
    const position = end === 0 ? 0 : end - bytes.length
    if (this.#hasChecksums && !isFormat && crc32(content) !== bytes.readUInt32LE(content.length)) {
      throw new ConnectError(`The binlog event at ${this.#file}:${position} has a wrong checksum`)
    }
    const event = this.#eventOf(content, position, end)
    if (type === EventType.ROTATE) this.#file = event.body.toString('utf8', 8)
    if (type !== EventType.TRANSACTION_PAYLOAD) {
      events.push(event)
      return
    }
    const inner = new Cursor(unpackTransaction(event.body))
    while (inner.at < inner.bytes.length) {
      events.push(this.#eventOf(inner.slice(inner.bytes.readUInt32LE(inner.at + 9)), position, end))
    }
  }

  #eventOf(bytes: Buffer, position: number, end: number): BinlogEvent {
    return {
      type: bytes.readUInt8(4),
      seconds: bytes.readUInt32LE(0),
      serverId: bytes.readUInt32LE(5),
      file: this.#file,
      position,
      end,
      body: bytes.subarray(HEADER_BYTES),
    }
  }
}

export function isQuery({ type }: BinlogEvent): boolean {
  return type === EventType.QUERY || type === EventType.MARIADB_COMPRESSED_QUERY
}

export function readQuery(
  { type, body }: BinlogEvent,
  { charsets, isMariadb }: { readonly charsets: Charsets; readonly isMariadb: boolean },
): DdlStatement & { readonly threadId: number } {
  const cursor = new Cursor(body)
  const threadId = cursor.uint(4)
  cursor.skip(4)
  const databaseBytes = cursor.uint(1)
  cursor.skip(2)
  const { sqlMode, client, server } = readStatus(new Cursor(cursor.slice(cursor.uint(2))))
  const database = cursor.text(databaseBytes)
  const rest = body.subarray(cursor.at + 1)
  const text = type === EventType.QUERY ? rest : inflateMariadb(rest)
  return {
    threadId,
    database,
    sql: charsets.decodingOf(charsets.ofCollation(client))(text, 0, text.length).trim(),
    serverCharset: charsets.ofCollation(server),
    mode: {
      isMariadb,
      ansiQuotes: (sqlMode & SqlModeBit.ANSI_QUOTES) !== 0,
      noBackslashEscapes: (sqlMode & SqlModeBit.NO_BACKSLASH_ESCAPES) !== 0,
      realAsFloat: (sqlMode & SqlModeBit.REAL_AS_FLOAT) !== 0,
    },
  }
}

export function readGtid(body: Buffer): { uuid: string; sequence: number; commitMicros: number } {
  const uuid = uuidTextOf(body.subarray(1, 17))
  const sequence = Number(body.readBigUInt64LE(17))
  // Since MySQL 8.0, a 7-byte commit time follows. Its top bit announces the original server's.
  const timeAt = body.length >= 56 && body.readUInt8(48) >= 0x80 ? 49 : 42
  if (body.length < timeAt + 7) return { uuid, sequence, commitMicros: 0 }
  const commitMicros = body.readUIntLE(timeAt, 6) + body.readUInt8(timeAt + 6) * 2 ** 48
  return { uuid, sequence, commitMicros }
}

/** Returns a cursor at the first row of a row event. Throws if the rows lack some columns. */
export function readRows(body: Buffer, format: RowsFormat, tableId: string): Cursor {
  const cursor = new Cursor(body, 8)
  if (format.hasExtraData) cursor.skip(cursor.uint(2) - 2)
  const count = cursor.packed()
  for (let images = format.operation === 'u' ? 2 : 1; images > 0; images--) {
    const start = cursor.skip((count + 7) >> 3)
    for (let index = 0; index < count; index++) {
      if ((body.readUInt8(start + (index >> 3)) >> (index & 7)) & 1) continue
      throw new ConnectError(`A change of ${tableId} was logged without binlog_row_image=FULL`)
    }
  }
  return format.isCompressed ? new Cursor(inflateMariadb(body.subarray(cursor.at))) : cursor
}

/** The low bits of the first byte give the size of the length field that precedes the data. */
function inflateMariadb(bytes: Buffer): Buffer {
  return inflateSync(bytes.subarray(1 + (bytes.readUInt8(0) & 7)), DECOMPRESSION)
}

/** Reads a query's session variables up to its collations, which the others precede. */
function readStatus(cursor: Cursor): { sqlMode: number; client: number; server: number } {
  let sqlMode = 0
  while (cursor.at < cursor.bytes.length) {
    const code = cursor.uint(1)
    if (code === Status.SQL_MODE) sqlMode = cursor.slice(8).readUInt32LE(0)
    else if (code === Status.FLAGS || code === Status.AUTO_INCREMENT) cursor.skip(4)
    else if (code === Status.CATALOG) cursor.skip(cursor.uint(1))
    else if (code === Status.CHARSETS) {
      const collations = cursor.slice(6)
      return { sqlMode, client: collations.readUInt16LE(0), server: collations.readUInt16LE(4) }
    } else break
  }
  return { sqlMode, client: 0, server: 0 }
}

/** The payload follows a list of fields, each with a type and a length, that ends with type 0. */
function unpackTransaction(body: Buffer): Buffer {
  const [compressionField, zstd] = [2, 0]
  const cursor = new Cursor(body)
  let isCompressed = false
  for (let field = cursor.packed(); field !== 0; field = cursor.packed()) {
    const value = cursor.slice(cursor.packed())
    if (field === compressionField) isCompressed = value[0] === zstd
  }
  const payload = body.subarray(cursor.at)
  return isCompressed ? zstdDecompressSync(payload, DECOMPRESSION) : payload
}
