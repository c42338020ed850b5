import type { Client, FieldDef } from 'pg'
import type {
  Dialect,
  SqlCursor,
  ListedTable,
  Parameter,
  ResultColumn,
  Session,
  TableBatches,
  TableDefinition,
  TableId,
  WriteStatement,
} from '../dialect.ts'
import type { PostgresTarget } from '../jdbc-url.ts'
import type { SqlCalendar, Timestamp } from '../sql-calendar.ts'
import { resultTypeOf } from './postgres-types.ts'
import { PostgresWriter } from './postgres-writer.ts'

type TextRow = (string | null)[]

const TABLE_TYPE = `CASE c.relkind WHEN 'r' THEN 'TABLE' WHEN 'p' THEN 'PARTITIONED TABLE'
  WHEN 'v' THEN 'VIEW' WHEN 'm' THEN 'MATERIALIZED VIEW' ELSE 'FOREIGN TABLE' END`
const TABLES = `pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n
  ON n.oid = c.relnamespace AND c.relkind IN ('r', 'p', 'v', 'm', 'f')`
const LIST_TABLES = `SELECT n.nspname, c.relname, ${TABLE_TYPE} FROM ${TABLES}
  WHERE n.nspname !~ '^pg_' AND n.nspname <> 'information_schema' ORDER BY 1, 2`
const DESCRIBE_TABLE = `SELECT ${TABLE_TYPE}, a.attname, t.typname, a.attnotnull OR t.typnotnull,
    a.attidentity <> '' OR pg_get_expr(d.adbin, d.adrelid) LIKE 'nextval(%',
    EXISTS (SELECT 1 FROM pg_catalog.pg_constraint WHERE conrelid = c.oid AND contype = 'f')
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
  readonly #writer: PostgresWriter

  constructor(
    client: Client,
    schema: string | null,
    calendar: SqlCalendar,
    dialect: Dialect,
    target: PostgresTarget,
  ) {
    this.#writer = new PostgresWriter(client, dialect, target)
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

    const [first] = rows
    if (first === undefined) return null
    return { type: first[0] ?? '', columns, hasForeignKey: first.at(-1) === 't' }
  }

  async currentTime(): Promise<Timestamp> {
    const [row] = await this.#select('SELECT CURRENT_TIMESTAMP')
    return this.#calendar.parse(row?.[0] ?? '')
  }

  async openCursor(sql: string, batchRows: number): Promise<SqlCursor> {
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

  async write(statement: WriteStatement, rows: readonly (readonly Parameter[])[]): Promise<void> {
    await this.#writer.write([{ statement, rows }])
  }

  async writeAll(batches: TableBatches): Promise<void> {
    await this.#writer.write(batches)
  }

  async #describeFields(fields: readonly FieldDef[]): Promise<readonly ResultColumn[]> {
    const ids = (['dataTypeID', 'tableID', 'columnID'] as const).map((id) =>
      fields.map((field) => field[id]),
    )
    const rows = await this.#select(DESCRIBE_FIELDS, ids)
    return fields.map(({ name, dataTypeModifier, tableID, columnID }, index) => {
      const [typeName = null, isRequired] = rows[index] ?? []
      const origin = `${tableID}.${columnID}`
      return {
        name,
        origin,
        isOptional: isRequired !== 't',
        ...resultTypeOf(typeName, dataTypeModifier),
      }
    })
  }

  async #select(text: string, values: unknown[] = []): Promise<TextRow[]> {
    return (await this.#client.query<TextRow>({ text, values, rowMode: 'array' })).rows
  }
}
