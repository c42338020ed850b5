import { types } from 'node:util'
import type * as Msgpackr from 'msgpackr'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { lazyPackage } from '../../src/base/lazy-package.ts'
import { checkOptionNames } from '../../src/base/option-checks.ts'
import type { Serde } from '../api/serde.ts'
import { describeValue, wrongBytes, wrongType } from './value-checks.ts'

const msgpackr = lazyPackage<typeof Msgpackr>('msgpackr')

type Parser<T> = (value: unknown) => T

const UNCHECKED: Parser<unknown> = (value) => value
const jsonSerdes = new WeakMap<Parser<unknown>, Serde<unknown>>()
const msgpackSerdes = new WeakMap<Parser<unknown>, Serde<unknown>>()

export interface StructuredSerdeOptions<T> {
  /**
   * Validates or converts each deserialized value, and determines `T`. It may throw, which is a
   * deserialization error. Default: values are not checked.
   */
  readonly parse?: (value: unknown) => T
}

function parserOf<T>(serde: string, options: StructuredSerdeOptions<T>): Parser<T> {
  if (typeof options !== 'object' || options === null) {
    throw new ConfigError(`${serde} takes an options object, not ${describeValue(options)}`)
  }
  checkOptionNames(`for ${serde}`, options, ['parse'])
  const { parse = UNCHECKED as Parser<T> } = options
  if (typeof parse === 'function') return parse
  throw new ConfigError(`Option "parse" must be a function, not ${describeValue(parse)}`)
}

/** Whether `value` would be read back as something else, such as `{}` or null. */
function isLossy(value: unknown): boolean {
  if (typeof value === 'object') return types.isMap(value) || types.isSet(value)
  return typeof value === 'function' || typeof value === 'symbol'
}

export function jsonSerde<T>(options: StructuredSerdeOptions<T>): Serde<T> {
  return sharedSerde(jsonSerdes, parserOf('Serdes.json()', options), createJsonSerde)
}

export function msgpackSerde<T>(options: StructuredSerdeOptions<T>): Serde<T> {
  return sharedSerde(msgpackSerdes, parserOf('Serdes.msgpack()', options), createMsgpackSerde)
}

/** Equal options give the same serde, because the DSL compares serdes by identity. */
function sharedSerde<T>(
  serdes: WeakMap<Parser<unknown>, Serde<unknown>>,
  parse: Parser<T>,
  create: (parse: Parser<T>) => Serde<T>,
): Serde<T> {
  if (!serdes.has(parse)) serdes.set(parse, create(parse))
  return serdes.get(parse) as Serde<T>
}

function createJsonSerde<T>(parse: Parser<T>): Serde<T> {
  return {
    serialize(value) {
      const text: string | undefined = isLossy(value) ? undefined : JSON.stringify(value)
      if (text === undefined || text === 'null') {
        throw wrongType('Serdes.json()', 'a value that JSON can represent', value)
      }
      return Buffer.from(text)
    },
    deserialize(bytes) {
      let value: unknown
      try {
        value = JSON.parse(bytes.toString())
      } catch (error) {
        throw wrongBytes('Serdes.json()', 'JSON', `invalid text (${messageOf(error)})`)
      }
      return parse(value)
    },
  }
}

function createMsgpackSerde<T>(parse: Parser<T>): Serde<T> {
  // Without msgpackr's record extension, any MessagePack library can read the data.
  const packr = new (msgpackr().Packr)({
    useRecords: false,
    variableMapSize: true,
    encodeUndefinedAsNil: true,
    copyBuffers: true,
    int64AsType: 'auto' as 'number',
  })
  return {
    serialize(value) {
      if (isLossy(value)) throw wrongType('Serdes.msgpack()', 'plain data', value)
      return packr.pack(value)
    },
    deserialize(bytes) {
      let value: unknown
      try {
        value = packr.unpack(bytes)
      } catch (error) {
        throw wrongBytes('Serdes.msgpack()', 'MessagePack', `invalid data (${messageOf(error)})`)
      }
      return parse(value)
    },
  }
}
