// Parameters have the types that the JDBC driver gives them, so that PostgreSQL accepts and rejects
// the same values as it does from Debezium.
import {
  DataError,
  Decimal,
  DECIMAL_NAME,
  isList,
  isMap,
  javaText,
  TIME_NAME,
  type Schema,
  type SchemaType,
  type Value,
} from '../../../connect/api/index.ts'
import { fromVariableDecimal } from '../../jdbc/complex-types.ts'
import type { Parameter, WrittenColumn } from '../../jdbc/dialect.ts'
import {
  bitText,
  decimalSql,
  fractionDigits,
  geometryOf,
  integerOf,
  numberText,
  quoteDefault,
  sized,
  sourceColumn,
  sourceLength,
  sourceTextKind,
  structField,
  UNLIMITED,
  vectorText,
  type SinkColumnType,
  type TypeMapping,
} from './column-type.ts'
import {
  COUNTED_TYPES,
  ZONED_TIME_NAME,
  ZONED_TIMESTAMP_NAME,
  type CountedType,
  type TemporalValues,
} from './temporal-values.ts'

const MAX_VARCHAR_LENGTH = 10_485_760
/** 1 January 4713 BC. The driver sends anything earlier as -infinity. */
const MIN_NANOS = -210_863_520_000n * 1_000_000_000n
const PRIMITIVES: Readonly<Partial<Record<SchemaType, string>>> = {
  INT8: 'smallint',
  INT16: 'smallint',
  INT32: 'integer',
  INT64: 'bigint',
  FLOAT32: 'real',
  FLOAT64: 'double precision',
  BOOLEAN: 'boolean',
  STRING: 'varchar',
  BYTES: 'bytea',
}
/** Logical types whose text is cast to the column's type. */
const CAST_NAMES = new Map<string | null, string>([
  ['io.debezium.data.Uuid', 'uuid'],
  ['io.debezium.data.Xml', 'xml'],
  ['io.debezium.data.Ltree', 'ltree'],
])
const CAST_SOURCE_TYPES = /^(?:MONEY|XML|CIDR|INET|MACADDR|CITEXT)$/
const RANGE_SOURCE_TYPES = /^(?:INT[48]|NUM|TS|TSTZ|DATE)RANGE$/
const VECTOR_NAMES = new Map<string | null, string>([
  ['io.debezium.data.FloatVector', 'halfvec'],
  ['io.debezium.data.DoubleVector', 'vector'],
])

const noLiteral = (): null => null

export class PostgresTypes implements TypeMapping {
  readonly #temporal: TemporalValues
  /** The schema of PostGIS, as it is written in SQL. */
  readonly #postgis: string
  readonly #hasUntypedStrings: boolean

  constructor(temporal: TemporalValues, postgis: string, hasUntypedStrings: boolean) {
    this.#temporal = temporal
    this.#postgis = postgis
    this.#hasUntypedStrings = hasUntypedStrings
  }

  typeOf(schema: Schema, isKey: boolean): SinkColumnType | null {
    return (
      this.#temporalType(schema) ??
      this.#logicalType(schema, isKey) ??
      sourceType(schema) ??
      this.#connectType(schema, isKey)
    )
  }

  /** The driver sends null without a type. */
  expressionOf(
    { sentAs, wrap }: SinkColumnType,
    column: string,
    isAlwaysNull: boolean,
  ): WrittenColumn['expression'] {
    const isString = sentAs === 'varchar'
    const outer =
      wrap ?? (isString && /^(?:uuid|jsonb?)$/.test(column) ? castTo(column) : undefined)
    if (sentAs === undefined || isAlwaysNull || (isString && this.#hasUntypedStrings)) return outer
    return (parameter) => outer?.(`${parameter}::${sentAs}`) ?? `${parameter}::${sentAs}`
  }

  #temporalType(schema: Schema): SinkColumnType | null {
    const counted = COUNTED_TYPES.get(schema.name)
    if (counted !== undefined) return this.#countedType(schema, counted)
    const temporal = this.#temporal
    const base = plainType(schema)
    if (schema.name === ZONED_TIME_NAME) {
      const bind = (value: Value): Parameter => {
        temporal.instantOf(value, 'TIME')
        return value as string
      }
      return { ...base, sql: () => `timetz(${fractionDigits(schema)})`, bind, sentAs: 'timetz' }
    }
    if (schema.name !== ZONED_TIMESTAMP_NAME) return null
    const bind = (value: Value): Parameter =>
      value === 'infinity' || value === '-infinity'
        ? value
        : temporal.text(temporal.instantOf(value, 'TIMESTAMP'), 'TIMESTAMP')
    const sql = (): string => `timestamptz(${fractionDigits(schema)})`
    return { ...base, sql, bind, sentAs: undefined, wrap: castTo('timestamptz') }
  }

  #countedType(schema: Schema, counted: CountedType): SinkColumnType {
    const temporal = this.#temporal
    const { kind } = counted
    // Debezium's times of day are sent as timestamps.
    const sentAs = kind === 'TIME' && schema.name !== TIME_NAME ? 'TIMESTAMP' : kind
    return {
      sql: () => (kind === 'DATE' ? 'date' : `${kind}(${fractionDigits(schema)})`),
      literal: (value) => {
        if (sentAs !== kind) {
          throw new DataError(`Debezium's JDBC sink cannot create a ${schema.name} with a default`)
        }
        const local = temporal.localOf(value, counted)
        return `'${temporal.text(schema.name === TIME_NAME ? temporal.inZone(local) : local, kind)}'`
      },
      bind: (value) => {
        const local = temporal.localOf(value, counted)
        if (local < MIN_NANOS) return '-infinity'
        return temporal.text(kind === 'DATE' ? local : temporal.existing(local), sentAs)
      },
      sentAs,
    }
  }

  #logicalType(schema: Schema, isKey: boolean): SinkColumnType | null {
    const cast = CAST_NAMES.get(schema.name)
    if (cast !== undefined) return castType(schema, cast)
    const vector = VECTOR_NAMES.get(schema.name)
    if (vector !== undefined) return vectorType(schema, vector, (list) => vectorText(list, schema))
    const base = plainType(schema)
    switch (schema.name) {
      case DECIMAL_NAME:
        return { ...base, sql: () => decimalSql('numeric', schema), sentAs: 'numeric' }
      case 'io.debezium.data.VariableScaleDecimal':
        return {
          ...base,
          sql: () => 'double precision',
          bind: fromVariableDecimal,
          sentAs: 'numeric',
        }
      case 'io.debezium.time.MicroDuration':
        return {
          ...castType(schema, 'interval', secondsText),
          literal: (value) => `'${secondsText(value)}'`,
        }
      case 'io.debezium.data.Bits':
        return bitType(schema)
      case 'io.debezium.data.Json': {
        const source = sourceColumn(schema, 'type')
        if (source === 'HSTORE') return castType(schema, 'hstore', hstoreOfJson)
        return castType(schema, source === 'JSONB' ? 'jsonb' : 'json')
      }
      case 'io.debezium.data.Enum':
        return { ...base, sql: () => textSql(schema, isKey) }
      case 'io.debezium.data.Tsvector':
        return castType(schema, 'tsvector', (value) => javaText(value).replaceAll("'", ''))
      case 'io.debezium.data.SparseDoubleVector':
        return vectorType(schema, 'sparsevec', sparseVectorText)
      case 'io.debezium.data.geometry.Point':
        return this.#geometryType(schema, 'point')
      case 'io.debezium.data.geometry.Geometry':
        return this.#geometryType(schema, `${this.#postgis}.geometry`)
      case 'io.debezium.data.geometry.Geography':
        return this.#geometryType(schema, `${this.#postgis}.geography`)
      default:
        return null
    }
  }

  #geometryType(schema: Schema, sql: string): SinkColumnType {
    const wrap = (parameter: string): string => {
      const list = `(${parameter}::text[])`
      const call = `${this.#postgis}.ST_GeomFromWKB(${list}[1]::bytea, ${list}[2]::integer)`
      return sql === 'point' ? castTo(sql)(call) : call
    }
    return { literal: plainType(schema).literal, sql: () => sql, bind: geometryOf, wrap }
  }

  #connectType(schema: Schema, isKey: boolean): SinkColumnType | null {
    switch (schema.type) {
      case 'STRUCT':
        return null
      case 'MAP':
        return {
          ...castType(schema, 'hstore', (map) => hstoreText(map, schema)),
          literal: noLiteral,
        }
      case 'ARRAY':
        return this.#arrayType(schema, isKey)
      case 'STRING':
        return { ...plainType(schema), sql: () => textSql(schema, isKey) }
      default:
        return plainType(schema)
    }
  }

  /** Debezium does not convert the elements, and looks their type up by its complete name. */
  #arrayType(schema: Schema, isKey: boolean): SinkColumnType | null {
    const { valueSchema } = schema
    const element = this.typeOf(valueSchema, isKey)?.sql()
    if (element === undefined) return null
    const bind = (list: Value): Parameter => {
      if (!isList(list) || /[([]/.test(element) || list.some((item) => Buffer.isBuffer(item))) {
        throw new DataError(`Debezium's JDBC sink cannot write an array of ${element}`)
      }
      return list.map((item) => (item === null ? null : javaText(item, valueSchema)))
    }
    const sql = `${element}[]`
    return { literal: plainType(schema).literal, sql: () => sql, bind, sentAs: sql }
  }
}

/** A value of a primitive type, without a conversion. */
function plainType(schema: Schema): SinkColumnType {
  const sentAs = PRIMITIVES[schema.type]
  const literal = (value: Value): string => {
    if (typeof value === 'string') return `E${quoteDefault(value.replaceAll('\\', '\\\\'))}`
    if (Buffer.isBuffer(value)) return `E'\\\\x${value.toString('hex')}'`
    return typeof value === 'boolean' ? String(value) : numberText(value, schema)
  }
  const isFloat = schema.type === 'FLOAT32' || schema.type === 'FLOAT64'
  const bind = isFloat ? (value: Value): Parameter => numberText(value, schema) : undefined
  return { sql: () => sentAs ?? '', literal, bind, sentAs }
}

function castType(
  schema: Schema,
  name: string,
  toText?: (value: Value) => Parameter,
): SinkColumnType {
  const type = { ...plainType(schema), sql: () => name, wrap: castTo(name) }
  return toText === undefined ? type : { ...type, bind: toText, sentAs: 'varchar' }
}

function castTo(name: string): (parameter: string) => string {
  return (parameter) => `CAST(${parameter} AS ${name})`
}

function vectorType(
  schema: Schema,
  name: string,
  toText: (value: Value) => string,
): SinkColumnType {
  return { ...castType(schema, name, toText), sql: () => sized(name, sourceLength(schema)) }
}

function sourceType(schema: Schema): SinkColumnType | null {
  const source = sourceColumn(schema, 'type') ?? ''
  if (CAST_SOURCE_TYPES.test(source)) return castType(schema, source)
  if (RANGE_SOURCE_TYPES.test(source)) {
    return castType(schema, source, (value) => javaText(value).replaceAll('"', ''))
  }
  if (source === 'BIT' || source === 'VARBIT') return bitType(schema)
  if (source === 'OID') return { ...plainType(schema), sql: () => source }
  if (!/^(?:SMALL|BIG)?SERIAL$/.test(source)) return null
  return { ...plainType(schema), sql: () => source, literal: noLiteral }
}

function bitType(schema: Schema): SinkColumnType {
  const source = sourceColumn(schema, 'type')
  const length = integerOf(schema.parameters?.length)
  const bind = (value: Value): string =>
    typeof value === 'boolean' ? String(Number(value)) : bitText(value, length)
  const sql = (): string => {
    if (schema.name === null) return 'bit'
    if (length === UNLIMITED) return 'varbit'
    return `${source === 'VARBIT' ? 'varbit' : 'bit'}(${length})`
  }
  return { ...castType(schema, 'varbit', bind), sql, literal: noLiteral }
}

function textSql(schema: Schema, isKey: boolean): string {
  const kind = sourceTextKind(schema)
  if (kind === null) return 'text'
  const length = sourceLength(schema)
  if (kind === 'char') return `char(${length || (isKey ? UNLIMITED : 1)})`
  return length <= 0 || length > MAX_VARCHAR_LENGTH ? 'text' : `varchar(${length})`
}

function secondsText(micros: Value): string {
  if (typeof micros !== 'number' && typeof micros !== 'bigint') {
    throw new DataError('A duration must be a number')
  }
  return `${new Decimal(BigInt(micros), 6).toString()} seconds`
}

/** As in Debezium, a null value becomes the text "null", and quotes are not escaped. */
function hstoreText(map: Value, schema?: Schema): string {
  if (!isMap(map)) throw new DataError('An hstore must be a map')
  return [...map]
    .map(
      ([key, value]) =>
        `"${javaText(key, schema?.keySchema)}" => "${javaText(value, schema?.valueSchema)}"`,
    )
    .join(', ')
}

function hstoreOfJson(value: Value): Parameter {
  const text = javaText(value)
  if (text.trim() === '') return null
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch {
    throw new DataError('An hstore must be valid JSON')
  }
  const entries = Object.entries(parsed ?? {})
  return hstoreText(
    new Map(entries.map(([key, item]) => [key, typeof item === 'string' ? item : null])),
  )
}

function sparseVectorText(value: Value): string {
  const vector = structField(value, 'vector')
  if (!isMap(vector)) throw new DataError('A sparse vector must have a map')
  const entries = [...vector].map(([index, item]) => `${javaText(index)}:${javaText(item)}`)
  return `{${entries.join()}}/${javaText(structField(value, 'dimensions'))}`
}
