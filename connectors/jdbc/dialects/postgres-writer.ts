// Writes rows with the effect of one statement for each, which is how a JDBC driver sends a batch.
import type { Client } from 'pg'
import { Decimal } from '../../../connect/api/index.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import type { Dialect, Parameter, TableBatches, WriteBatch, WriteStatement } from '../dialect.ts'
import type { PostgresTarget } from '../jdbc-url.ts'
import { isParameterList } from './common-sql.ts'
import { groupByOccurrence } from './independent-rows.ts'
import { endOfStatement, maxRowsOf, MIN_MERGED_ROWS, rewrittenBlocksOf } from './merged-rows.ts'
import { INDEPENDENT_KEYS_SQL, MERGING_SQL, NO_MERGING, type Merging } from './postgres-merging.ts'
import { arrayWriteSql, columnArraysOf, postgresWriteSql } from './postgres-statements.ts'

interface Query {
  readonly text: string
  readonly name?: string
  readonly values?: unknown[]
}

const STATEMENT_ROWS = 250
/** The server starts on the first arrays while the next ones are built. */
const ARRAY_ROWS = 500
/** After an error, the server rejects and logs every statement that is already in the pipeline. */
const MAX_PIPELINED = 250
/** Prepared statements keep their memory on the server until the session ends. */
const MAX_PREPARED = 64
const CARDINALITY_VIOLATION = '21000'
/** `statement_timeout` may allow one row, but not several. */
const QUERY_CANCELED = '57014'

export class PostgresWriter {
  readonly #client: Client
  readonly #dialect: Dialect
  readonly #maxPrepared: number
  readonly #rewritesInserts: boolean
  readonly #prepared = new Map<string, Query>()
  /** Tables whose keys can be equal although their text differs, as with citext. */
  readonly #upsertedRowByRow = new Set<string>()

  constructor(client: Client, dialect: Dialect, target: PostgresTarget) {
    this.#client = client
    this.#dialect = dialect
    this.#rewritesInserts = target.rewritesInserts
    this.#maxPrepared = target.prepareThreshold > 0 ? MAX_PREPARED : 0
  }

  /** Must be called in a transaction. */
  async write(batches: TableBatches): Promise<void> {
    const { kind, table, keys } = batches[0].statement
    const isLong = batches.reduce((sum, { rows }) => sum + rows.length, 0) >= MIN_MERGED_ROWS

    // A single INSERT or DELETE may repeat a key, so it gains nothing from another order.
    if (isLong && (batches.length > 1 || kind === 'upsert' || kind === 'update')) {
      const names = keys.map(({ name }) => name)
      const types = await this.#inspect<string[]>(INDEPENDENT_KEYS_SQL, [table, names])
      const groups = types && groupByOccurrence(batches, types)
      if (groups !== null) return await this.#sendOrRepeat(this.#groupQueries(groups), batches)
    }

    const merging = isLong ? await this.#inspect<Merging>(MERGING_SQL, [table]) : null
    for (const batch of batches) await this.#writeInOrder(batch, merging ?? NO_MERGING)
  }

  /** The result is not cached, because a trigger can be added while the task runs. */
  async #inspect<T>(sql: string, values: unknown[]): Promise<T | null> {
    const query = this.#prepare(sql, () => sql)
    const { rows } = await this.#client.query<[string]>({ ...query, values, rowMode: 'array' })
    return rows[0] === undefined ? null : (JSON.parse(rows[0][0]) as T)
  }

  async #writeInOrder(batch: WriteBatch, merging: Merging): Promise<void> {
    const { statement, rows } = batch
    const isInsert = statement.kind === 'insert' || statement.kind === 'upsert'
    const isLong = rows.length >= MIN_MERGED_ROWS

    if (isLong && statement.kind === 'delete' && statement.keys.length > 0 && merging.deletes) {
      await this.#sendOrRepeat(this.#groupQueries([batch]), [batch])
    } else if (isLong && isInsert && merging.inserts) {
      await this.#sendInserts(batch, statementRowsOf(statement))
    } else if (isInsert && this.#rewritesInserts) {
      for (const block of rewrittenBlocksOf(statement, rows)) {
        await this.#sendInserts({ statement, rows: block }, block.length)
      }
    } else {
      await this.#send(this.#queries(batch, 1))
    }
  }

  async #sendInserts(batch: WriteBatch, maxRows: number): Promise<void> {
    const { kind, table } = batch.statement
    if (kind === 'insert') return await this.#send(this.#queries(batch, maxRows))
    if (this.#upsertedRowByRow.has(table)) return await this.#send(this.#queries(batch, 1))
    await this.#sendOrRepeat(this.#queries(batch, maxRows), [batch])
  }

  /** If a merged statement fails, one statement for each row finds the first error, if any. */
  async #sendOrRepeat(merged: Iterable<Query>, batches: TableBatches): Promise<void> {
    try {
      await this.#send(withSavepoint(merged))
    } catch (error) {
      const isTransient = this.#dialect.classify(error) === 'transient'
      if (isTransient && !hasDriverCode(error, QUERY_CANCELED)) throw error
      if (hasDriverCode(error, CARDINALITY_VIOLATION)) {
        this.#upsertedRowByRow.add(batches[0].statement.table)
      }

      await this.#client.query('ROLLBACK TO merged')
      for (const batch of batches) await this.#send(this.#queries(batch, 1))
      await this.#client.query('RELEASE merged')
    }
  }

  /** The statements are pipelined, so the server runs one while the driver encodes the next. */
  async #send(queries: Iterable<Query>): Promise<void> {
    const results: Promise<unknown>[] = []
    // The first error is the cause. The later statements fail because it aborted the transaction.
    for (const query of queries) {
      results.push(this.#client.query(query))
      if (results.length === MAX_PIPELINED) await Promise.all(results.splice(0))
    }
    await Promise.all(results)
  }

  /** The order of the rows within each batch must not matter. */
  *#groupQueries(batches: readonly WriteBatch[]): Generator<Query> {
    for (const { statement, rows } of batches) {
      const text = arrayWriteSql(statement)
      const isInsert = statement.kind === 'insert' || statement.kind === 'upsert'
      const size = statement.kind === 'delete' ? rows.length : ARRAY_ROWS

      for (let start = 0; start < rows.length; start += size) {
        const part = { statement, rows: rows.slice(start, start + size) }
        const values = columnArraysOf(part)
        if (values === null) yield* this.#queries(part, isInsert ? statementRowsOf(statement) : 1)
        else yield { ...this.#prepare(`${typesOf(statement)} ${text}`, () => text), values }
      }
    }
  }

  *#queries({ statement, rows }: WriteBatch, maxRows: number): Generator<Query> {
    // Only statements of the full size are prepared, because the other sizes rarely repeat.
    let full: Query | undefined

    for (let start = 0; start < rows.length;) {
      const limit = Math.min(start + maxRows, rows.length)
      const end =
        statement.kind === 'upsert' ? endOfStatement(statement, rows, start, limit) : limit
      const values: unknown[] = []
      for (const row of rows.slice(start, end)) for (const value of row) values.push(bind(value))

      const { text, name } =
        end - start === maxRows
          ? (full ??= this.#prepareWrite(statement, maxRows))
          : { text: postgresWriteSql(statement, end - start) }
      yield { text, name, values }
      start = end
    }
  }

  #prepareWrite(statement: WriteStatement, rowCount: number): Query {
    const key = `${rowCount} ${typesOf(statement)} ${postgresWriteSql(statement, 1)}`
    return this.#prepare(key, () => postgresWriteSql(statement, rowCount))
  }

  #prepare(key: string, createSql: () => string): Query {
    const known = this.#prepared.get(key)
    if (known !== undefined) return known
    if (this.#prepared.size >= this.#maxPrepared) return { text: createSql() }

    const query = { text: createSql(), name: `write_${this.#prepared.size}` }
    this.#prepared.set(key, query)
    return query
  }
}

function* withSavepoint(queries: Iterable<Query>): Generator<Query> {
  yield { text: 'SAVEPOINT merged' }
  yield* queries
  yield { text: 'RELEASE merged' }
}

function statementRowsOf(statement: WriteStatement): number {
  return Math.min(STATEMENT_ROWS, maxRowsOf(statement))
}

/** A parameter without a cast keeps the type that its column had when it was prepared. */
function typesOf({ keys, values }: WriteStatement): string {
  return [...keys, ...values].map(({ typeName }) => typeName).join()
}

function bind(value: Parameter): unknown {
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : value
  if (value instanceof Decimal) return value.toString()
  return isParameterList(value) ? value.map(bind) : value
}
