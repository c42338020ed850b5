// The columns and constraints of a table, in a form that is the same for every database.
import type { TableId } from '../../../../../connectors/jdbc/index.ts'

export type DatabaseKind = 'postgres' | 'mysql' | 'sqlite'

/** The values of `other` are written, but not compared. */
export type ValueKind =
  | 'integer'
  | 'decimal'
  | 'float'
  | 'boolean'
  | 'text'
  | 'uuid'
  | 'json'
  | 'bytes'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'other'

export interface ValueType {
  readonly kind: ValueKind
  /** The largest whole number, or the largest length. */
  readonly limit: number
  /** The digits after the point, also of the seconds in a timestamp. */
  readonly scale: number
  /** The members of an enum, or the only values that the runner writes. */
  readonly members: readonly string[]
}

export interface ShapeColumn extends ValueType {
  readonly name: string
  readonly sqlType: string
  /** The column's part of CREATE TABLE, without CHECK and REFERENCES. */
  readonly definition: string
  readonly isRequired: boolean
  /** What the database writes itself. An `identity` rejects a value in a plain INSERT. */
  readonly filling: 'none' | 'default' | 'serial' | 'identity' | 'generated'
  /** The expression of a generated column. */
  readonly expression?: string
}

export interface Check {
  readonly expression: string
  /** Whether a column's type enforces it, so that a copy cannot omit it. */
  readonly isOfType?: boolean
}

export interface ForeignKey {
  readonly columns: readonly string[]
  readonly parent: TableId
  readonly parentColumns: readonly string[]
  /** The referential actions, such as `ON DELETE CASCADE`. */
  readonly actions: string
}

export interface TableShape {
  readonly id: TableId
  readonly columns: readonly ShapeColumn[]
  readonly key: readonly string[]
  /** The columns of each unique or exclusion constraint, including the primary key. */
  readonly uniqueKeys: readonly (readonly string[])[]
  /** The SQL of those constraints. */
  readonly constraints: readonly string[]
  /** For each unique index, the SQL after the table's name. */
  readonly indexes: readonly string[]
  readonly checks: readonly Check[]
  readonly foreignKeys: readonly ForeignKey[]
  /** The SQL after the list of columns. */
  readonly options: string
  readonly hasTriggers: boolean
  /** PostgreSQL's replica identity, unless it is the primary key. */
  readonly replicaIdentity?: 'FULL' | 'NOTHING'
  /** What a copy lacks, as noun phrases. */
  readonly omitted: readonly string[]
}

export const MAX_INT32 = 2 ** 31 - 1

const TYPES: readonly (readonly [RegExp, ValueKind, limit?: number])[] = [
  [/\]$/, 'other'],
  [/^(?:bool(?:ean)?|bit|(?:tinyint|bit)\(1\))$/, 'boolean'],
  [/^tinyint/, 'integer', 127],
  [/^(?:smallint|int2\b)/, 'integer', 32_767],
  [/^mediumint/, 'integer', 8_388_607],
  [/^int(?:eger)?\b/, 'integer', MAX_INT32],
  [/^(?:bigint|int8\b|unsigned big int)/, 'integer'],
  [/^(?:numeric|decimal)\b/, 'decimal'],
  [/^(?:real|float|double)\b/, 'float'],
  [/^uuid$/, 'uuid'],
  [/^jsonb?$/, 'json'],
  [/^(?:bytea|(?:var)?binary|\w*blob)\b/, 'bytes'],
  [/^(?:timestamp|datetime)/, 'timestamp'],
  [/^date$/, 'date'],
  [/^time(?:\(\d\))?(?: without time zone)?$/, 'time'],
  [/^(?:n?(?:var)?char(?:acter)?|bpchar|(?:tiny|medium|long|ci)?text|clob|name)\b/, 'text'],
]

export function parseType(
  sqlType: string,
  database: DatabaseKind,
  members: readonly string[] = [],
): ValueType {
  if (members.length > 0) return { kind: 'text', limit: Infinity, scale: 0, members }

  if (database === 'mysql' && /^(?:year|bit\((?!1\)))/.test(sqlType)) {
    return {
      kind: 'other',
      limit: Infinity,
      scale: 0,
      members: [sqlType === 'year' ? '2024' : '1'],
    }
  }

  const fallback = database === 'sqlite' ? 'text' : 'other'
  const [, kind = fallback, limit = Infinity] =
    TYPES.find(([pattern]) => pattern.test(sqlType.toLowerCase())) ?? []
  const [, size, digits = '0'] = /\(\s*(\d+)\s*(?:,\s*(\d+)\s*)?\)/.exec(sqlType) ?? []
  const type = { kind, limit, scale: 0, members }

  switch (kind) {
    case 'decimal':
      if (size === undefined) return { ...type, scale: 2 }
      return { ...type, scale: Number(digits), limit: 10 ** (Number(size) - Number(digits)) - 1 }
    case 'text':
    case 'bytes':
      return { ...type, limit: Number(size ?? Infinity) }
    case 'timestamp':
      return { ...type, scale: Number(size ?? (database === 'postgres' ? 6 : 0)) }
    default:
      return type
  }
}

export function isSameTable(a: TableId, b: TableId): boolean {
  return a.schema === b.schema && a.name === b.name
}
