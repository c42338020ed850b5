import { constants } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { types } from 'node:util'
import { abortError, codedError } from '../coded-errors.ts'
import { invalidType, invalidValue } from './fs-errors.ts'

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_TRUNC, O_WRONLY } = constants

export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null
  readonly flag?: string | number
  readonly mode?: string | number
  readonly signal?: AbortSignal
  readonly recursive?: boolean
  readonly force?: boolean
  readonly withFileTypes?: boolean
  readonly bigint?: boolean
  readonly throwIfNoEntry?: boolean
}

export function toOptions(value: unknown): Options {
  return (typeof value === 'string' ? { encoding: value } : (value ?? {})) as Options
}

export function toPath(value: unknown): string {
  if (value instanceof URL) return toPath(fileURLToPath(value))
  if (value instanceof Uint8Array) return toPath(Buffer.from(value).toString())

  if (typeof value !== 'string') {
    throw invalidType('path', 'of type string or an instance of Buffer or URL', value)
  }
  if (value.includes('\0')) throw invalidValue('path', value)
  return value
}

export function toFlags(value: unknown): number {
  if (typeof value === 'number') return value
  if (typeof value !== 'string' || !/^(?:[ra]s?|s[ra]|[wa]x?|x[wa])\+?$/.test(value)) {
    throw invalidValue('flags', value)
  }

  if (value.includes('r')) return value.includes('+') ? O_RDWR : 0
  const access = value.includes('+') ? O_RDWR : O_WRONLY
  const start = value.includes('a') ? O_APPEND : O_TRUNC
  return access | start | O_CREAT | (value.includes('x') ? O_EXCL : 0)
}

export function toMode(value: unknown): number {
  if (typeof value === 'string' && /^[0-7]+$/.test(value)) return toMode(parseInt(value, 8))
  if (typeof value !== 'number') throw invalidValue('mode', value)
  return value & 0o7777
}

export function toTimeMs(value: unknown): number {
  const timeMs = types.isDate(value) ? value.getTime() : Number(value) * 1000
  if (!Number.isFinite(timeMs)) throw invalidType('time', 'a Date or a time in seconds', value)
  return timeMs
}

/** A view shares its memory with the result. */
export function toBytes(data: unknown, encoding?: unknown): Buffer {
  if (typeof data === 'string') return Buffer.from(data, encoding as BufferEncoding)
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength)
  throw invalidType(
    'data',
    'of type string or an instance of Buffer, TypedArray, or DataView',
    data,
  )
}

/** Null stands for the descriptor's current position. */
export function toPosition(value: unknown): number | null {
  const isNumeric = typeof value === 'number' || typeof value === 'bigint'
  return isNumeric && value >= 0 ? Number(value) : null
}

/** Parses the arguments of `read` and `write` that follow the descriptor. */
export function toTransfer(data: unknown, rest: unknown[]): [Buffer, number | null] {
  if (typeof data === 'string') return [toBytes(data, rest[1]), toPosition(rest[0])]

  const bytes = toBytes(data)
  const range = (
    typeof rest[0] === 'object' && rest[0] !== null
      ? rest[0]
      : { offset: rest[0], length: rest[1], position: rest[2] }
  ) as Record<string, unknown>
  const offset = typeof range.offset === 'number' ? range.offset : 0
  const length = typeof range.length === 'number' ? range.length : bytes.length - offset

  if (offset < 0 || length < 0 || offset + length > bytes.length) {
    const message = `Offset ${offset} and length ${length} are out of range for ${bytes.length} bytes`
    throw codedError('ERR_OUT_OF_RANGE', message, RangeError)
  }
  return [bytes.subarray(offset, offset + length), toPosition(range.position)]
}

export function encodeName(name: string, options: unknown): string | Buffer {
  const { encoding } = toOptions(options)
  return encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding ?? 'utf8')
}

export function throwIfAborted({ signal }: Options): void {
  if (signal?.aborted === true) throw abortError(signal.reason)
}
