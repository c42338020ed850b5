import { exponentialBackoffMs } from '../../src/base/backoff.ts'
import {
  ConnectError,
  DataError,
  RetriableConnectError,
  type Properties,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
  type TopicOffset,
} from '../../connect/api/index.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { BadRecords } from '../common/bad-records.ts'
import { parseAccountUrl, readPrivateKey } from './login.ts'
import { RowEncoder, type BufferedRow } from './row-encoder.ts'
import { SnowflakeSession, SnowflakeError, type Login } from './session.ts'
import type { SharedValues, SnowflakeSinkOptions } from './snowflake-settings.ts'
import { OffsetConflictError, partitionKeyOf, TableWriter } from './table-writer.ts'

const NO_WAREHOUSE = '000606'
const FIRST_BACKOFF_MS = 250
const MAX_BACKOFF_MS = 30_000

export function createSnowflakeTask(
  read: (properties: Properties) => SnowflakeSinkOptions,
): SinkTask {
  let sink: SnowflakeSink | undefined
  return {
    start: async (properties, context) => {
      if (context.signal.aborted) return
      sink = new SnowflakeSink(read(properties), properties, context)
      await sink.start()
    },
    open: () => sink?.open(),
    put: (records) => sink?.put(records),
    preCommit: (offsets) => sink?.durableOffsets(offsets) ?? [],
    close: (partitions) => sink?.discard(partitions),
    stop: () => sink?.stop(),
    onWorkerKill: () => sink?.kill(),
  }
}

/** Buffers a task's rows, and writes them when the buffer is full or old enough. */
class SnowflakeSink {
  readonly #options: SnowflakeSinkOptions
  readonly #context: SinkTaskContext
  readonly #badRecords: BadRecords
  readonly #encoder: RowEncoder
  readonly #session: SnowflakeSession
  readonly #writer: TableWriter
  /** By table. */
  readonly #buffer = new Map<string, BufferedRow[]>()
  /** How far each partition got in the current batch, which is redelivered if a write fails. */
  readonly #received = new Map<string, number>()
  #rowCount = 0
  #bytes = 0
  #flushAtMs = Infinity
  #retries = 0
  #stopped: Promise<void> | null = null

  constructor(options: SnowflakeSinkOptions, properties: Properties, context: SinkTaskContext) {
    this.#options = options
    this.#context = context
    this.#badRecords = new BadRecords(properties, context)
    this.#encoder = new RowEncoder(options)
    this.#session = new SnowflakeSession(loginOf(options.values))
    this.#writer = new TableWriter(this.#session, context.connector)
    // This also interrupts a statement that is waiting for an unresponsive server.
    context.signal.addEventListener('abort', () => void this.stop(), { once: true })
  }

  async start(): Promise<void> {
    try {
      await this.#writer.prepare()
    } catch (error) {
      if (!(error instanceof SnowflakeError)) throw error
      const { values } = this.#options
      const schema = `${values['snowflake.database.name']}.${values['snowflake.schema.name']}`
      const message = `Cannot use ${schema} at ${values['snowflake.url.name']} as ${values['snowflake.user.name']}: ${error.message}`
      if (!error.failure.isTransient) throw new ConnectError(message)
      if (this.#stopped === null) this.#context.warn(message)
      await this.#writer.reset()
    }
  }

  /** Only a new session is guaranteed to see the offsets that the previous owner has stored. */
  open(): Promise<void> {
    return this.#writer.reset()
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    let nowMs = this.#context.nowMs()
    for (const record of records) {
      const key = partitionKeyOf(record)
      if (record.offset < (this.#received.get(key) ?? 0)) continue
      this.#add(record, nowMs)
      this.#received.set(key, record.offset + 1)
      if (!this.#isFull()) continue
      await this.#flush()
      nowMs = this.#context.nowMs()
    }
    if (this.#isFull() || nowMs >= this.#flushAtMs) await this.#flush()
    else if (this.#rowCount > 0) this.#context.timeout(Math.ceil(this.#flushAtMs - nowMs))
    this.#received.clear()
  }

  /** Holds each partition back to its first buffered record. */
  durableOffsets(offsets: readonly TopicOffset[]): readonly TopicOffset[] {
    const first = new Map<string, number>()
    for (const rows of this.#buffer.values()) {
      for (const { record } of rows) {
        const key = partitionKeyOf(record)
        if (record.offset < (first.get(key) ?? Infinity)) first.set(key, record.offset)
      }
    }
    return offsets.map(({ topic, partition, offset }) => {
      const buffered = first.get(topicPartitionKey(topic, partition)) ?? Infinity
      return { topic, partition, offset: Math.min(offset, buffered) }
    })
  }

  /** The next owner reads the buffered records again, because their offsets are not committed. */
  discard(partitions: readonly TopicPartition[]): void {
    const keys = new Set(partitions.map((each) => topicPartitionKey(each.topic, each.partition)))
    for (const key of keys) this.#received.delete(key)
    for (const table of this.#buffer.keys()) {
      this.#remove(table, ({ record }) => keys.has(partitionKeyOf(record)))
    }
  }

  stop(): Promise<void> {
    return (this.#stopped ??= this.#session.close())
  }

  kill(): void {
    this.#stopped = this.#session.destroy()
  }

  #add(record: SinkRecord, nowMs: number): void {
    try {
      const row = this.#encoder.rowOf(record, nowMs)
      if (row === null) return

      let rows = this.#buffer.get(row.table)
      if (rows === undefined) this.#buffer.set(row.table, (rows = []))
      rows.push(row)
      if (this.#rowCount === 0) this.#flushAtMs = nowMs + this.#options.flushIntervalMs
      this.#rowCount += 1
      this.#bytes += row.bytes
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      this.#badRecords.report(record, error)
    }
  }

  #remove(table: string, isRemoved: (row: BufferedRow, index: number) => boolean): void {
    const kept = (this.#buffer.get(table) ?? []).filter((row, index) => {
      if (!isRemoved(row, index)) return true
      this.#rowCount -= 1
      this.#bytes -= row.bytes
      return false
    })
    if (kept.length > 0) this.#buffer.set(table, kept)
    else this.#buffer.delete(table)
    if (this.#rowCount === 0) this.#flushAtMs = Infinity
  }

  #isFull(): boolean {
    const { values } = this.#options
    return (
      this.#rowCount >= values['buffer.count.records'] || this.#bytes >= values['buffer.size.bytes']
    )
  }

  async #flush(): Promise<void> {
    // If this attempt fails, the next call of `put` must try again.
    this.#flushAtMs = 0
    for (const [table, rows] of this.#buffer) await this.#write(table, rows)
    this.#retries = 0
    this.#context.requestCommit()
  }

  /** Writes the first rows of a table's buffer, and removes them from it. */
  async #write(table: string, rows: readonly BufferedRow[]): Promise<void> {
    try {
      const skipped = await this.#writer.write(table, rows)
      if (skipped > 0)
        this.#context.warn(
          `Skipped ${skipped} records whose offsets were already written to ${table}`,
        )
    } catch (error) {
      await this.#writer.reset()
      if (!(error instanceof DataError)) throw this.#translate(table, error)
      const [first] = rows
      if (first === undefined || rows.length > 1) {
        // Snowflake does not say which row it rejected.
        const half = rows.length >> 1
        await this.#write(table, rows.slice(0, half))
        return await this.#write(table, rows.slice(half))
      }
      await this.#reject(table, first.record, error)
    }
    this.#remove(table, (_row, index) => index < rows.length)
  }

  /** Waits for the dead letter queue, because a restart skips the record once later rows are stored. */
  async #reject(table: string, record: SinkRecord, { message }: Error): Promise<void> {
    const source = `offset ${record.offset} of ${partitionKeyOf(record)}`
    const error = new DataError(`The table ${table} rejected ${source}: ${message}`)
    const reporter = this.#context.errantRecords
    if (reporter === null) this.#badRecords.report(record, error)
    else await reporter.report(record, error)
  }

  #translate(table: string, error: unknown): unknown {
    if (!(error instanceof SnowflakeError || error instanceof OffsetConflictError)) return error
    const message = `Cannot write to ${table}: ${error.message}`
    if (error instanceof SnowflakeError && !error.failure.isTransient) {
      if (error.failure.code !== NO_WAREHOUSE) return new ConnectError(message)
      return new ConnectError(
        `${message} Set snowflake.warehouse.name to a warehouse that the role may use.`,
      )
    }
    this.#context.timeout(exponentialBackoffMs(this.#retries++, FIRST_BACKOFF_MS, MAX_BACKOFF_MS))
    return new RetriableConnectError(message)
  }
}

export function loginOf(values: SharedValues): Login {
  const passphrase = values['snowflake.private.key.passphrase']
  return {
    ...parseAccountUrl(values['snowflake.url.name']),
    username: values['snowflake.user.name'],
    privateKey: readPrivateKey(values['snowflake.private.key'], passphrase),
    database: values['snowflake.database.name'],
    schema: values['snowflake.schema.name'],
    role: values['snowflake.role.name'] || undefined,
    warehouse: values['snowflake.warehouse.name'] || undefined,
  }
}
