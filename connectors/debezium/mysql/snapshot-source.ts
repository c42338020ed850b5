import { ConnectError } from '../../../connect/api/index.ts'
import { quoteMysqlName } from '../../databases/mysql.ts'
import type { SnapshotSelection } from '../common/captured-table.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import type { KeyPart } from '../signals/chunk-keys.ts'
import type { Signals } from '../signals/signals.ts'
import type { OpenedTable, SnapshotSource, TableRequest } from '../signals/snapshot-source.ts'
import {
  chunkColumnsOf,
  SqlTableReader,
  watermarkText,
  type KeyColumn,
} from '../signals/sql-table-reader.ts'
import type { BinlogStream } from './binlog-stream.ts'
import type { MysqlCaptureScope } from './capture-scope.ts'
import { qualifiedName, type Catalog, type Column, type Table, type TableName } from './catalog.ts'
import type { Cell } from './cells.ts'
import { COLUMN_TYPES } from './column-types.ts'
import { definitionOf } from './connect-types.ts'
import { isRetriable, type MysqlRawConnection } from './connections.ts'
import { applyStatement, quoteTableName } from './ddl/statements.ts'
import { listTables, type MysqlServer } from './server.ts'
import { Snapshot } from './snapshot.ts'
import { resultParserOf } from './text-cells.ts'

export interface MysqlSnapshotSourceOptions {
  readonly scope: MysqlCaptureScope
  readonly server: MysqlServer
  readonly emitter: ChangeEmitter
  readonly signals: Signals
  /** The definitions at the stream's position. */
  readonly catalog: Catalog
  readonly stream: BinlogStream
}

const NUMBER = /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i

/** Serves signals on a connection of its own, which is opened at the first use. */
export class MysqlSnapshotSource implements SnapshotSource {
  readonly quirks = {}
  readonly #options: MysqlSnapshotSourceOptions
  #connection: MysqlRawConnection | null = null
  /** The table that is being read. Listing all tables for each chunk could be slow. */
  #entry: { readonly request: TableRequest; readonly table: TableName | undefined } | null = null

  constructor(options: MysqlSnapshotSourceOptions) {
    this.#options = options
  }

  async listTables(): Promise<readonly string[]> {
    return (await this.#capturedTables()).map(qualifiedName)
  }

  async openTable(request: TableRequest): Promise<OpenedTable> {
    const { scope, emitter, stream } = this.#options
    const { compiler, values } = scope
    const connection = await this.#connect()
    const table = await this.#readDefinition(connection, request)
    if (table === undefined) return 'UNKNOWN_SCHEMA'
    const definition = definitionOf(table, values)
    const recordKey = compiler.keyColumnsOf(definition)
    const columns = chunkColumnsOf(table.columns, recordKey, request.surrogateKey)
    if (columns.length === 0) return 'NO_PRIMARY_KEY'
    const captured = scope.compile(table)
    const adjustsYears = values['enable.time.adjuster']
    const parsers = table.columns.map((column) => resultParserOf(column, adjustsYears))
    return new SqlTableReader<Cell>(
      {
        sql: quoteTableName(table),
        captured,
        key: columns.map((column) => keyColumnOf(table, column)),
        selections: definition.columns.map((column) =>
          compiler.needsColumn(definition, column) ? quoteMysqlName(column.name) : 'NULL',
        ),
        dialect: 'mysql',
        select: (sql) => connection.queryRaw(sql),
        parse: (cells) =>
          parsers.map((parse, index) => {
            const bytes = cells[index]
            return Buffer.isBuffer(bytes) ? parse(bytes) : null
          }),
        estimateRows: async () => {
          const rows = await connection.query(`SELECT table_rows FROM information_schema.tables
            WHERE table_schema = ${textLiteral(table.database)} AND table_name = ${textLiteral(table.name)}`)
          return Number(rows[0]?.[0] ?? 0)
        },
        catchUp: () => this.#catchUp(connection),
        emit: (after) => {
          const source = stream.snapshotSourceOf(table.database, table.name, 'incremental')
          const offset = emitter.offset ?? {}
          emitter.change({ table: captured, op: 'r', before: null, after, source, offset })
        },
      },
      request.condition,
    )
  }

  async insertWatermark(
    id: string,
    type: string,
    data: Readonly<Record<string, string>>,
  ): Promise<void> {
    const row = [id, type, watermarkText(data)].map(textLiteral).join()
    await this.#write(`INSERT INTO ${this.#signalTable} VALUES (${row})`)
  }

  async deleteWatermark(id: string): Promise<void> {
    await this.#write(`DELETE FROM ${this.#signalTable} WHERE id = ${textLiteral(id)}`)
  }

  async markEndOfLog(): Promise<() => boolean> {
    const { server, stream } = this.#options
    const end = await server.readPosition(await this.#connect())
    return () => stream.hasReached(end)
  }

  takeBlockingSnapshot(selection: SnapshotSelection): Promise<void> {
    const { scope, server, emitter, signals, stream } = this.#options
    return new Snapshot(scope, server, emitter, signals).takeBlocking(selection, stream)
  }

  endsSession(error: unknown): boolean {
    return isRetriable(error)
  }

  get #signalTable(): string {
    return (this.#options.scope.signalTable ?? []).map(quoteMysqlName).join('.')
  }

  async #connect(): Promise<MysqlRawConnection> {
    if (this.#connection !== null) return this.#connection
    const connection = await this.#options.server.connect()
    // Each read must see the latest commits, and a truncated watermark would never match.
    await connection.query("SET autocommit = 1, sql_mode = 'STRICT_ALL_TABLES'")
    return (this.#connection = connection)
  }

  async #write(sql: string): Promise<void> {
    await (await this.#connect()).query(sql)
  }

  async #capturedTables(): Promise<readonly TableName[]> {
    const tables = await listTables(await this.#connect())
    return tables.filter((table) => this.#options.scope.captures(table))
  }

  /**
   * Prefers the stream's definition, which remembers the spelling BOOLEAN. If the server's columns
   * differ, the stream will pass their DDL before it reaches the chunk's watermark.
   */
  async #readDefinition(
    connection: MysqlRawConnection,
    request: TableRequest,
  ): Promise<Table | undefined> {
    const { server, catalog } = this.#options
    if (this.#entry?.request !== request) {
      const tables = await this.#capturedTables()
      this.#entry = { request, table: tables.find((each) => qualifiedName(each) === request.id) }
    }
    const name = this.#entry.table
    const statement = name === undefined ? null : await server.readDefinition(connection, name)
    if (name === undefined || statement === null) return undefined
    const current = server.createCatalog()
    const [change] = applyStatement(current, statement)
    if (change?.type === 'CREATE' && change.problem !== undefined) {
      throw new ConnectError(`Its definition cannot be parsed: ${change.problem}`)
    }
    const [table, known] = [current.get(name), catalog.get(name)]
    return layoutOf(known) === layoutOf(table) ? known : table
  }

  /**
   * A transaction is streamed before the storage engine commits it. Commits keep the binlog's
   * order, so all are visible after a watermark. Without a watermark, we wait for the GTID.
   */
  async #catchUp(connection: MysqlRawConnection): Promise<undefined> {
    const { scope, server, stream } = this.#options
    if (!scope.values['read.only'] || !server.hasGtids || stream.lastGtid === null) return
    await connection.query(`SELECT WAIT_FOR_EXECUTED_GTID_SET(${textLiteral(stream.lastGtid)})`)
  }
}

function layoutOf(table: Table | undefined): string {
  return JSON.stringify(table?.columns.map(({ name, type }) => [name, COLUMN_TYPES[type].wire]))
}

function keyColumnOf(table: Table, column: Column): KeyColumn {
  const { name, type, isOptional } = column
  const sql = `${quoteTableName(table)}.${quoteMysqlName(name)}`
  const kind = kindOf(column)
  const numeric = (selection: string): KeyColumn => ({
    sql,
    kind,
    isOptional,
    selection,
    literal: numberLiteral,
  })
  // MySQL sorts these types by their numbers, but compares them with a string as text.
  if (type === 'enum' || type === 'set' || type === 'bit') return numeric(`${sql} + 0`)
  // The text of a FLOAT has only six digits.
  if (type === 'float') return numeric(`${sql} + 0e0`)
  if (/int$|^(?:boolean|decimal|double|year)$/.test(type)) return numeric(sql)
  if (kind !== 'Bytes') return { sql, kind, isOptional, selection: sql, literal: textLiteral }
  return { sql, kind, isOptional, selection: `LOWER(HEX(${sql}))`, literal: (hex) => `x'${hex}'` }
}

function kindOf({ type, isUnsigned }: Column): KeyPart['kind'] {
  if (type === 'bigint') return isUnsigned ? 'String' : 'Long'
  if (type === 'int' && isUnsigned) return 'Long'
  // Java stores the text of an ENUM, which must not be mistaken for its number.
  if (type === 'enum' || type === 'set') return 'Long'
  if (type.endsWith('int') || type === 'boolean') return 'Integer'
  return type === 'binary' || type === 'varbinary' || type === 'blob' ? 'Bytes' : 'String'
}

function numberLiteral(text: string): string {
  if (NUMBER.test(text)) return text
  throw new ConnectError('The key in the stored offset is not a number.')
}

/** The hexadecimal form needs no escaping, and still takes the collation of a column. */
function textLiteral(text: string): string {
  return `_utf8mb4 x'${Buffer.from(text).toString('hex')}'`
}
