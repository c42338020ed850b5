import type {
  AnyBulkWriteOperation,
  CreateCollectionOptions,
  MongoBulkWriteError,
  WriteError,
} from 'mongodb'
import { ConnectError, DataError } from '../../../api/errors.ts'
import type { Properties, SinkRecord, SinkTaskContext } from '../../../api/plugin-types.ts'
import { messageOf } from '../../../../src/base/errors.ts'
import { BadRecords } from '../../common/bad-records.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import type { MongoConnection } from '../../databases/mongodb.ts'
import { errorSetting } from '../shared-settings.ts'
import { readTopicValues } from './sink-settings.ts'
import type { TopicValues } from './topic-settings.ts'
import { WritePlanner, type PlannedWrite } from './write-planner.ts'

/** Consecutive records of one topic for one collection. */
export interface Bulk {
  readonly writer: TopicWriter
  readonly database: string
  readonly collection: string
  readonly records: SinkRecord[]
  readonly operations: AnyBulkWriteOperation[]
}

const NAMESPACE_EXISTS = '48'

/** Writes the records of one topic, with that topic's settings. */
export class TopicWriter {
  readonly values: TopicValues
  readonly #connection: MongoConnection
  readonly #context: SinkTaskContext
  readonly #planner: WritePlanner
  readonly #tolerance: string
  readonly #badRecords: BadRecords
  readonly #knownSeries = new Set<string>()
  #writeCount = 0

  /** `properties` has the topic's overrides applied. */
  constructor(properties: Properties, connection: MongoConnection, context: SinkTaskContext) {
    this.values = readTopicValues(properties)
    this.#connection = connection
    this.#context = context
    this.#planner = new WritePlanner(this.values, connection.driver, context)
    this.#tolerance = errorSetting(properties, 'tolerance').toLowerCase() || 'none'
    this.#badRecords = new BadRecords({ 'errors.tolerance': 'all' }, context)
  }

  /** Returns null if the record needs no write, or is invalid and tolerated. */
  plan(record: SinkRecord): PlannedWrite | null {
    try {
      return this.#planner.plan(record)
    } catch (cause) {
      this.#reject(record, new DataError(messageOf(cause), { cause }))
      return null
    }
  }

  async write(bulk: Bulk): Promise<void> {
    const { values } = this
    if (values['timeseries.timefield'] !== '') await this.#ensureTimeSeries(bulk)
    try {
      await this.#send(bulk)
    } catch (error) {
      this.#handleFailure(bulk, error)
    }
    this.#writeCount += 1
    if (this.#writeCount % values['rate.limiting.every.n'] === 0)
      await this.#context.sleep(values['rate.limiting.timeout'])
  }

  /**
   * The driver retries a write once, as Java's does. But it skips that retry if its monitor noticed
   * the loss of the server before the write did.
   */
  async #send({ database, collection, operations }: Bulk): Promise<void> {
    const { client, driver } = this.#connection
    const target = client.db(database).collection(collection)
    const options = { ordered: this.values['bulk.write.ordered'] }
    try {
      await target.bulkWrite(operations, options)
    } catch (error) {
      const cause: unknown =
        error instanceof driver.MongoBulkWriteError ? error.errorResponse : error
      const wasNotRetried =
        cause instanceof driver.MongoNetworkError && !cause.hasErrorLabel('RetryableWriteError')
      if (!wasNotRetried || !client.options.retryWrites) throw error
      await target.bulkWrite(operations, options)
    }
  }

  #handleFailure({ database, collection, records }: Bulk, cause: unknown): void {
    const { driver } = this.#connection
    const bulkError = cause instanceof driver.MongoBulkWriteError ? cause : null
    const errors = new Map(writeErrorsOf(bulkError).map((error) => [error.index, error]))
    const lacksConcern = bulkError?.result.getWriteConcernError() !== undefined
    const failure = new ConnectError(
      `Cannot write to ${database}.${collection}: ${messageOf(cause)}`,
      { cause },
    )
    const isOutage = errors.size === 0 && !lacksConcern
    // A write that a stop has interrupted must not count as a tolerated error.
    if (isOutage && (this.#tolerance !== 'all' || this.#context.signal.aborted)) throw failure
    const [firstIndex = Infinity] = this.values['bulk.write.ordered'] ? errors.keys() : []
    for (const [index, record] of records.entries()) {
      const error = errors.get(index)
      if (error !== undefined) this.#reject(record, new DataError(describeWriteError(error)))
      else if (index > firstIndex)
        this.#reject(
          record,
          new DataError('Skipped, because an earlier write of the ordered bulk failed'),
        )
      else if (isOutage || lacksConcern) this.#reject(record, failure)
    }
  }

  #reject(record: SinkRecord, error: Error): void {
    if (this.#tolerance !== 'none') return this.#badRecords.report(record, error)
    const { originalTopic, originalPartition, offset } = record
    throw new DataError(
      `Cannot write offset ${offset} of ${originalTopic}-${originalPartition}: ${error.message}`,
      { cause: error },
    )
  }

  async #ensureTimeSeries({ database, collection: name }: Bulk): Promise<void> {
    const namespace = `${database}.${name}`
    if (this.#knownSeries.has(namespace)) return
    const db = this.#connection.client.db(database)
    const find = async (): Promise<string | undefined> =>
      (await db.listCollections({ name }, { nameOnly: true }).toArray())[0]?.type
    if ((await find()) === undefined) {
      await db.createCollection(name, timeSeriesOptions(this.values)).catch((error: unknown) => {
        if (!hasDriverCode(error, NAMESPACE_EXISTS)) throw error
      })
    }
    if ((await find()) !== 'timeseries')
      throw new ConnectError(
        `The collection ${namespace} exists, but is not a time series collection`,
      )
    this.#knownSeries.add(namespace)
  }
}

function writeErrorsOf(error: MongoBulkWriteError | null): WriteError[] {
  return [error?.writeErrors ?? []].flat()
}

/** The format of the original's WriteException, which appears in dead letter queue headers. */
function describeWriteError({ code, errmsg, errInfo }: WriteError): string {
  return `v=1, code=${code}, message=${errmsg}, details=${JSON.stringify(errInfo ?? {})}`
}

function timeSeriesOptions(values: TopicValues): CreateCollectionOptions {
  const metaField = values['timeseries.metafield']
  const granularity = values['timeseries.granularity'].toLowerCase()
  const expireAfterSeconds = values['timeseries.expire.after.seconds']
  return {
    timeseries: {
      timeField: values['timeseries.timefield'],
      ...(metaField !== '' && { metaField }),
      ...(granularity !== '' && { granularity }),
    },
    ...(expireAfterSeconds > 0 && { expireAfterSeconds }),
  }
}
