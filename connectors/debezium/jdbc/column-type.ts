// The parts that the type mappings of PostgreSQL and MySQL share.
import {
  DataError,
  Decimal,
  decimalText,
  floatText,
  isList,
  Struct,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import type { Parameter, WrittenColumn } from '../../jdbc/dialect.ts'

/** The length of a column that has no limit. */
export const UNLIMITED = 2 ** 31 - 1

const MAX_DECIMAL_PRECISION = 38
const MAX_FRACTION_DIGITS = 6

/** How one field is stored. Its functions throw `DataError`. */
export interface SinkColumnType {
  /** The type in CREATE TABLE. */
  readonly sql: () => string
  /** The column's default, or null if Debezium omits it. */
  readonly literal: (value: Value) => string | null
  /** Converts a value that is not null. By default it is sent as it is. */
  readonly bind?: (value: Value) => Parameter
  /** The type that PostgreSQL's JDBC driver gives to the parameter. */
  readonly sentAs?: string
  /** A cast or a function that the statement applies to the parameter. */
  readonly wrap?: (parameter: string) => string
}

export interface TypeMapping {
  /** The logical type decides first, then a propagated source type, and then Connect's type. */
  typeOf(schema: Schema, isKey: boolean): SinkColumnType | null
  /** `column` is the type of the existing column. */
  expressionOf(
    type: SinkColumnType,
    column: string,
    isAlwaysNull: boolean,
  ): WrittenColumn['expression']
}

/** Reads a parameter that `column.propagate.source.type` or `datatype.propagate.source.type` adds. */
export function sourceColumn(
  { parameters }: Schema,
  property: 'type' | 'length' | 'scale' | 'name' | 'character_set',
): string | undefined {
  return parameters?.[`__debezium.source.column.${property}`]
}

/** Returns 0 if the length was not propagated. */
export function sourceLength(schema: Schema): number {
  return integerOf(sourceColumn(schema, 'length'))
}

export function integerOf(parameter = '0'): number {
  if (/^[+-]?\d{1,10}$/.test(parameter)) return Number(parameter)
  throw new DataError(`The schema parameter ${JSON.stringify(parameter)} must be an integer`)
}

/** `name(length)`, or `name` if the length was not propagated. */
export function sized(name: string, length: number): string {
  return length > 0 ? `${name}(${length})` : name
}

/** A source precision of 0 counts as unknown. */
export function fractionDigits(schema: Schema): number {
  const digits = integerOf(sourceColumn(schema, 'scale') ?? sourceColumn(schema, 'length'))
  return digits > 0 ? Math.min(digits, MAX_FRACTION_DIGITS) : MAX_FRACTION_DIGITS
}

/** Without a precision, Debezium declares an integer with the scale -1, which rounds to tens. */
export function decimalSql(name: string, { parameters }: Schema): string {
  const scale = Math.max(integerOf(parameters?.scale), 0)
  const precision = integerOf(parameters?.['connect.decimal.precision'])
  if (precision > 0) return `${name}(${Math.min(precision, MAX_DECIMAL_PRECISION)},${scale})`
  return `${name}(${MAX_DECIMAL_PRECISION},${scale === 0 ? -1 : scale})`
}

/** The kind of character column that the source had, if it is one that Debezium keeps. */
export function sourceTextKind(schema: Schema): 'char' | 'varchar' | null {
  const type = sourceColumn(schema, 'type') ?? ''
  if (/^(?:N?CHAR|CHARACTER|BPCHAR)$/i.test(type)) return 'char'
  return /^(?:N?VARCHAR2?|CHARACTER VARYING)$/i.test(type) ? 'varchar' : null
}

/** Debezium takes two quotes in a row for one that is already escaped. */
export function quoteDefault(text: string): string {
  return `'${text.replaceAll(/''?/g, "''")}'`
}

/** The text of a number as Java prints it. */
export function numberText(value: Value, { type }: Schema): string {
  if (value instanceof Decimal) return decimalText(value)
  const isFloat = type === 'FLOAT32' || type === 'FLOAT64'
  if (typeof value === 'number' && isFloat) return floatText(value, type === 'FLOAT32')
  if (typeof value === 'number' || typeof value === 'bigint') return String(value)
  throw new DataError(`A ${type} field cannot be used as a number or have a default`)
}

/** Debezium's bytes are little-endian. */
export function bitText(value: Value, length: number): string {
  if (!Buffer.isBuffer(value)) throw new DataError('A bit string must be bytes')
  const bits = [...value].reduce((text, byte) => byte.toString(2).padStart(8, '0') + text, '')
  return length === UNLIMITED ? bits.replace(/^0+/, '') : bits.padStart(length, '0').slice(-length)
}

export function structField(value: Value, name: string): Value {
  if (value instanceof Struct) return value.get(name)
  throw new DataError(`Expected a struct with the field ${name}`)
}

/** The arguments of ST_GeomFromWKB. PostGIS's extended format has the SRID after the type. */
export function geometryOf(value: Value): readonly [wkb: Buffer, srid: number] {
  const wkb = structField(value, 'wkb')
  if (!Buffer.isBuffer(wkb) || wkb.length < 5) throw new DataError('The geometry is not valid WKB')
  const srid = Number(structField(value, 'srid'))
  const flagsAt = wkb[0] === 0 ? 1 : 4
  const flags = wkb.readUInt8(flagsAt)
  if ((flags & 0x20) === 0) return [wkb, srid]
  const plain = Buffer.concat([wkb.subarray(0, 5), wkb.subarray(9)])
  plain.writeUInt8(flags & ~0x20, flagsAt)
  return [plain, srid]
}

export function vectorText(value: Value, { valueSchema }: Schema): string {
  if (!isList(value)) throw new DataError('A vector must be an array')
  return `[${value.map((item) => numberText(item, valueSchema)).join()}]`
}
