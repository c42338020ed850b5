// The column types of MySQL and MariaDB.
import {
  DataError,
  DECIMAL_NAME,
  exactMsOf,
  Instant,
  isList,
  isMap,
  javaText,
  Struct,
  TIME_NAME,
  type Schema,
  type SchemaType,
  type Value,
} from '../../../connect/api/index.ts'
import { fromVariableDecimal } from '../../jdbc/complex-types.ts'
import type { WrittenColumn } from '../../jdbc/dialect.ts'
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

const MAX_KEY_LENGTH = 255
const MAX_VARCHAR_LENGTH = 16_383
const MAX_VARBINARY_LENGTH = 65_535
const MAX_MEDIUM_LENGTH = 16_777_215
const PRIMITIVES: Readonly<Partial<Record<SchemaType, string>>> = {
  INT8: 'tinyint',
  INT16: 'smallint',
  INT32: 'integer',
  INT64: 'bigint',
  FLOAT32: 'float(23)',
  FLOAT64: 'float(53)',
  BOOLEAN: 'boolean',
}
/** MySQL has no infinite timestamps, so they become the limits of TIMESTAMP. */
const INFINITIES = new Map<Value, string>([
  ['infinity', '2038-01-19T03:14:07Z'],
  ['-infinity', '1970-01-01T00:00:01Z'],
])

const noLiteral = (): null => null

export class MysqlTypes implements TypeMapping {
  readonly #temporal: TemporalValues
  readonly #isMariadb: boolean

  constructor(temporal: TemporalValues, isMariadb: boolean) {
    this.#temporal = temporal
    this.#isMariadb = isMariadb
  }

  typeOf(schema: Schema, isKey: boolean): SinkColumnType | null {
    if (/^(?:BIGINT|INT8) UNSIGNED(?: ZEROFILL)?$/i.test(sourceColumn(schema, 'type') ?? '')) {
      return unsignedType(schema)
    }
    return (
      this.#temporalType(schema) ??
      this.#logicalType(schema) ??
      sourceType(schema) ??
      connectType(schema, isKey)
    )
  }

  /** The function of a geometry takes two arguments. */
  expressionOf({ wrap, bind }: SinkColumnType): WrittenColumn['expression'] {
    if (wrap === undefined || bind !== geometryOf) return wrap
    return (parameter) => (parameter === 'null' ? parameter : wrap(parameter))
  }

  #temporalType(schema: Schema): SinkColumnType | null {
    const counted = COUNTED_TYPES.get(schema.name)
    if (counted !== undefined) return this.#countedType(schema, counted)
    const temporal = this.#temporal
    if (schema.name === ZONED_TIME_NAME) {
      return {
        sql: () => {
          throw new DataError(`Debezium's JDBC sink cannot create a ${ZONED_TIME_NAME} column`)
        },
        literal: noLiteral,
        bind: (value) => temporal.text(temporal.instantOf(value, 'TIME'), 'TIMESTAMP', true),
      }
    }
    if (schema.name !== ZONED_TIMESTAMP_NAME) return null
    return {
      sql: () => `timestamp(${fractionDigits(schema)})`,
      literal: (value) => {
        temporal.instantOf(value, 'TIMESTAMP')
        return `'${javaText(value).replace(/(?:Z|[+-][\d:]+)$/, '')}'`
      },
      bind: (value) => {
        const instant = temporal.instantOf(INFINITIES.get(value) ?? value, 'TIMESTAMP')
        return temporal.text(instant, 'TIMESTAMP', true)
      },
    }
  }

  #countedType(schema: Schema, counted: CountedType): SinkColumnType {
    const temporal = this.#temporal
    const { kind } = counted
    // Debezium's times of day are sent as timestamps.
    const sentAs = kind === 'TIME' && schema.name !== TIME_NAME ? 'TIMESTAMP' : kind
    const name = kind === 'TIME' ? 'time' : 'datetime'
    return {
      sql: () => (kind === 'DATE' ? 'date' : `${name}(${fractionDigits(schema)})`),
      literal: (value) => {
        const local = temporal.localOf(value, counted)
        return `'${temporal.text(schema.name === TIME_NAME ? temporal.inZone(local) : local, sentAs)}'`
      },
      bind: (value) => {
        const local = temporal.localOf(value, counted)
        return temporal.text(kind === 'DATE' ? local : temporal.existing(local), sentAs)
      },
    }
  }

  #logicalType(schema: Schema): SinkColumnType | null {
    switch (schema.name) {
      case DECIMAL_NAME:
        return plainType(schema, () => decimalSql('decimal', schema))
      case 'io.debezium.data.VariableScaleDecimal':
        return { ...plainType(schema, () => 'float(53)'), bind: fromVariableDecimal }
      case 'io.debezium.time.Year':
        return plainType(schema, () => 'year')
      case 'io.debezium.data.Bits': {
        const length = integerOf(schema.parameters?.length)
        return {
          sql: () => `bit(${length})`,
          literal: (value) => `b'0${bitText(value, length)}'`,
          bind: (value) => BigInt(`0b0${bitText(value, length)}`),
        }
      }
      case 'io.debezium.data.Enum':
        return plainType(schema, () => `enum(${membersOf(schema)})`)
      case 'io.debezium.data.EnumSet':
        return plainType(schema, () => `set(${membersOf(schema)})`)
      case 'io.debezium.data.Json':
        return this.#isMariadb ? { sql: () => 'longtext', literal: noLiteral } : JSON_TYPE
      case 'io.debezium.data.geometry.Point':
        return geometryType(schema, 'point')
      case 'io.debezium.data.geometry.Geometry':
      case 'io.debezium.data.geometry.Geography':
        return geometryType(schema, 'geometry')
      case 'io.debezium.data.FloatVector':
        return this.#vectorType(schema, 2048)
      case 'io.debezium.data.DoubleVector':
        return this.#vectorType(schema, 16_383)
      default:
        return null
    }
  }

  #vectorType(schema: Schema, mariadbLength: number): SinkColumnType {
    const length = sourceLength(schema) || (this.#isMariadb ? mariadbLength : 0)
    const parse = this.#isMariadb ? 'VEC_FromText' : 'STRING_TO_VECTOR'
    return {
      ...plainType(schema, () => sized('vector', length)),
      bind: (value) => vectorText(value, schema),
      wrap: (parameter) => `${parse}(${parameter})`,
    }
  }
}

const JSON_TYPE: SinkColumnType = {
  sql: () => 'json',
  literal: noLiteral,
  wrap: (parameter) => `CAST(${parameter} AS json)`,
}

/** A value of a primitive type, without a conversion. */
function plainType(schema: Schema, sql: () => string): SinkColumnType {
  const literal = (value: Value): string => {
    if (typeof value === 'string') return quoteDefault(value.replaceAll('\\', '\\\\'))
    return typeof value === 'boolean' ? String(Number(value)) : numberText(value, schema)
  }
  if (schema.type !== 'FLOAT32') return { sql, literal }
  return { sql, literal, bind: (value) => Number(numberText(value, schema)) }
}

function unsignedType(schema: Schema): SinkColumnType {
  const bind = (value: Value): bigint => {
    const text = typeof value === 'string' ? value : numberText(value, schema)
    if (!/^-?\d+$/.test(text)) throw new DataError('A BIGINT UNSIGNED must be an integer')
    return schema.type === 'INT64' ? BigInt.asUintN(64, BigInt(text)) : BigInt(text)
  }
  return { sql: () => 'bigint unsigned', literal: (value) => String(bind(value)), bind }
}

function geometryType(schema: Schema, name: string): SinkColumnType {
  const wrap = (parameter: string): string => `ST_GeomFromWKB(${parameter})`
  return { ...plainType(schema, () => name), bind: geometryOf, wrap }
}

function sourceType(schema: Schema): SinkColumnType | null {
  const source = sourceColumn(schema, 'type') ?? ''
  if (source === 'BOOLEAN') return plainType(schema, () => source)
  if (!/^(?:TINYINT|MEDIUMINT|INTEGER)$/.test(source)) return null
  return plainType(schema, () => sized(source, sourceLength(schema)))
}

function connectType(schema: Schema, isKey: boolean): SinkColumnType | null {
  switch (schema.type) {
    case 'MAP':
      return { ...JSON_TYPE, bind: (map) => jsonText(map, schema) }
    case 'BYTES':
      return { sql: () => bytesSql(schema), literal: noLiteral }
    case 'STRING': {
      const type = plainType(schema, () => textSql(schema, isKey))
      return type.sql().endsWith('text') ? { ...type, literal: noLiteral } : type
    }
    default: {
      const name = PRIMITIVES[schema.type]
      return name === undefined ? null : plainType(schema, () => name)
    }
  }
}

function textSql(schema: Schema, isKey: boolean): string {
  const kind = sourceTextKind(schema)
  let length = kind === null ? 0 : sourceLength(schema)
  if (isKey) length = length > 0 ? Math.min(length, MAX_KEY_LENGTH) : MAX_KEY_LENGTH
  if (kind === 'char') return `char(${Math.max(length, 1)})`
  if (length <= 0 || length > MAX_MEDIUM_LENGTH) return 'longtext'
  if (length > MAX_VARCHAR_LENGTH) return length > MAX_VARBINARY_LENGTH ? 'mediumtext' : 'text'
  const isNational =
    /^NVARCHAR/i.test(sourceColumn(schema, 'type') ?? '') ||
    /^utf8/i.test(sourceColumn(schema, 'character_set') ?? '')
  return `varchar(${length})${isNational ? ' CHARACTER SET utf8mb4' : ''}`
}

function bytesSql(schema: Schema): string {
  const source = sourceColumn(schema, 'type')
  if (source !== undefined && /^(?:TINY|MEDIUM)?BLOB$/i.test(source)) return source
  const length = source === undefined ? 0 : sourceLength(schema)
  if (length <= 0 || length > MAX_MEDIUM_LENGTH) return 'longblob'
  return length > MAX_VARBINARY_LENGTH ? 'mediumblob' : `varbinary(${length})`
}

/** Debezium puts each member in quotes without escaping it. */
function membersOf({ parameters }: Schema): string {
  const members = parameters?.allowed?.split(',') ?? []
  if (members.some((member) => /['\\]/.test(member.replaceAll("''", '')))) {
    throw new DataError('An ENUM or a SET cannot be created with a quote or a comma in a member')
  }
  return members.map((member) => `'${member}'`).join()
}

function jsonText(value: Value, schema: Schema): string {
  if (isList(value)) return `[${value.map((item) => jsonText(item, schema.valueSchema)).join()}]`
  if (isMap(value)) {
    const members = [...value].map(
      ([key, item]) =>
        `${JSON.stringify(javaText(key, schema.keySchema))}:${jsonText(item, schema.valueSchema)}`,
    )
    return `{${members.join()}}`
  }
  if (Buffer.isBuffer(value)) return `"${value.toString('base64')}"`
  if (typeof value === 'string') return JSON.stringify(value)
  if (value instanceof Struct) throw new DataError('A map of structs cannot be written as JSON')
  return value instanceof Instant ? String(exactMsOf(value)) : javaText(value, schema)
}
