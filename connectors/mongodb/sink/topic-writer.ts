import { randomUUID } from 'node:crypto'
import type {
  AnyBulkWriteOperation,
  CreateCollectionOptions,
  MongoBulkWriteError,
  WriteError,
} from 'mongodb'
import {
  ConnectError,
  DataError,
  followsJava,
  type Properties,
  type SinkRecord,
  type SinkTaskContext,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { BadRecords } from '../../common/bad-records.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import { BSON_TYPE, RawValue } from '../../databases/bson/raw-bson.ts'
import type { MongoConnection } from '../../databases/mongodb.ts'
import { failureOf } from '../shared-settings.ts'
import { readTopicValues, toleranceOf } from './sink-settings.ts'
import type { TopicValues } from './topic-settings.ts'
import { operationOf, splitIntoCommands } from './write-commands.ts'
import { encodeModel, type WriteModel } from './write-models.ts'
import { WritePlanner } from './write-planner.ts'

interface Write {
  readonly record: SinkRecord
  readonly database: string
  readonly collection: string
  readonly kind: WriteModel['kind']
  /** An error fails the whole bulk write when its command is due, as in Java's driver. */
  readonly operation: AnyBulkWriteOperation | Error
}

/** Consecutive records of one topic for one collection. */
export interface Bulk {
  readonly writer: TopicWriter
  readonly database: string
  readonly collection: string
  readonly writes: Write[]
}

const NAMESPACE_EXISTS = '48'
const WHOLE_BATCH =
  'A document with a field name that cannot be sent is one invalid record here. The MongoDB Kafka connector rejects its whole batch.'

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
    const generated = {
      objectId: () =>
        new RawValue(BSON_TYPE.objectId, Buffer.from(new connection.driver.ObjectId().id)),
      uuid: () => randomUUID(),
      nowMs: () => context.nowMs(),
    }
    this.#planner = new WritePlanner(this.values, generated, context)
    this.#tolerance = toleranceOf(properties)
    this.#badRecords = new BadRecords({ 'errors.tolerance': 'all' }, context)
  }

  /** Returns null if the record needs no write, or is invalid and tolerated. */
  plan(record: SinkRecord): Write | null {
    try {
      const planned = this.#planner.plan(record)
      if (planned === null) return null

      const { database, collection, model } = planned
      const operation = this.#operationOf(record, model)
      return { record, database, collection, kind: model.kind, operation }
    } catch (cause) {
      this.#reject(record, new DataError(messageOf(cause), { cause }))
      return null
    }
  }

  async write(bulk: Bulk): Promise<void> {
    const { values } = this
    if (values['timeseries.timefield'] !== '') await this.#ensureTimeSeries(bulk)

    const errors = await this.#sendCommands(bulk).catch((cause: unknown) => {
      const failure = bulkFailure(bulk, cause)
      // A write that a stop has interrupted must not count as a tolerated error.
      if (this.#tolerance !== 'all' || this.#context.signal.aborted) throw failure
      return new Map(bulk.writes.map((write) => [write, failure]))
    })
    for (const write of bulk.writes) {
      const error = errors.get(write)
      if (error !== undefined) this.#reject(write.record, error)
    }

    this.#writeCount += 1
    if (this.#writeCount % values['rate.limiting.every.n'] === 0)
      await this.#context.sleep(values['rate.limiting.timeout'])
  }

  #operationOf(record: SinkRecord, model: WriteModel): Write['operation'] {
    try {
      return operationOf(this.#connection.driver, model)
    } catch (error) {
      const failsBatch = this.#tolerance !== 'none' && failureOf(() => encodeModel(model)) !== null
      if (!failsBatch || !followsJava(this.#context, WHOLE_BATCH)) throw error
      return new DataError(
        `As in the MongoDB Kafka connector, ${positionOf(record)} fails its whole batch: ${messageOf(error)}`,
      )
    }
  }

  /** Returns the errors of individual writes. Throws if the bulk write fails as a whole. */
  async #sendCommands(bulk: Bulk): Promise<ReadonlyMap<Write, Error>> {
    const isOrdered = this.values['bulk.write.ordered']
    const errors = new Map<Write, Error>()
    let skipped: Error | null = null

    for (const writes of splitIntoCommands(bulk.writes, isOrdered, this.#context)) {
      const failure: MongoBulkWriteError | null =
        skipped === null ? await this.#sendCommand(bulk, writes) : null
      const rejected = new Map(writeErrorsOf(failure).map((error) => [error.index, error]))
      const unconfirmed = lacksWriteConcern(failure) ? bulkFailure(bulk, failure) : null

      for (const [index, write] of writes.entries()) {
        const own = rejected.get(index)
        const error = own === undefined ? (skipped ?? unconfirmed) : toDataError(own)
        if (error !== null) errors.set(write, error)
        if (own !== undefined && isOrdered)
          skipped = new DataError('Skipped, because an earlier write of the ordered bulk failed')
      }
    }
    return errors
  }

  /** Returns the server's response if it has write errors or a write concern error. */
  async #sendCommand(bulk: Bulk, writes: readonly Write[]): Promise<MongoBulkWriteError | null> {
    const operations = writes.map(({ operation }) => {
      if (operation instanceof Error) throw operation
      return operation
    })

    try {
      await this.#send(bulk, operations)
      return null
    } catch (error) {
      if (!(error instanceof this.#connection.driver.MongoBulkWriteError)) throw error
      if (writeErrorsOf(error).length === 0 && !lacksWriteConcern(error)) throw error
      return error
    }
  }

  /**
   * The driver retries a write once, as Java's does. But it skips that retry if its monitor noticed
   * the loss of the server before the write did.
   */
  async #send({ database, collection }: Bulk, operations: AnyBulkWriteOperation[]): Promise<void> {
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

  #reject(record: SinkRecord, error: Error): void {
    if (this.#tolerance !== 'none') return this.#badRecords.report(record, error)
    throw new DataError(`Cannot write ${positionOf(record)}: ${error.message}`, { cause: error })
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

function positionOf({ originalTopic, originalPartition, offset }: SinkRecord): string {
  return `offset ${offset} of ${originalTopic}-${originalPartition}`
}

function bulkFailure({ database, collection }: Bulk, cause: unknown): ConnectError {
  const message = `Cannot write to ${database}.${collection}: ${messageOf(cause)}`
  return new ConnectError(message, { cause })
}

function lacksWriteConcern(error: MongoBulkWriteError | null): boolean {
  return error?.result.getWriteConcernError() !== undefined
}

function writeErrorsOf(error: MongoBulkWriteError | null): WriteError[] {
  return [error?.writeErrors ?? []].flat()
}

/** Uses the format of Java's WriteException, which appears in dead letter queue headers. */
function toDataError({ code, errmsg, errInfo }: WriteError): DataError {
  const details = JSON.stringify(errInfo ?? {})
  return new DataError(`v=1, code=${code}, message=${errmsg}, details=${details}`)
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
