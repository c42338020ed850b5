import type { Client } from 'pg'
import { ConnectError, followsJava } from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { quotePostgresName } from '../../databases/postgres.ts'
import type { CapturedTable, CapturedRow, SnapshotSelection } from '../common/captured-table.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import { SnapshotMarkers } from '../common/snapshot-markers.ts'
import type { Signals } from '../signals/signals.ts'
import type { CaptureScope } from './capture-scope.ts'
import type { PostgresChangeStream } from './change-stream.ts'
import {
  idOf,
  listTables,
  quoteTable,
  selectRow,
  type Catalog,
  type TableEntry,
} from './catalog.ts'
import { matchesAnyOf, splitPatterns } from '../common/name-filters.ts'
import { RowQuery } from './streaming-query.ts'

export interface SnapshotOptions {
  readonly client: Client
  readonly catalog: Catalog
  readonly scope: CaptureScope
  readonly emitter: ChangeEmitter
  readonly signals: Signals
}

interface SnapshotTable {
  readonly entry: TableEntry
  readonly captured: CapturedTable<string>
}

type Markers = SnapshotMarkers<SnapshotTable, CapturedRow<string>>

const TRANSACTION = `SELECT CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END AS "txId",
  (extract(epoch FROM clock_timestamp()) * 1000000)::int8 AS "epochMicros"`

/**
 * Reads all captured tables in one transaction. Streaming will start at `lsn`. `exportedName` is the
 * snapshot that was exported with a new slot.
 */
export async function takeSnapshot(
  options: SnapshotOptions,
  lsn: number,
  exportedName: string | null,
): Promise<void> {
  const { client, scope, emitter } = options
  const { values, source, tables } = scope
  await beginSnapshot(options, exportedName)
  if (exportedName !== null) {
    await client.query(`SET TRANSACTION SNAPSHOT ${client.escapeLiteral(exportedName)}`)
  }
  const { txId, epochMicros } = await selectRow<{ txId: number | null; epochMicros: number }>(
    client,
    TRANSACTION,
  )
  const [running, complete] = [false, true].map((isLast) => ({
    last_snapshot_record: isLast,
    lsn,
    txId,
    ts_usec: epochMicros,
    snapshot: 'INITIAL',
    snapshot_completed: isLast,
  }))
  const sequence = `[null,"${lsn}"]`
  const markers: Markers = new SnapshotMarkers(({ entry, captured }, row, marker) => {
    const own = [entry.namespace, entry.name, txId, lsn, null, null, null]
    emitter.change({
      table: captured,
      op: 'r',
      before: null,
      after: row,
      source: source.create(epochMicros, marker, values['database.dbname'], sequence, own),
      offset: (marker === 'last' ? complete : running) ?? {},
    })
  })
  await readTables(options, tables.initialSelection, markers)
}

export async function takeBlockingSnapshot(
  options: SnapshotOptions,
  selection: SnapshotSelection,
  changes: PostgresChangeStream,
): Promise<void> {
  const markers: Markers = new SnapshotMarkers(({ entry, captured }, row, marker) =>
    changes.emitSnapshotRow(entry, captured, row, marker),
  )
  await beginSnapshot(options, null)
  await readTables(options, selection, markers)
}

/** Ends the transaction. */
async function readTables(
  options: SnapshotOptions,
  selection: SnapshotSelection,
  markers: Markers,
): Promise<void> {
  const { client, scope, signals } = options
  const { values } = scope
  const tables = inSnapshotOrder(scope, await listTables(client)).filter((table) =>
    selection.includes(idOf(table)),
  )
  if (values['snapshot.locking.mode'] === 'shared' && tables.length > 0) {
    await client.query(`SET LOCAL lock_timeout = ${Math.max(1, values['snapshot.lock.timeout.ms'])};
      LOCK ${tables.map(quoteTable).join(', ')} IN ACCESS SHARE MODE`)
  }
  await signals.notifications.readTables(tables, idOf, (entry) =>
    readTable(options, entry, selection.queryOf(idOf(entry)), markers).catch((error: unknown) => {
      const message = `The snapshot of ${idOf(entry)} failed: ${messageOf(error)}`
      throw new ConnectError(message, { cause: error })
    }),
  )
  await client.query('COMMIT')
  markers.end()
}

/** PostgreSQL treats READ UNCOMMITTED as READ COMMITTED. An exported snapshot allows neither. */
async function beginSnapshot(
  { client, scope }: SnapshotOptions,
  exportedName: string | null,
): Promise<void> {
  const { values, context } = scope
  const mode = values['snapshot.isolation.mode']
  const message = `The snapshot reads all tables at one point in time. With snapshot.isolation.mode=${mode} and no new slot, ${DEBEZIUM} reads each table at its own.`
  const isWeaker = exportedName === null && mode.startsWith('read_')
  const level = isWeaker && followsJava(context, message) ? 'READ COMMITTED' : 'REPEATABLE READ'
  await client.query(`BEGIN ISOLATION LEVEL ${level}, READ ONLY`)
}

/** Follows the order of `table.include.list`, and then of the names. */
function inSnapshotOrder(scope: CaptureScope, tables: readonly TableEntry[]): TableEntry[] {
  const filters = splitPatterns(scope.values['table.include.list']).map((pattern) =>
    matchesAnyOf([pattern]),
  )
  const rankOf = (table: TableEntry): number =>
    filters.findIndex((matches) => matches(idOf(table))) + 1 || Number.MAX_SAFE_INTEGER
  return tables.filter((table) => scope.includes(table)).toSorted((a, b) => rankOf(a) - rankOf(b))
}

/** Returns the number of rows. */
async function readTable(
  { client, catalog, scope, emitter }: SnapshotOptions,
  entry: TableEntry,
  override: string | null,
  markers: Markers,
): Promise<number> {
  const definition = await catalog.describeTable(entry)
  const table = { entry, captured: scope.compile(definition) }
  const columns = definition.columns.map((column) =>
    scope.tables.needsColumn(definition, column) ? quotePostgresName(column.name) : 'NULL',
  )
  const sql = override ?? `SELECT ${columns.join(', ')} FROM ${quoteTable(entry)}`
  const query = client.query(new RowQuery(client, sql))
  let count = 0
  for await (const rows of query) {
    const indexes =
      override === null
        ? null
        : definition.columns.map(({ name }) => query.columnNames.indexOf(name))
    for (const row of rows) markers.add(table, indexes?.map((index) => row[index]) ?? row)
    count += rows.length
    await emitter.queue.whenSpace()
  }
  return count
}
