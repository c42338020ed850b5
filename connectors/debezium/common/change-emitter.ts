import { randomUUID } from 'node:crypto'
import {
  DataError,
  followsJava,
  INT64_SCHEMA,
  optionalSchema,
  sameValue,
  Schema,
  STRING_SCHEMA,
  structSchema,
  type Header,
  type SourceMap,
  type SourceTaskContext,
  type Struct,
} from '../../../connect/api/index.ts'
import { namesInHashOrder } from '../../../src/base/java-hash-map.ts'
import type { CapturedTable, CapturedRow } from './captured-table.ts'
import { structOf, TRANSACTION_BLOCK } from './envelope.ts'
import { heartbeatTopic, transactionTopic } from './names.ts'
import { DEBEZIUM } from './java-validation.ts'
import { RecordQueue } from './record-queue.ts'
import type { CaptureValues } from './shared-settings.ts'

export type ChangeOperation = 'r' | 'c' | 'u' | 'd' | 't'

export interface RowChange<Raw> {
  readonly table: CapturedTable<Raw>
  readonly op: ChangeOperation
  readonly before: CapturedRow<Raw> | null
  readonly after: CapturedRow<Raw> | null
  readonly source: Struct
  /** Where to resume after this change. */
  readonly offset: SourceMap
  /** Replaces the ID from `beginTransaction` in this event. */
  readonly transactionId?: string
  /** Identifies the change across restarts. By default, the values of `offset` do. */
  readonly id?: string | undefined
}

/** A record without its source position. A null value is a tombstone. */
export interface UnpositionedRecord {
  readonly topic: string
  readonly partition?: number
  readonly key: Struct | null
  readonly value: Struct | null
  readonly headers?: readonly Header[]
}

interface Transaction {
  readonly id: string
  total: number
  readonly counts: Map<string, number>
}

/**
 * An update of the key yields three records and a delete yields two. All but the last carry the
 * previous offset and this entry, so that a restart sends exactly the remaining records.
 */
const PARTIAL = 'partial_change'
const COMMON = 'io.debezium.connector.common.'
const HEARTBEAT_KEY = structSchema(
  { serverName: STRING_SCHEMA },
  { name: `${COMMON}ServerNameKey`, version: 1 },
)
const HEARTBEAT_VALUE = structSchema(
  { ts_ms: INT64_SCHEMA },
  { name: `${COMMON}Heartbeat`, version: 1 },
)
const TRANSACTION_KEY = structSchema(
  { id: STRING_SCHEMA },
  { name: `${COMMON}TransactionMetadataKey`, version: 1 },
)
const TABLE_COUNT = structSchema(
  { data_collection: STRING_SCHEMA, event_count: INT64_SCHEMA },
  { name: 'event.collection', version: 1, optional: true },
)
const TRANSACTION_VALUE = structSchema(
  {
    status: STRING_SCHEMA,
    id: STRING_SCHEMA,
    event_count: optionalSchema('INT64'),
    data_collections: new Schema('ARRAY', { valueSchema: TABLE_COUNT, optional: true }),
    ts_ms: INT64_SCHEMA,
  },
  { name: `${COMMON}TransactionMetadataValue`, version: 1 },
)
const NO_HEADERS: readonly Header[] = []

/** Turns changes into Debezium's records and queues them. It outlives reconnects. */
export class ChangeEmitter {
  readonly queue: RecordQueue
  readonly partition: SourceMap
  /** Creates the ID of a run or a notification. */
  readonly createId: () => string
  /** The `__debezium.context` headers. */
  readonly headers: readonly Header[]
  /**
   * Set this while re-reading the delivered part of a transaction. Changes are then counted for the
   * transaction metadata, but nothing is queued.
   */
  isReplaying = false
  /** The entries that an incremental snapshot and the Kafka signal channel add to every offset. */
  progress: SourceMap | null = null
  signalPosition: SourceMap | null = null
  /** Called with the records of each change before they are queued. */
  onChange: ((tableId: string, messages: readonly UnpositionedRecord[]) => void) | null = null
  readonly #values: CaptureValues
  readonly #context: SourceTaskContext
  readonly #skipped: Set<string>
  readonly #isMongo: boolean
  #offset: SourceMap | null
  #partial: string | null
  #transaction: Transaction | null = null
  #tableCapacity = 16
  #nowMs = 0
  #nowNanos = 0n

  /** `connector` is `postgresql`, `mysql` or `mongodb`. */
  constructor(
    connector: string,
    values: CaptureValues,
    context: SourceTaskContext,
    createId: () => string = randomUUID,
  ) {
    this.createId = createId
    this.#values = values
    this.#context = context
    this.#skipped = new Set(values['skipped.operations'].map((op) => op.toLowerCase()))
    // Debezium accepts r, but never skips the rows of a snapshot.
    this.#skipped.delete('r')
    this.queue = new RecordQueue(values)
    this.#isMongo = connector === 'mongodb'
    this.partition = { [this.#isMongo ? 'server_id' : 'server']: values['topic.prefix'] }
    const stored = context.offset(this.partition)
    // A notification before the first position stores an empty offset.
    this.#offset = Object.keys(stored ?? {}).length === 0 ? null : stored
    this.#partial = this.#offset?.[PARTIAL]?.toString() ?? null
    const entries = Object.entries({
      connectorLogicalName: values['topic.prefix'],
      taskId: String(context.task),
      connectorName: connector,
      runId: createId(),
    })
    this.headers = (values['extended.headers.enabled'] ? entries : []).map(([name, value]) => ({
      key: `__debezium.context.${name}`,
      schema: STRING_SCHEMA,
      value,
    }))
  }

  /** Where to resume: the stored offset at first, then that of the last change or `advance`. */
  get offset(): SourceMap | null {
    return this.#offset
  }

  /** Moves past log entries that yield no record. The next heartbeat carries the offset. */
  advance(offset: SourceMap): void {
    if (!this.isReplaying) this.#offset = offset
  }

  /** Forgets the open transaction of a lost connection. */
  reset(): void {
    this.#transaction = null
    this.isReplaying = false
  }

  /** Throws `DataError` for a row that cannot be converted, unless the settings skip it. */
  change<Raw>(change: RowChange<Raw>): void {
    let messages: readonly UnpositionedRecord[] = []
    try {
      messages = this.#messagesOf(change)
    } catch (error) {
      this.skipOrThrow(error)
    }
    if (!this.isReplaying) this.onChange?.(change.table.id, messages)
    const bytes = sizeOf(change.before) + sizeOf(change.after)
    this.sendAll(messages, change.offset, bytes, change.id)
  }

  /** Applies `event.processing.failure.handling.mode` to the failure to convert a change. */
  skipOrThrow(error: unknown): void {
    const mode = this.#values['event.processing.failure.handling.mode']
    if (mode === 'fail' || !(error instanceof DataError)) throw error
    if (mode === 'warn') this.#context.warn(`Skipped a change. ${error.message}`)
  }

  /** Queues the records of one change. `offset` and `id` are as in `RowChange`. */
  sendAll(
    messages: readonly UnpositionedRecord[],
    offset: SourceMap,
    bytes: number,
    id?: string,
  ): void {
    if (this.isReplaying) return
    const previous = this.#offset ?? offset
    const identity = messages.length > 1 ? (id ?? Object.values(offset).join()) : ''
    let index = 0
    if (identity !== '' && this.#partial?.slice(2) === identity) index = Number(this.#partial[0])
    for (let message = messages[index]; message !== undefined; message = messages[index]) {
      index += 1
      if (index === messages.length) this.send(message, offset, bytes)
      else this.send(message, { ...previous, [PARTIAL]: `${index}:${identity}` })
    }
    this.#offset = offset
  }

  /** Queues any other record, such as a schema change. */
  send(message: UnpositionedRecord, offset: SourceMap, bytes = 0): void {
    if (this.isReplaying) return
    const { topic, partition = null, key, value, headers = NO_HEADERS } = message
    const { progress, signalPosition } = this
    this.#offset = offset
    const record = {
      sourcePartition: this.partition,
      sourceOffset:
        (progress ?? signalPosition) === null
          ? offset
          : { ...offset, ...progress, ...signalPosition },
      topic,
      kafkaPartition: partition,
      keySchema: key?.schema ?? null,
      key,
      valueSchema: value?.schema ?? null,
      value,
      timestampMs: null,
      headers,
    }
    this.queue.push(record, bytes)
  }

  /** Queues a record with the current offset, even if there is none yet. */
  sendInPlace(message: UnpositionedRecord): void {
    const offset = this.#offset
    this.send(message, offset ?? {})
    this.#offset = offset
  }

  /** Queues a heartbeat with the current offset, if heartbeats are enabled. */
  heartbeat(): void {
    if (this.#offset === null || this.#values['heartbeat.interval.ms'] === 0) return
    const key = structOf(HEARTBEAT_KEY, [this.#values['topic.prefix']])
    const value = structOf(HEARTBEAT_VALUE, [Math.floor(this.#context.nowMs())])
    this.send({ topic: heartbeatTopic(this.#values), partition: 0, key, value }, this.#offset)
  }

  beginTransaction(id: string, timestampMs: number, offset: SourceMap): void {
    if (!this.#values['provide.transaction.metadata']) return this.advance(offset)
    this.#transaction = { id, total: 0, counts: new Map() }
    const value = structOf(TRANSACTION_VALUE, ['BEGIN', id, null, null, timestampMs])
    this.#sendBoundary(id, value, offset)
  }

  /** `id` replaces the ID from `beginTransaction`. */
  endTransaction(timestampMs: number, offset: SourceMap, id = this.#transaction?.id): void {
    if (this.#transaction === null || id === undefined) return this.advance(offset)
    const { total, counts } = this.#transaction
    this.#transaction = null
    const tables = this.#inEndOrder([...counts.keys()]).map((table) =>
      structOf(TABLE_COUNT, [table, counts.get(table) ?? 0]),
    )
    const value = structOf(TRANSACTION_VALUE, ['END', id, total, tables, timestampMs])
    this.#sendBoundary(id, value, offset)
  }

  /** Debezium reuses one HashMap for all transactions, whose capacity therefore never shrinks. */
  #inEndOrder(tables: readonly string[]): readonly string[] {
    while (tables.length > this.#tableCapacity * 0.75) this.#tableCapacity *= 2
    if (tables.length < 2) return tables
    const hashOrder = namesInHashOrder(tables, this.#tableCapacity)
    if (hashOrder.every((table, index) => table === tables[index])) return tables
    const message = `The END event of a transaction lists tables in the order of their first change. ${DEBEZIUM} orders them by a hash of their names.`
    return this.#isMongo || followsJava(this.#context, message) ? hashOrder : tables
  }

  #sendBoundary(id: string, value: Struct, offset: SourceMap): void {
    const key = structOf(TRANSACTION_KEY, [id])
    this.send({ topic: transactionTopic(this.#values), key, value }, offset)
  }

  #messagesOf<Raw>(change: RowChange<Raw>): readonly UnpositionedRecord[] {
    const { table, op } = change
    const before = change.before === null ? null : table.valueOf(change.before)
    const after = change.after === null ? null : table.valueOf(change.after)
    const oldKey = change.before === null ? null : table.keyOf(change.before)
    const key = change.after === null ? oldKey : table.keyOf(change.after, op === 'r')
    if (op === 'u' && this.#values['skip.messages.without.change'] && sameValue(before, after)) {
      return []
    }
    if (op !== 'u' || oldKey === null || sameValue(oldKey, key)) {
      return this.#event(change, op, key, before, after, this.headers)
    }
    const headersWith = (name: string, value: Struct | null): Header[] => [
      { key: `__debezium.${name}`, schema: table.keySchema, value },
      ...this.headers,
    ]
    return [
      ...this.#event(change, 'd', oldKey, before, null, headersWith('newkey', key)),
      ...this.#event(change, 'c', key, null, after, headersWith('oldkey', oldKey)),
    ]
  }

  #event<Raw>(
    { table, source, transactionId }: RowChange<Raw>,
    op: ChangeOperation,
    key: Struct | null,
    before: Struct | null,
    after: Struct | null,
    headers: readonly Header[],
  ): readonly UnpositionedRecord[] {
    if (this.#skipped.has(op)) return []
    const { topic, envelopeSchema } = table
    const nowMs = Math.floor(this.#context.nowMs())
    if (nowMs !== this.#nowMs) this.#nowNanos = BigInt(nowMs) * 1_000_000n
    this.#nowMs = nowMs
    const block = op === 'r' ? null : this.countEvent(table.id, transactionId)
    const fields = [before, after, source, block, op, nowMs, nowMs * 1000, this.#nowNanos]
    const message = { topic, key, value: structOf(envelopeSchema, fields), headers }
    if (op !== 'd' || !this.#values['tombstones.on.delete']) return [message]
    return [message, { topic, key, value: null, headers }]
  }

  /** Counts an event in the open transaction, and returns the event's `transaction` field. */
  countEvent(tableId: string, transactionId?: string): Struct | null {
    const transaction = this.#transaction
    if (transaction === null) return null
    const order = (transaction.counts.get(tableId) ?? 0) + 1
    transaction.counts.set(tableId, order)
    transaction.total += 1
    return structOf(TRANSACTION_BLOCK, [transactionId ?? transaction.id, transaction.total, order])
  }
}

function sizeOf(row: CapturedRow<unknown> | null): number {
  if (row === null) return 0
  let bytes = 0
  for (const raw of row) bytes += typeof raw === 'string' || Buffer.isBuffer(raw) ? raw.length : 8
  return bytes
}
