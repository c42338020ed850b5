// Maps the types of a PostgreSQL result as pgJDBC does.
import { UNSET_SCALE, type Cell, type ColumnMapping, type ResultColumn } from '../dialect.ts'
import { BIT_STRING } from './common-sql.ts'

const RESULT_TYPES = new Map<string | null, ResultColumn['type']>([
  ['int2', 'INT16'],
  ['int4', 'INT32'],
  ['int8', 'INT64'],
  ['oid', 'INT64'],
  ['float4', 'FLOAT32'],
  ['float8', 'FLOAT64'],
  ['date', 'DATE'],
  ['time', 'TIME'],
  ['timetz', 'TIME'],
  ['timestamp', 'TIMESTAMP'],
  ['timestamptz', 'TIMESTAMP'],
  ...'text varchar bpchar char name xml uuid'.split(' ').map((name) => [name, 'STRING'] as const),
])
/** The arrays that Confluent's source maps. */
const ARRAY_TYPES =
  /^_(?:text|(?:var|bp)?char|int[248]|float[48]|bool|bytea|uuid|numeric|jsonb?|hstore|date|time|timestamp(?:tz)?)$/

export function resultTypeOf(name: string | null, modifier: number): ColumnMapping {
  if (name !== null && ARRAY_TYPES.test(name)) {
    return { type: null, complex: resultTypeOf(name.slice(1), -1) }
  }
  switch (name) {
    case 'json':
    case 'jsonb':
      return { type: 'STRING', complex: 'json' }
    case 'hstore':
      return { type: null, complex: 'hstore' }
    case 'numeric':
      if (modifier < 0) return { type: 'NUMERIC', precision: 0, scale: UNSET_SCALE }
      // The scale is a signed 11-bit number.
      return {
        type: 'NUMERIC',
        precision: (modifier - 4) >> 16,
        scale: ((modifier - 4) << 21) >> 21,
      }
    case 'bool':
      return { type: 'BOOLEAN', normalize: (cell) => cell === 't' }
    case 'bit':
      if (modifier > 8 || modifier < 0) return { type: 'BYTES', difference: BIT_STRING }
      if (modifier === 1) return { type: 'BOOLEAN' }
      return {
        type: 'INT8',
        difference: BIT_STRING,
        normalize: (cell) => (Number.parseInt(String(cell), 2) << 24) >> 24,
      }
    case 'bytea':
      return { type: 'BYTES', normalize: (cell) => Buffer.from(String(cell).slice(2), 'hex') }
    case 'money':
      return { type: 'FLOAT64', normalize: parseMoney, differenceOf: moneyDifferenceOf }
    default:
      return { type: RESULT_TYPES.get(name) ?? null }
  }
}

/** Leaves the notations of other locales unchanged, so that they are rejected as numbers. */
function parseMoney(cell: Cell): Cell {
  const [, sign, digits] = /^(-?)\D?([\d,]+\.\d\d)$/.exec(String(cell)) ?? []
  return digits === undefined ? cell : `${sign}${digits.replaceAll(',', '')}`
}

function moneyDifferenceOf(cell: Cell): string | null {
  return String(cell).includes(',')
    ? "has an amount with a thousands separator, which Confluent's JDBC source fails on. Cast it to numeric."
    : null
}
