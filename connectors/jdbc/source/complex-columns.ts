// Maps PostgreSQL's arrays, JSON and hstore for `sql.complex.types.enable`.
import {
  Decimal,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  type Value,
} from '../../../connect/api/index.ts'
import { namesInHashOrder } from '../../../src/base/java-hash-map.ts'
import { parseArray, parseHstore } from '../../debezium/postgres/text-formats.ts'
import { JSON_SCHEMA, toVariableDecimal, VARIABLE_DECIMAL_SCHEMA } from '../complex-types.ts'
import type { Cell, ColumnMapping, ValueType } from '../dialect.ts'

const HSTORE_SCHEMA = new Schema('MAP', {
  keySchema: STRING_SCHEMA,
  valueSchema: optionalSchema('STRING'),
})
/** Bounds may come first, as in `[0:1][0:1]={{1,2},{3,4}}`. */
const INNER_BRACES = /\{(\{*)/
const QUOTED_ELEMENT = /"(?:[^"\\]|\\.)*"/gs

export type Decode = (cell: Exclude<Cell, null>) => Value
export type ColumnConverter = readonly [schema: Schema, decode: Decode]

export interface ComplexOptions {
  /** The value of `hstore.handling.mode`. */
  readonly hstoreMode: string
  scalarConverter(type: ValueType): ColumnConverter
  onNestedArray(): void
}

/** Returns null for a scalar column, and for a column that has no mapping. */
export function complexConverter(
  column: ColumnMapping,
  options: ComplexOptions,
): ColumnConverter | null {
  const { complex } = column
  if (complex === undefined) return null
  if (complex === 'json') return [JSON_SCHEMA, String]
  return complex === 'hstore'
    ? hstoreConverter(options.hstoreMode)
    : arrayConverter(complex, options)
}

function hstoreConverter(mode: string): ColumnConverter | null {
  const decode = (cell: Cell): Map<string, string | null> => {
    const entries = parseHstore(String(cell))
    const keys = namesInHashOrder([...entries.keys()])
    return new Map(keys.map((key) => [key, entries.get(key) ?? null]))
  }
  if (mode === 'map') return [HSTORE_SCHEMA, decode]
  if (mode !== 'json') return null
  // An object would move the keys that look like integers to the front.
  const toJson = (cell: Cell): string =>
    `{${[...decode(cell)].map((pair) => pair.map((text) => JSON.stringify(text)).join(':')).join()}}`
  return [JSON_SCHEMA, toJson]
}

function arrayConverter(element: ColumnMapping, options: ComplexOptions): ColumnConverter | null {
  const converter = complexConverter(element, options) ?? scalarElement(element, options)
  if (converter === null) return null
  const [schema, decodeElement] = converter
  const decode: Decode = (cell) => {
    const text = String(cell)
    const [, inner = ''] = INNER_BRACES.exec(text) ?? []
    if (inner !== '') {
      options.onNestedArray()
      const separator = `${'}'.repeat(inner.length)},`
      return text
        .replaceAll(QUOTED_ELEMENT, '')
        .split(separator)
        .map(() => null)
    }
    return parseArray(text, ',').map((item) => {
      const normal = item === null ? null : (element.normalize?.(item) ?? item)
      return normal === null ? null : decodeElement(normal)
    })
  }
  const valueSchema = schema.isOptional ? schema : schema.with({ optional: true })
  return [new Schema('ARRAY', { valueSchema, optional: true }), decode]
}

function scalarElement({ type }: ColumnMapping, options: ComplexOptions): ColumnConverter | null {
  if (type !== 'NUMERIC') return type === null ? null : options.scalarConverter(type)
  return [VARIABLE_DECIMAL_SCHEMA, (cell) => toVariableDecimal(Decimal.parse(String(cell)))]
}
