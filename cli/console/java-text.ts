import { decodeLeniently } from '../../src/base/data-loss.ts'
import { javaDouble, javaFloat } from '../../src/base/java-double.ts'

/** Deserializes bytes and formats the value as Java's `toString` would. Throws on bad input. */
export type Deserializer = (bytes: Buffer) => string

const PACKAGE = 'org.apache.kafka.common.serialization.'

/** Returns null for an unsupported class. */
export function deserializerOf(className: string): Deserializer | null {
  if (!className.startsWith(PACKAGE)) return null
  return DESERIALIZERS.get(className.slice(PACKAGE.length)) ?? null
}

const DESERIALIZERS: ReadonlyMap<string, Deserializer> = new Map([
  ['StringDeserializer', decodeLeniently],
  ['ShortDeserializer', sized('ShortDeserializer', 2, (bytes) => String(bytes.readInt16BE()))],
  ['IntegerDeserializer', sized('IntegerDeserializer', 4, (bytes) => String(bytes.readInt32BE()))],
  ['LongDeserializer', sized('LongDeserializer', 8, (bytes) => String(bytes.readBigInt64BE()))],
  ['FloatDeserializer', sized('Deserializer', 4, (bytes) => javaFloat(bytes.readFloatBE()))],
  ['DoubleDeserializer', sized('Deserializer', 8, (bytes) => javaDouble(bytes.readDoubleBE()))],
  ['BooleanDeserializer', sized('BooleanDeserializer', 1, booleanText)],
  ['UUIDDeserializer', decodeLeniently],
  ['BytesDeserializer', bytesText],
])

function sized(name: string, size: number, read: Deserializer): Deserializer {
  return (bytes) => {
    if (bytes.length === size) return read(bytes)
    throw new RangeError(`Size of data received by ${name} is not ${size}`)
  }
}

function booleanText(bytes: Buffer): string {
  const [byte] = bytes
  if (byte === 0 || byte === 1) return String(byte === 1)
  throw new RangeError(`Unexpected byte received by BooleanDeserializer: ${byte}`)
}

/** Keeps printable ASCII and escapes other bytes as `\x0A`. */
function bytesText(bytes: Buffer): string {
  return [...bytes]
    .map((byte) => {
      const isPlain = byte >= 0x20 && byte <= 0x7e && byte !== 0x5c
      return isPlain ? String.fromCharCode(byte) : `\\x${hexOf(byte)}`
    })
    .join('')
}

function hexOf(byte: number): string {
  return byte.toString(16).toUpperCase().padStart(2, '0')
}
