import { ConnectError, warnOnce, type SourceMap, type Struct } from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import type { RowChange, ChangeEmitter } from '../common/change-emitter.ts'
import type { SnapshotMarker } from '../common/envelope.ts'
import type { Signals } from '../signals/signals.ts'
import type { SnapshotSource } from '../signals/snapshot-source.ts'
import type { DumpStart } from './binlog/binlog-dump.ts'
import { Cursor } from './binlog/cursor.ts'
import {
  EventType,
  isQuery,
  readGtid,
  readQuery,
  readRows,
  ROWS_FORMATS,
  type BinlogEvent,
  type RowsFormat,
} from './binlog/events.ts'
import { GtidSet } from './binlog/gtid-set.ts'
import { readTableMap } from './binlog/row-decoder.ts'
import type { MysqlCaptureScope } from './capture-scope.ts'
import { emptyTable, qualifiedName, type Catalog, type TableName } from './catalog.ts'
import type { Cell } from './cells.ts'
import { applyStatement, isDml, type SchemaChange, type DdlStatement } from './ddl/statements.ts'
import { recoverDefinitions } from './definition-recovery.ts'
import { isLaterFile, writeOffset, type BinlogPosition, type Offset } from './offsets.ts'
import { SchemaChangeEvents } from './schema-change-events.ts'
import type { MysqlServer } from './server.ts'
import { TableMaps } from './table-maps.ts'

interface Transaction extends BinlogPosition {
  readonly threadId: number | null
  /** The number of events that have been processed, starting with BEGIN. */
  events: number
  /** The part that was delivered before a restart. */
  readonly delivered: Pick<Offset, 'events' | 'rows'>
}

const NOTHING_DELIVERED = { events: 0, rows: 0 }
const BEGIN = /^(?:BEGIN$|XA START)/i
const END = /^(?:COMMIT|ROLLBACK)$/i
/** In a MariaDB GTID event: no COMMIT follows, because the group is a single statement. */
const STANDALONE_FLAG = 1

/** Turns binlog events into records, and keeps the catalog in step with the position. */
export class BinlogStream {
  readonly #scope: MysqlCaptureScope
  readonly #server: MysqlServer
  readonly #emitter: ChangeEmitter
  readonly #signals: Signals
  /** The rows of the signal table in the current event. */
  readonly #signalRows: RowChange<Cell>[] = []
  readonly #catalog: Catalog
  readonly #start: Offset
  readonly #tables: TableMaps
  readonly #schemaChanges: SchemaChangeEvents
  /** The position after the last complete transaction or statement. */
  #position: BinlogPosition
  #gtids: GtidSet | null
  #completedGtids: string | null
  #gtid: string | null = null
  /** Unlike `#gtid`, these fields keep their values after the transaction ends. */
  #lastGtid: string | null = null
  #lastEvent: Pick<BinlogEvent, 'serverId' | 'file' | 'position' | 'end'>
  #commitMicros = 0
  #query: string | null = null
  #transaction: Transaction | null = null
  #isResuming: boolean
  #hasWarned = false

  constructor(
    scope: MysqlCaptureScope,
    server: MysqlServer,
    emitter: ChangeEmitter,
    signals: Signals,
    catalog: Catalog,
    start: Offset,
  ) {
    this.#scope = scope
    this.#server = server
    this.#emitter = emitter
    this.#signals = signals
    this.#lastEvent = { ...start, serverId: 0, end: start.position }
    this.#catalog = catalog
    this.#start = start
    this.#position = start
    this.#tables = new TableMaps(scope, server, catalog)
    this.#schemaChanges = new SchemaChangeEvents(scope)
    const usesGtids = server.hasGtids && !scope.values['gtid.ignore.on.recovery']
    this.#gtids = usesGtids && start.gtids !== null ? GtidSet.parse(start.gtids) : null
    this.#completedGtids = this.#gtids?.toString() ?? null
    this.#isResuming = start.events > 0
  }

  /** The GTID of the latest transaction. */
  get lastGtid(): string | null {
    return this.#lastGtid
  }

  /** Whether all transactions before a position have been processed. */
  hasReached({ file, position }: BinlogPosition): boolean {
    const last = { file: this.#lastEvent.file, position: this.#lastEvent.end }
    // A dump by GTID starts at the top of a file, and omits the transactions before the offset.
    const isReached = (at: BinlogPosition): boolean =>
      at.file === file ? at.position >= position : isLaterFile(at.file, file)
    return this.#transaction === null && (isReached(last) || isReached(this.#position))
  }

  /** The `source` of a record of an incremental or blocking snapshot, at the stream's position. */
  snapshotSourceOf(database: string, table: string | null, marker: SnapshotMarker): Struct {
    const { serverId, file, position } = this.#lastEvent
    const threadId = this.#transaction?.threadId ?? null
    const own = [table, serverId, this.#lastGtid, file, position, 0, threadId, null]
    const micros = Math.floor(this.#scope.context.nowMs()) * 1000
    return this.#scope.source.create(micros, marker, database, null, own)
  }

  /** Rejects when the connection ends. `onStarted` is called once the server has accepted. */
  async run(serverId: number, source: SnapshotSource, onStarted: () => void): Promise<void> {
    const { queue } = this.#emitter
    const request = {
      ...this.#start,
      serverId,
      gtids: this.#completedGtids === null ? null : GtidSet.parse(this.#completedGtids),
      wantsAnnotations: this.#scope.values['include.query'],
      timeoutMs: this.#scope.values['connect.keep.alive.interval.ms'],
    }
    if (this.#start.history === null) await this.#recoverCatalog(request)
    for await (const events of this.#signals.interleave(source, this.#server.dump(request))) {
      if (events.length > 0) onStarted()
      for (const event of events) {
        if (event.type === EventType.TABLE_MAP) {
          const map = readTableMap(event.body)
          if (!this.#tables.add(map)) await this.#tables.resolve(map, this.#transaction ?? event)
        }
        if (event.end !== 0 && event.type !== EventType.FORMAT_DESCRIPTION) this.#lastEvent = event
        this.#process(event)
        if (this.#signalRows.length > 0) {
          for (const change of this.#signalRows.splice(0)) await this.#signals.receiveRow(change)
        }
        if (queue.isFull) await queue.whenSpace()
      }
    }
  }

  /** Recovers the definitions at the start, or DDL could not be applied until a row event did so. */
  async #recoverCatalog(from: DumpStart): Promise<void> {
    const scope = this.#scope
    // From the oldest binlog file, CREATE TABLE IF NOT EXISTS must be published as a new table.
    const wantsTables = scope.values['snapshot.mode'] !== 'never'
    const isWanted = (table: TableName): boolean => wantsTables && scope.captures(table)
    const omitted = await recoverDefinitions(scope, this.#server, this.#catalog, isWanted, from)
    for (const { table } of omitted.values()) {
      if (table.name !== '' && isWanted(table)) this.#catalog.markUnknown(table)
    }
  }

  #process(event: BinlogEvent): void {
    const { type, body } = event
    if (type === EventType.MARIADB_ANNOTATE_ROWS) this.#query = body.toString()
    // Whether these events are sent depends on the connection, so offsets must not count them.
    if (type === EventType.MARIADB_ANNOTATE_ROWS || type === EventType.HEARTBEAT) return
    const open = this.#transaction
    this.#emitter.isReplaying = open !== null && open.events < open.delivered.events
    try {
      this.#dispatch(event)
    } catch (error) {
      const message = `Cannot process the binlog event at ${event.file}:${event.position}`
      throw new ConnectError(`${message}: ${messageOf(error)}`, { cause: error })
    }
    if (this.#transaction !== null) this.#transaction.events += 1
  }

  #dispatch(event: BinlogEvent): void {
    const { type, body } = event
    const format = ROWS_FORMATS.get(type)
    if (format !== undefined) this.#sendRows(event, format)
    else if (isQuery(event)) this.#processQuery(event)
    else if (type === EventType.XID || type === EventType.XA_PREPARE) this.#complete(event)
    else if (type === EventType.ROTATE) this.#rotate(event)
    else if (type === EventType.GTID) this.#startGtid(event)
    else if (type === EventType.MARIADB_GTID) {
      this.#gtid =
        this.#lastGtid = `${body.readUInt32LE(8)}-${event.serverId}-${body.readBigUInt64LE(0)}`
      if ((body.readUInt8(12) & STANDALONE_FLAG) === 0) this.#begin(event, null)
    } else if (type === EventType.TAGGED_GTID || type === EventType.ANONYMOUS_GTID) {
      // The set would be incomplete from here on, so offsets fall back to the file and position.
      this.#gtids = this.#completedGtids = null
    } else if (type === EventType.ROWS_QUERY && this.#scope.values['include.query']) {
      this.#query = body.toString('utf8', 1)
    } else if (type === EventType.PARTIAL_UPDATE_ROWS) {
      if (this.#tables.get(new Cursor(body).uint(6)) === null) return
      throw new ConnectError(
        'Partial JSON updates are not supported. Unset binlog_row_value_options.',
      )
    } else if (type === EventType.INCIDENT) {
      // Debezium also logs an incident and continues.
      warnOnce(
        this.#scope.context,
        `The server reports lost changes at ${event.file}:${event.position}`,
      )
    }
  }

  #startGtid({ body }: BinlogEvent): void {
    const { uuid, sequence, commitMicros } = readGtid(body)
    this.#gtid = this.#lastGtid = `${uuid}:${sequence}`
    this.#commitMicros = commitMicros
    this.#gtids?.add(uuid, sequence)
  }

  /** Lets heartbeats move the offset of an idle connector out of files that may be purged. */
  #rotate(event: BinlogEvent): void {
    const file = event.body.toString('utf8', 8)
    if (this.#isResuming || !isLaterFile(file, this.#position.file)) return
    this.#position = { file, position: event.body.readUInt32LE(0) }
    this.#emitter.advance(this.#offsetOf(event, this.#position, 0, 0))
  }

  #processQuery(event: BinlogEvent): void {
    const query = readQuery(event, this.#server)
    if (BEGIN.test(query.sql)) this.#begin(event, query.threadId)
    else if (END.test(query.sql)) this.#complete(event)
    else if (!this.#emitter.isReplaying) this.#processStatement(event, query)
  }

  #begin(event: BinlogEvent, threadId: number | null): void {
    const { file, position } = event
    const start = this.#start
    // Another server may divide the same transaction into other events, so it is sent again.
    const isResumed = this.#isResuming && file === start.file && position === start.position
    const delivered = isResumed ? start : NOTHING_DELIVERED
    this.#isResuming = false
    this.#transaction = { file, position, threadId, events: 0, delivered }
    this.#emitter.isReplaying = isResumed
    const id = this.#gtid ?? `file=${file},pos=${position}`
    this.#emitter.beginTransaction(id, this.#millisOf(event), this.#offsetOf(event, event, 1, 0))
  }

  #complete(event: BinlogEvent): void {
    this.#emitter.isReplaying = false
    this.#emitter.endTransaction(this.#millisOf(event), this.#offsetAfter(event))
    this.#transaction = this.#gtid = this.#query = null
    this.#commitMicros = 0
    this.#tables.endTransaction()
  }

  #sendRows(event: BinlogEvent, format: RowsFormat): void {
    const table = this.#tables.get(new Cursor(event.body).uint(6))
    if (table === null) return
    const transaction = this.#transaction
    if (transaction === null) throw new ConnectError('The offset is inside a transaction')
    const { definition, captured, decoder } = table
    const { operation: op } = format
    const { events, delivered } = transaction
    const isSignal = captured.id === this.#signals.tableId
    const cursor = readRows(event.body, format, captured.id)
    for (let row = 0; cursor.at < cursor.bytes.length; row++) {
      if (events === delivered.events) this.#emitter.isReplaying = row < delivered.rows
      const before = op === 'c' ? null : decoder.read(cursor)
      const after = op === 'd' ? null : decoder.read(cursor)
      const source = this.#sourceOf(event, definition.database, definition.name, row)
      const offset = this.#offsetOf(event, transaction, events, row + 1)
      const id = op === 'c' ? undefined : `${event.file}:${transaction.position}:${events}:${row}`
      const change = { table: captured, op, before, after, source, offset, id }
      if (isSignal && !this.#emitter.isReplaying) this.#signalRows.push(change)
      else this.#emitter.change(change)
    }
  }

  /** Every record but the last keeps the previous offset, so a restart repeats the statement. */
  #processStatement(event: BinlogEvent, statement: DdlStatement): void {
    const emitter = this.#emitter
    if (isDml(statement)) this.#warnOfStatementFormat(event)
    // Debezium reports the time of a statement in whole milliseconds.
    if (this.#transaction === null) this.#commitMicros -= this.#commitMicros % 1000
    const changes = applyStatement(this.#catalog, statement)
    if (changes.length > 0) this.#tables.forgetDefinitions()
    for (const change of changes) {
      if (change.type === 'DATABASE') continue
      this.#signals.onSchemaChange(qualifiedName(change))
      if (change.previous !== undefined)
        this.#signals.onSchemaChange(qualifiedName(change.previous))
    }
    const previous = emitter.offset
    const open = this.#transaction
    const offset =
      open === null ? this.#offsetAfter(event) : this.#offsetOf(event, open, open.events + 1, 0)
    const published = changes.filter((change) => this.#schemaChanges.publishes(change))
    for (const change of published) {
      const tables = this.#schemaChanges.tableList(changes)
      const source = this.#sourceOf(event, change.database, tables, 0)
      const message = this.#schemaChanges.create(change, source, emitter.headers)
      emitter.send(message, change === published.at(-1) ? offset : (previous ?? offset))
    }
    if (changes[0] !== undefined) this.#sendTruncate(event, changes[0], offset)
    emitter.advance(offset)
    if (open === null) this.#complete(event)
  }

  #sendTruncate(event: BinlogEvent, change: SchemaChange, offset: SourceMap): void {
    if (change.type !== 'TRUNCATE' || !this.#scope.captures(change)) return
    // The record has no row, so an unknown definition affects only its schema.
    const { database, name } = change
    const table = this.#scope.compile(this.#catalog.get(change) ?? emptyTable(change, ''))
    const source = this.#sourceOf(event, database, name, 0)
    this.#emitter.change({ table, op: 't', before: null, after: null, source, offset })
  }

  #warnOfStatementFormat({ file, position }: BinlogEvent): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    this.#scope.context.warn(
      `A session without binlog_format=ROW wrote to ${file}:${position}. Such changes are not captured.`,
    )
  }

  /** Moves past the current transaction or statement. */
  #offsetAfter(event: BinlogEvent): SourceMap {
    this.#isResuming = false
    this.#position = { file: event.file, position: event.end }
    this.#completedGtids = this.#gtids?.toString() ?? null
    return this.#offsetOf(event, this.#position, 0, 0)
  }

  #offsetOf(event: BinlogEvent, at: BinlogPosition, events: number, rows: number): SourceMap {
    const { file, position } = at
    const history = this.#scope.historyOf(this.#catalog)
    const offset = { file, position, gtids: this.#completedGtids, events, rows, history }
    return writeOffset(offset, event.seconds, event.serverId)
  }

  #millisOf({ seconds }: BinlogEvent): number {
    return Math.floor(this.#commitMicros / 1000) || seconds * 1000
  }

  #sourceOf(event: BinlogEvent, database: string, table: string | null, row: number): Struct {
    const { serverId, file, position, seconds } = event
    const threadId = this.#transaction?.threadId ?? null
    const own = [table, serverId, this.#gtid, file, position, row, threadId, this.#query]
    const micros = this.#commitMicros || seconds * 1e6
    return this.#scope.source.create(micros, 'false', database, null, own)
  }
}
