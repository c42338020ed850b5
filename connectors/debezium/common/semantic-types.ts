import {
  BYTES_SCHEMA,
  DataError,
  Decimal,
  decimalSchema,
  FLOAT64_SCHEMA,
  INT32_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  Struct,
  structSchema,
  type SchemaType,
  type Value,
} from '../../../connect/api/index.ts'
import { bytesOfInteger } from '../../../src/base/numbers.ts'

/** Maps a database type to Connect data. `Raw` is the form in which values arrive. */
export interface ColumnType<Raw> {
  /** The schema is required and has no default. The table applies the column's own attributes. */
  readonly schema: Schema
  /** The result is not validated, so it must match `schema` or be null. May throw. */
  readonly convert: (raw: Raw) => Value
  /** Fills a required column without a default that a row lacks, as in the old row of a delete. */
  readonly zero: Value
  /** Whether Debezium has no such value, and fails on the row. */
  readonly hasNoZero?: boolean
  /** Replaces an `UNAVAILABLE` value. Without it, the value counts as missing. */
  readonly placeholder?: Value
  /** Masks or truncates the final value. */
  readonly rewrite?: (value: Value) => Value
}

const VARIABLE_SCALE_DECIMAL = structSchema(
  { scale: INT32_SCHEMA, value: BYTES_SCHEMA },
  { name: 'io.debezium.data.VariableScaleDecimal', version: 1, doc: 'Variable scaled decimal' },
)

export const SRID = optionalSchema('INT32')
export const POINT = structSchema(
  { x: FLOAT64_SCHEMA, y: FLOAT64_SCHEMA, wkb: optionalSchema('BYTES'), srid: SRID },
  { name: 'io.debezium.data.geometry.Point', version: 1, doc: 'Geometry (POINT)' },
)
export const GEOMETRY = structSchema(
  {
    wkb: BYTES_SCHEMA,
    srid: SRID,
    extensions: new Schema('MAP', {
      keySchema: STRING_SCHEMA,
      valueSchema: STRING_SCHEMA,
      optional: true,
    }),
  },
  { name: 'io.debezium.data.geometry.Geometry', version: 2, doc: 'Geometry', optional: true },
)

/** `name` follows `io.debezium.`, as in `data.Json` or `time.Year`. */
export function semanticSchema(
  type: SchemaType,
  name: string,
  parameters: Readonly<Record<string, string>> | null = null,
): Schema {
  return new Schema(type, { name: `io.debezium.${name}`, version: 1, parameters })
}

/** Adapts a type to another input form. */
export function parsedWith<Raw, Parsed>(
  type: ColumnType<Parsed>,
  parse: (raw: Raw) => Parsed,
): ColumnType<Raw> {
  const { convert } = type
  return { ...type, convert: (raw) => convert(parse(raw)) }
}

export function stringType(schema: Schema = STRING_SCHEMA): ColumnType<string> {
  return { schema, convert: (text) => text, zero: '' }
}

/** Applies `binary.handling.mode`. */
export function binaryType(mode: string): ColumnType<Buffer> {
  if (mode === 'bytes') {
    return { schema: BYTES_SCHEMA, convert: (bytes) => bytes, zero: Buffer.alloc(0) }
  }
  return parsedWith(stringType(), (bytes: Buffer) => {
    const text = bytes.toString(mode === 'hex' ? 'hex' : 'base64')
    // Unlike Node's base64url, Java's URL encoder keeps the padding.
    return mode === 'base64-url-safe' ? text.replaceAll('+', '-').replaceAll('/', '_') : text
  })
}

/**
 * Applies `decimal.handling.mode` to numbers in plain notation. A null `scale` means that each
 * value has its own.
 */
export function decimalType(
  mode: string,
  precision: number,
  scale: number | null,
): ColumnType<string> {
  if (mode === 'double') return { schema: FLOAT64_SCHEMA, convert: Number, zero: 0 }
  if (scale === null) {
    if (mode === 'string') return { ...stringType(), zero: '0' }
    return { schema: VARIABLE_SCALE_DECIMAL, convert: variableScale, zero: variableScale('0') }
  }
  const zero = new Decimal(0n, scale)
  if (mode === 'string') {
    const convert = (text: string): string => parseDecimal(text, scale).toString()
    return { schema: STRING_SCHEMA, convert, zero: zero.toString() }
  }
  const parameters = { scale: String(scale), 'connect.decimal.precision': String(precision) }
  const schema = decimalSchema(scale, { parameters })
  return { schema, convert: (text) => parseDecimal(text, scale), zero }
}

export function roundHalfUp({ unscaled, scale }: Decimal, newScale: number): Decimal {
  const factor = 10n ** BigInt(Math.abs(newScale - scale))
  if (newScale >= scale) return new Decimal(unscaled * factor, newScale)
  return new Decimal((unscaled + (unscaled < 0n ? -factor : factor) / 2n) / factor, newScale)
}

function variableScale(text: string): Struct {
  const { unscaled, scale } = Decimal.parse(text)
  return new Struct(VARIABLE_SCALE_DECIMAL, { scale, value: bytesOfInteger(unscaled) })
}

function parseDecimal(text: string, scale: number): Decimal {
  const point = text.length - scale - 1
  if (scale > 0 && text[point] === '.') {
    return new Decimal(BigInt(text.slice(0, point) + text.slice(point + 1)), scale)
  }
  const parsed = Decimal.parse(text)
  const factor = 10n ** BigInt(Math.abs(scale - parsed.scale))
  if (parsed.scale <= scale) return new Decimal(parsed.unscaled * factor, scale)
  if (parsed.unscaled % factor === 0n) return new Decimal(parsed.unscaled / factor, scale)
  throw new DataError(`The value has more than ${scale} decimal places`)
}
