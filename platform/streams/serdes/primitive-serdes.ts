// The serdes of org.apache.kafka.common.serialization, with the same bytes. Numbers are big-endian.
import { acceptLoss, canEncode, exceedsFloat, ROUNDED_NUMBER } from '../../../src/base/data-loss.ts'
import { isInt64, readInt64, writeInt64 } from '../../../src/base/int64.ts'
import type { Serde } from '../api/serde.ts'
import { decodeShortAscii, encodeShortAscii } from '../state/byte-strings.ts'
import {
  decodeText,
  describeValue,
  unpairedSurrogate,
  wrongBytes,
  wrongType,
} from './value-checks.ts'

const STRING = 'Serdes.string(), the default serde,'
const UUID_PATTERN = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i

function checkLength(serde: string, bytes: Buffer, length: number): void {
  if (bytes.length === length) return
  throw wrongBytes(serde, length === 1 ? '1 byte' : `${length} bytes`, String(bytes.length))
}

function checkInteger(serde: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return
  throw wrongType(serde, `an integer from ${min} to ${max}`, value)
}

function integerSerde(name: string, length: number): Serde<number> {
  const limit = 2 ** (8 * length - 1)
  return {
    serialize(value) {
      checkInteger(name, value, -limit, limit - 1)
      const bytes = Buffer.allocUnsafe(length)
      bytes.writeIntBE(value, 0, length)
      return bytes
    },
    deserialize(bytes) {
      checkLength(name, bytes, length)
      return bytes.readIntBE(0, length)
    },
  }
}

function floatingPointSerde(name: string, length: 4 | 8): Serde<number> {
  return {
    serialize(value) {
      if (typeof value !== 'number') throw wrongType(name, 'a number', value)
      if (length === 4 && exceedsFloat(value) && !acceptLoss(ROUNDED_NUMBER)) {
        throw wrongType(name, 'a number in the range of a 32-bit float', value)
      }
      const bytes = Buffer.allocUnsafe(length)
      if (length === 4) bytes.writeFloatBE(value)
      else bytes.writeDoubleBE(value)
      return bytes
    },
    deserialize(bytes) {
      checkLength(name, bytes, length)
      return length === 4 ? bytes.readFloatBE() : bytes.readDoubleBE()
    },
  }
}

export const STRING_SERDE: Serde<string> = {
  serialize(value) {
    if (typeof value !== 'string') throw wrongType(STRING, 'a string', value)
    const ascii = encodeShortAscii(value)
    if (ascii !== null) return ascii
    if (!canEncode(value)) throw unpairedSurrogate(STRING)
    return Buffer.from(value)
  },
  deserialize: (bytes) => decodeShortAscii(bytes, 0, bytes.length) ?? decodeText(STRING, bytes),
}

export const LONG_SERDE: Serde<number> = {
  serialize(value) {
    checkInteger('Serdes.long()', value, Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER)
    const bytes = Buffer.allocUnsafe(8)
    writeInt64(bytes, 0, value)
    return bytes
  },
  deserialize(bytes) {
    checkLength('Serdes.long()', bytes, 8)
    const value = readInt64(bytes, 0)
    if (Number.isSafeInteger(value)) return value
    throw new RangeError(
      `Serdes.long() expects a safe integer, but found ${bytes.readBigInt64BE()}; ` +
        'use Serdes.bigint() for values of 2^53 or more',
    )
  },
}

export const BIGINT_SERDE: Serde<bigint> = {
  serialize(value) {
    if (typeof value !== 'bigint' || !isInt64(value)) {
      throw wrongType('Serdes.bigint()', 'a signed 64-bit bigint', value)
    }
    const bytes = Buffer.allocUnsafe(8)
    bytes.writeBigInt64BE(value)
    return bytes
  },
  deserialize(bytes) {
    checkLength('Serdes.bigint()', bytes, 8)
    return bytes.readBigInt64BE()
  },
}

export const INTEGER_SERDE: Serde<number> = integerSerde('Serdes.integer()', 4)
export const SHORT_SERDE: Serde<number> = integerSerde('Serdes.short()', 2)
export const DOUBLE_SERDE: Serde<number> = floatingPointSerde('Serdes.double()', 8)
export const FLOAT_SERDE: Serde<number> = floatingPointSerde('Serdes.float()', 4)

export const BOOLEAN_SERDE: Serde<boolean> = {
  serialize(value) {
    if (typeof value !== 'boolean') throw wrongType('Serdes.boolean()', 'a boolean', value)
    return Buffer.of(value ? 1 : 0)
  },
  deserialize(bytes) {
    checkLength('Serdes.boolean()', bytes, 1)
    const byte = bytes.readUInt8()
    if (byte > 1) throw wrongBytes('Serdes.boolean()', 'the byte 0 or 1', String(byte))
    return byte === 1
  },
}

export const UUID_SERDE: Serde<string> = {
  serialize(value) {
    if (typeof value !== 'string' || !UUID_PATTERN.test(value)) {
      throw wrongType('Serdes.uuid()', 'a UUID string of 36 characters', value)
    }
    return Buffer.from(value.toLowerCase())
  },
  deserialize(bytes) {
    const text = bytes.toString()
    if (UUID_PATTERN.test(text)) return text.toLowerCase()
    throw wrongBytes('Serdes.uuid()', 'a UUID string of 36 characters', describeValue(text))
  },
}

export const BYTES_SERDE: Serde<Buffer> = {
  serialize(value) {
    if (!ArrayBuffer.isView(value)) throw wrongType('Serdes.bytes()', 'a Buffer', value)
    // The record may be sent later, when the caller has already reused its buffer.
    return Buffer.copyBytesFrom(new Uint8Array(value.buffer, value.byteOffset, value.byteLength))
  },
  deserialize: (bytes) => bytes,
}

export const VOID_SERDE: Serde<null> = {
  serialize(value) {
    throw wrongType('Serdes.void()', 'null', value)
  },
  deserialize(bytes) {
    throw wrongBytes('Serdes.void()', 'null', `${bytes.length} bytes`)
  },
}
