import type { Db, Document, Long } from 'mongodb'
import {
  ConnectError,
  followsJava,
  rejectDifference,
  warnOnce,
  type SourceTaskContext,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { decodeDocument } from '../../databases/bson/bson-values.ts'
import { documentJson } from '../../databases/bson/extended-json.ts'
import { toDriverValue, type MongoConnection } from '../../databases/mongodb.ts'
import { parseDocumentSetting, parseListSetting } from '../shared-settings.ts'
import { BatchReader, batchSizeOf } from './batch-reader.ts'
import { idOf } from './event-records.ts'
import { startTimeOf, type MongoSourceValues } from './source-settings.ts'

const RETRY_BACKOFF_MS = 500
/** The size of the first batch if a command names none, which is the default in Java. */
const SERVER_BATCH_SIZE = 101
const INVALID_RESUME_TOKEN = 260
/** The other codes are ChangeStreamFatalError, ChangeStreamHistoryLost and BSONObjectTooLarge. */
const CANNOT_RESUME = new Set([INVALID_RESUME_TOKEN, 280, 286, 10_334])
/** Unauthorized, AuthenticationFailed, IllegalOperation, Atlas's login failure and unknown field. */
const FATAL = new Set([13, 18, 20, 8000, 40_415])
/** CursorNotFound, and the errors of a server that is shutting down or is not the primary. */
const TRANSIENT = new Set([43, 91, 189, 10_107, 11_600, 11_602, 13_435, 13_436])
const INVALIDATED =
  'A drop or a rename has invalidated the change stream, which continues right after that event. The MongoDB Kafka connector starts again without a resume token, and can miss the changes on both sides of it.'
const REPLAYED =
  'A drop or a rename has invalidated the change stream, which continues right after that event. The MongoDB Kafka connector starts again at the time in startup.mode.timestamp.start.at.operation.time, and repeats the same changes without end.'

interface Options {
  readonly connection: MongoConnection
  readonly values: MongoSourceValues
  readonly context: SourceTaskContext
  readonly toleratesErrors: boolean
}

/** Reads encoded change events, and resumes after a failure or an invalidate event. */
export class ResumingChangeStream {
  readonly #options: Options
  readonly #database: Db
  /** The encoded resume token after the events that `read` has returned. */
  #token: Buffer | null
  #reader: BatchReader | null = null
  #isInvalidated = false
  /** Whether the next batch is the first after a stored offset. */
  #isResuming: boolean
  #outageSinceMs: number | null = null

  constructor(options: Options, token: Buffer | null) {
    const { database } = options.values
    this.#options = options
    this.#database = options.connection.client.db(database === '' ? 'admin' : database)
    this.#token = token
    this.#isResuming = token !== null
  }

  /** The resume token as it appears in offsets. */
  get position(): string | null {
    return this.#token === null ? null : documentJson(this.#token)
  }

  /**
   * Fixes the start of the stream, so that it has every change made after this resolves. Unless
   * `isRequired`, an error that `read` would retry is left to `read`.
   */
  async locate(isRequired: boolean): Promise<void> {
    try {
      await this.#probe()
    } catch (error) {
      if (isRequired || !(error instanceof this.#options.connection.driver.MongoServerError))
        throw failure(error)
      await this.#recover(error, false)
    }
  }

  /** Waits for at most `poll.await.time.ms`. Throws `ConnectError`. */
  async read(): Promise<readonly Buffer[]> {
    if (this.#isInvalidated) this.#chooseRestart()

    try {
      if (this.#token === null && this.#reader === null) await this.#probe()
      this.#reader ??= this.#open()
      const { documents, resumeToken, isLast } = await this.#reader.read()
      const last = documents.at(-1)
      if (resumeToken !== null) this.#setToken(resumeToken)
      else if (last !== undefined) this.#token = idOf(last).bytes
      if (isLast) this.#reader = null
      this.#isInvalidated = isLast
      this.#outageSinceMs = null
      return this.#skipsBatch(documents) ? [] : documents
    } catch (error) {
      const hasOpened = this.#reader?.hasOpened ?? false
      this.#reader = null
      await this.#recover(error, hasOpened)
      return []
    }
  }

  /** MongoDB's connector does not read the cursor that it opens at the start if that is already closed. */
  #skipsBatch(documents: readonly Buffer[]): boolean {
    const { context, values } = this.#options
    const isFirst =
      this.#isResuming && documents.length <= (values['batch.size'] || SERVER_BATCH_SIZE)
    this.#isResuming = false
    return isFirst && this.#isInvalidated && followsJava(context, INVALIDATED)
  }

  #chooseRestart(): void {
    const { context, values } = this.#options
    this.#isInvalidated = false
    if (startTimeOf(values) !== null) return rejectDifference(context, REPLAYED)
    if (!followsJava(context, INVALIDATED)) return

    this.#token = null
    warnOnce(
      context,
      'A drop or a rename has invalidated the change stream. As in the MongoDB Kafka connector, it starts again without a resume token, which may lose changes.',
    )
  }

  async #probe(): Promise<void> {
    const { client } = this.#options.connection
    const { readPreference } = client
    const { cursor } = (await this.#database.command(this.#command(0), {
      readPreference,
      promoteLongs: false,
    })) as { cursor: { id: Long; ns: string; postBatchResumeToken: Document } }
    if (this.#token === null) this.#setToken(cursor.postBatchResumeToken)
    const killCursors = cursor.ns.slice(cursor.ns.indexOf('.') + 1)
    await this.#database.command({ killCursors, cursors: [cursor.id] }, { readPreference })
  }

  #open(): BatchReader {
    const { connection, values } = this.#options
    const { readPreference } = connection.client
    const batchSize = batchSizeOf(values)
    const cursor = this.#database
      .runCursorCommand(this.#command(batchSize), { raw: true, readPreference })
      .setBatchSize(batchSize)
      .setMaxTimeMS(values['poll.await.time.ms'])
    return new BatchReader(cursor)
  }

  #command(batchSize: number): Document {
    const { connection, values } = this.#options
    const { driver } = connection
    const onlyDocuments = values['publish.full.document.only']
    const stage = Object.entries({
      allChangesForCluster: values.database === '',
      fullDocument: onlyDocuments ? 'updateLookup' : values['change.stream.full.document'],
      fullDocumentBeforeChange: values['change.stream.full.document.before.change'],
      showExpandedEvents: values['change.stream.show.expanded.events'],
      startAfter: this.#token && toDriverValue(driver, decodeDocument(this.#token)),
      startAtOperationTime: this.#token === null && toDriverValue(driver, startTimeOf(values)),
    }).filter(([, value]) => Boolean(value) && value !== 'default')
    const stages = parseListSetting(values.pipeline).map((each) => toDriverValue(driver, each))
    const collation = toDriverValue(driver, parseDocumentSetting(values.collation))
    return {
      aggregate: values.collection === '' ? 1 : values.collection,
      pipeline: [{ $changeStream: Object.fromEntries(stage) }, ...stages],
      cursor: { batchSize },
      ...(values.collation === '' ? {} : { collation }),
    }
  }

  #setToken(token: Document): void {
    this.#token = Buffer.from(this.#options.connection.driver.BSON.serialize(token))
  }

  /** Throws unless MongoDB's connector would continue after this error. */
  async #recover(error: unknown, hasOpened: boolean): Promise<void> {
    const { connection, context, toleratesErrors } = this.#options
    if (context.signal.aborted) return
    const code = error instanceof connection.driver.MongoServerError ? Number(error.code) : null
    if (this.#isOutage(error, code)) {
      this.#outageSinceMs ??= context.nowMs()
      const timeoutMs = connection.client.options.serverSelectionTimeoutMS
      if (context.nowMs() - this.#outageSinceMs >= timeoutMs) throw failure(error)
      context.warn(`Resuming the change stream after an error: ${messageOf(error)}`)
    } else if (code !== null && CANNOT_RESUME.has(code)) {
      this.#abandonToken(error, toleratesErrors || code === INVALID_RESUME_TOKEN)
    } else if (code === null || (hasOpened ? !toleratesErrors : FATAL.has(code))) {
      throw failure(error)
    } else {
      warnOnce(
        context,
        `Cannot read the change stream. As in the MongoDB Kafka connector, the task keeps trying: ${messageOf(error)}`,
      )
    }
    await context.sleep(RETRY_BACKOFF_MS)
  }

  #isOutage(error: unknown, code: number | null): boolean {
    const { driver } = this.#options.connection
    return (
      error instanceof driver.MongoNetworkError ||
      error instanceof driver.MongoServerSelectionError ||
      (error instanceof driver.MongoError && error.hasErrorLabel('ResumableChangeStreamError')) ||
      (code !== null && TRANSIENT.has(code))
    )
  }

  #abandonToken(error: unknown, isAllowed: boolean): void {
    if (this.#token === null) throw failure(error)
    if (!isAllowed) {
      throw failure(
        error,
        ' To start again without the stored resume token, change offset.partition.name or reset the offsets.',
      )
    }
    this.#token = null
    warnOnce(
      this.#options.context,
      `Restarting the change stream without a resume token, which may lose changes: ${messageOf(error)}`,
    )
  }
}

function failure(cause: unknown, advice = ''): ConnectError {
  return new ConnectError(`Cannot read the change stream: ${messageOf(cause)}${advice}`, { cause })
}
