import { ConnectError, type SourceMap, type Struct } from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { isMysqlUnavailable, quoteMysqlName } from '../../databases/mysql.ts'
import type { SnapshotSelection } from '../common/captured-table.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import type { SnapshotMarker } from '../common/envelope.ts'
import { matchesAnyOf, splitPatterns } from '../common/name-filters.ts'
import { SnapshotMarkers } from '../common/snapshot-markers.ts'
import type { Signals } from '../signals/signals.ts'
import type { BinlogStream } from './binlog-stream.ts'
import type { MysqlCaptureScope } from './capture-scope.ts'
import { isSameColumn, qualifiedName, type Catalog, type Table, type TableName } from './catalog.ts'
import type { Cell } from './cells.ts'
import { definitionOf } from './connect-types.ts'
import type { MysqlRawConnection } from './connections.ts'
import { applyStatement, quoteTableName, type SchemaChange } from './ddl/statements.ts'
import { writeOffset, type Offset } from './offsets.ts'
import { SchemaChangeEvents } from './schema-change-events.ts'
import { listDatabases, listTables, type MysqlServer } from './server.ts'
import { resultParserOf } from './text-cells.ts'

const REPEATABLE_READ = 'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ'
const BEGIN = 'START TRANSACTION WITH CONSISTENT SNAPSHOT'

/** Reads the table definitions and rows at one binlog position. */
export class Snapshot {
  readonly #scope: MysqlCaptureScope
  readonly #server: MysqlServer
  readonly #emitter: ChangeEmitter
  readonly #signals: Signals
  readonly #catalog: Catalog
  readonly #changes: SchemaChange[] = []
  #start: Offset = { file: '', position: 0, gtids: null, events: 0, rows: 0, history: null }
  /** Gives a blocking snapshot its position. */
  #stream: BinlogStream | null = null
  #micros = 0
  #incomplete: SourceMap = {}
  #complete: SourceMap = {}

  constructor(
    scope: MysqlCaptureScope,
    server: MysqlServer,
    emitter: ChangeEmitter,
    signals: Signals,
  ) {
    this.#scope = scope
    this.#server = server
    this.#emitter = emitter
    this.#signals = signals
    this.#catalog = server.createCatalog()
  }

  /** Afterwards, the emitter's offset is the position at which streaming must start. */
  async take(includesRows: boolean): Promise<void> {
    const lockingMode = this.#scope.values['snapshot.locking.mode']
    const reader = await this.#server.connect()
    const lock = lockingMode === 'none' ? null : await this.#blockWrites()
    await this.#begin(reader)
    const selection = this.#scope.compiler.initialSelection
    const tables = (await this.#readDefinitions(reader)).filter((table) =>
      selection.includes(qualifiedName(table)),
    )
    if (includesRows) await lockDefinitions(reader, tables)
    if (lockingMode === 'minimal') lock?.close()
    const seconds = Math.floor(this.#micros / 1e6)
    const history = this.#scope.historyOf(this.#catalog)
    const marks = { snapshot: 'INITIAL', snapshot_completed: false }
    this.#incomplete = { ...writeOffset(this.#start, seconds), ...marks }
    this.#complete = writeOffset({ ...this.#start, history }, seconds)
    await this.#publish(reader, tables, includesRows ? selection : null)
    this.#emitter.advance(this.#complete)
    if (lockingMode === 'extended') lock?.close()
    reader.close()
  }

  /** Leaves the stream's offset and definitions unchanged, so it needs no position and no lock. */
  async takeBlocking(selection: SnapshotSelection, stream: BinlogStream): Promise<void> {
    const scope = this.#scope
    const isSelected = (table: TableName): boolean =>
      scope.captures(table) && selection.includes(qualifiedName(table))
    const reader = await this.#server.connect()
    try {
      await reader.query(REPEATABLE_READ)
      await reader.query(BEGIN)
      const names = (await listTables(reader)).filter(isSelected)
      await lockDefinitions(reader, names)
      this.#noteDrops(names)
      for (const table of names) await this.#readDefinition(reader, table)
      this.#stream = stream
      this.#incomplete = this.#complete = this.#emitter.offset ?? {}
      await this.#publish(reader, this.#inListOrder(this.#catalog.tables), selection)
    } catch (error) {
      // Unread rows would keep the transaction and its metadata locks.
      reader.socket.destroy()
      throw error
    }
    reader.close()
  }

  /** Without a selection, only the schema changes are sent. */
  async #publish(
    reader: MysqlRawConnection,
    tables: readonly Table[],
    selection: SnapshotSelection | null,
  ): Promise<void> {
    let isEmpty = true
    const markers = new SnapshotMarkers<Table, readonly Cell[]>((table, row, marker) => {
      if (isEmpty) this.#sendSchemaChanges(false)
      isEmpty = false
      this.#sendRow(table, row, marker)
    })
    const read =
      selection &&
      ((table: Table): Promise<number> =>
        this.#readRows(reader, table, selection.queryOf(qualifiedName(table)), markers))
    await this.#signals.notifications.readTables(tables, qualifiedName, read)
    markers.end()
    if (isEmpty) this.#sendSchemaChanges(true)
  }

  /** Closing the returned connection releases the lock. */
  async #blockWrites(): Promise<MysqlRawConnection> {
    const connection = await this.#server.connect()
    try {
      await connection.query('FLUSH TABLES WITH READ LOCK')
      return connection
    } catch (error) {
      // Hosted servers often deny the global lock.
      if (isMysqlUnavailable(error)) throw error
    }
    const tables = (await listTables(connection)).filter((table) => this.#scope.captures(table))
    if (tables.length === 0) return connection
    const locks = tables.map((table) => `${quoteTableName(table)} READ`)
    await connection.query(`LOCK TABLES ${locks.join()}`).catch((error: unknown) => {
      throw new ConnectError(
        `Cannot lock the tables for a snapshot. The user needs the RELOAD or LOCK TABLES privilege, unless snapshot.locking.mode=none. ${messageOf(error)}`,
        { cause: error },
      )
    })
    return connection
  }

  /** Without a lock, reading MySQL's position first repeats concurrent changes but skips none. */
  async #begin(reader: MysqlRawConnection): Promise<void> {
    const server = this.#server
    const before = server.isMariadb ? null : await server.readPosition(reader)
    await reader.query(REPEATABLE_READ)
    await reader.query(BEGIN)
    this.#start = { ...this.#start, ...(before ?? (await server.readPosition(reader))) }
    this.#micros = Math.floor(this.#scope.context.nowMs()) * 1000
  }

  /** Fills the catalog with the statements that Debezium publishes. Returns the captured tables. */
  async #readDefinitions(reader: MysqlRawConnection): Promise<Table[]> {
    const [scope, server] = [this.#scope, this.#server]
    const names = (await listTables(reader)).filter((table) => scope.tracks(table))
    const databases = await listDatabases(reader)
    const note = (database: string, ddl: string): void => {
      this.#changes.push({ type: 'DATABASE', database, ddl })
    }
    const variables = ['character_set_server', 'collation_server']
    note('', `SET ${variables.map((name) => `${name}=${server.variable(name)}`).join(', ')}`)
    this.#noteDrops(names)
    for (const [database, { charset }] of databases) this.#catalog.setDatabase(database, charset)
    for (const [database, tables] of Map.groupBy(names, (table) => table.database)) {
      const { charset = '', collation = '' } = databases.get(database) ?? {}
      const quoted = quoteMysqlName(database)
      note(database, `DROP DATABASE IF EXISTS ${quoted}`)
      note(database, `CREATE DATABASE ${quoted} CHARSET ${charset} COLLATE ${collation}`)
      note(database, `USE ${quoted}`)
      for (const table of tables) await this.#readDefinition(reader, table)
    }
    return this.#inListOrder(this.#catalog.tables.filter((table) => scope.captures(table)))
  }

  #noteDrops(tables: readonly TableName[]): void {
    for (const table of tables) {
      const ddl = `DROP TABLE IF EXISTS ${quoteTableName(table)}`
      this.#changes.push({ type: 'DROP', ...table, ddl })
    }
  }

  async #readDefinition(reader: MysqlRawConnection, table: TableName): Promise<void> {
    try {
      const statement = await this.#server.readDefinition(reader, table)
      const [change] = statement === null ? [] : applyStatement(this.#catalog, statement)
      if (change?.type !== 'CREATE') return
      if (change.problem !== undefined) throw new ConnectError(change.problem)
      this.#changes.push(change)
    } catch (error) {
      if (!this.#scope.captures(table) && !isMysqlUnavailable(error)) return
      const message = `Cannot read the definition of ${table.database}.${table.name}`
      throw new ConnectError(`${message}: ${messageOf(error)}`, { cause: error })
    }
  }

  /** Debezium reads tables in the order of `table.include.list`. */
  #inListOrder(tables: readonly Table[]): Table[] {
    const { values, context } = this.#scope
    const listed = splitPatterns(values['table.include.list']).flatMap((pattern) => {
      const matches = matchesAnyOf([pattern])
      const found = tables.filter(({ database, name }) => matches(`${database}.${name}`))
      if (found.length === 0 && this.#stream === null)
        context.warn(`No table matches ${pattern} in table.include.list`)
      return found
    })
    return [...new Set([...listed, ...tables])]
  }

  /** Returns the number of rows. */
  async #readRows(
    reader: MysqlRawConnection,
    table: Table,
    override: string | null,
    markers: SnapshotMarkers<Table, readonly Cell[]>,
  ): Promise<number> {
    const { compiler, values } = this.#scope
    const id = `${table.database}.${table.name}`
    const definition = definitionOf(table, values)
    const needed = definition.columns.filter((column) => compiler.needsColumn(definition, column))
    // The aliases avoid result names that the driver rejects, such as `__proto__`.
    const list = needed.map(({ name }, index) => `${quoteMysqlName(name)} c${index}`).join() || '1'
    const sql = override ?? `SELECT ${list} FROM ${quoteTableName(table)}`
    let sources: readonly { index: number; parse: (bytes: Buffer) => Cell }[] = []
    let count = 0
    try {
      await reader.stream(sql, this.#emitter.queue, {
        onColumns: (labels) => {
          const names = override === null ? needed.map(({ name }) => name) : labels
          sources = table.columns.map((column) => ({
            index: names.findIndex((name) => isSameColumn(name, column.name)),
            parse: resultParserOf(column, values['enable.time.adjuster']),
          }))
        },
        onRow: (row) => {
          const cells: Cell[] = []
          for (const { index, parse } of sources) {
            const bytes = index < 0 ? null : (row[index] ?? null)
            cells.push(bytes === null ? null : parse(bytes))
          }
          markers.add(table, cells)
          count += 1
        },
      })
      return count
    } catch (error) {
      throw new ConnectError(`The snapshot of ${id} failed: ${messageOf(error)}`, { cause: error })
    }
  }

  #sendRow(table: Table, after: readonly Cell[], marker: SnapshotMarker): void {
    this.#emitter.change({
      table: this.#scope.compile(table),
      op: 'r',
      before: null,
      after,
      source: this.#sourceOf(table.database, table.name, marker),
      offset: marker === 'last' ? this.#complete : this.#incomplete,
    })
  }

  /** If no rows follow, the last schema change completes the snapshot. */
  #sendSchemaChanges(areLast: boolean): void {
    const events = new SchemaChangeEvents(this.#scope)
    const published = this.#changes.filter((change) => events.publishes(change))
    for (const change of published) {
      const isLast = areLast && change === published.at(-1)
      const source = this.#sourceOf(change.database, change.name ?? null, isLast ? 'last' : 'true')
      const message = events.create(change, source, this.#emitter.headers)
      this.#emitter.send(message, isLast ? this.#complete : this.#incomplete)
    }
  }

  #sourceOf(database: string, table: string | null, marker: SnapshotMarker): Struct {
    if (this.#stream !== null) return this.#stream.snapshotSourceOf(database, table, marker)
    const { file, position } = this.#start
    const own = [table, 0, null, file, position, 0, null, null]
    return this.#scope.source.create(this.#micros, marker, database, null, own)
  }
}

/** Each query takes a metadata lock, so that DDL cannot change a table before it is read. */
async function lockDefinitions(
  reader: MysqlRawConnection,
  tables: readonly TableName[],
): Promise<void> {
  for (const table of tables) await reader.query(`SELECT 1 FROM ${quoteTableName(table)} LIMIT 0`)
}
