import type Driver from 'oracledb'
import { ConnectError } from '../../../connect/api/index.ts'
import type {
  SqlCursor,
  ListedTable,
  Parameter,
  ResultColumn,
  SqlRow,
  Session,
  TableDefinition,
  TableId,
  WriteStatement,
} from '../dialect.ts'
import type { SqlCalendar, Timestamp } from '../sql-calendar.ts'
import { doubleQuote, stringLiteral } from './common-sql.ts'
import { createOracleBatch, TIMESTAMP_FORMAT } from './oracle-statements.ts'

const LIST_TABLES = `SELECT o.owner, o.object_name, o.object_type
  FROM all_objects o JOIN all_users u ON u.username = o.owner
  WHERE o.object_type IN ('TABLE', 'VIEW', 'SYNONYM') AND u.oracle_maintained = 'N'
    AND o.secondary = 'N' AND o.generated = 'N' AND o.object_name NOT LIKE 'BIN$%' ORDER BY 1, 2`
const DESCRIBE_TABLE = `SELECT o.object_type, c.column_name, c.data_type, c.nullable, c.identity_column
  FROM all_objects o
  LEFT JOIN all_synonyms s ON s.owner = o.owner AND s.synonym_name = o.object_name
  JOIN all_tab_columns c
    ON c.owner = NVL(s.table_owner, o.owner) AND c.table_name = NVL(s.table_name, o.object_name)
  WHERE o.owner = :1 AND o.object_name = :2 AND o.object_type IN ('TABLE', 'VIEW', 'SYNONYM')
  ORDER BY c.column_id`
/** Confluent's source omits the other types, including BINARY_DOUBLE and TIMESTAMP WITH TIME ZONE. */
const RESULT_TYPES = new Map<string | undefined, ResultColumn['type']>([
  ['NUMBER', 'NUMERIC'],
  ['BOOLEAN', 'BOOLEAN'],
  ['DATE', 'TIMESTAMP'],
  ['TIMESTAMP', 'TIMESTAMP'],
  ...['RAW', 'LONG RAW', 'BLOB'].map((name) => [name, 'BYTES'] as const),
  ...'CHAR NCHAR VARCHAR2 NVARCHAR2 LONG CLOB NCLOB XMLTYPE'
    .split(' ')
    .map((name) => [name, 'STRING'] as const),
])

interface SessionOptions {
  readonly driver: typeof Driver
  readonly connection: Driver.Connection
  readonly closed: AbortSignal
  readonly calendar: SqlCalendar
}

export class OracleSession implements Session {
  schema: string | null = null
  readonly #options: SessionOptions

  private constructor(options: SessionOptions) {
    this.#options = options
  }

  static async open(options: SessionOptions): Promise<Session> {
    const session = new OracleSession(options)
    const zone = stringLiteral(options.calendar.zone.id)
    await session.execute(
      `ALTER SESSION SET TIME_ZONE = ${zone} NLS_NUMERIC_CHARACTERS = '.,' NLS_CALENDAR = 'GREGORIAN'`,
    )
    const [row] = await session.#select("SELECT SYS_CONTEXT('USERENV', 'CURRENT_SCHEMA') FROM dual")
    session.schema = row?.[0] ?? null
    return session
  }

  async listTables(): Promise<readonly ListedTable[]> {
    const rows = await this.#select(LIST_TABLES)
    return rows.map(([schema = '', name = '', type = '']) => ({ schema, name, type }))
  }

  async describe({ schema, name }: TableId): Promise<TableDefinition | null> {
    const rows = await this.#select(DESCRIBE_TABLE, [schema, name])
    const columns = rows.map(([, column = '', typeName = '', isNullable, isIdentity]) => ({
      name: column,
      typeName,
      isOptional: isNullable === 'Y',
      isAutoIncrement: isIdentity === 'YES',
    }))
    return rows.length === 0 ? null : { type: rows[0]?.[0] ?? '', columns }
  }

  /** Returns whole seconds, so that no row is skipped in a DATE column. */
  async currentTime(): Promise<Timestamp> {
    const [row] = await this.#select(
      "SELECT TO_CHAR(CURRENT_DATE, 'YYYY-MM-DD HH24:MI:SS') FROM dual",
    )
    return this.#options.calendar.parse(row?.[0] ?? '')
  }

  async openCursor(sql: string, batchRows: number): Promise<SqlCursor> {
    const { driver, connection, closed } = this.#options
    const { metaData = [] } = await untilAborted(connection.getStatementInfo(sql), closed)
    const columns = metaData.map(({ name, dbType, nullable, precision, scale }) => ({
      name,
      // The metadata's own dbTypeName is SYS.XMLTYPE for XML.
      type: RESULT_TYPES.get(dbType?.columnTypeName) ?? null,
      isOptional: nullable !== false,
      precision,
      scale,
    }))
    const selected = columns.map(({ name, type }) => {
      if (type === 'TIMESTAMP')
        return `TO_CHAR(CAST(${doubleQuote(name)} AS TIMESTAMP(9)), ${TIMESTAMP_FORMAT})`
      return type === null ? 'NULL' : doubleQuote(name)
    })
    const asText = new Set<unknown>([
      driver.DB_TYPE_NUMBER,
      driver.DB_TYPE_CLOB,
      driver.DB_TYPE_NCLOB,
    ])
    // Offsets depend on the subquery's order, which a ROWNUM condition makes Oracle keep.
    const converted = `SELECT ${selected.join()} FROM (${sql}\n) WHERE ROWNUM > 0`
    const executing = connection.execute<SqlRow>(converted, [], {
      resultSet: true,
      outFormat: driver.OUT_FORMAT_ARRAY,
      fetchArraySize: batchRows,
      fetchTypeHandler: ({ dbType }) => {
        if (dbType === driver.DB_TYPE_BLOB) return { type: driver.BUFFER }
        return asText.has(dbType) ? { type: driver.STRING } : undefined
      },
    })
    const { resultSet } = await untilAborted(executing, closed)
    if (resultSet === undefined) throw new ConnectError('The query has no result set')
    const read = async (): Promise<readonly SqlRow[]> => {
      const rows = await untilAborted(resultSet.getRows(batchRows), closed)
      if (rows.length > 0) return rows
      await untilAborted(resultSet.close(), closed)
      // A serializable transaction would otherwise keep its snapshot.
      await this.execute('COMMIT')
      return rows
    }
    return { columns, read }
  }

  async execute(sql: string): Promise<void> {
    await this.#select(sql)
  }

  /** The first write starts a transaction. */
  begin(): Promise<void> {
    return Promise.resolve()
  }

  async write(statement: WriteStatement, rows: readonly (readonly Parameter[])[]): Promise<void> {
    const { driver, connection, closed } = this.#options
    const { sql, binds, bindDefs } = createOracleBatch(statement, rows, driver)
    await untilAborted(connection.executeMany(sql, binds, { bindDefs, autoCommit: false }), closed)
  }

  /** The options override any that the application has set globally. */
  async #select(sql: string, binds: (string | null)[] = []): Promise<readonly string[][]> {
    const { driver, connection, closed } = this.#options
    const options = { outFormat: driver.OUT_FORMAT_ARRAY, maxRows: 0, autoCommit: false }
    return (
      (await untilAborted(connection.execute<string[]>(sql, binds, options), closed)).rows ?? []
    )
  }
}

/** Stops waiting for a call of the driver when the session is closed. */
export function untilAborted<T>(call: Promise<T>, closed: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(new ConnectError('The connection was closed'))
    if (closed.aborted) abort()
    closed.addEventListener('abort', abort)
    call
      .then(resolve, reject)
      .finally(() => closed.removeEventListener('abort', abort))
      .catch(reject)
  })
}
