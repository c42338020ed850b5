import type { Client, FieldDef } from 'pg'
import { Decimal } from '../../../api/data/logical.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import {
  type Cursor,
  type ListedTable,
  type Parameter,
  type ResultColumn,
  type Session,
  type TableDefinition,
  type TableId,
  type WriteStatement,
  type WrittenColumn,
} from '../dialect.ts'
import type { SqlCalendar, Timestamp } from '../sql-calendar.ts'
import { applyExpression, changeRowSql, intoSql, isParameterList, listOf } from './common-sql.ts'
import { resultTypeOf } from './postgres-types.ts'

type TextRow = (string | null)[]
type Rows = readonly (readonly Parameter[])[]

interface BatchQuery {
  readonly rowCount: number
  readonly text: string
  name?: string
}

const STATEMENT_ROWS = 250
/** Prepared statements keep their memory on the server until the session ends. */
const MAX_PREPARED = 32
/** The protocol allows 65,535, but some proxies read the count as a signed integer. */
const MAX_PARAMETERS = 32_767
const TABLE_TYPE = `CASE c.relkind WHEN 'r' THEN 'TABLE' WHEN 'p' THEN 'PARTITIONED TABLE'
  WHEN 'v' THEN 'VIEW' WHEN 'm' THEN 'MATERIALIZED VIEW' ELSE 'FOREIGN TABLE' END`
const TABLES = `pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n
  ON n.oid = c.relnamespace AND c.relkind IN ('r', 'p', 'v', 'm', 'f')`
const LIST_TABLES = `SELECT n.nspname, c.relname, ${TABLE_TYPE} FROM ${TABLES}
  WHERE n.nspname !~ '^pg_' AND n.nspname <> 'information_schema' ORDER BY 1, 2`
const DESCRIBE_TABLE = `SELECT ${TABLE_TYPE}, a.attname, t.typname, a.attnotnull OR t.typnotnull,
    a.attidentity <> '' OR pg_get_expr(d.adbin, d.adrelid) LIKE 'nextval(%'
  FROM ${TABLES}
  JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
  JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
  LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum
  WHERE n.nspname = $1 AND c.relname = $2 ORDER BY a.attnum`
const DESCRIBE_FIELDS = `SELECT CASE WHEN t.typtype = 'e' THEN 'text' ELSE t.typname END,
    a.attnotnull OR declared.typnotnull
  FROM unnest($1::oid[], $2::oid[], $3::int[]) WITH ORDINALITY AS f(typid, relid, num, position)
  JOIN pg_catalog.pg_type t ON t.oid = f.typid
  LEFT JOIN pg_catalog.pg_attribute a ON a.attrelid = f.relid AND a.attnum = f.num
  LEFT JOIN pg_catalog.pg_type declared ON declared.oid = a.atttypid ORDER BY f.position`

export class PostgresSession implements Session {
  readonly schema: string | null
  readonly #client: Client
  readonly #calendar: SqlCalendar
  readonly #fullQueries = new WeakMap<WriteStatement, BatchQuery>()
  #preparedLeft: number
  /** Tables whose keys can be equal although their text differs, as with citext. */
  readonly #writtenRowByRow = new Set<string>()

  constructor(client: Client, schema: string | null, calendar: SqlCalendar, mayPrepare: boolean) {
    this.#preparedLeft = mayPrepare ? MAX_PREPARED : 0
    this.#client = client
    this.schema = schema
    this.#calendar = calendar
  }

  async listTables(): Promise<readonly ListedTable[]> {
    const rows = await this.#select(LIST_TABLES)
    return rows.map(([schema = null, name, type]) => ({
      schema,
      name: name ?? '',
      type: type ?? '',
    }))
  }

  async describe({ schema, name }: TableId): Promise<TableDefinition | null> {
    const rows = await this.#select(DESCRIBE_TABLE, [schema, name])
    const columns = rows.map(([, column, typeName, isRequired, isSerial]) => ({
      name: column ?? '',
      typeName: typeName ?? '',
      isOptional: isRequired !== 't',
      isAutoIncrement: isSerial === 't',
    }))
    return rows.length === 0 ? null : { type: rows[0]?.[0] ?? '', columns }
  }

  async currentTime(): Promise<Timestamp> {
    const [row] = await this.#select('SELECT CURRENT_TIMESTAMP')
    return this.#calendar.parse(row?.[0] ?? '')
  }

  async openCursor(sql: string, batchRows: number): Promise<Cursor> {
    await this.begin()
    await this.execute(`DECLARE polled NO SCROLL CURSOR FOR ${sql}`)
    const text = `FETCH ${batchRows} FROM polled`
    const first = await this.#client.query<TextRow>({ text, rowMode: 'array' })
    const columns = await this.#describeFields(first.fields)
    let fetched: TextRow[] | null = first.rows
    const read = async (): Promise<TextRow[]> => {
      const rows = fetched ?? (await this.#select(text))
      fetched = rows.length < batchRows ? [] : null
      if (rows.length === 0) await this.execute('COMMIT')
      return rows
    }
    return { columns, read }
  }

  async execute(sql: string): Promise<void> {
    await this.#client.query(sql)
  }

  async begin(): Promise<void> {
    await this.execute('BEGIN')
  }

  /** The statements are pipelined, so the server runs one while the driver encodes the next. */
  async write(statement: WriteStatement, rows: Rows): Promise<void> {
    const width = statement.keys.length + statement.values.length
    const isRowByRow = this.#writtenRowByRow.has(statement.table)
    const maxRows = isRowByRow ? 1 : Math.min(STATEMENT_ROWS, Math.floor(MAX_PARAMETERS / width))
    const results: Promise<unknown>[] = []
    for (let start = 0; start < rows.length;) {
      const end = endOfBatch(statement, rows, start, Math.min(start + maxRows, rows.length))
      const values: unknown[] = []
      for (const row of rows.slice(start, end)) for (const value of row) values.push(bind(value))
      const { text, name } = this.#queryOf(statement, end - start, maxRows)
      results.push(this.#client.query({ text, name, values }))
      start = end
    }
    try {
      // The first error is the cause. The later statements fail because it aborted the transaction.
      await Promise.all(results)
    } catch (error) {
      // The statement affected a row twice. The retry avoids that.
      if (hasDriverCode(error, '21000')) this.#writtenRowByRow.add(statement.table)
      throw error
    }
  }

  /** Only statements of the full size are prepared, because the other sizes rarely repeat. */
  #queryOf(statement: WriteStatement, rowCount: number, maxRows: number): BatchQuery {
    let query = this.#fullQueries.get(statement)
    if (query?.rowCount === rowCount) return query
    query = { rowCount, text: writeSql(statement, rowCount) }
    if (rowCount < maxRows) return query
    if (this.#preparedLeft > 0) query.name = `batch_${this.#preparedLeft--}`
    this.#fullQueries.set(statement, query)
    return query
  }

  async #describeFields(fields: readonly FieldDef[]): Promise<readonly ResultColumn[]> {
    const ids = (['dataTypeID', 'tableID', 'columnID'] as const).map((id) =>
      fields.map((field) => field[id]),
    )
    const rows = await this.#select(DESCRIBE_FIELDS, ids)
    return fields.map(({ name, dataTypeModifier }, index) => {
      const [typeName = null, isRequired] = rows[index] ?? []
      return { name, isOptional: isRequired !== 't', ...resultTypeOf(typeName, dataTypeModifier) }
    })
  }

  async #select(text: string, values: unknown[] = []): Promise<TextRow[]> {
    return (await this.#client.query<TextRow>({ text, values, rowMode: 'array' })).rows
  }
}

/** One statement cannot change a row twice, so a repeated key starts the next batch. */
function endOfBatch(
  { kind, keys }: WriteStatement,
  rows: Rows,
  start: number,
  limit: number,
): number {
  if (kind === 'insert' || kind === 'delete') return limit
  const seen = new Set<unknown>()
  for (let index = start; index < limit; index++) {
    const row = rows[index] ?? []
    const isSimple = keys.length === 1 && typeof row[0] !== 'object'
    let key = isSimple ? row[0] : row.slice(0, keys.length).join('\0')
    // The column may be a char or a citext. Unlike an upsert, an UPDATE would pick either row.
    if (kind === 'update' && typeof key === 'string') key = key.toLowerCase().replaceAll(' ', '')
    if (seen.has(key)) return index
    seen.add(key)
  }
  return limit
}

function bind(value: Parameter): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (value instanceof Decimal) return value.toString()
  return isParameterList(value) ? value.map(bind) : value
}

function writeSql(statement: WriteStatement, rowCount: number): string {
  const { kind, table, keys, values } = statement
  const columns = [...keys, ...values]
  let parameter = 0
  const next = (column: WrittenColumn): string => applyExpression(column, `$${++parameter}`)
  if (keys.length === 0 && (kind === 'update' || kind === 'delete')) {
    return changeRowSql(statement, next)
  }
  const rows = Array.from({ length: rowCount }, () => `(${columns.map(next).join()})`).join()
  if (kind === 'insert') return `INSERT ${intoSql(statement)}${rows}`
  if (kind === 'upsert') {
    const changes = listOf(values, (name) => `${name} = EXCLUDED.${name}`)
    const action = values.length === 0 ? 'NOTHING' : `UPDATE SET ${changes}`
    return `INSERT INTO ${table} AS target (${listOf(columns)}) VALUES ${rows} ON CONFLICT (${listOf(keys)}) DO ${action}`
  }
  // A first row of nulls, which matches nothing, gives the parameters the types of the columns.
  const typed = columns
    .map(({ name, expression }) => expression?.('NULL') ?? `(NULL::${table}).${name}`)
    .join()
  const incoming = `(VALUES (${typed}),${rows}) AS incoming (${listOf(columns)})`
  const matches = listOf(keys, (name) => `target.${name} = incoming.${name}`, ' AND ')
  if (kind === 'delete') return `DELETE FROM ${table} AS target USING ${incoming} WHERE ${matches}`
  const changes = listOf(values, (name) => `${name} = incoming.${name}`)
  return `UPDATE ${table} AS target SET ${changes} FROM ${incoming} WHERE ${matches}`
}
