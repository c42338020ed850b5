import type { Client } from 'pg'
import { ConnectError } from '../../../connect/api/errors.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { quotePostgresName } from '../../databases/postgres.ts'
import type { CapturedTable, Row } from '../common/captured-table.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import { SnapshotMarkers } from '../common/snapshot-markers.ts'
import type { CaptureScope } from './capture-scope.ts'
import { listTables, quoteTable, selectRow, type Catalog, type TableEntry } from './catalog.ts'
import { splitPatterns, matchesAny } from '../common/name-filters.ts'
import { RowQuery } from './streaming-query.ts'

export interface SnapshotOptions {
  readonly client: Client
  readonly catalog: Catalog
  readonly scope: CaptureScope
  readonly emitter: ChangeEmitter
  /** Where streaming will start. */
  readonly lsn: number
  /** The snapshot that was exported with a new slot. */
  readonly exportedName: string | null
}

interface SnapshotTable {
  readonly entry: TableEntry
  readonly captured: CapturedTable<string>
}

type Markers = SnapshotMarkers<SnapshotTable, Row<string>>

const TRANSACTION = `SELECT CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END AS "txId",
  (extract(epoch FROM clock_timestamp()) * 1000000)::int8 AS "epochMicros"`

/** Reads all captured tables in one transaction. */
export async function takeSnapshot(options: SnapshotOptions): Promise<void> {
  const { client, scope, emitter, lsn, exportedName } = options
  const { values, source } = scope
  await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY')
  if (exportedName !== null) {
    await client.query(`SET TRANSACTION SNAPSHOT ${client.escapeLiteral(exportedName)}`)
  }
  const { txId, epochMicros } = await selectRow<{ txId: number | null; epochMicros: number }>(
    client,
    TRANSACTION,
  )
  const tables = inSnapshotOrder(scope, await listTables(client))
  if (values['snapshot.locking.mode'] === 'shared' && tables.length > 0) {
    await client.query(`SET LOCAL lock_timeout = ${Math.max(1, values['snapshot.lock.timeout.ms'])};
      LOCK ${tables.map(quoteTable).join(', ')} IN ACCESS SHARE MODE`)
  }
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
  for (const entry of tables) {
    await readTable(options, entry, markers).catch((error: unknown) => {
      const message = `The snapshot of ${entry.namespace}.${entry.name} failed: ${messageOf(error)}`
      throw new ConnectError(message, { cause: error })
    })
  }
  await client.query('COMMIT')
  markers.end()
}

/** Follows the order of `table.include.list`, and then of the names. */
function inSnapshotOrder(scope: CaptureScope, tables: readonly TableEntry[]): TableEntry[] {
  const filters = splitPatterns(scope.values['table.include.list']).map((pattern) =>
    matchesAny(pattern.replaceAll(',', '\\,')),
  )
  const idOf = ({ namespace, name }: TableEntry): string => `${namespace}.${name}`
  const rankOf = (table: TableEntry): number => filters.findIndex((matches) => matches(idOf(table)))
  return tables
    .filter((table) => scope.includes(table) && scope.tables.snapshots(idOf(table)))
    .toSorted((a, b) => rankOf(a) - rankOf(b))
}

async function readTable(
  { client, catalog, scope, emitter }: SnapshotOptions,
  entry: TableEntry,
  markers: Markers,
): Promise<void> {
  const definition = await catalog.describeTable(entry)
  const table = { entry, captured: scope.compile(definition) }
  const override = scope.tables.snapshotOverride(table.captured.id)
  const columns = definition.columns.map((column) =>
    scope.tables.needsColumn(definition, column) ? quotePostgresName(column.name) : 'NULL',
  )
  const sql = override ?? `SELECT ${columns.join(', ')} FROM ${quoteTable(entry)}`
  const query = client.query(new RowQuery(client, sql))
  for (let rows = await query.next(); rows !== null; rows = await query.next()) {
    const indexes =
      override === null
        ? null
        : definition.columns.map(({ name }) => query.columnNames.indexOf(name))
    for (const row of rows) markers.add(table, indexes?.map((index) => row[index]) ?? row)
    await emitter.queue.whenSpace()
  }
}
