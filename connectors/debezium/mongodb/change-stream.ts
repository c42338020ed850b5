// Opens the change stream of a task's scope, with the pipeline that its settings describe.
import type { ClientSession, Document, Long, Timestamp } from 'mongodb'
import { splitList } from '../../../src/base/split-list.ts'
import { ConnectError } from '../../../connect/api/index.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import { toDriverValue, type MongoConnection } from '../../databases/mongodb.ts'
import type { MongoCaptureScope } from './capture-scope.ts'
import { HISTORY_LOST, isRetriable } from './connection.ts'
import { choiceOf, parsePipeline } from './mongodb-settings.ts'

/** The driver leaves the documents in an array encoded, so the pipeline wraps these in arrays. */
export const ENCODED_FIELDS = [
  'documentKey',
  'fullDocument',
  'fullDocumentBeforeChange',
  'updateDescription',
  'lsid',
] as const
const OPERATION_TYPES = { c: ['insert'], u: ['update', 'replace'], d: ['delete'] }
const UNAUTHORIZED = '13'

/** `cursor.pipeline` may remove any field except `_id`. */
export type ChangeEvent = {
  readonly _id: Document
  readonly operationType?: string
  readonly ns?: { readonly db?: string; readonly coll?: string }
  readonly clusterTime?: Pick<Timestamp, 't' | 'i'>
  readonly wallTime?: Date
  readonly txnNumber?: number
  readonly splitEvent?: { readonly fragment: number; readonly of: number }
} & { readonly [Name in (typeof ENCODED_FIELDS)[number]]?: readonly [Uint8Array | null] }

export interface ChangeListener {
  onChange(event: ChangeEvent, token: Uint8Array): Promise<void> | void
  /** There is no change up to `token`. */
  onIdle(token: Uint8Array): Promise<void>
}

export class MongoChangeStream {
  readonly #scope: MongoCaptureScope
  readonly #connection: MongoConnection

  constructor(scope: MongoCaptureScope, connection: MongoConnection) {
    this.#scope = scope
    this.#connection = connection
  }

  /** Returns the resume token of the present, or of a BSON timestamp. */
  async tokenAt(session: ClientSession, time: bigint | null): Promise<Uint8Array> {
    const { driver } = this.#connection
    const start = time === null ? {} : { startAtOperationTime: new driver.Timestamp(time) }
    const token = await this.#probe(session, start, 0)
    if (token !== undefined) return driver.BSON.serialize(token)
    throw new ConnectError('The server sent no resume token. MongoDB 4.2 or newer is required.')
  }

  async canResume(session: ClientSession, token: Uint8Array): Promise<boolean> {
    try {
      await this.#probe(
        session,
        { resumeAfter: this.#connection.driver.BSON.deserialize(token) },
        1,
      )
      return true
    } catch (error) {
      if (hasDriverCode(error, HISTORY_LOST)) return false
      // The server has many error codes for a token that is malformed or belongs to another stream.
      const isRejected = error instanceof this.#connection.driver.MongoServerError
      if (isRejected && !isRetriable(error) && !hasDriverCode(error, UNAUTHORIZED)) return false
      throw error
    }
  }

  /** Reads the changes after `token` until a failure, or until the client is closed. */
  async read(token: Uint8Array, listener: ChangeListener): Promise<never> {
    const { BSON } = this.#connection.driver
    const stream = this.#watch(BSON.deserialize(token))
    let fragments: ChangeEvent | null = null
    for (;;) {
      const next = await stream.tryNext()
      if (next === null) {
        if (stream.closed) break
        if (fragments === null)
          await listener.onIdle(BSON.serialize(stream.resumeToken as Document))
        continue
      }
      if (next.operationType === 'invalidate') break
      const event: ChangeEvent = fragments === null ? next : { ...fragments, ...next }
      fragments = next.splitEvent?.fragment === next.splitEvent?.of ? null : event
      if (fragments === null) await listener.onChange(event, BSON.serialize(event._id))
    }
    throw new ConnectError(
      `The change stream ended, because capture.target=${this.#scope.values['capture.target']} was dropped or renamed. Reset the connector's offsets.`,
    )
  }

  #watch(resumeAfter: Document) {
    const { values, target } = this.#scope
    const { client } = this.#connection
    const mode = values['capture.mode']
    const usesPostImage = choiceOf(values, 'capture.mode.full.update.type') === 'post_image'
    const fullDocument = usesPostImage ? 'whenAvailable' : 'updateLookup'
    const awaitMs = values['cursor.max.await.time.ms']
    const options = {
      resumeAfter,
      fieldsAsRaw: Object.fromEntries(ENCODED_FIELDS.map((name) => [name, true])),
      ...(mode.includes('update_full') ? { fullDocument } : {}),
      ...(mode.includes('pre_image') ? { fullDocumentBeforeChange: 'whenAvailable' } : {}),
      ...(awaitMs > 0 ? { maxAwaitTimeMS: awaitMs } : {}),
    }
    const stages = this.#pipeline()
    const [database, collection] = target
    if (database === undefined) return client.watch<Document, ChangeEvent>(stages, options)
    if (collection === undefined)
      return client.db(database).watch<Document, ChangeEvent>(stages, options)
    return client.db(database).collection(collection).watch<Document, ChangeEvent>(stages, options)
  }

  #pipeline(): Document[] {
    const { values } = this.#scope
    const own = [{ $match: { $and: conditionsOf(this.#scope) } }]
    const user = parsePipeline(values['cursor.pipeline'] ?? '').map(
      (stage) => toDriverValue(this.#connection.driver, stage) as Document,
    )
    const orders = {
      internal_first: [...own, ...user],
      user_first: [...user, ...own],
      user_only: user,
    }
    const oversize = choiceOf(values, 'cursor.oversize.handling.mode')
    const isSmall = ['$fullDocument', '$fullDocumentBeforeChange'].map((field) => ({
      $lte: [{ $bsonSize: field }, values['cursor.oversize.skip.threshold']],
    }))
    return [
      ...(oversize === 'skip' ? [{ $match: { $expr: { $and: isSmall } } }] : []),
      ...orders[choiceOf(values, 'cursor.pipeline.order')],
      { $addFields: Object.fromEntries(ENCODED_FIELDS.map((name) => [name, [`$${name}`]])) },
      ...(oversize === 'split' ? [{ $changeStreamSplitLargeEvent: {} }] : []),
    ]
  }

  /** Opens and closes a stream. Unlike the driver's `watch`, this does not wait for a change. */
  async #probe(
    session: ClientSession,
    start: Document,
    batchSize: number,
  ): Promise<Document | undefined> {
    const { client } = this.#connection
    const [name, collection] = this.#scope.target
    const database = client.db(name ?? 'admin')
    const stage = { ...start, ...(name === undefined ? { allChangesForCluster: true } : {}) }
    const pipeline = [{ $changeStream: stage }, { $project: { _id: 1 } }]
    const options = { session, readPreference: client.readPreference, promoteLongs: false }
    const request = { aggregate: collection ?? 1, pipeline, cursor: { batchSize } }
    const { cursor } = (await database.command(request, options)) as {
      cursor: { id: Long; postBatchResumeToken?: Document }
    }
    const kill = { killCursors: collection ?? '$cmd.aggregate', cursors: [cursor.id] }
    await database.command(kill, options)
    return cursor.postBatchResumeToken
  }
}

function conditionsOf({ values, signalCollection }: MongoCaptureScope): Document[] {
  const types = Object.entries(OPERATION_TYPES).flatMap(([op, names]) =>
    values['skipped.operations'].includes(op) ? [] : names,
  )
  const isLiteral = choiceOf(values, 'filters.match.mode') === 'literal'
  const conditions: Document[] = []
  for (const kind of ['database', 'collection'] as const) {
    for (const list of ['include', 'exclude'] as const) {
      const entries = splitList(values[`${kind}.${list}.list`])
      if (entries.length === 0) continue
      if (isLiteral) conditions.push(literalCondition(kind, list, entries))
      // As in Debezium, the server applies no patterns to exclude, and does not anchor the others.
      else if (list === 'include') conditions.push(patternCondition(kind, entries.join('|')))
    }
  }
  const operations = { operationType: { $in: types } }
  if (signalCollection === null || conditions.length === 0) return [operations, ...conditions]
  const [db, coll] = signalCollection
  return [operations, { $or: [{ $and: conditions }, { 'ns.db': db, 'ns.coll': coll }] }]
}

function literalCondition(kind: string, list: string, names: readonly string[]): Document {
  const operator = list === 'include' ? '$in' : '$nin'
  if (kind === 'database') return { 'ns.db': { [operator]: names } }
  const namespaces = names.map((name) => {
    const dot = name.indexOf('.')
    return { db: name.slice(0, dot), coll: name.slice(dot + 1) }
  })
  return { ns: { [operator]: namespaces } }
}

function patternCondition(kind: string, pattern: string): Document {
  const input = kind === 'database' ? '$ns.db' : { $concat: ['$ns.db', '.', '$ns.coll'] }
  return { $expr: { $regexMatch: { input, regex: { $literal: pattern }, options: 'i' } } }
}
