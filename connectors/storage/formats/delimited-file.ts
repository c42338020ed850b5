import { isUtf8 } from 'node:buffer'
import { constants, crc32, deflateRawSync } from 'node:zlib'
import { DataError, javaClassOf, type Value } from '../../../connect/api/index.ts'
import type { EmitChunk, FileFormat, FileWriter } from './file-format.ts'
import type { FormatOptions } from './format-settings.ts'
import { PendingBytes } from './pending-bytes.ts'

const CHUNK_BYTES = 128 * 1024
/** Deflate, without a file name, timestamp or operating system (RFC 1952). */
const GZIP_HEADER = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]

export type DelimitedFormat = FileFormat<Buffer | string>

export function createBytesFormat(options: FormatOptions): DelimitedFormat {
  const { bytesExtension, bytesSeparator, gzipLevel } = options
  return createDelimitedFormat(bytesExtension, bytesSeparator, gzipLevel, (_schema, value) => {
    if (Buffer.isBuffer(value)) return value
    throw wrongType('ByteArrayFormat', 'bytes', value, 'ByteArrayConverter')
  })
}

export function createStringFormat(): DelimitedFormat {
  return createDelimitedFormat('.txt', '\n', null, (_schema, value) => {
    if (typeof value === 'string') return value
    throw wrongType('StringFormat', 'a string', value, 'StringConverter')
  })
}

/** A format that writes `separator` after each record. */
export function createDelimitedFormat(
  extension: string,
  separator: string,
  gzipLevel: number | null,
  encode: DelimitedFormat['encode'],
): DelimitedFormat {
  const separatorBytes = Buffer.from(separator)
  return {
    extension: gzipLevel === null ? extension : `${extension}.gz`,
    encode,
    describe: (record) =>
      typeof record === 'string' || isUtf8(record)
        ? { name: 'content', text: record.toString() }
        : { name: 'content in Base64', text: record.toString('base64') },
    createWriter: (emit) => createWriter(separatorBytes, gzipLevel, emit),
  }
}

function createWriter(
  separator: Buffer,
  gzipLevel: number | null,
  emit: EmitChunk,
): FileWriter<Buffer | string> {
  let pending = new PendingBytes()
  const gzip = gzipLevel === null ? null : new GzipEncoder(gzipLevel)
  const flush = (isLast: boolean): void => {
    const bytes = gzip?.compress(pending.take(), isLast) ?? pending.take()
    if (bytes.length > 0) emit(bytes)
  }
  return {
    write(record) {
      pending.append(record)
      pending.append(separator)
      if (pending.length >= CHUNK_BYTES) flush(false)
    },
    finish() {
      flush(true)
      // The writer stays reachable until its file is uploaded, so its buffer is released here.
      pending = new PendingBytes()
    },
  }
}

/**
 * Node's gzip stream is asynchronous and must be closed. Deflate blocks that end with a sync flush
 * can be concatenated instead, which gives one gzip member. Some readers ignore further members.
 */
class GzipEncoder {
  readonly #level: number
  #header = Buffer.from(GZIP_HEADER)
  #checksum = 0
  #size = 0

  constructor(level: number) {
    this.#level = level
  }

  compress(bytes: Buffer, isLast: boolean): Buffer {
    const finishFlush = isLast ? constants.Z_FINISH : constants.Z_SYNC_FLUSH
    const parts = [this.#header, deflateRawSync(bytes, { level: this.#level, finishFlush })]
    this.#header = Buffer.alloc(0)
    // zlib resets the checksum if an empty buffer has no memory.
    if (bytes.length > 0) this.#checksum = crc32(bytes, this.#checksum)
    this.#size = (this.#size + bytes.length) % 2 ** 32
    if (!isLast) return Buffer.concat(parts)
    const trailer = Buffer.alloc(8)
    trailer.writeUInt32LE(this.#checksum)
    trailer.writeUInt32LE(this.#size, 4)
    return Buffer.concat([...parts, trailer])
  }
}

function wrongType(format: string, expected: string, value: Value, converter: string): DataError {
  const advice = value === null ? '' : `. Use ${converter}.`
  return new DataError(`${format} needs ${expected}, found ${javaClassOf(value, null)}${advice}`)
}
