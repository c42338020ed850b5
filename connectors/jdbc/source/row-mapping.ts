import {
  DataError,
  dateSchema,
  Decimal,
  decimalSchema,
  Instant,
  rejectDifference,
  Schema,
  Struct,
  timeSchema,
  timestampSchema,
  warnOnce,
} from '../../../connect/api/index.ts'
import { splitDays } from '../../../src/base/dates/calendar.ts'
import { isInt64 } from '../../../src/base/int64.ts'
import {
  UNSET_SCALE,
  type Cell,
  type ResultColumn,
  type SqlRow,
  type ValueType,
} from '../dialect.ts'
import {
  calendarOf,
  dateTextOf,
  epochMicrosOf,
  epochNanosOf,
  type LocalTime,
  type Timestamp,
} from '../sql-calendar.ts'
import { UTC } from '../../common/time-zone.ts'
import { complexConverter, type ColumnConverter, type Decode } from './complex-columns.ts'
import type { SourceInput } from './source-input.ts'
import type { SourceValues } from './source-settings.ts'

const MAX_INTEGER_DIGITS = 18
const DAY_MS = 86_400_000
/** The milliseconds that PostgreSQL's JDBC driver returns for its infinite timestamps. */
const INFINITIES = new Map<Cell, Instant>([
  ['infinity', new Instant(9_223_372_036_825_200_000n)],
  ['-infinity', new Instant(-9_223_372_036_832_400_000n)],
])

interface MappingOptions extends Omit<SourceInput, 'table'> {
  /** Names the result in messages, as in "the table orders". */
  readonly description: string
}

interface ColumnOptions extends MappingOptions {
  /** Reports a difference from Confluent's source. The text continues "The column NAME". */
  readonly differs: (text: string) => void
}

interface MappedField {
  readonly name: string
  readonly index: number
  readonly schema: Schema
  readonly decode: Decode
}

export class RowMapping {
  readonly schema: Schema
  readonly #fields: readonly MappedField[]
  readonly #signature: string

  constructor(name: string | null, columns: readonly ResultColumn[], options: MappingOptions) {
    this.#signature = JSON.stringify(columns)
    this.#fields = columns.flatMap((column, index) => {
      const converter = columnConverter(column, options)
      if (converter === null) return []

      const [base, decode] = converter
      const schema = base.with({ optional: column.isOptional || base.isOptional })
      return [{ name: column.name, index, schema, decode }]
    })
    const fields = this.#fields.map((field) => ({ name: field.name, schema: field.schema }))
    if (new Set(fields.map((field) => field.name)).size < fields.length) {
      rejectDifference(
        options.context,
        `Two columns of ${options.description} have the same name, which fails the task here. Confluent's JDBC source fails too, unless they come from the same table. Give one an alias.`,
      )
    }
    this.schema = new Schema('STRUCT', { name, fields })
  }

  /** Reusing a mapping keeps the schema's identity, by which converters cache their work. */
  isFor(columns: readonly ResultColumn[]): boolean {
    return JSON.stringify(columns) === this.#signature
  }

  structOf(row: SqlRow): Struct {
    const struct = new Struct(this.schema)
    for (const { name, index, decode } of this.#fields) {
      try {
        const cell = row[index] ?? null
        struct.put(name, cell === null ? null : decode(cell))
      } catch (error) {
        if (!(error instanceof DataError)) throw error
        throw new DataError(`Cannot convert the column ${name}: ${error.message}`)
      }
    }
    return struct
  }
}

/** Returns null unless the cell is an integer in the range of INT64. */
export function parseInt64(cell: Cell): number | bigint | null {
  if (typeof cell === 'number') return Number.isSafeInteger(cell) ? cell : null
  if (typeof cell !== 'bigint' && (typeof cell !== 'string' || !/^-?\d+$/.test(cell))) return null
  const rounded = Number(cell)
  if (Number.isSafeInteger(rounded)) return rounded
  return isInt64(BigInt(cell)) ? BigInt(cell) : null
}

/** Returns null for a column that is omitted. */
function columnConverter(column: ResultColumn, options: MappingOptions): ColumnConverter | null {
  const { values, context } = options
  const subject = `The column ${column.name} of ${options.description}`
  const differs = (text: string): void => rejectDifference(context, `${subject} ${text}`)
  const difference = column.difference ?? numericDifferenceOf(column, options)
  if (difference !== null) differs(difference)

  const type = column.type === 'NUMERIC' ? numericTypeOf(column, values) : column.type
  const scalarConverter = (scalar: ValueType): ColumnConverter =>
    converterOf(scalar, column, { ...options, differs })
  const complex = values['sql.complex.types.enable']
    ? complexConverter(column, {
        hstoreMode: values['hstore.handling.mode'].toLowerCase(),
        scalarConverter,
        onNestedArray: () =>
          warnOnce(context, `${subject} has a nested array, whose elements are read as null`),
      })
    : null
  const converter = complex ?? (type === null ? null : scalarConverter(type))
  if (converter === null) warnOnce(context, `${subject} has an unsupported type and is omitted`)

  const { normalize, differenceOf } = column
  if (converter === null || (normalize ?? differenceOf) === undefined) return converter

  const [schema, decodeNormal] = converter
  const decode: Decode = (raw) => {
    const text = differenceOf?.(raw) ?? null
    if (text !== null) differs(text)
    const cell = normalize === undefined ? raw : normalize(raw)
    return cell === null ? null : decodeNormal(cell)
  }
  return [schema, decode]
}

export function numericMappingOf(values: SourceValues): string {
  const fallback = values['numeric.precision.mapping'] ? 'precision_only' : 'none'
  return values['numeric.mapping']?.toLowerCase() ?? fallback
}

function numericDifferenceOf(
  column: ResultColumn,
  { values, database }: MappingOptions,
): string | null {
  const { type, scale = 0 } = column
  const mapping = numericMappingOf(values)
  if (type !== 'NUMERIC' || scale >= 0) return null

  if (database.target.kind === 'postgres') {
    if (scale !== UNSET_SCALE)
      return `has scale ${scale}, which the driver of Confluent's JDBC source reads as ${scale + 2048}`
    if (mapping === 'none') return null
    // pgJDBC reports precision 0 and scale 0.
    return `has no declared precision and is a Decimal here. With numeric.mapping=${mapping} Confluent's JDBC source reads it as INT8, which drops a fraction and fails above 127. Cast it to numeric(PRECISION, SCALE).`
  }

  if (scale === UNSET_SCALE) return null
  const javaType = numericTypeOf({ ...column, scale: 0 }, values)
  if (mapping === 'precision_only' || javaType === numericTypeOf(column, values)) return null
  return `has a negative scale, which Confluent's JDBC source ignores, so it reads the column as ${javaType}`
}

function numericTypeOf(
  { precision = 0, scale = 0 }: ResultColumn,
  values: SourceValues,
): ValueType {
  const mapping = numericMappingOf(values)
  const fits = precision <= MAX_INTEGER_DIGITS
  if (mapping === 'none' || scale === UNSET_SCALE) return 'DECIMAL'
  if (mapping === 'precision_only' && scale !== 0) return 'DECIMAL'
  if (scale > 0) return fits || mapping === 'best_fit_eager_double' ? 'FLOAT64' : 'DECIMAL'
  // A negative scale adds zeros before the decimal point.
  const digits = precision - scale
  if (digits > MAX_INTEGER_DIGITS) return 'DECIMAL'
  if (digits > 9) return 'INT64'
  if (digits > 4) return 'INT32'
  return digits > 2 ? 'INT16' : 'INT8'
}

function converterOf(
  type: ValueType,
  column: ResultColumn,
  options: ColumnOptions,
): ColumnConverter {
  const { dialect, calendar } = options.database
  switch (type) {
    case 'BOOLEAN':
      return [new Schema(type), decodeBoolean]
    case 'FLOAT32':
      return [new Schema(type), (cell) => Math.fround(decodeFloat(cell))]
    case 'FLOAT64':
      return [new Schema(type), decodeFloat]
    case 'STRING':
      return [new Schema(type), String]
    case 'BYTES':
      return [
        new Schema(type),
        (cell) => (Buffer.isBuffer(cell) ? cell : Buffer.from(String(cell))),
      ]
    case 'DECIMAL':
      return decimalConverter(column)
    case 'DATE': {
      const utc = calendar.inZone(UTC)
      const decode: Decode = (cell) => {
        const { epochMs } = dialect.readTimestamp(cell, utc)
        return new Instant(epochMs - splitDays(epochMs)[1])
      }
      return [dateSchema(), decode]
    }
    case 'TIME':
      return [
        timeSchema(),
        (cell) => {
          const { epochMs } = dialect.readTimestamp(cell, calendar)
          // PostgreSQL and Connect both allow 24:00.
          if (epochMs >= 0 && epochMs <= DAY_MS) return new Instant(epochMs)

          options.differs(
            "has a time that falls on another day in UTC. It wraps around here, but converters reject the value that Confluent's JDBC source reads. Check db.timezone, or cast the column to text.",
          )
          return new Instant(splitDays(epochMs)[1])
        },
      ]
    case 'TIMESTAMP':
      return timestampConverter(options)
    default:
      return [new Schema(type), (cell) => parseInt64(cell) ?? reject(cell, type)]
  }
}

/** SQLite applications also store booleans as words. */
function decodeBoolean(cell: Cell): boolean {
  const value = Number(cell)
  if (!Number.isNaN(value)) return value !== 0
  if (/^t(?:rue)?$/i.test(String(cell))) return true
  return /^f(?:alse)?$/i.test(String(cell)) ? false : reject(cell, 'boolean')
}

function decodeFloat(cell: Cell): number {
  const value = Number(cell)
  return Number.isNaN(value) && cell !== 'NaN' ? reject(cell, 'number') : value
}

function decimalConverter({ precision = 0, scale: declared = 0 }: ResultColumn): ColumnConverter {
  const scale = declared === UNSET_SCALE ? -UNSET_SCALE : declared
  const parameters = { scale: String(scale), 'connect.decimal.precision': String(precision) }
  const decode: Decode = (cell) => {
    const value = Decimal.parse(String(cell))
    if (value.scale === scale) return value
    const factor = 10n ** BigInt(Math.abs(scale - value.scale))
    if (value.scale < scale) return new Decimal(value.unscaled * factor, scale)
    if (value.unscaled % factor === 0n) return new Decimal(value.unscaled / factor, scale)
    return reject(cell, `decimal with scale ${scale}`)
  }
  return [decimalSchema(scale, { parameters }), decode]
}

function timestampConverter({ values, database, differs }: ColumnOptions): ColumnConverter {
  const { dialect, calendar } = database
  const granularity = values['timestamp.granularity'].toLowerCase()
  if (granularity === 'connect_logical') {
    return [
      timestampSchema(),
      (cell) => INFINITIES.get(cell) ?? new Instant(dialect.readTimestamp(cell, calendar).epochMs),
    ]
  }

  const isMicros = granularity.startsWith('micros')
  const isProleptic = values['date.calendar.system'].toUpperCase() !== 'LEGACY'
  const read = (cell: Cell): Timestamp => {
    if (INFINITIES.has(cell))
      differs(
        `has an infinite timestamp, for which Confluent's JDBC source delivers a finite ${granularity}`,
      )
    const timestamp = dialect.readTimestamp(cell, calendar)
    if (isProleptic && timestamp.nanos % 1_000_000 !== 0) {
      differs(
        "has microseconds, which Confluent's JDBC source drops with date.calendar.system=PROLEPTIC_GREGORIAN",
      )
    }
    return timestamp
  }
  const count = (cell: Cell): bigint => {
    const timestamp = read(cell)
    if (timestamp.epochMs % 1000 < 0) {
      differs(
        "has a timestamp with a fraction before 1970, which Confluent's JDBC source reads one second late",
      )
    }
    return isMicros ? epochMicrosOf(timestamp) : epochNanosOf(timestamp)
  }
  const overflow = (cell: Cell): never => {
    differs(
      `has a timestamp outside the range of ${granularity}, for which Confluent's JDBC source delivers a wrong number`,
    )
    return reject(cell, granularity)
  }
  if (granularity.endsWith('_long')) {
    return [new Schema('INT64'), (cell) => parseInt64(count(cell)) ?? overflow(cell)]
  }
  if (!granularity.includes('iso')) return [new Schema('STRING'), (cell) => String(count(cell))]

  // Confluent's source parses with java.util.Calendar, but formats with java.time.
  const modern = calendarOf({ ...values, 'date.calendar.system': 'PROLEPTIC_GREGORIAN' })
  const format = (local: LocalTime): string =>
    `${dateTextOf(local)}T${isMicros ? local.time.slice(0, -3) : local.time}`
  const decode: Decode = (cell) => {
    const timestamp = read(cell)
    const text = format(calendar.localTimeOf(timestamp))
    if (timestamp.epochMs < 0 && text !== format(modern.localTimeOf(timestamp))) {
      differs(
        "has a timestamp before 1900, whose text Confluent's JDBC source shifts to another calendar or offset",
      )
    }
    return text
  }
  return [new Schema('STRING'), decode]
}

function reject(cell: Cell, expected: string): never {
  throw new DataError(`"${String(cell).slice(0, 40)}" is not a valid ${expected}`)
}
