import type { Client } from 'pg'
import { ConnectError, followsJava } from '../../../connect/api/index.ts'
import { isPostgresUnavailable, quotePostgresName } from '../../databases/postgres.ts'
import type { SnapshotSelection } from '../common/captured-table.ts'
import type { KeyPart } from '../signals/chunk-keys.ts'
import type { OpenedTable, SnapshotSource, TableRequest } from '../signals/snapshot-source.ts'
import {
  chunkColumnsOf,
  SqlTableReader,
  watermarkText,
  type KeyColumn,
} from '../signals/sql-table-reader.ts'
import {
  idOf,
  listTables,
  quoteTable,
  selectRow,
  type PostgresColumn,
  type TableEntry,
} from './catalog.ts'
import type { PostgresChangeStream } from './change-stream.ts'
import type { PostgresConnections } from './connections.ts'
import { takeBlockingSnapshot, type SnapshotOptions } from './snapshot.ts'

export interface PostgresSnapshotSourceOptions extends Omit<SnapshotOptions, 'client'> {
  readonly changes: PostgresChangeStream
}

const KINDS: Readonly<Record<string, KeyPart['kind']>> = {
  int2: 'Integer',
  int4: 'Integer',
  smallserial: 'Integer',
  serial: 'Integer',
  int8: 'Long',
  bigserial: 'Long',
  uuid: 'UUID',
  bytea: 'Bytes',
}
/** The stream has only the lower 32 bits of a transaction ID. */
const VISIBILITY = `SELECT txid_snapshot_xmax(s) % 4294967296 AS "nextTxId",
  ARRAY(SELECT txid_snapshot_xip(s) % 4294967296) AS running FROM txid_current_snapshot() s`
const END_OF_WAL = `SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
  ELSE pg_current_wal_flush_lsn() END - '0/0' AS lsn`
const VISIBILITY_POLL_MS = 5

/** Serves signals on a connection of its own, which is opened at the first use. */
export class PostgresSnapshotSource implements SnapshotSource {
  readonly quirks = { abortsAfterFailure: true }
  readonly #options: PostgresSnapshotSourceOptions
  readonly #connections: PostgresConnections
  #client: Client | null = null
  /** The table that is being read. Listing all tables for each chunk could be slow. */
  #entry: { readonly request: TableRequest; readonly table: TableEntry | undefined } | null = null

  constructor(options: PostgresSnapshotSourceOptions, connections: PostgresConnections) {
    this.#options = options
    this.#connections = connections
  }

  async listTables(): Promise<readonly string[]> {
    return (await this.#capturedTables()).map(idOf)
  }

  async openTable(request: TableRequest): Promise<OpenedTable> {
    const { scope, catalog, changes } = this.#options
    const client = await this.#connect()
    if (this.#entry?.request !== request) {
      const table = (await this.#capturedTables()).find((each) => idOf(each) === request.id)
      this.#entry = { request, table }
    }
    const entry = this.#entry.table
    if (entry === undefined) return 'UNKNOWN_SCHEMA'
    const definition = await catalog.on(client).describeTable(entry)
    if (definition.columns.length === 0) return 'UNKNOWN_SCHEMA'
    const recordKey = scope.tables.keyColumnsOf(definition)
    const columns = chunkColumnsOf(definition.columns, recordKey, request.surrogateKey)
    if (columns.length === 0) return 'NO_PRIMARY_KEY'
    const captured = scope.compile(definition)
    return new SqlTableReader<string>(
      {
        sql: quoteTable(entry),
        captured,
        key: columns.map((column) => this.#keyColumnOf(client, entry, column)),
        selections: definition.columns.map((column) =>
          scope.tables.needsColumn(definition, column) ? quotePostgresName(column.name) : 'NULL',
        ),
        dialect: 'postgresql',
        select: async (text) => {
          // The extended protocol accepts only one statement.
          const query = { text, rowMode: 'array', queryMode: 'extended' } as const
          return (await client.query<(string | null)[]>(query)).rows
        },
        parse: (cells) => cells as readonly (string | null)[],
        estimateRows: async () => {
          const sql = `SELECT max(reltuples)::int8 AS count FROM pg_class WHERE oid = ${entry.oid}`
          return (await selectRow<{ count: number }>(client, sql)).count
        },
        catchUp: () => this.#catchUp(client),
        emit: (row) => changes.emitSnapshotRow(entry, captured, row, 'incremental'),
      },
      request.condition,
    )
  }

  async insertWatermark(
    id: string,
    type: string,
    data: Readonly<Record<string, string>>,
  ): Promise<void> {
    const sql = `INSERT INTO ${this.#signalTable} VALUES ($1, $2, $3)`
    await (await this.#connect()).query(sql, [id, type, watermarkText(data)])
  }

  async deleteWatermark(id: string): Promise<void> {
    await (await this.#connect()).query(`DELETE FROM ${this.#signalTable} WHERE id = $1`, [id])
  }

  async markEndOfLog(): Promise<() => boolean> {
    const { lsn } = await selectRow<{ lsn: number }>(await this.#connect(), END_OF_WAL)
    return () => this.#options.changes.processedLsn >= lsn
  }

  async takeBlockingSnapshot(selection: SnapshotSelection): Promise<void> {
    const { catalog, changes } = this.#options
    // A failure may leave a query unread, so the connection is not used again.
    const client = await this.#connections.openForQueries()
    try {
      const options = { ...this.#options, client, catalog: catalog.on(client) }
      await takeBlockingSnapshot(options, selection, changes)
    } finally {
      client.end().catch(() => undefined)
    }
  }

  endsSession(error: unknown): boolean {
    return this.#connections.isDestroyed || isPostgresUnavailable(error)
  }

  get #signalTable(): string {
    return (this.#options.scope.signalTable ?? []).map(quotePostgresName).join('.')
  }

  async #connect(): Promise<Client> {
    return (this.#client ??= await this.#connections.openForQueries())
  }

  async #capturedTables(): Promise<readonly TableEntry[]> {
    const tables = await listTables(await this.#connect())
    return tables.filter((table) => this.#options.scope.includes(table))
  }

  #keyColumnOf(client: Client, table: TableEntry, column: PostgresColumn): KeyColumn {
    const { name, typeName, isOptional } = column
    const difference = `The incremental snapshot of ${idOf(table)} is ordered by a column of type time. Debezium fails to read such a table.`
    if (typeName === 'time' && followsJava(this.#options.scope.context, difference)) {
      throw new ConnectError(`Debezium cannot order it by ${name}, which has the type time.`)
    }
    const sql = `${quoteTable(table)}.${quotePostgresName(name)}`
    const kind = (Object.hasOwn(KINDS, typeName) ? KINDS[typeName] : null) ?? 'String'
    return {
      sql,
      kind,
      isOptional,
      selection: kind === 'Bytes' ? `encode(${sql}, 'hex')` : sql,
      literal: (text) => client.escapeLiteral(kind === 'Bytes' ? `\\x${text}` : text),
    }
  }

  /**
   * A transaction is streamed once its commit is in the WAL, but becomes visible a little later, or
   * much later with a synchronous standby. A chunk that is read in between has stale rows.
   */
  async #catchUp(client: Client): Promise<() => boolean> {
    const { changes, scope } = this.#options
    for (;;) {
      const { nextTxId, running } = await selectRow<{ nextTxId: number; running: number[] }>(
        client,
        VISIBILITY,
      )
      const isVisible = (txId: number): boolean =>
        ((txId - nextTxId) | 0) < 0 && !running.includes(txId)
      if (changes.recentTxIds.every(isVisible)) {
        changes.recentTxIds.length = 0
        return () => changes.txId !== null && !isVisible(changes.txId)
      }
      await scope.context.sleep(VISIBILITY_POLL_MS)
    }
  }
}
