import { createHash } from 'node:crypto'
import {
  BOOLEAN_SCHEMA,
  DataError,
  Decimal,
  decimalSchema,
  fieldValuesOf,
  FLOAT32_SCHEMA,
  FLOAT64_SCHEMA,
  followsJava,
  Instant,
  INT16_SCHEMA,
  INT32_SCHEMA,
  INT64_SCHEMA,
  isStruct,
  optionalSchema,
  rejectDifference,
  Schema,
  STRING_SCHEMA,
  structSchema,
  type PluginContext,
  type Value,
} from '../../../connect/api/index.ts'
import { isInt64 } from '../../../src/base/int64.ts'
import { namesInHashOrder } from '../../../src/base/java-hash-map.ts'
import { plainInteger } from '../../../src/base/numbers.ts'
import { structOf } from '../common/envelope.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import {
  binaryType,
  decimalType,
  parsedWith,
  roundHalfUp,
  semanticSchema,
  stringType,
  type ColumnType,
} from '../common/semantic-types.ts'
import {
  dateType,
  isoTime,
  timestampType,
  timeType,
  zonedTimestampType,
  type DateTime,
} from '../common/temporal-types.ts'
import { GEOMETRIC_TYPES } from './geometric-types.ts'
import type { PostgresValues } from './postgres-settings.ts'
import {
  outerLength,
  parseArray,
  parseBits,
  parseDateTime,
  parseHstore,
  parseInterval,
  parseTime,
  parseZonedTime,
} from './text-formats.ts'

/** A column's type, with domains replaced by their base types. */
export interface PostgresType {
  readonly name: string
  /** `atttypmod`, or -1. */
  readonly modifier: number
  readonly labels: readonly string[] | null
  readonly element: PostgresType | null
  /** Separates values of this type in an array. */
  readonly delimiter: string
  readonly isDomain?: boolean
  /** Debezium reads the scale of a numeric without its sign, so -2 becomes 2046. */
  readonly hasUnsignedScale?: boolean
}

type TextType = ColumnType<string>

const UNLIMITED = 2_147_483_647
const UNLIMITED_DIGITS = 131_089
/** The size of a varlena header, which PostgreSQL adds to some type modifiers. */
const HEADER = 4
/** A month of 365.25 / 12 days. */
const MONTH_SECONDS = 2_629_800
/** The JDBC driver's values for infinite timestamps. */
const INFINITIES: Readonly<Record<string, DateTime>> = {
  infinity: { days: 106_751_991_166, micros: 82_800_000_000 },
  '-infinity': { days: -106_751_991_168, micros: 82_800_000_000 },
}
/** Debezium's values for infinite dates, in days since 1970-01-01. */
const INFINITE_DATES: Readonly<Record<string, number>> = {
  infinity: 2_146_033_979,
  '-infinity': -2_147_472_691,
}
const SPECIAL_DECIMALS: Readonly<Record<string, string>> = {
  NaN: 'NAN',
  Infinity: 'POSITIVE_INFINITY',
  '-Infinity': 'NEGATIVE_INFINITY',
}
const PLAIN_STRINGS =
  `text varchar bpchar char name citext isbn inet cidr macaddr macaddr8 int4range
  int8range numrange tsrange tstzrange daterange`.split(/\s+/)
/** Debezium omits arrays of these types. */
const NO_ARRAYS = new Set(['money', 'name', 'interval', 'varbit', 'bit', 'xml', 'point'])
/** In a multidimensional array of these, Debezium writes null for each inner array. */
const NULLED_ITEMS = /^(?:int[248]|oid|float[48]|numeric|bool|bytea)$/
/** A multidimensional array of these cannot be converted by Debezium either. */
const TEMPORAL_ITEMS = /^(?:date|time|timetz|timestamp|timestamptz)$/
/** The sizes that the JDBC driver reports for types without a modifier. */
const FIXED_SIZES: Readonly<Record<string, readonly [length: number, scale: number]>> = {
  int2: [5, 0],
  int4: [10, 0],
  oid: [10, 0],
  int8: [19, 0],
  float4: [8, 8],
  float8: [17, 17],
  bool: [1, 0],
  char: [1, 0],
  date: [13, 0],
}
/** The sizes that the JDBC driver reports for temporal types, without their fractional digits. */
const TIME_LENGTHS: Readonly<Record<string, number>> = {
  time: 8,
  timetz: 14,
  timestamp: 22,
  timestamptz: 28,
}

const BOOLEAN: TextType = {
  schema: BOOLEAN_SCHEMA,
  convert: (text) => text === 't' || text === '1',
  zero: false,
}
const INT64: TextType = {
  schema: INT64_SCHEMA,
  convert: (text) => (text.length < 16 ? Number(text) : plainInteger(BigInt(text))),
  zero: 0,
}
const SPARSE_VECTOR = structSchema(
  {
    dimensions: INT16_SCHEMA,
    vector: new Schema('MAP', { keySchema: INT16_SCHEMA, valueSchema: FLOAT64_SCHEMA }),
  },
  { name: 'io.debezium.data.SparseDoubleVector', version: 1, doc: 'Sparse double vector' },
)
const FIXED_TYPES: ReadonlyMap<string, TextType> = new Map([
  ...GEOMETRIC_TYPES,
  ...PLAIN_STRINGS.map((name) => [name, stringType()] as const),
  ['bool', BOOLEAN],
  ['int2', { schema: INT16_SCHEMA, convert: Number, zero: 0 }],
  ['int4', { schema: INT32_SCHEMA, convert: Number, zero: 0 }],
  ['int8', INT64],
  ['oid', INT64],
  ['float4', { schema: FLOAT32_SCHEMA, convert: (text) => Math.fround(Number(text)), zero: 0 }],
  ['float8', { schema: FLOAT64_SCHEMA, convert: Number, zero: 0 }],
  ['json', stringType(semanticSchema('STRING', 'data.Json'))],
  ['jsonb', stringType(semanticSchema('STRING', 'data.Json'))],
  ['xml', stringType(semanticSchema('STRING', 'data.Xml'))],
  ['uuid', stringType(semanticSchema('STRING', 'data.Uuid'))],
  ['ltree', stringType(semanticSchema('STRING', 'data.Ltree'))],
  ['tsvector', stringType(semanticSchema('STRING', 'data.Tsvector'))],
  [
    'timetz',
    { schema: semanticSchema('STRING', 'time.ZonedTime'), convert: zonedTime, zero: '00:00:00Z' },
  ],
  ['vector', vectorType('DoubleVector', FLOAT64_SCHEMA, Number)],
  ['halfvec', vectorType('FloatVector', FLOAT32_SCHEMA, (text) => Math.fround(Number(text)))],
  ['sparsevec', { schema: SPARSE_VECTOR, convert: sparseVector, zero: sparseVector('{}/0') }],
])

/** The `atttypmod` of `numeric(precision, scale)`. */
export function numericModifier(precision: number, scale: number): number {
  return ((precision << 16) | (scale & 0x7ff)) + HEADER
}

/** Returns the length and the scale of a column, as the JDBC driver reports them to Debezium. */
export function sizeOf(type: PostgresType): readonly [number, number] {
  const { name, modifier, element } = type
  if (element !== null) return sizeOf(element)
  if (Object.hasOwn(FIXED_SIZES, name)) return FIXED_SIZES[name] ?? [0, 0]
  if (Object.hasOwn(TIME_LENGTHS, name)) {
    const digits = modifier < 0 ? 6 : modifier
    return [(TIME_LENGTHS[name] ?? 0) + (digits === 0 ? 0 : digits + 1), digits]
  }
  if (name === 'interval')
    return [49, modifier < 0 || (modifier & 0xffff) > 6 ? 6 : modifier & 0xffff]
  if (modifier < 0) return [name === 'numeric' ? UNLIMITED_DIGITS : UNLIMITED, 0]
  if (name === 'numeric') {
    // The scale is a signed 11-bit number.
    const bits = (modifier - HEADER) << 21
    return [(modifier - HEADER) >> 16, type.hasUnsignedScale === true ? bits >>> 21 : bits >> 21]
  }
  return [name === 'varchar' || name === 'bpchar' ? modifier - HEADER : modifier, 0]
}

/** Maps PostgreSQL's types to Debezium's schemas and values. */
export class ColumnTypes {
  readonly #values: PostgresValues
  readonly #context: PluginContext
  readonly #moneyScale: number
  readonly #placeholder: Buffer
  readonly #binary: ColumnType<Buffer>
  readonly #unknown: TextType | null

  /** `moneyScale` is the number of fractional digits in the server's `lc_monetary`. */
  constructor(values: PostgresValues, moneyScale: number, context: PluginContext) {
    const placeholder = values['unavailable.value.placeholder']
    this.#values = values
    this.#context = context
    this.#moneyScale = moneyScale
    this.#placeholder = placeholder.startsWith('hex:')
      ? Buffer.from(placeholder.slice(4), 'hex')
      : Buffer.from(placeholder)
    this.#binary = binaryType(values['binary.handling.mode'])
    this.#unknown = values['include.unknown.datatypes']
      ? parsedWith(this.#binary, (text: string) => Buffer.from(text))
      : null
  }

  /** Returns null for a type whose columns are omitted. `column` names the column in messages. */
  of(type: PostgresType, column: string): TextType | null {
    const mapped = type.element === null ? this.#scalar(type) : this.#array(type.element, column)
    if (mapped === null) return null
    return { placeholder: this.#placeholderFor(mapped.schema), ...mapped }
  }

  #scalar(type: PostgresType): TextType | null {
    const { name, labels } = type
    if (labels !== null) {
      return stringType(semanticSchema('STRING', 'data.Enum', { allowed: labels.join(',') }))
    }
    const mode = this.#values['time.precision.mode']
    const [length, scale] = sizeOf(type)
    switch (name) {
      case 'numeric':
        return numericType(
          this.#values['decimal.handling.mode'],
          length,
          type.modifier < 0 ? null : scale,
        )
      case 'money':
        return this.#money()
      case 'bytea':
        return parsedWith(this.#binary, (text) => Buffer.from(text.slice(2), 'hex'))
      case 'bit':
      case 'varbit': {
        const schema = semanticSchema('BYTES', 'data.Bits', { length: String(length) })
        return length === 1 ? BOOLEAN : { schema, convert: parseBits, zero: Buffer.alloc(0) }
      }
      case 'date':
        return localDateType(mode)
      case 'time':
        return parsedWith(timeType(mode, scale), parseTime)
      case 'timestamp':
        return localTimestampType(mode, scale)
      case 'timestamptz': {
        const zoned = zonedTimestampType(scale)
        const convert = (text: string): Value =>
          text.endsWith('y') ? text : zoned.convert(parseDateTime(text))
        return { ...zoned, convert, zero: '1970-01-01T00:00:00Z' }
      }
      case 'interval':
        return intervalType(this.#values['interval.handling.mode'])
      case 'hstore':
        return this.#hstore()
      default:
        return FIXED_TYPES.get(name) ?? this.#unknown
    }
  }

  #array(element: PostgresType, column: string): TextType | null {
    const item = this.#item(element, column)
    if (item === null) return null
    const message = `The items of ${column}, an array of an unknown type, are optional. In ${DEBEZIUM} they are required, so an array with NULL cannot be converted.`
    // Debezium also makes the elements of an enum array required.
    const optional =
      item === this.#unknown ? !followsJava(this.#context, message) : element.labels === null
    const valueSchema = item.schema.with({ optional })
    const convertItem = (text: string | null): Value => {
      if (text === null && !optional)
        throw new DataError('An array of this type cannot contain NULL')
      const value = text === null ? null : item.convert(text)
      // A struct must have exactly the element schema, which is optional.
      return isStruct(value)
        ? structOf(
            valueSchema,
            fieldValuesOf(value).map((each) => each ?? null),
          )
        : value
    }
    return {
      schema: new Schema('ARRAY', { valueSchema }),
      convert: (text) =>
        this.#nullsForInnerArrays(text, element, column) ??
        parseArray(text, element.delimiter).map(convertItem),
      zero: [],
    }
  }

  #item(element: PostgresType, column: string): TextType | null {
    const item = NO_ARRAYS.has(element.name) ? null : this.#scalar(element)
    if (element.isDomain !== true || item === this.#unknown) return item
    const message = `Column ${column} is an array of a domain, and is mapped like an array of the base type. ${DEBEZIUM} treats it as an unknown type, which it omits by default.`
    return followsJava(this.#context, message) ? this.#unknown : item
  }

  /** Returns null unless the array has several dimensions and Debezium's result applies. */
  #nullsForInnerArrays(text: string, { name }: PostgresType, column: string): null[] | null {
    if (text[text.indexOf('{') + 1] !== '{' || TEMPORAL_ITEMS.test(name)) return null
    const subject = `A multidimensional array in ${column} cannot be converted. For each inner array, ${DEBEZIUM} writes`
    if (!NULLED_ITEMS.test(name)) {
      rejectDifference(this.#context, `${subject} the address of a Java object.`)
    } else if (followsJava(this.#context, `${subject} null.`)) {
      return Array.from({ length: outerLength(text) }, () => null)
    }
    return null
  }

  #money(): TextType {
    const { 'decimal.handling.mode': mode, 'money.fraction.digits': scale } = this.#values
    // The symbols and separators depend on the locale, so only the digits and the sign are read.
    const parse = (text: string): Decimal =>
      new Decimal(
        BigInt(text.replaceAll(/\D/g, '')) * (/[-(]/.test(text) ? -1n : 1n),
        this.#moneyScale,
      )
    if (mode !== 'precise') {
      return parsedWith(decimalType(mode, 0, this.#moneyScale), (text) => parse(text).toString())
    }
    const convert = (text: string): Decimal => roundHalfUp(parse(text), scale)
    return { schema: decimalSchema(scale), convert, zero: new Decimal(0n, scale) }
  }

  #hstore(): TextType {
    const text = this.#placeholder.toString()
    const placeholder = new Map([[text, text]])
    if (this.#values['hstore.handling.mode'] === 'map') {
      const schema = new Schema('MAP', {
        keySchema: STRING_SCHEMA,
        valueSchema: optionalSchema('STRING'),
      })
      const convert = (hstore: string): Value => this.#inHashOrder(parseHstore(hstore))
      return { schema, convert, zero: new Map(), placeholder }
    }
    const toJson = (map: Map<string, string | null>): string => {
      // As in any JavaScript object, integer keys come first.
      const members = this.#inHashOrder(new Map(Object.entries(Object.fromEntries(map))), map)
      return `{${[...members].map((member) => member.map((each) => JSON.stringify(each)).join(':')).join()}}`
    }
    return {
      schema: semanticSchema('STRING', 'data.Json'),
      convert: (hstore) => toJson(parseHstore(hstore)),
      zero: '{}',
      placeholder: toJson(placeholder),
    }
  }

  /** Returns `map`, unless strict mode sorts it. `stored` has the order of the server's text. */
  #inHashOrder<V>(map: Map<string, V>, stored = map): Map<string, V | null> {
    const keys = namesInHashOrder([...stored.keys()])
    if ([...map.keys()].every((key, index) => key === keys[index])) return map
    const message = `The keys of an hstore value are sorted by length. ${DEBEZIUM} orders them by a hash.`
    if (!followsJava(this.#context, message)) return map
    return new Map(keys.map((key) => [key, map.get(key) ?? null]))
  }

  #placeholderFor(schema: Schema): Value | undefined {
    if (schema.type === 'STRING') return this.#placeholder.toString()
    if (schema.type === 'BYTES' && schema.name === null) return this.#placeholder
    if (schema.type !== 'ARRAY') return undefined
    const { type, name } = schema.valueSchema
    if (name === 'io.debezium.data.Uuid') return [nameBasedUuid(this.#placeholder)]
    const isInteger = name === null && (type === 'INT32' || type === 'INT64')
    if (isInteger || name === 'io.debezium.time.Date') return [...Int8Array.from(this.#placeholder)]
    const item = this.#placeholderFor(schema.valueSchema)
    return item === undefined ? undefined : [item]
  }
}

function numericType(mode: string, precision: number, scale: number | null): TextType {
  const type = decimalType(mode, precision, scale)
  const trimsZeros = scale === null && mode === 'precise'
  const convert = (text: string): Value => {
    const special = text.endsWith('N') || text.endsWith('y') ? SPECIAL_DECIMALS[text] : undefined
    if (special === undefined || mode === 'double') {
      return type.convert(trimsZeros && text.includes('.') ? text.replace(/\.?0*$/, '') : text)
    }
    if (mode === 'string') return special
    throw new DataError(`${text} needs decimal.handling.mode=string or double`)
  }
  return { ...type, convert }
}

function localDateType(mode: string): TextType {
  const type = dateType(mode)
  const convert = (text: string): Value => {
    const days = text.endsWith('y') ? INFINITE_DATES[text] : undefined
    if (days === undefined) return type.convert(parseDateTime(text).days)
    return mode === 'connect' ? new Instant(BigInt(days) * 86_400_000n) : type.convert(days)
  }
  return { ...type, convert }
}

function localTimestampType(mode: string, digits: number): TextType {
  const type = timestampType(mode, digits)
  const convert = (text: string): Value => {
    const infinite = text.endsWith('y') ? INFINITIES[text] : undefined
    if (infinite === undefined) return type.convert(parseDateTime(text))
    if (!/Micro|Nano/.test(type.schema.name ?? '')) return type.convert(infinite)
    return infinite.days > 0 ? 2n ** 63n - 1n : -(2n ** 63n)
  }
  return { ...type, convert, hasNoZero: mode === 'nanoseconds' }
}

function zonedTime(text: string): string {
  return text === '24:00:00+00' ? '24:00:00Z' : `${isoTime(parseZonedTime(text))}Z`
}

function intervalType(mode: string): TextType {
  if (mode === 'string') {
    const convert = (text: string): string => {
      const { years, months, days, hours, minutes, micros } = parseInterval(text)
      return `P${years}Y${months}M${days}DT${hours}H${minutes}M${micros / 1_000_000}S`
    }
    return { schema: semanticSchema('STRING', 'time.Interval'), convert, zero: convert('') }
  }
  const convert = (text: string): Value => {
    const { years, months, days, hours, minutes, micros } = parseInterval(text)
    const seconds =
      (years * 12 + months) * MONTH_SECONDS + ((days * 24 + hours) * 60 + minutes) * 60
    const total = BigInt(seconds) * 1_000_000n + BigInt(micros)
    if (isInt64(total)) return plainInteger(total)
    throw new DataError('The interval is too long for interval.handling.mode=numeric')
  }
  return { schema: semanticSchema('INT64', 'time.MicroDuration'), convert, zero: 0 }
}

function vectorType(name: string, valueSchema: Schema, parse: (text: string) => number): TextType {
  return {
    schema: new Schema('ARRAY', { name: `io.debezium.data.${name}`, version: 1, valueSchema }),
    convert: (text) => text.slice(1, -1).split(',').map(parse),
    zero: [],
  }
}

/** Parses pgvector's `{index:value,...}/dimensions`. */
function sparseVector(text: string): Value {
  const dimensions = Number(text.slice(text.lastIndexOf('/') + 1))
  if (dimensions > 0x7fff) throw new DataError('A sparse vector may have 32767 dimensions')
  const entries = [...text.matchAll(/(\d+):([^,}]+)/g)].map(
    ([, index, value]) => [Number(index), Number(value)] as const,
  )
  return structOf(SPARSE_VECTOR, [dimensions, new Map(entries)])
}

/** A version 3 UUID without a namespace, like Java's `UUID.nameUUIDFromBytes`. */
function nameBasedUuid(name: Buffer): string {
  const bytes = createHash('md5').update(name).digest()
  bytes[6] = (bytes.readUInt8(6) & 0x0f) | 0x30
  bytes[8] = (bytes.readUInt8(8) & 0x3f) | 0x80
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}
