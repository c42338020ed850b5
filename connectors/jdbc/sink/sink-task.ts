import {
  ConnectError,
  DataError,
  followsJava,
  RetriableConnectError,
  strictModeProblem,
  warnOnce,
  type Properties,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
} from '../../../connect/api/index.ts'
import { UNPAIRED_SURROGATE } from '../../../src/base/data-loss.ts'
import { BadRecords } from '../../common/bad-records.ts'
import { Database, describeError, QueryTimeoutError } from '../database.ts'
import type { Parameter, Session, WriteBatch, WriteStatement } from '../dialect.ts'
import { isParameterList } from '../dialects/common-sql.ts'
import { rewriteDifferenceOf } from '../dialects/merged-rows.ts'
import { JavaTableCache } from './java-table-cache.ts'
import { sinkSettings, type SinkValues } from './sink-settings.ts'
import {
  isRecordError,
  isReportedByJava,
  JAVA_SINK,
  javaToleranceOf,
  RejectedRowError,
} from './write-errors.ts'
import { batchesOf, groupByTable, inJavaOrder, type RowWrite } from './write-order.ts'
import { WritePlanner, type WritePlan } from './write-planner.ts'

const ORDER_DIFFERENCE =
  "Confluent's JDBC sink writes the tables of a batch in an order of its own, which can violate a foreign key, and so does strict mode. Otherwise the records keep their order. With batch.size=1, they keep it in Confluent's JDBC sink too"
const REPORTING_DIFFERENCE =
  "This error fails the task here, but Confluent's JDBC sink reports the affected records to the dead letter queue or the error log, and continues as long as it can connect"

type Rejection = readonly [record: SinkRecord, error: Error]

export class JdbcSinkTask implements SinkTask {
  #values!: SinkValues
  #context!: SinkTaskContext
  #database!: Database
  #planner!: WritePlanner
  #badRecords!: BadRecords
  /** The counts are separate, because the search for bad records starts when `other` is exhausted. */
  #retries = { transient: 0, other: 0 }
  /** The table of the latest statement, for error messages. */
  #table = 'the database'
  readonly #closed = new AbortController()

  async start(properties: Properties, context: SinkTaskContext): Promise<void> {
    this.#values = sinkSettings.read(properties)
    this.#context = context
    this.#database = new Database(this.#values, properties)
    const javaCache = new JavaTableCache(this.#values, this.#database, context)
    this.#planner = new WritePlanner(this.#values, this.#database, context, javaCache)
    this.#badRecords = new BadRecords(properties, context, JAVA_SINK)
    for (const warning of this.#database.target.warnings) warnOnce(context, warning)
    this.#closed.signal.addEventListener('abort', () => this.#database.close())
    this.#database.closeSoonAfter(context.signal)
    // A wrong password fails the task now. An unavailable server is retried when records arrive.
    await this.#database.session().catch((error: unknown) => {
      if (!context.signal.aborted && !this.#database.isTransient(error)) throw error
    })
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    if (records.length === 0) return
    let rejections: readonly Rejection[]
    try {
      rejections = await this.#writeOnLiveConnection(records)
    } catch (error) {
      throw this.#failureOf(error)
    }
    this.#retries = { transient: 0, other: 0 }
    // Rejections are reported after the commit, so that a retry does not report a record twice.
    for (const [record, error] of rejections) this.#badRecords.report(record, error)
  }

  stop(): void {
    this.#closed.abort()
  }

  onWorkerKill(): void {
    this.stop()
  }

  /** A connection that broke while it was idle does not count against `max.retries`. */
  async #writeOnLiveConnection(records: readonly SinkRecord[]): Promise<readonly Rejection[]> {
    if (this.#database.isConnected) {
      try {
        return await this.#write(records)
      } catch (error) {
        const isBroken = this.#database.isTransient(error) && !(error instanceof QueryTimeoutError)
        if (!isBroken || this.#context.signal.aborted) throw error
        this.#database.disconnect()
      }
    }
    return await this.#write(records)
  }

  async #write(records: readonly SinkRecord[]): Promise<readonly Rejection[]> {
    const session = await this.#database.session(this.#context)
    const writes: RowWrite[] = []
    const rejections: Rejection[] = []
    for (const record of records) {
      try {
        const plan = this.#planner.cached(record) ?? (await this.#plan(record, session))
        if (plan === null) continue
        let row = plan.rowOf(record)
        if (row.some(hasSurrogate)) {
          this.#context.reportLoss?.(`In a row for topic "${record.topic}", ${UNPAIRED_SURROGATE}`)
          if (this.#context.strict === true) row = row.map(replaceSurrogates)
        }
        writes.push({ record, plan, row })
      } catch (error) {
        if (!this.#isBadRecord(error)) throw error
        // The column may have been given a type that suits the value.
        const plan = error instanceof RejectedRowError ? this.#planner.cached(record) : undefined
        if (plan !== undefined && (await this.#planner.clearIfOutdated([plan], session))) {
          return await this.#write(records)
        }
        rejections.push(this.#reject(record, error))
      }
    }

    const failure = await this.#commit(writes)
    if (failure === null) return rejections
    if (await this.#refreshBeforeReporting(writes)) return await this.#write(records)
    await this.#findBadRecords(writes, failure.error, rejections)
    return rejections
  }

  /** Like Confluent's sink, this describes the tables again before it reports any record. */
  async #refreshBeforeReporting(writes: readonly RowWrite[]): Promise<boolean> {
    const hasRetries = this.#retries.other < this.#values['max.retries']
    if (hasRetries || !this.#badRecords.areReported || this.#isStopping) return false

    const plans = writes.map(({ plan }) => plan)
    return await this.#planner.clearIfOutdated(plans, await this.#database.session(this.#context))
  }

  async #plan(record: SinkRecord, session: Session): Promise<WritePlan | null> {
    this.#table = `the table for the topic ${record.topic}`
    return await this.#planner.plan(record, session)
  }

  /** Returns null, or the error after a rollback. Rejects if the error is transient. */
  async #commit(writes: readonly RowWrite[]): Promise<{ readonly error: unknown } | null> {
    if (writes.length === 0) return null

    const session = await this.#database.session(this.#context)
    try {
      await session.begin()
      await this.#send(writes, session)
      await session.execute('COMMIT')
      return null
    } catch (error) {
      if (this.#database.isTransient(error)) throw error
      await session.execute('ROLLBACK').catch(() => this.#database.disconnect())
      return { error }
    }
  }

  /** If the database keeps rejecting values, this splits the batch until it finds their records. */
  async #findBadRecords(
    writes: readonly RowWrite[],
    error: unknown,
    rejections: Rejection[],
  ): Promise<void> {
    if (!this.#isBadRecord(error) || !this.#badRecords.areTolerated) throw error
    if (writes.length === 1) {
      rejections.push(...writes.map(({ record }) => this.#reject(record, error)))
      return
    }

    // Confluent's sink tries each record alone, which matters for deferred constraints.
    const size = this.#context.strict === true ? 1 : Math.ceil(writes.length / 2)
    for (let start = 0; start < writes.length; start += size) {
      const part = writes.slice(start, start + size)
      const failure = await this.#commit(part)
      if (failure !== null) await this.#findBadRecords(part, failure.error, rejections)
    }
  }

  #isBadRecord(error: unknown): boolean {
    if (this.#database.isTransient(error) || this.#isStopping) return false

    if (!(error instanceof ConnectError)) {
      // A constraint violation may end, for example when another task has written the parent row.
      if (this.#retries.other < this.#values['max.retries']) return false
      if (this.#database.dialect.classify(error) === 'data') return true
    }
    return isRecordError(error, this.#badRecords, this.#context)
  }

  get #isStopping(): boolean {
    return this.#context.signal.aborted || this.#closed.signal.aborted
  }

  #order(writes: readonly RowWrite[]): readonly RowWrite[] {
    const table = writes[0]?.plan.statement.table
    if (writes.every(({ plan }) => plan.statement.table === table)) return writes

    const isStrict = this.#context.strict === true
    const hasForeignKey = writes.some(({ plan }) => plan.definition.hasForeignKey === true)
    if (!isStrict && !hasForeignKey) return writes

    const javaOrder = inJavaOrder(writes, this.#values['batch.size'], this.#database.target)
    if (hasForeignKey && javaOrder.some((write, index) => write !== writes[index])) {
      warnOnce(this.#context, ORDER_DIFFERENCE)
    }
    return isStrict ? javaOrder : writes
  }

  async #send(writes: readonly RowWrite[], session: Session): Promise<void> {
    const { target } = this.#database
    const isStrict = this.#context.strict === true
    const isRowByRow = isStrict && target.kind === 'mysql' && target.sendsSingleRows
    const batchSize = this.#values['batch.size']

    for (const batches of groupByTable(batchesOf(this.#order(writes), batchSize), batchSize)) {
      this.#table = `the table ${batches[0].statement.table}`
      // In strict mode, an error in one batch must precede a difference in the next.
      if (session.writeAll !== undefined && !isStrict) {
        for (const batch of batches) this.#checkRewrite(batch)
        await session.writeAll(batches)
        continue
      }

      for (const { statement, rows } of batches) {
        this.#checkRewrite({ statement, rows })
        if (isRowByRow) await this.#sendEach(statement, rows, session)
        else await session.write(statement, rows)
      }
    }
  }

  #checkRewrite({ statement, rows }: WriteBatch): void {
    const difference = rewriteDifferenceOf(statement, rows, this.#database.target)
    if (difference !== null && followsJava(this.#context, difference)) {
      throw new RejectedRowError(strictModeProblem(difference))
    }
  }

  /**
   * Like Connector/J, this continues after a rejected row. That shows in the gaps of an
   * AUTO_INCREMENT column, and in a table without transactions.
   */
  async #sendEach(
    statement: WriteStatement,
    rows: readonly (readonly Parameter[])[],
    session: Session,
  ): Promise<void> {
    const errors: unknown[] = []
    for (const row of rows) {
      await session.write(statement, [row]).catch((error: unknown) => {
        if (this.#database.dialect.classify(error) !== 'data') throw error
        errors.push(error)
      })
    }
    if (errors.length > 0) throw errors[0]
  }

  #reject(record: SinkRecord, cause: unknown): Rejection {
    const { offset, originalTopic, originalPartition } = record
    const reason = describeError(cause, this.#values['trim.sensitive.log'])
    const error = new DataError(
      `Cannot write offset ${offset} of ${originalTopic}-${originalPartition}: ${reason}`,
    )
    if (!this.#badRecords.areTolerated) throw error
    this.#badRecords.compareWithJava(error, javaToleranceOf(cause))
    return [record, error]
  }

  #failureOf(error: unknown): Error {
    const isTransient = this.#database.isTransient(error)
    if (isTransient) this.#database.disconnect()
    this.#planner.clear()

    const isOwn = error instanceof ConnectError
    const reason = describeError(error, this.#values['trim.sensitive.log'])
    const message = isOwn ? reason : `Cannot write to ${this.#table}: ${reason}`
    const kind = isTransient ? 'transient' : 'other'
    const isPermanent = isOwn && !isTransient
    if (!this.#isStopping && (isPermanent || this.#retries[kind] >= this.#values['max.retries'])) {
      if (!isReportedByJava(error, this.#badRecords)) {
        return isPermanent ? error : new ConnectError(message)
      }
      return new ConnectError(`${message.replace(/\.$/, '')}. ${REPORTING_DIFFERENCE}`)
    }

    this.#retries[kind] += 1
    this.#context.timeout(this.#values['retry.backoff.ms'])
    return new RetriableConnectError(message)
  }
}

function hasSurrogate(parameter: unknown): boolean {
  if (typeof parameter === 'string') return !parameter.isWellFormed()
  return Array.isArray(parameter) && parameter.some(hasSurrogate)
}

/** Java encodes an unpaired surrogate as a question mark, and Node as U+FFFD. */
function replaceSurrogates(parameter: Parameter): Parameter {
  if (typeof parameter === 'string') return parameter.replaceAll(/\p{Surrogate}/gu, '?')
  return isParameterList(parameter) ? parameter.map(replaceSurrogates) : parameter
}
