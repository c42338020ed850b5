import {
  dateSchema,
  Decimal,
  decimalSchema,
  Instant,
  timeSchema,
  timestampSchema,
} from '../../../api/data/logical.ts'
import { Schema } from '../../../api/data/schema.ts'
import { Struct } from '../../../api/data/struct.ts'
import { DataError } from '../../../api/errors.ts'
import { splitDays } from '../../../../src/base/dates/calendar.ts'
import { isInt64 } from '../../../../src/base/int64.ts'
import type { Database } from '../database.ts'
import { UNSET_SCALE, type Cell, type ResultColumn, type Row, type ValueType } from '../dialect.ts'
import { dateTextOf, epochMicrosOf, epochNanosOf, type Timestamp } from '../sql-calendar.ts'
import { UTC } from '../../common/time-zone.ts'
import { complexConverter, type Converter, type Decode } from './complex-columns.ts'
import type { SourceValues } from './source-settings.ts'

const MAX_INTEGER_DIGITS = 18
/** The milliseconds that PostgreSQL's JDBC driver returns for its infinite timestamps. */
const INFINITIES = new Map<Cell, Instant>([
  ['infinity', new Instant(9_223_372_036_825_200_000n)],
  ['-infinity', new Instant(-9_223_372_036_832_400_000n)],
])

interface MappedField extends Pick<ResultColumn, 'name' | 'normalize'> {
  readonly index: number
  readonly schema: Schema
  readonly decode: Decode
}

/** Converts the rows of a result to structs. */
export class RowMapping {
  readonly schema: Schema
  readonly #fields: readonly MappedField[]
  readonly #signature: string

  constructor(
    name: string | null,
    columns: readonly ResultColumn[],
    values: SourceValues,
    database: Database,
    onNestedArray?: (column: string) => void,
  ) {
    this.#signature = JSON.stringify(columns)
    this.#fields = columns.flatMap((column, index) => {
      const type = column.type === 'NUMERIC' ? numericTypeOf(column, values) : column.type
      const scalarConverter = (scalar: ValueType): Converter =>
        converterOf(scalar, column, values, database)
      const complex = values['sql.complex.types.enable']
        ? complexConverter(column, {
            hstoreMode: values['hstore.handling.mode'].toLowerCase(),
            scalarConverter,
            onNestedArray: () => onNestedArray?.(column.name),
          })
        : null
      const converter = complex ?? (type === null ? null : scalarConverter(type))
      if (converter === null) return []
      const [base, decode] = converter
      const schema = base.with({ optional: column.isOptional || base.isOptional })
      return [{ name: column.name, normalize: column.normalize, index, schema, decode }]
    })
    const fields = this.#fields.map((field) => ({ name: field.name, schema: field.schema }))
    this.schema = new Schema('STRUCT', { name, fields })
  }

  /** Reusing a mapping keeps the schema's identity, by which converters cache their work. */
  isFor(columns: readonly ResultColumn[]): boolean {
    return JSON.stringify(columns) === this.#signature
  }

  structOf(row: Row): Struct {
    const struct = new Struct(this.schema)
    for (const { name, index, normalize, decode } of this.#fields) {
      try {
        const raw = row[index] ?? null
        const cell = raw === null || normalize === undefined ? raw : normalize(raw)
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

function numericTypeOf(
  { precision = 0, scale = 0 }: ResultColumn,
  values: SourceValues,
): ValueType {
  const fallback = values['numeric.precision.mapping'] ? 'precision_only' : 'none'
  const mapping = values['numeric.mapping']?.toLowerCase() ?? fallback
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
  values: SourceValues,
  database: Database,
): Converter {
  const { dialect, calendar } = database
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
          // The time zone may move a time to another day. PostgreSQL also allows 24:00.
          return new Instant(epochMs === 86_400_000 ? epochMs : splitDays(epochMs)[1])
        },
      ]
    case 'TIMESTAMP':
      return timestampConverter(values['timestamp.granularity'].toLowerCase(), database)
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

function decimalConverter({ precision = 0, scale: declared = 0 }: ResultColumn): Converter {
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

function timestampConverter(granularity: string, { dialect, calendar }: Database): Converter {
  const read = (cell: Cell): Timestamp => dialect.readTimestamp(cell, calendar)
  if (granularity === 'connect_logical') {
    return [timestampSchema(), (cell) => INFINITIES.get(cell) ?? new Instant(read(cell).epochMs)]
  }
  const isMicros = granularity.startsWith('micros')
  const count = isMicros ? epochMicrosOf : epochNanosOf
  if (granularity.endsWith('_long')) {
    return [
      new Schema('INT64'),
      (cell) => parseInt64(count(read(cell))) ?? reject(cell, granularity),
    ]
  }
  if (!granularity.includes('iso'))
    return [new Schema('STRING'), (cell) => String(count(read(cell)))]
  const decode: Decode = (cell) => {
    const local = calendar.localTimeOf(read(cell))
    return `${dateTextOf(local)}T${isMicros ? local.time.slice(0, -3) : local.time}`
  }
  return [new Schema('STRING'), decode]
}

function reject(cell: Cell, expected: string): never {
  throw new DataError(`"${String(cell).slice(0, 40)}" is not a valid ${expected}`)
}
