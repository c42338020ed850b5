import {
  ConnectError,
  followsJava,
  optionalSchema,
  STRING_SCHEMA,
  structSchema,
  type Schema,
  type SourceMap,
  type Struct,
} from '../../../connect/api/index.ts'
import { UNAVAILABLE, type CapturedTable, type CapturedRow } from '../common/captured-table.ts'
import type { RowChange, ChangeEmitter, ChangeOperation } from '../common/change-emitter.ts'
import { structOf, TRANSACTION_BLOCK, type SnapshotMarker } from '../common/envelope.ts'
import { nameFilter, type NameFilter } from '../common/name-filters.ts'
import { adjustFieldName } from '../common/names.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import { binaryType, type ColumnType } from '../common/semantic-types.ts'
import type { Signals } from '../signals/signals.ts'
import type { CaptureScope } from './capture-scope.ts'
import type { Catalog, PostgresTableName } from './catalog.ts'
import type { TransactionProgress } from './offsets.ts'
import type { LogicalMessage, Relation, RowMessage, Tuple, WalMessage } from './pgoutput.ts'

export interface StreamStart {
  /** All transactions that committed before this LSN have been delivered. */
  readonly lsn: number
  /** The first element of `source.sequence`, until the next commit. */
  readonly lastCommitLsn: number | null
  readonly progress: TransactionProgress | null
}

interface StreamedTable {
  readonly relation: Relation
  readonly captured: CapturedTable<string>
  /** The indexes of the columns that the schema does not allow to be null. */
  readonly required: readonly number[]
  readonly enums: readonly { readonly index: number; readonly labels: ReadonlySet<unknown> }[]
}

type RelationCatalog = Pick<Catalog, 'describeRelation' | 'refreshLabels'>
type SignalReceiver = Pick<Signals, 'tableId' | 'receiveRow'>

const OPERATIONS = { INSERT: 'c', UPDATE: 'u', DELETE: 'd' } as const
const MAX_RECENT_TRANSACTIONS = 1024
const PREFIX = 'io.debezium.connector.postgresql.'
const MESSAGE_KEY = structSchema(
  { prefix: optionalSchema('STRING') },
  { name: `${PREFIX}MessageKey`, version: 1 },
)

/** Turns pgoutput's messages into change events, and skips those that were delivered before. */
export class PostgresChangeStream {
  /** The IDs of the latest transactions, which queries may not see yet. */
  readonly recentTxIds: number[] = []
  readonly #scope: CaptureScope
  readonly #catalog: RelationCatalog
  readonly #emitter: ChangeEmitter
  readonly #signals: SignalReceiver
  readonly #includesPrefix: NameFilter
  readonly #content: ColumnType<Buffer>
  readonly #messageBlock: Schema
  readonly #messageValue: Schema
  /** The tables by OID. Null marks a table that is not captured. */
  readonly #tables = new Map<number, StreamedTable | null>()
  #progress: TransactionProgress | null
  #resumeLsn: number
  #sequencePrefix: string
  #txId: number | null = null
  #epochMicros: number
  #origin: { readonly name: string; readonly originLsn: number } | null = null
  #lastLsn: number
  #changeLsn = 0
  #changesAtLsn = 0

  constructor(
    scope: CaptureScope,
    catalog: RelationCatalog,
    emitter: ChangeEmitter,
    signals: SignalReceiver,
    start: StreamStart,
  ) {
    const { values, source, context } = scope
    this.#scope = scope
    this.#catalog = catalog
    this.#emitter = emitter
    this.#signals = signals
    this.#includesPrefix = nameFilter(
      values['message.prefix.include.list'],
      values['message.prefix.exclude.list'],
    )
    this.#content = binaryType(values['binary.handling.mode'])
    this.#messageBlock = structSchema(
      { prefix: optionalSchema('STRING'), content: this.#content.schema.with({ optional: true }) },
      { name: `${PREFIX}Message`, version: 1 },
    )
    this.#messageValue = structSchema(
      {
        op: STRING_SCHEMA,
        ts_ms: optionalSchema('INT64'),
        source: source.schema,
        transaction: TRANSACTION_BLOCK,
        message: this.#messageBlock,
      },
      { name: `${PREFIX}MessageValue`, version: 1 },
    )
    this.#progress = start.progress
    this.#resumeLsn = this.#lastLsn = start.lsn
    this.#sequencePrefix = sequencePrefix(start.lastCommitLsn)
    this.#epochMicros = Math.floor(context.nowMs()) * 1000
    this.#advanceTo(start.lsn)
  }

  /** The ID of the open transaction. */
  get txId(): number | null {
    return this.#txId
  }

  /** All transactions that committed before this LSN have been processed. */
  get processedLsn(): number {
    return this.#resumeLsn
  }

  /** Queues a row of an incremental or blocking snapshot at the stream's position. */
  emitSnapshotRow(
    table: PostgresTableName,
    captured: CapturedTable<string>,
    after: CapturedRow<string>,
    marker: SnapshotMarker,
    txId: number | null = this.#txId,
  ): void {
    const { source, values, context } = this.#scope
    const position = marker === 'incremental' ? [null, null] : [txId, this.#lastLsn]
    const own = [table.namespace, table.name, ...position, null, null, null]
    const sequence = `${this.#sequencePrefix}${this.#lastLsn}"]`
    const epochMicros = Math.floor(context.nowMs()) * 1000
    this.#emitter.change({
      table: captured,
      op: 'r',
      before: null,
      after,
      source: source.create(epochMicros, marker, values['database.dbname'], sequence, own),
      offset: this.#emitter.offset ?? this.#offset('COMMIT', this.#resumeLsn),
    })
  }

  async process(messages: readonly WalMessage[]): Promise<void> {
    for (const message of messages) {
      if (message.kind === 'RELATION') await this.#define(message.relation, null)
      else if ('oid' in message) {
        let table = this.#tableOf(message.oid)
        if (table !== null && message.after !== null && !fits(table, message.after)) {
          table = await this.#define(table.relation, message.after)
        }
        // Only a full replica identity distinguishes null from an omitted column in the old row.
        if (
          table?.relation.identity === 'f' &&
          message.before !== null &&
          !fits(table, message.before)
        ) {
          table = await this.#define(table.relation, message.before)
        }
        if (table === null) continue
        const change = this.#rowChange(table, message)
        if (table.captured.id === this.#signals.tableId) await this.#signals.receiveRow(change)
        else this.#emitter.change(change)
      } else this.#control(message)
    }
  }

  #control(message: Exclude<WalMessage, RowMessage | { kind: 'RELATION' }>): void {
    switch (message.kind) {
      case 'BEGIN':
        return this.#begin(message.lsn, message.txId, message.epochMicros)
      case 'COMMIT':
        return this.#commit(message.lsn)
      case 'TRUNCATE':
        for (const table of message.oids.map((oid) => this.#tableOf(oid))) {
          if (table !== null) this.#emitter.change(this.#change(table, 't', message, null, null))
        }
        return
      case 'MESSAGE':
        return this.#logicalMessage(message)
      case 'ORIGIN':
        this.#origin = message
        return
      case 'KEEPALIVE':
        return this.#advanceTo(message.lsn)
      case 'TYPE':
      // Types are read from the catalog with their relation.
    }
  }

  /** Lets heartbeats move the slot past WAL that has nothing for this connector. */
  #advanceTo(lsn: number): void {
    if (this.#txId !== null || this.#progress !== null || lsn < this.#resumeLsn) return
    this.#resumeLsn = lsn
    this.#emitter.advance(this.#offset('COMMIT', lsn))
  }

  #begin(lsn: number, txId: number, epochMicros: number): void {
    this.#txId = txId
    if (this.recentTxIds.push(txId) > MAX_RECENT_TRANSACTIONS) this.recentTxIds.shift()
    this.#epochMicros = epochMicros
    this.#changeLsn = this.#changesAtLsn = 0
    if (this.#progress?.txId !== txId) this.#progress = null
    this.#emitter.isReplaying = this.#progress !== null
    this.#emitter.beginTransaction(
      `${txId}:${lsn}`,
      Math.floor(epochMicros / 1000),
      this.#offset('BEGIN', lsn),
    )
  }

  #commit(lsn: number): void {
    this.#endReplay()
    this.#resumeLsn = lsn
    this.#sequencePrefix = sequencePrefix(lsn)
    this.#changesAtLsn = 0
    const timestampMs = Math.floor(this.#epochMicros / 1000)
    this.#emitter.endTransaction(timestampMs, this.#offset('COMMIT', lsn), `${this.#txId}:${lsn}`)
    this.#txId = this.#origin = null
  }

  #endReplay(): void {
    this.#progress = null
    this.#emitter.isReplaying = false
  }

  /** Within one transaction, LSNs never decrease. */
  #countChange(lsn: number): void {
    this.#changesAtLsn = lsn === this.#changeLsn ? this.#changesAtLsn + 1 : 1
    this.#changeLsn = lsn
    const delivered = this.#progress
    if (delivered === null || (lsn < delivered.lsn && delivered.changes > 0)) return
    if (lsn > delivered.lsn || this.#changesAtLsn > delivered.changes) this.#endReplay()
  }

  #rowChange(table: StreamedTable, message: RowMessage): RowChange<string> {
    const { kind, before, after } = message
    if (before !== null && after !== null) {
      for (let index = 0; index < after.length; index += 1) {
        if (after[index] === UNAVAILABLE) after[index] = before[index] ?? UNAVAILABLE
      }
    }
    return this.#change(table, OPERATIONS[kind], message, before, after)
  }

  #change(
    { relation, captured }: StreamedTable,
    op: ChangeOperation,
    { kind, lsn }: { readonly kind: string; readonly lsn: number },
    before: Tuple | null,
    after: Tuple | null,
  ): RowChange<string> {
    this.#countChange(lsn)
    return {
      table: captured,
      op,
      before,
      after,
      source: this.#source(relation.namespace, relation.name, lsn),
      offset: this.#offset(kind, lsn),
      transactionId: this.#transactionId(lsn),
    }
  }

  #logicalMessage({ lsn, isTransactional, prefix, content }: LogicalMessage): void {
    const { values, context } = this.#scope
    const nowMs = Math.floor(context.nowMs())
    if (isTransactional) this.#countChange(lsn)
    else {
      this.#resumeLsn = lsn
      this.#epochMicros = nowMs * 1000
    }
    if (!this.#includesPrefix(prefix)) return
    const value = structOf(this.#messageValue, [
      'm',
      nowMs,
      this.#source('', '', lsn),
      this.#emitter.countEvent('LOGICAL_DECODING_MESSAGE', this.#transactionId(lsn)),
      structOf(this.#messageBlock, [prefix, this.#content.convert(content)]),
    ])
    const message = {
      topic: `${values['topic.prefix']}.message`,
      key: structOf(MESSAGE_KEY, [prefix]),
      value,
    }
    this.#emitter.send(message, this.#offset('MESSAGE', lsn), content.length)
  }

  #transactionId(lsn: number): string | undefined {
    return this.#scope.values['provide.transaction.metadata'] ? `${this.#txId}:${lsn}` : undefined
  }

  #source(namespace: string, table: string, lsn: number): Struct {
    const { source, values } = this.#scope
    const origin = this.#origin
    const own = [
      namespace,
      table,
      this.#txId,
      lsn,
      null,
      origin?.name ?? null,
      origin?.originLsn ?? null,
    ]
    const sequence = `${this.#sequencePrefix}${lsn}"]`
    return source.create(this.#epochMicros, 'false', values['database.dbname'], sequence, own)
  }

  #offset(messageType: string, lsn: number): SourceMap {
    this.#lastLsn = lsn
    return {
      lsn_proc: lsn,
      messageType,
      lsn_commit: this.#resumeLsn,
      lsn,
      txId: this.#txId,
      ts_usec: this.#epochMicros,
      lsn_events_processed: this.#changesAtLsn,
    }
  }

  #tableOf(oid: number): StreamedTable | null {
    const table = this.#tables.get(oid)
    if (table !== undefined) return table
    throw new ConnectError(`pgoutput sent a change for the undescribed relation ${oid}`)
  }

  /**
   * The catalog may be newer than the stream, and `ALTER TYPE` sends no relation message. If a row
   * does not fit the schema, the table is defined again so that it accepts `row`.
   */
  async #define(relation: Relation, row: Tuple | null): Promise<StreamedTable | null> {
    const previous = row === null ? null : this.#tableOf(relation.oid)
    if (row !== null && !this.#catalog.refreshLabels(relation, row)) {
      const message = `A row of ${relation.namespace}.${relation.name} has a null or an enum value that its schema does not allow, so the schema is adjusted. ${DEBEZIUM} keeps the schema, and replaces a null with the default or an empty value.`
      if (followsJava(this.#scope.context, message)) return previous
    }
    this.#tables.set(relation.oid, null)
    if (!this.#scope.includes(relation)) return null
    const definition = await this.#catalog.describeRelation(relation)
    const columns = definition.columns.map((column, index) => {
      const hasHadNull = row?.[index] === null || previous?.required.includes(index) === false
      return hasHadNull && this.#scope.context.strict !== true
        ? { ...column, isOptional: true }
        : column
    })
    const enums = columns.flatMap(({ labels }, index) => {
      const known = previous?.enums.find((each) => each.index === index)?.labels ?? []
      return labels === null
        ? []
        : { index, labels: new Set([...labels, ...known, null, row?.[index]]) }
    })
    const required = columns.flatMap(({ isOptional }, index) => (isOptional ? [] : index))
    const captured = this.#scope.compile({ ...definition, columns })
    const table = { relation, captured, required, enums }
    this.#tables.set(relation.oid, table)
    this.#checkKey(table)
    return table
  }

  #checkKey({ relation: { columns }, captured: { id, keySchema } }: StreamedTable): void {
    // Without a replica identity, PostgreSQL rejects updates and deletes.
    if (keySchema === null || !columns.some(({ isIdentity }) => isIdentity)) return
    const omitted = columns.find(
      ({ name, isIdentity }) =>
        !isIdentity && keySchema.field(adjustFieldName(this.#scope.shared, name)) !== null,
    )
    if (omitted === undefined) return
    this.#scope.warnOnce(
      `The replica identity of ${id} omits key column ${omitted.name}, so delete events will have a wrong key. Use REPLICA IDENTITY FULL.`,
    )
  }
}

function fits({ required, enums }: StreamedTable, row: Tuple): boolean {
  for (const index of required) if (row[index] === null) return false
  for (const { index, labels } of enums) if (!labels.has(row[index])) return false
  return true
}

function sequencePrefix(lastCommitLsn: number | null): string {
  return lastCommitLsn === null ? '[null,"' : `["${lastCommitLsn}","`
}
