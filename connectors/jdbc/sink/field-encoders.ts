// Maps Connect schemas to column types, and Connect values to parameters.
import { shortenFloat } from '../../../src/base/numbers.ts'
import {
  ConnectError,
  DataError,
  DATE_NAME,
  DECIMAL_NAME,
  rejectDifference,
  TIME_NAME,
  TIMESTAMP_NAME,
  type Instant,
  type PluginContext,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import { fromVariableDecimal, JSON_SCHEMA, VARIABLE_DECIMAL_SCHEMA } from '../complex-types.ts'
import { selectAll, type Database } from '../database.ts'
import type { NewColumn, Parameter, Session, ValueType } from '../dialect.ts'
import {
  timestampOfMs,
  timestampOfNanos,
  type SqlCalendar,
  type TemporalType,
} from '../sql-calendar.ts'
import { UTC } from '../../common/time-zone.ts'
import type { RecordField } from './record-fields.ts'
import type { SinkValues } from './sink-settings.ts'

const LOGICAL_TYPES = new Map<string | null, TemporalType>([
  [DATE_NAME, 'DATE'],
  [TIME_NAME, 'TIME'],
  [TIMESTAMP_NAME, 'TIMESTAMP'],
])
/** Debezium's types count local time from the epoch. Each has its unit in nanoseconds. */
const DEBEZIUM_TYPES = new Map<string | null, readonly [TemporalType, bigint]>([
  ['io.debezium.time.Date', ['DATE', 86_400_000_000_000n]],
  ['io.debezium.time.Time', ['TIME', 1_000_000n]],
  ['io.debezium.time.MicroTime', ['TIME', 1000n]],
  ['io.debezium.time.NanoTime', ['TIME', 1n]],
  ['io.debezium.time.Timestamp', ['TIMESTAMP', 1_000_000n]],
  ['io.debezium.time.MicroTimestamp', ['TIMESTAMP', 1000n]],
  ['io.debezium.time.NanoTimestamp', ['TIMESTAMP', 1n]],
])
/** The name is qualified if the extension's schema is not on the search path. */
const FIND_HSTORE = `SELECT t.oid::regtype::text FROM pg_catalog.pg_type t
  JOIN pg_catalog.pg_extension e ON e.extnamespace = t.typnamespace
  WHERE e.extname = 'hstore' AND t.typname = 'hstore'`

export interface FieldEncoder {
  /** For an array, the type of its elements. */
  readonly type: ValueType
  /** The function is never called with null. Throws `DataError`. */
  readonly encode: (value: Value) => Parameter
  /** If Confluent's sink does not convert the field, this is the type that it sends instead. */
  readonly unconverted?: ValueType
  /** The column type that `sql.complex.types.enable` gives to a string or its array's elements. */
  readonly complex?: 'hstore' | 'jsonb'
  /** Why no column can hold the field. An existing column can still get its nulls. */
  readonly problem?: string
}

export class FieldEncoders {
  readonly #values: SinkValues
  readonly #database: Database
  readonly #context: PluginContext
  /** Whether `sql.complex.types.enable` is set and applies. */
  readonly hasComplexTypes: boolean
  /** Null if the extension is missing or has not been needed. */
  #hstoreType: string | null = null

  constructor(values: SinkValues, database: Database, context: PluginContext) {
    this.#context = context
    this.#values = values
    this.#database = database
    this.hasComplexTypes = values['sql.complex.types.enable'] && database.target.kind === 'postgres'
  }

  /** Must precede `definitionOf`. */
  async prepare(fields: readonly RecordField[], session: Session): Promise<void> {
    const encoders = fields.map((field) => this.encoderOf(field))
    if (!encoders.some(({ complex }) => complex === 'hstore')) return
    const [row] = await selectAll(session, FIND_HSTORE)
    this.#hstoreType = row === undefined ? null : String(row[0])
  }

  /** `columnType` is the type of the existing column, if there is one. Throws `DataError`. */
  encoderOf(field: RecordField, columnType = ''): FieldEncoder {
    const { name, schema } = field
    const { dialect, calendar } = this.#database
    if (this.#isEpochField(field)) {
      return this.#countEncoder('TIMESTAMP', this.#isNanos ? 1n : 1000n, calendar)
    }
    if (dialect.hasTemporalTypes && /^(?:date|time)/i.test(columnType)) {
      const counted = DEBEZIUM_TYPES.get(schema.name)
      if (counted !== undefined) {
        return { ...this.#countEncoder(...counted, calendar.inZone(UTC)), unconverted: 'INT64' }
      }
      if (schema.name === 'io.debezium.time.ZonedTimestamp') {
        const encode = (value: Value): Parameter =>
          typeof value === 'string' && /^\d/.test(value)
            ? dialect.writeTimestamp(calendar.parse(value), 'TIMESTAMP', calendar)
            : (value as Parameter)
        return { type: 'TIMESTAMP', encode, unconverted: 'STRING' }
      }
    }
    const isArray = schema.type === 'ARRAY' && dialect.hasArrays
    const element = isArray ? schema.valueSchema : schema
    const encoder = this.#complexEncoder(element, isArray) ?? this.#scalarEncoder(name, element)
    const { type, encode, complex } = encoder
    if (complex === 'hstore' && !['', isArray ? '_hstore' : 'hstore'].includes(columnType)) {
      throw new DataError(
        `The field ${name} needs a column of the type hstore${isArray ? '[]' : ''}, but its column has the type ${columnType}`,
      )
    }
    if (!isArray || encoder.problem !== undefined) return encoder
    return {
      type,
      complex,
      encode: (list) => (list as Value[]).map((item) => (item === null ? null : encode(item))),
    }
  }

  /** The part of CREATE TABLE or ALTER TABLE that follows the column's name. */
  definitionOf(field: RecordField): string {
    const { schema, isKey } = field
    const { dialect } = this.#database
    const { type, encode, complex, problem } = this.encoderOf(field)
    if (problem !== undefined) throw new DataError(problem)

    const epochDigits = this.#isNanos ? 9 : 6
    const column: NewColumn = {
      type,
      isKey,
      scale: Math.trunc(Number(schema.parameters?.scale)) || 0,
      fractionDigits: this.#isEpochField(field) ? epochDigits : 3,
    }
    const elementType =
      complex === 'hstore' ? this.#hstoreType : (complex ?? dialect.columnType(column))
    if (elementType === null) {
      throw new ConnectError(
        `The field ${field.name} needs the hstore extension. Install it with CREATE EXTENSION hstore.`,
      )
    }
    const sqlType = elementType + (schema.type === 'ARRAY' ? '[]' : '')
    if (schema.defaultValue === null)
      return `${sqlType} ${schema.isOptional && !isKey ? 'NULL' : 'NOT NULL'}`
    const literal = dialect.defaultLiteral(encode(schema.defaultValue), type)
    return `${sqlType} DEFAULT ${complex === undefined ? literal : `${literal}::${sqlType}`}`
  }

  get #isNanos(): boolean {
    return this.#values['timestamp.precision.mode'].toLowerCase() === 'nanoseconds'
  }

  #isEpochField({ name, schema }: RecordField): boolean {
    const isCount =
      schema.type === 'STRING' || (schema.type === 'INT64' && schema.name !== TIMESTAMP_NAME)
    return isCount && this.#values['timestamp.fields.list'].includes(name)
  }

  #complexEncoder(schema: Schema, isElement: boolean): FieldEncoder | null {
    if (!this.hasComplexTypes) return null
    if (schema.name === JSON_SCHEMA.name) {
      return { type: 'STRING', complex: 'jsonb', encode: (value) => value as Parameter }
    }
    if (schema.name === VARIABLE_DECIMAL_SCHEMA.name && isElement) {
      return { type: 'DECIMAL', encode: fromVariableDecimal }
    }
    const isHstore =
      schema.type === 'MAP' &&
      schema.keySchema.type === 'STRING' &&
      schema.valueSchema.type === 'STRING'
    return isHstore ? { type: 'STRING', complex: 'hstore', encode: hstoreText } : null
  }

  #scalarEncoder(name: string, schema: Schema): FieldEncoder {
    const { dialect, calendar } = this.#database
    const temporal = LOGICAL_TYPES.get(schema.name)
    if (temporal !== undefined) {
      const isUtc = temporal === 'DATE' && this.#values['date.timezone'].toUpperCase() === 'UTC'
      const zoned = isUtc ? calendar.inZone(UTC) : calendar
      const encode = (value: Value): Parameter => {
        const { epochMs, exactEpochMs } = value as Instant
        if (exactEpochMs !== undefined)
          throw new DataError(`The timestamp in the field ${name} is out of range`)
        return dialect.writeTimestamp(timestampOfMs(epochMs), temporal, zoned)
      }
      return { type: temporal, encode }
    }
    if (schema.type === 'STRUCT' || schema.type === 'MAP' || schema.type === 'ARRAY') {
      const transform = name === 'before' || name === 'after' ? 'ExtractNewRecordState' : 'Flatten'
      const problem = `The field ${name} has the type ${schema.type}, which no column can hold. Use a transform such as ${transform}, or fields.whitelist.`
      const encode = (): never => {
        throw new DataError(problem)
      }
      return { type: 'STRING', encode, problem }
    }
    // A float travels as text, which must not have the extra digits of a double.
    if (schema.type === 'FLOAT32') {
      return { type: 'FLOAT32', encode: (value) => shortenFloat(value as number) }
    }
    return {
      type: schema.name === DECIMAL_NAME ? 'DECIMAL' : schema.type,
      encode: (value) => value as Parameter,
    }
  }

  #countEncoder(type: TemporalType, unitNanos: bigint, calendar: SqlCalendar): FieldEncoder {
    const { dialect } = this.#database
    const encode = (value: Value): Parameter => {
      const count = value as string | number | bigint
      if (typeof count === 'string' && !/^[+-]?\d{1,21}$/.test(count)) {
        throw new DataError('A string in timestamp.fields.list must be an integer')
      }
      const timestamp = timestampOfNanos(BigInt(count) * unitNanos)
      if (!Number.isSafeInteger(timestamp.epochMs))
        throw new DataError('The timestamp is out of range')
      if (
        typeof count === 'string' &&
        unitNanos === 1n &&
        timestamp.epochMs < 0 &&
        timestamp.nanos > 0
      ) {
        rejectDifference(
          this.#context,
          "A string in timestamp.fields.list has nanoseconds before 1970, which Confluent's JDBC sink writes one second late",
        )
      }
      return dialect.writeTimestamp(timestamp, type, calendar)
    }
    return { type, encode }
  }
}

function hstoreText(value: Value): string {
  const quote = (text: string): string => `"${text.replaceAll(/["\\]/g, '\\$&')}"`
  const pairs = [...(value as ReadonlyMap<string | null, string | null>)].map(([key, item]) => {
    if (key === null) throw new DataError('An hstore key cannot be null')
    return `${quote(key)}=>${item === null ? 'NULL' : quote(item)}`
  })
  return pairs.join()
}
