import { ConfigError } from '../../src/base/errors.ts'
import { ToolError } from '../tool-errors.ts'

/** Converts the text of a key or value to bytes. Throws on bad input. */
export type Serializer = (text: string) => Buffer

const PACKAGE = 'org.apache.kafka.common.serialization.'

/** The classes that work as `key.serializer` in Confluent's readers. */
const SERIALIZERS: ReadonlyMap<string, Serializer> = new Map([
  [`${PACKAGE}StringSerializer`, (text) => Buffer.from(text)],
  [`${PACKAGE}ShortSerializer`, integerSerializer(16)],
  [`${PACKAGE}IntegerSerializer`, integerSerializer(32)],
  [`${PACKAGE}LongSerializer`, integerSerializer(64)],
])

/** Throws `ConfigError` for an unsupported class. */
export function keySerializerOf(className: string): Serializer {
  const found = SERIALIZERS.get(className.trim())
  if (found !== undefined) return found
  throw new ConfigError(
    `key.serializer must be StringSerializer, ShortSerializer, IntegerSerializer or LongSerializer in ${PACKAGE.slice(0, -1)}, but is ${className}`,
  )
}

function integerSerializer(bits: number): Serializer {
  return (text) => {
    const value = /^[+-]?\d{1,30}$/.test(text) ? BigInt(text) : null
    if (value === null || BigInt.asIntN(bits, value) !== value) {
      throw new ToolError(`Expected a signed ${bits}-bit integer`)
    }
    const bytes = Buffer.alloc(8)
    bytes.writeBigInt64BE(value)
    return bytes.subarray(8 - bits / 8)
  }
}
