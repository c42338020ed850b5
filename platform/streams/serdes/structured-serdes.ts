import { types } from 'node:util'
import type * as Msgpackr from 'msgpackr'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { rawJson } from '../../../src/base/exact-json.ts'
import { lazyPackage } from '../../../src/base/lazy-package.ts'
import { checkOptionNames } from '../../../src/base/option-checks.ts'
import {
  parseRecordJson,
  printRecordJson,
  UnsupportedValueError,
} from '../../../src/base/record-json.ts'
import { warnOfLoss } from '../../../src/real/loss-warning.ts'
import type { Serde } from '../api/serde.ts'
import { checkPacked, fromUnpacked, MSGPACK, toPackable } from './msgpack-values.ts'
import {
  decodeText,
  describeValue,
  isClassInstance,
  lossyBytes,
  wrongBytes,
  wrongType,
} from './value-checks.ts'

const msgpackr = lazyPackage<typeof Msgpackr>('msgpackr')

type Parser<T> = (value: unknown) => T

const JSON_SERDE = 'Serdes.json()'
const INTERNAL_TOPIC = /-(?:changelog|repartition)$/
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

export function jsonSerde<T>(options: StructuredSerdeOptions<T>): Serde<T> {
  return sharedSerde(jsonSerdes, parserOf(JSON_SERDE, options), createJsonSerde)
}

export function msgpackSerde<T>(options: StructuredSerdeOptions<T>): Serde<T> {
  return sharedSerde(msgpackSerdes, parserOf(MSGPACK, options), createMsgpackSerde)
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

function explain(error: unknown, serde: string, expected: string): unknown {
  if (!(error instanceof UnsupportedValueError)) return error
  if (error.path === '') return wrongType(serde, expected, error.value)
  return new TypeError(
    `${serde} expects ${expected}, but found ${describeValue(error.value)} at "${error.path}"; ` +
      'replace it with an array, a plain object, a string or null',
  )
}

/** A large double gets an exponent, because plain digits would be read back as a `bigint`. */
function markLargeDouble(item: unknown): unknown {
  const isLarge = typeof item === 'number' && Math.abs(item) > Number.MAX_SAFE_INTEGER
  return isLarge ? rawJson(item.toExponential()) : item
}

/** Whether the topology reads this topic itself, and has no `parse` option to restore types. */
function isReadBack(topic: string, parse: Parser<unknown>): boolean {
  return parse === UNCHECKED && INTERNAL_TOPIC.test(topic)
}

/** Warns of a part that is read back as another type: a small bigint, or an instance of a class. */
function warnOfChangedType(serde: string, part: unknown, topic: string): void {
  const isSmallBigint = typeof part === 'bigint' && Number.isSafeInteger(Number(part))
  if (!isSmallBigint && !isClassInstance(part)) return
  const [written, read] = isSmallBigint
    ? ['a bigint', 'a number']
    : [describeValue(part), 'plain data']
  warnOfLoss(
    `${serde} wrote ${written} to ${topic}, and will read it back as ${read}; restore it with the "parse" option`,
  )
}

function parseValue<T>(serde: string, parse: Parser<T>, value: unknown): T {
  const parsed = parse(value)
  if (value === null && parsed === null) {
    warnOfLoss(
      `${serde} read an encoded null, which is processed and written as a null key or a tombstone`,
    )
  }
  return parsed
}

function createJsonSerde<T>(parse: Parser<T>): Serde<T> {
  return {
    serialize(value, topic) {
      try {
        const text = printRecordJson(value, (item, original) => {
          if (isReadBack(topic, parse)) warnOfChangedType(JSON_SERDE, original, topic)
          return markLargeDouble(item)
        })
        if (text === 'null') throw new UnsupportedValueError(value, [])
        return Buffer.from(text)
      } catch (error) {
        throw explain(error, JSON_SERDE, 'a value that JSON can represent')
      }
    },
    deserialize(bytes) {
      const text = decodeText(JSON_SERDE, bytes)
      let value: unknown
      try {
        value = parseRecordJson(text)
      } catch (error) {
        if (error instanceof RangeError) throw lossyBytes(JSON_SERDE, error.message)
        throw wrongBytes(JSON_SERDE, 'JSON', `invalid text (${messageOf(error)})`)
      }
      return parseValue(JSON_SERDE, parse, value)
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
    mapsAsObjects: false,
  })
  return {
    serialize(value, topic) {
      const onPart = (part: unknown, path: readonly string[]): void => {
        if (!types.isSet(part) && !types.isMap(part)) {
          if (isReadBack(topic, parse)) warnOfChangedType(MSGPACK, part, topic)
        } else if (path.length === 0 || isReadBack(topic, parse)) {
          throw new UnsupportedValueError(part, path)
        } else if (parse === UNCHECKED) {
          warnOfLoss(
            `${MSGPACK} wrote ${describeValue(part)} to ${topic}, which readers get as plain data`,
          )
        }
      }
      try {
        return packr.pack(toPackable(value, onPart))
      } catch (error) {
        throw explain(error, MSGPACK, 'plain data')
      }
    },
    deserialize(bytes) {
      let value: unknown
      try {
        value = fromUnpacked(packr.unpack(bytes))
      } catch (error) {
        throw wrongBytes(MSGPACK, 'MessagePack', `invalid data (${messageOf(error)})`)
      }
      checkPacked(bytes, msgpackr().isNativeAccelerationEnabled)
      return parseValue(MSGPACK, parse, value)
    },
  }
}
