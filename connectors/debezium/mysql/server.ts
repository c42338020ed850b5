import { ConnectError } from '../../../connect/api/index.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import { quoteMysqlName } from '../../databases/mysql.ts'
import { dumpBinlog, type DumpRequest } from './binlog/binlog-dump.ts'
import type { BinlogEvent } from './binlog/events.ts'
import { Catalog, type Table, type TableName } from './catalog.ts'
import { Charsets } from './charsets.ts'
import type { MysqlRawConnection, MysqlConnections } from './connections.ts'
import { quoteTableName, type DdlStatement } from './ddl/statements.ts'
import { DEFAULT_SQL_MODE } from './ddl/tokens.ts'
import type { BinlogPosition } from './offsets.ts'

export interface DatabaseDefaults {
  readonly charset: string
  readonly collation: string
}

const REQUIRED_VARIABLES = { log_bin: 'ON', binlog_format: 'ROW', binlog_row_image: 'FULL' }
const VARIABLES = [
  ...Object.keys(REQUIRED_VARIABLES),
  'version',
  'gtid_mode',
  'lower_case_table_names',
  'character_set_server',
  'collation_server',
]
const ALL_BYTES = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)).toString('hex')

/** The settings of a MySQL or MariaDB server, and the queries that differ between them. */
export class MysqlServer {
  readonly charsets: Charsets
  readonly isMariadb: boolean
  readonly #connections: MysqlConnections
  readonly #variables: ReadonlyMap<string, string>

  private constructor(
    connections: MysqlConnections,
    variables: ReadonlyMap<string, string>,
    charsets: Charsets,
  ) {
    this.#connections = connections
    this.#variables = variables
    this.charsets = charsets
    this.isMariadb = this.variable('version').includes('MariaDB')
  }

  static async inspect(connections: MysqlConnections): Promise<MysqlServer> {
    const connection = await connections.open()
    const names = VARIABLES.map((name) => `'${name}'`).join()
    const rows = await connection.query(`SHOW GLOBAL VARIABLES WHERE Variable_name IN (${names})`)
    const charsets = await readCharsets(connection)
    connection.close()
    return new MysqlServer(connections, new Map(rows as [string, string][]), charsets)
  }

  get hasGtids(): boolean {
    return this.variable('gtid_mode') === 'ON'
  }

  variable(name: string): string {
    return this.#variables.get(name) ?? ''
  }

  createCatalog(): Catalog {
    return new Catalog(Number(this.variable('lower_case_table_names')))
  }

  requireRowBinlog(): void {
    for (const [name, expected] of Object.entries(REQUIRED_VARIABLES)) {
      const actual = this.variable(name)
      if (actual === expected) continue
      throw new ConnectError(
        `The connector needs ${name}=${expected} on the server, which has ${name}=${actual}`,
      )
    }
  }

  /** Opens a connection whose results do not depend on the server's time zone or SQL mode. */
  async connect(): Promise<MysqlRawConnection> {
    return await this.#connections.openForReading()
  }

  /** The server's default time zone minus UTC at each instant. Both are in seconds. */
  async readZoneOffsets(instants: readonly number[]): Promise<number[]> {
    const connection = await this.#connections.open()
    const offsets = instants.map(
      (at) => `TIMESTAMPDIFF(SECOND, '1970-01-01', FROM_UNIXTIME(${at})) - ${at}`,
    )
    const [row = []] = await connection.query(`SELECT ${offsets.join()}`)
    connection.close()
    return row.map(Number)
  }

  /** Reads the mappings of the table's multi-byte character sets, unless they are known. */
  async loadCharsets({ columns }: Table): Promise<void> {
    for (const { charset = '' } of columns) {
      if (!this.charsets.needsMapping(charset)) continue
      const connection = await this.connect()
      this.charsets.setMapping(charset, await readMapping(connection, charset))
      connection.close()
    }
  }

  /** Streams the binlog on a connection of its own. */
  async *dump(request: DumpRequest): AsyncGenerator<readonly BinlogEvent[]> {
    const connection = await this.#connections.open()
    const periodNanos = Math.floor(request.timeoutMs / 2) * 1_000_000
    // Naming any checksum algorithm tells the server that the replica can verify checksums.
    const variables = ['master', 'source'].map(
      (role) => `@${role}_binlog_checksum = 'NONE', @${role}_heartbeat_period = ${periodNanos}`,
    )
    await connection.query(`SET ${variables.join()}, @mariadb_slave_capability = 4`)
    yield* dumpBinlog(connection.socket, request)
  }

  /** On MariaDB, this is the position of the connection's consistent snapshot, if it has one. */
  async readPosition(
    connection: MysqlRawConnection,
  ): Promise<BinlogPosition & { gtids: string | null }> {
    if (this.isMariadb) {
      const rows = await connection.query("SHOW STATUS LIKE 'binlog\\_snapshot\\_%'")
      const status = new Map(rows as [string, string][])
      const file = status.get('Binlog_snapshot_file') ?? ''
      return { file, position: Number(status.get('Binlog_snapshot_position')), gtids: null }
    }
    const rows = await connection.query('SHOW BINARY LOG STATUS').catch((error: unknown) => {
      // The statement had another name before MySQL 8.2.
      if (hasDriverCode(error, 'ER_PARSE_ERROR')) return connection.query('SHOW MASTER STATUS')
      throw error
    })
    const [file = '', position = 0, , , gtids = ''] = rows[0] ?? []
    const set = this.hasGtids ? gtids.replaceAll('\n', '') : null
    return { file, position: Number(position), gtids: set }
  }

  /** Returns null if the table no longer exists. */
  async readDefinition(
    connection: MysqlRawConnection,
    table: TableName,
  ): Promise<DdlStatement | null> {
    try {
      const rows = await connection.query(`SHOW CREATE TABLE ${quoteTableName(table)}`)
      return this.#statementOf(table.database, rows[0]?.[1] ?? '')
    } catch (error) {
      if (hasDriverCode(error, 'ER_NO_SUCH_TABLE', 'ER_BAD_DB_ERROR')) return null
      throw error
    }
  }

  #statementOf(database: string, sql: string): DdlStatement {
    const serverCharset = this.variable('character_set_server')
    const mode = { ...DEFAULT_SQL_MODE, isMariadb: this.isMariadb }
    return { sql, database, mode, serverCharset }
  }
}

/** Lists the tables that the user can see, sorted by name. */
export async function listTables(connection: MysqlRawConnection): Promise<TableName[]> {
  const rows = await connection.query(
    `SELECT table_schema, table_name FROM information_schema.tables
    WHERE table_type NOT LIKE '%VIEW' AND table_schema <> 'performance_schema'
    ORDER BY CAST(CONCAT(table_schema, '.', table_name) AS BINARY)`,
  )
  return rows.map(([database = '', name = '']) => ({ database, name }))
}

export async function listDatabases(
  connection: MysqlRawConnection,
): Promise<ReadonlyMap<string, DatabaseDefaults>> {
  const rows = await connection.query(
    'SELECT schema_name, default_character_set_name, default_collation_name FROM information_schema.schemata',
  )
  return new Map(
    rows.map(([name = '', charset = '', collation = '']) => [name, { charset, collation }]),
  )
}

/** Converts every sequence that may be one character. Those of three bytes start with 0x8f. */
async function readMapping(
  connection: MysqlRawConnection,
  charset: string,
): Promise<Map<number, string>> {
  const selects = Array.from({ length: 256 }, (_, byte) => `SELECT ${byte} n`)
  const bytes = `(${selects.join(' UNION ALL ')})`
  const text = `CONVERT(CHAR(code) USING ${quoteMysqlName(charset)})`
  const rows = await connection.query(
    `SELECT code, CONVERT(${text} USING utf8mb4) FROM (
      SELECT p.n * 65536 + a.n * 256 + b.n code
      FROM (SELECT 0 n UNION ALL SELECT 143) p, ${bytes} a, ${bytes} b WHERE a.n = 0 OR a.n > 128
    ) codes WHERE CHAR_LENGTH(${text}) = 1 AND HEX(${text}) = HEX(CHAR(code))`,
  )
  const entries = rows.map(([code, character = '']) => [Number(code), character] as const)
  // In eucjpms, MySQL also accepts a lead byte alone, and converts it to "?" or to nothing.
  return new Map(entries.filter(([code, character]) => code >> 7 !== 1 || character > '?'))
}

async function readCharsets(connection: MysqlRawConnection): Promise<Charsets> {
  const rows = await connection.query(
    `SELECT id, character_set_name, maxlen FROM information_schema.collations
    JOIN information_schema.character_sets USING (character_set_name)`,
  )
  const byCollation = new Map(rows.map(([id, charset = '']) => [Number(id), charset]))
  const singleByte = rows.filter(([, name, maxBytes]) => maxBytes === '1' && name !== 'binary')
  const names = [...new Set(singleByte.map(([, name = '']) => name))]
  const conversions = names.map(
    (name) => `CONVERT(CONVERT(x'${ALL_BYTES}' USING ${quoteMysqlName(name)}) USING utf8mb4)`,
  )
  const [tables = []] = await connection.query(`SELECT ${conversions.join()}`)
  // The server may reject the bytes that a character set does not define, as it does for ASCII.
  const ascii = Buffer.from(ALL_BYTES, 'hex').toString('latin1', 0, 128).padEnd(256, '?')
  const tableAt = (index: number): string => (tables[index]?.length === 256 ? tables[index] : ascii)
  return new Charsets(new Map(names.map((name, index) => [name, tableAt(index)])), byCollation)
}
