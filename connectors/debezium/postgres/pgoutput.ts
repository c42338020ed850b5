// Decodes the streaming replication protocol with version 1 of pgoutput. pg-logical-replication is
// not used: it parses values with pg's global parsers, which drop microseconds, and it confirms one
// byte more than requested, which can skip a transaction.
import { ConnectError } from '../../../connect/api/index.ts'
import { UNAVAILABLE } from '../common/captured-table.ts'
import { lsnOf } from './offsets.ts'

export type Tuple = (string | null | typeof UNAVAILABLE)[]

export interface RelationColumn {
  readonly name: string
  readonly typeOid: number
  readonly modifier: number
  readonly isIdentity: boolean
}

export interface Relation {
  readonly oid: number
  readonly namespace: string
  readonly name: string
  /** The replica identity: `d` (the primary key), `f` (full), `i` (index) or `n` (nothing). */
  readonly identity: string
  readonly columns: readonly RelationColumn[]
}

export interface RowMessage {
  readonly kind: 'INSERT' | 'UPDATE' | 'DELETE'
  readonly lsn: number
  readonly oid: number
  readonly before: Tuple | null
  readonly after: Tuple | null
}

export interface LogicalMessage {
  readonly kind: 'MESSAGE'
  readonly lsn: number
  readonly isTransactional: boolean
  readonly prefix: string
  readonly content: Buffer
}

export type WalMessage =
  | RowMessage
  | LogicalMessage
  | {
      readonly kind: 'BEGIN'
      readonly lsn: number
      readonly epochMicros: number
      readonly txId: number
    }
  | { readonly kind: 'COMMIT'; readonly lsn: number }
  | { readonly kind: 'TRUNCATE'; readonly lsn: number; readonly oids: readonly number[] }
  | { readonly kind: 'ORIGIN'; readonly originLsn: number; readonly name: string }
  | { readonly kind: 'RELATION'; readonly relation: Relation }
  | { readonly kind: 'KEEPALIVE'; readonly lsn: number; readonly wantsReply: boolean }
  | { readonly kind: 'TYPE' }

/** 2000-01-01 */
const POSTGRES_EPOCH_MS = 946_684_800_000
const DATA_HEADER_BYTES = 25

/** Takes the content of a CopyData message. The result does not refer to `bytes`. */
export function decodeWalMessage(bytes: Buffer): WalMessage {
  const reader = new Reader(bytes)
  const isKeepalive = reader.letter() === 'k'
  const lsn = reader.lsn()
  if (isKeepalive) return { kind: 'KEEPALIVE', lsn, wantsReply: reader.skip(8).byte() === 1 }
  const type = reader.skip(DATA_HEADER_BYTES - 9).letter()
  switch (type) {
    case 'I':
      return {
        kind: 'INSERT',
        lsn,
        oid: reader.uint32(),
        before: null,
        after: reader.skip(1).tuple(),
      }
    case 'U': {
      const oid = reader.uint32()
      const before = reader.letter() === 'N' ? null : reader.tuple()
      return {
        kind: 'UPDATE',
        lsn,
        oid,
        before,
        after: reader.skip(before === null ? 0 : 1).tuple(),
      }
    }
    case 'D':
      return {
        kind: 'DELETE',
        lsn,
        oid: reader.uint32(),
        before: reader.skip(1).tuple(),
        after: null,
      }
    case 'B':
      return {
        kind: 'BEGIN',
        lsn,
        epochMicros: reader.skip(8).epochMicros(),
        txId: reader.uint32(),
      }
    case 'C':
      return { kind: 'COMMIT', lsn: reader.skip(9).lsn() }
    case 'R':
      return { kind: 'RELATION', relation: readRelation(reader) }
    case 'T': {
      const length = reader.uint32()
      reader.skip(1)
      return { kind: 'TRUNCATE', lsn, oids: Array.from({ length }, () => reader.uint32()) }
    }
    case 'M': {
      const isTransactional = reader.byte() === 1
      const prefix = reader.skip(8).name()
      return { kind: 'MESSAGE', lsn, isTransactional, prefix, content: reader.skip(4).rest() }
    }
    case 'O':
      return { kind: 'ORIGIN', originLsn: reader.lsn(), name: reader.name() }
    case 'Y':
      return { kind: 'TYPE' }
    default:
      throw new ConnectError(`Unknown pgoutput message type "${type}"`)
  }
}

/** The server may discard the WAL before `flushedLsn`. It ignores a `flushedLsn` of 0. */
export function encodeStatusUpdate(receivedLsn: number, flushedLsn: number, nowMs: number): Buffer {
  const bytes = Buffer.alloc(34)
  bytes.write('r')
  const fields = [receivedLsn, flushedLsn, flushedLsn, (nowMs - POSTGRES_EPOCH_MS) * 1000]
  for (const [index, value] of fields.entries()) bytes.writeBigInt64BE(BigInt(value), 1 + index * 8)
  return bytes
}

function readRelation(reader: Reader): Relation {
  return {
    oid: reader.uint32(),
    namespace: reader.name() || 'pg_catalog',
    name: reader.name(),
    identity: reader.letter(),
    columns: Array.from({ length: reader.uint16() }, () => ({
      isIdentity: (reader.byte() & 1) === 1,
      name: reader.name(),
      typeOid: reader.uint32(),
      modifier: reader.uint32() | 0,
    })),
  }
}

class Reader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  skip(count: number): this {
    this.#at += count
    return this
  }

  byte(): number {
    return this.#bytes.readUInt8(this.skip(1).#at - 1)
  }

  letter(): string {
    return String.fromCodePoint(this.byte())
  }

  uint16(): number {
    return this.#bytes.readUInt16BE(this.skip(2).#at - 2)
  }

  uint32(): number {
    return this.#bytes.readUInt32BE(this.skip(4).#at - 4)
  }

  lsn(): number {
    return lsnOf(this.uint32(), this.uint32())
  }

  epochMicros(): number {
    return (this.uint32() | 0) * 2 ** 32 + this.uint32() + POSTGRES_EPOCH_MS * 1000
  }

  name(): string {
    const name = this.#text(this.#bytes.indexOf(0, this.#at) - this.#at)
    this.skip(1)
    return name
  }

  rest(): Buffer {
    return Buffer.from(this.#bytes.subarray(this.#at))
  }

  tuple(): Tuple {
    const tuple: Tuple = []
    for (let remaining = this.uint16(); remaining > 0; remaining -= 1) {
      const kind = this.letter()
      if (kind === 't') tuple.push(this.#text(this.uint32()))
      else tuple.push(kind === 'u' ? UNAVAILABLE : null)
    }
    return tuple
  }

  #text(length: number): string {
    return this.#bytes.toString('utf8', this.#at, (this.#at += length))
  }
}
