// Merges MySQL's updates and deletes. With ORDER BY, one statement changes its rows in the order of
// the batch, each with its constraints and triggers.
import { Decimal } from '../../../connect/api/index.ts'
import { quoteMysqlName } from '../../databases/mysql.ts'
import type { Parameter, WriteStatement, WrittenColumn } from '../dialect.ts'
import { endOfStatement } from './merged-rows.ts'
import { mysqlLiteral, STATEMENT_CHARS, valueSql } from './mysql-statements.ts'

type Row = readonly Parameter[]
/** Whether the server treats a value in a list or in a CASE as it treats the value alone. */
type IsPlain = (value: Parameter, column: WrittenColumn) => boolean

/** A row of SHOW COLUMNS: the name, the type, whether it is nullable, and the kind of key. */
type ShownColumn = readonly string[]

export interface MergedChange {
  /** Null if each row needs its own statement. */
  readonly sql: string | null
  readonly rows: readonly Row[]
}

/** Without this hint, the server may scan a small table, which locks all its rows. */
const INDEX_HINT = '/*+ INDEX(target PRIMARY) */'
/** Is 1 from MySQL 8.0.20, which added the hint, and 0 on MariaDB. */
export const HAS_INDEX_HINT = '0 /*!80020 + 1 */'
/** The server searches the statement's keys for each row, so more rows would be slower. */
export const ORDERED_ROWS = 250
/** Many more keys would exceed `range_optimizer_max_mem_size`, and the table would be scanned. */
const UNORDERED_ROWS = 1000

const isInteger: IsPlain = (value, { type }) =>
  (typeof value === 'bigint' || Number.isSafeInteger(value)) && !type.startsWith('FLOAT')
const isString: IsPlain = (value) => typeof value === 'string'
const isBytes: IsPlain = (value) => Buffer.isBuffer(value)

/** An UPDATE must know which keys are equal, and for text only the server knows that. */
const UPDATE_KEYS: readonly (readonly [RegExp, IsPlain])[] = [
  [/^(?:tiny|small|medium|big)?int/, isInteger],
  [/^(?:var)?binary/, isBytes],
]
const DELETE_KEYS: typeof UPDATE_KEYS = [...UPDATE_KEYS, [/^(?:var)?char/, isString]]
const VALUES: typeof UPDATE_KEYS = [
  [/^tinyint/, (value, column) => typeof value === 'boolean' || isInteger(value, column)],
  ...DELETE_KEYS,
  [/^(?:\w*text|date|time|enum|json)/, isString],
  [/^\w*blob/, isBytes],
  [/^(?:double|float)/, (value) => Number.isFinite(value)],
  // An exponent would make the CASE a double, and long values could exceed its precision.
  [/^decimal/, (value) => value instanceof Decimal && /^[\d.-]{1,30}$/.test(value.toString())],
]

/**
 * Returns a query whose result is 1 if the order of a table's deletes cannot matter. The catalog
 * hides triggers from a user who lacks the TRIGGER privilege.
 */
export function allowsAnyOrderSql(table: string): string {
  const [, database, name] = /^(?:`([^`]+)`\.)?`?([^`.]+)`?$/.exec(table) ?? []
  if (name === undefined) return 'SELECT 0'

  const schema = database === undefined ? 'DATABASE()' : mysqlLiteral(database)
  const isGranted = `privilege_type = 'TRIGGER'
    AND grantee = CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''')`
  return `SELECT (
      EXISTS (SELECT 1 FROM information_schema.user_privileges WHERE ${isGranted} AND NOT @@partial_revokes)
      OR EXISTS (SELECT 1 FROM information_schema.schema_privileges WHERE ${isGranted} AND table_schema = ${schema}))
    AND NOT EXISTS (SELECT 1 FROM information_schema.triggers
      WHERE event_object_schema = ${schema} AND event_object_table = ${mysqlLiteral(name)})
    AND NOT EXISTS (SELECT 1 FROM information_schema.referential_constraints
      WHERE unique_constraint_schema = ${schema} AND referenced_table_name = ${mysqlLiteral(name)}
        AND (table_name = referenced_table_name OR delete_rule NOT IN ('RESTRICT', 'NO ACTION')))`
}

/** Merges rows only if their keys are the primary key, so that each matches one row at most. */
export function* mergeChanges(
  statement: WriteStatement,
  rows: readonly Row[],
  shown: readonly ShownColumn[],
  isOrdered: boolean,
): Generator<MergedChange> {
  const columns = [...statement.keys, ...statement.values]
  const checks = checksOf(statement, shown)
  const isPlain = (row: Row | undefined): row is Row =>
    row !== undefined && columns.every((column, at) => checks[at]?.(row[at] ?? null, column))

  for (let start = 0; start < rows.length;) {
    let limit = Math.min(start + (isOrdered ? ORDERED_ROWS : UNORDERED_ROWS), rows.length)
    if (statement.kind === 'update' && isPlain(rows[start])) {
      limit = endOfStatement(statement, rows, start, limit)
    }

    const literals: string[][] = []
    for (let at = start, chars = 0; at < limit && chars < STATEMENT_CHARS; at++) {
      const row = rows[at]
      if (!isPlain(row)) break
      const own = row.map((value, index) => valueSql(columns[index], value))
      for (const literal of own) chars += literal.length
      literals.push(own)
    }

    const sql = literals.length > 1 ? changeRowsSql(statement, literals, isOrdered) : null
    const end = start + Math.max(literals.length, 1)
    yield { sql, rows: rows.slice(start, end) }
    start = end
  }
}

/** Has an entry for each column whose values may be merged. */
function checksOf(
  { kind, keys, values }: WriteStatement,
  shown: readonly ShownColumn[],
): readonly (IsPlain | undefined)[] {
  const find = ({ name }: WrittenColumn): ShownColumn | undefined =>
    shown.find(([field = '']) => name === field || name === quoteMysqlName(field))
  const checkOf = (column: WrittenColumn, types: typeof VALUES): IsPlain | undefined =>
    column.expression === undefined
      ? types.find(([type]) => type.test(find(column)?.[1] ?? ''))?.[1]
      : undefined

  const primaryKey = shown.filter((column) => column[3] === 'PRI')
  const isPrimary = keys.length > 0 && keys.every((key) => find(key)?.[3] === 'PRI')
  if (!isPrimary || keys.length !== primaryKey.length) return []

  return [
    ...keys.map((key) => checkOf(key, kind === 'delete' ? DELETE_KEYS : UPDATE_KEYS)),
    ...values.map((column): IsPlain => {
      const check = checkOf(column, VALUES)
      return (value) => value === null || check?.(value, column) === true
    }),
  ]
}

function changeRowsSql(
  { kind, table, keys, values }: WriteStatement,
  rows: readonly (readonly string[])[],
  isOrdered: boolean,
): string {
  const key = keys.length === 1 ? keys[0]?.name : undefined
  const matches = rows.map((row) =>
    key === undefined ? keys.map(({ name }, at) => `${name} = ${row[at]}`).join(' AND ') : row[0],
  )
  const caseOf = (resultOf: (row: number) => string | number | undefined): string =>
    `CASE ${key ?? ''}${matches.map((match, row) => ` WHEN ${match} THEN ${resultOf(row)}`).join('')} END`

  const changes = values.map(
    ({ name }, at) => `${name} = ${caseOf((row) => rows[row]?.[keys.length + at])}`,
  )
  const action =
    kind === 'delete'
      ? `DELETE ${INDEX_HINT} FROM ${table} AS target`
      : `UPDATE ${INDEX_HINT} ${table} AS target SET ${changes.join()}`
  const list = matches.join(key === undefined ? ' OR ' : ',')
  const sql = `${action} WHERE ${key === undefined ? list : `${key} IN (${list})`}`
  if (!isOrdered) return sql
  return `${sql} ORDER BY ${key === undefined ? caseOf((row) => row) : `FIELD(${key},${list})`}`
}
