import { ConnectError, DataError, type SinkRecord } from '../../connect/api/index.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { BufferedRow } from './row-encoder.ts'
import { SnowflakeError, type SnowflakeRow, type SnowflakeSession } from './session.ts'

const OFFSETS_TABLE = 'KAFKETTE_SINK_OFFSETS'
const OFFSET_COLUMNS =
  'CONNECTOR VARCHAR, TARGET VARCHAR, TOPIC VARCHAR, KAFKA_PARTITION NUMBER, NEXT_OFFSET NUMBER'
const VARIANT_COLUMNS = ['RECORD_METADATA', 'RECORD_CONTENT']
const NO_SUCH_OBJECT = '002003'
/** Snowflake's errors about a value, such as invalid JSON or NULL in a NOT NULL column. */
const INVALID_VALUE = /^100\d{3}$/
/** Snowflake recommends at most 1 MB for a statement and its bind values. */
const STATEMENT_BYTES = 1_000_000

/** The stored offsets are not the expected ones, so the write must be repeated. */
export class OffsetConflictError extends ConnectError {}

/**
 * Writes each record to its table once. A transaction inserts rows and advances their partitions in
 * the offsets table, and commits only if those offsets had the expected values. Snowflake runs the
 * MERGE statements on a table one transaction at a time, so only one of two competing tasks wins.
 */
export class TableWriter {
  readonly #session: SnowflakeSession
  readonly #connector: string
  /** The next offset to write, by table and partition. */
  readonly #offsets = new Map<string, Map<string, number>>()

  constructor(session: SnowflakeSession, connector: string) {
    this.#session = session
    this.#connector = connector
  }

  /** Logs in, and creates the offsets table if it is missing. */
  async prepare(): Promise<void> {
    await this.#ensureTable(OFFSETS_TABLE, OFFSET_COLUMNS)
  }

  /**
   * Starts over with a new session, which is guaranteed to see all committed transactions. An
   * older session might not.
   */
  async reset(): Promise<void> {
    this.#offsets.clear()
    await this.#session.logOut()
  }

  /**
   * Returns the number of rows that the table already had. Throws `DataError` if Snowflake rejects
   * a row. Call `reset` after any error, and after a partition is assigned.
   */
  async write(table: string, rows: readonly BufferedRow[]): Promise<number> {
    const stored = this.#offsets.get(table) ?? (await this.#open(table))
    const fresh: BufferedRow[] = []
    const last = new Map<string, SinkRecord>()
    for (const row of rows) {
      const key = partitionKeyOf(row.record)
      if (row.record.offset < (stored.get(key) ?? 0)) continue
      fresh.push(row)
      last.set(key, row.record)
    }
    if (fresh.length === 0) return rows.length
    await this.#session.execute('BEGIN')
    await this.#insert(table, fresh).catch((error: unknown) => {
      const isInvalid = error instanceof SnowflakeError && INVALID_VALUE.test(error.failure.code)
      throw isInvalid ? new DataError(error.message) : error
    })
    // The offsets advance last, because that locks the offsets table until the commit.
    await this.#advance(table, stored, last)
    await this.#session.execute('COMMIT')
    // Snowflake rolls back an idle transaction that blocks others, and COMMIT succeeds without one.
    const committed = await this.#readOffsets(table)
    if ([...last].some(([key, { offset }]) => (committed.get(key) ?? 0) <= offset)) {
      throw new OffsetConflictError('Snowflake rolled back the transaction')
    }
    return rows.length - fresh.length
  }

  async #open(table: string): Promise<Map<string, number>> {
    if (this.#offsets.size === 0) await this.prepare()
    const definition = VARIANT_COLUMNS.map((name) => `${name} VARIANT`).join(', ')
    checkColumns(table, await this.#ensureTable(table, definition))
    return await this.#readOffsets(table)
  }

  async #readOffsets(table: string): Promise<Map<string, number>> {
    const rows = await this.#session.execute(
      `SELECT TOPIC, KAFKA_PARTITION, NEXT_OFFSET FROM ${OFFSETS_TABLE} WHERE CONNECTOR = ? AND TARGET = ?`,
      [this.#connector, table],
    )
    const stored = new Map<string, number>()
    for (const [topic, partition, next] of rows) {
      stored.set(topicPartitionKey(String(topic), Number(partition)), Number(next))
    }
    this.#offsets.set(table, stored)
    return stored
  }

  /** Returns the columns. It checks for the table first, so an existing one needs no CREATE privilege. */
  async #ensureTable(table: string, definition: string): Promise<readonly SnowflakeRow[]> {
    try {
      return await this.#session.execute(`DESCRIBE TABLE ${table}`)
    } catch (error) {
      if (!(error instanceof SnowflakeError) || error.failure.code !== NO_SUCH_OBJECT) throw error
    }
    await this.#session.execute(`CREATE TABLE IF NOT EXISTS ${table} (${definition})`)
    return await this.#session.execute(`DESCRIBE TABLE ${table}`)
  }

  /** Array binding cannot be combined with PARSE_JSON, so each statement binds one JSON array. */
  async #insert(table: string, rows: readonly BufferedRow[]): Promise<void> {
    const sql = `INSERT INTO ${table} (RECORD_METADATA, RECORD_CONTENT)
      SELECT f.value:m, f.value:c FROM TABLE(FLATTEN(INPUT => PARSE_JSON(?))) f`
    let texts: string[] = []
    let bytes = 0
    for (const row of rows) {
      if (texts.length > 0 && bytes + row.bytes > STATEMENT_BYTES) {
        await this.#session.execute(sql, [`[${texts.join(',')}]`])
        texts = []
        bytes = 0
      }
      texts.push(row.json)
      bytes += row.bytes + 1
    }
    await this.#session.execute(sql, [`[${texts.join(',')}]`])
  }

  async #advance(
    table: string,
    stored: ReadonlyMap<string, number>,
    last: ReadonlyMap<string, SinkRecord>,
  ): Promise<void> {
    const binds = [...last].flatMap(([key, { originalTopic, originalPartition, offset }]) => {
      const expected = stored.get(key) ?? 0
      return [this.#connector, table, originalTopic, originalPartition, expected, offset + 1]
    })
    const tuples = Array.from(last, () => '(?, ?, ?, ?, ?, ?)').join(', ')
    const [counts = []] = await this.#session.execute(
      `MERGE INTO ${OFFSETS_TABLE} o
      USING (
        SELECT column1 AS CONNECTOR, column2 AS TARGET, column3 AS TOPIC,
          column4 AS KAFKA_PARTITION, column5 AS EXPECTED, column6 AS NEXT_OFFSET
        FROM VALUES ${tuples}
      ) n
      ON o.CONNECTOR = n.CONNECTOR AND o.TARGET = n.TARGET AND o.TOPIC = n.TOPIC
        AND o.KAFKA_PARTITION = n.KAFKA_PARTITION
      WHEN MATCHED AND o.NEXT_OFFSET = n.EXPECTED THEN UPDATE SET NEXT_OFFSET = n.NEXT_OFFSET
      WHEN NOT MATCHED THEN INSERT (CONNECTOR, TARGET, TOPIC, KAFKA_PARTITION, NEXT_OFFSET)
        VALUES (n.CONNECTOR, n.TARGET, n.TOPIC, n.KAFKA_PARTITION, n.NEXT_OFFSET)`,
      binds,
    )
    // The columns are the numbers of inserted and updated rows.
    if (Number(counts[0]) + Number(counts[1]) === last.size) return
    throw new OffsetConflictError('Another task has written the same partitions')
  }
}

/** `columns` is the result of DESCRIBE TABLE. */
function checkColumns(table: string, columns: readonly SnowflakeRow[]): void {
  for (const wanted of VARIANT_COLUMNS) {
    if (columns.some(([name, type]) => name === wanted && type === 'VARIANT')) continue
    throw new ConnectError(`The table ${table} needs a column ${wanted} of type VARIANT`)
  }
  // Snowflake would reject every row, and errors.tolerance=all would then skip them all.
  for (const [name, , kind, nullable, defaultValue] of columns) {
    const isRequired = kind === 'COLUMN' && nullable === 'N' && defaultValue === null
    if (!isRequired || VARIANT_COLUMNS.includes(String(name))) continue
    throw new ConnectError(
      `The column ${String(name)} of ${table} must be nullable or have a default`,
    )
  }
}

export function partitionKeyOf({ originalTopic, originalPartition }: SinkRecord): string {
  return topicPartitionKey(originalTopic, originalPartition)
}
