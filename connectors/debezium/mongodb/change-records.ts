// Converts snapshot documents and change events to Debezium's records.
import {
  DataError,
  structOf,
  warnOnce,
  type SourceMap,
  type Struct,
} from '../../../connect/api/index.ts'
import type { ChangeEmitter, UnpositionedRecord } from '../common/change-emitter.ts'
import type { SnapshotMarker } from '../common/envelope.ts'
import type { MongoCaptureScope } from './capture-scope.ts'
import { strictJson, type CapturedCollection } from './captured-collection.ts'
import type { ChangeEvent } from './change-stream.ts'
import { DEBEZIUM } from './mongodb-settings.ts'
import { offsetAt } from './offsets.ts'

export interface Content {
  readonly op: string
  readonly key: Struct
  readonly before: string | null
  readonly after: string | null
  readonly update: Struct | null
}

export const OPERATIONS: ReadonlyMap<string, string> = new Map([
  ['insert', 'c'],
  ['update', 'u'],
  ['replace', 'u'],
  ['delete', 'd'],
])

/** Queues the records of one session. */
export class ChangeRecords {
  readonly #scope: MongoCaptureScope
  readonly #emitter: ChangeEmitter
  /** The entries that the open transaction adds to each offset. */
  #transaction: Record<string, string | number> = {}
  #lastTime = { sec: 0, ord: -1 }

  constructor(scope: MongoCaptureScope, emitter: ChangeEmitter) {
    this.#scope = scope
    this.#emitter = emitter
  }

  /** Returns null for a document that `event.processing.failure.handling.mode` skips. */
  readContent(collection: CapturedCollection, document: Buffer): Content | null {
    return this.#convert(() => {
      const after = collection.textOf(document)
      return { op: 'r', key: collection.keyOf(document), before: null, after, update: null }
    })
  }

  sendRead(
    collection: CapturedCollection,
    content: Content,
    marker: SnapshotMarker,
    offset: SourceMap,
  ): void {
    const epochMicros = Math.floor(this.#scope.context.nowMs()) * 1000
    const own = [collection.name, -1, null, null, null]
    const source = collection.source.create(epochMicros, marker, collection.database, null, own)
    this.#send(collection, content, source, null, offset)
  }

  /** Queues a document of an incremental snapshot, with the time of the last change. */
  sendIncremental(collection: CapturedCollection, document: Buffer): void {
    const content = this.readContent(collection, document)
    if (content === null) return
    const { sec, ord } = this.#lastTime
    const own = [collection.name, ord, null, null, null]
    const source = collection.source.create(
      sec * 1e6,
      'incremental',
      collection.database,
      null,
      own,
    )
    this.#send(collection, content, source, null, this.#emitter.offset ?? {})
  }

  sendChange(event: ChangeEvent, token: Uint8Array): void {
    const { clusterTime, wallTime } = event
    const session = event.txnNumber === undefined ? null : bufferOf(event.lsid)
    const lsid = session === null ? null : strictJson(session)
    const txnNumber = lsid === null ? null : (event.txnNumber ?? null)
    const position = { ...offsetAt(token), sec: clusterTime?.t ?? -1, ord: clusterTime?.i ?? -1 }
    this.#lastTime = position
    const offset = lsid === null ? position : { ...position, lsid, txnNumber }
    const collection = this.#collectionOf(event)
    const content = collection && this.#convert(() => contentOf(collection, event))
    if (collection === null || content === null) return this.advance(offset)
    const wallMs = wallTime?.getTime() ?? null
    const clusterMs = clusterTime === undefined ? this.#scope.context.nowMs() : clusterTime.t * 1000
    const timeMs = Math.floor(wallMs ?? clusterMs)
    const own = [collection.name, position.ord, lsid, txnNumber, wallMs]
    const source = collection.source.create(timeMs * 1000, 'false', collection.database, null, own)
    const block = this.#count(collection, lsid && `${lsid}:${txnNumber}`, timeMs, offset)
    this.#send(collection, content, source, block, { ...offset, ...this.#transaction })
  }

  /** Moves past a part of the stream that yields no record. */
  advance(offset: SourceMap): void {
    this.#emitter.advance({ ...offset, ...this.#transaction })
  }

  #collectionOf({ ns }: ChangeEvent): CapturedCollection | null {
    if (ns?.db === undefined || ns.coll === undefined) {
      throw new DataError('A change event has no collection. Check cursor.pipeline')
    }
    const collection = this.#scope.collection(ns.db, ns.coll)
    if (
      collection !== null &&
      !this.#scope.includesDatabase(ns.db) &&
      !this.#scope.isSignalCollection(ns.db, ns.coll)
    ) {
      warnOnce(
        this.#scope.context,
        `Changes in the database "${ns.db}" are captured, although the database list omits it. ${DEBEZIUM} does the same while streaming. Use the collection lists, or filters.match.mode=literal.`,
      )
    }
    return collection
  }

  /** A change stream has no commit events, so only the next captured change ends a transaction. */
  #count(
    collection: CapturedCollection,
    id: string | null,
    timeMs: number,
    offset: SourceMap,
  ): Struct | null {
    const emitter = this.#emitter
    if (!this.#scope.values['provide.transaction.metadata']) return null
    if (id !== (this.#transaction['transaction_id'] ?? null)) {
      // The boundaries keep the previous offset, so that a restart cannot skip this change.
      const previous = emitter.offset ?? offset
      emitter.endTransaction(timeMs, previous)
      if (id !== null) emitter.beginTransaction(id, timeMs, previous)
      this.#transaction = id === null ? {} : { transaction_id: id }
    }
    const block = emitter.countEvent(collection.id)
    if (block === null) return null
    const order = Number(block.get('data_collection_order'))
    this.#transaction[`transaction_data_collection_order_${collection.id}`] = order
    return block
  }

  #convert(convert: () => Content): Content | null {
    try {
      return convert()
    } catch (error) {
      this.#emitter.skipOrThrow(error)
      return null
    }
  }

  #send(
    { id, topic, envelopeSchema }: CapturedCollection,
    { op, key, before, after, update }: Content,
    source: Struct,
    transaction: Struct | null,
    offset: SourceMap,
  ): void {
    const { values, context } = this.#scope
    const { headers } = this.#emitter
    const fields = [before, after, update, source, op, Math.floor(context.nowMs()), transaction]
    const messages: UnpositionedRecord[] = [
      { topic, key, value: structOf(envelopeSchema, fields), headers },
    ]
    if (op === 'd' && values['tombstones.on.delete'])
      messages.push({ topic, key, value: null, headers })
    const updated = update?.get('updatedFields') as string | null | undefined
    const bytes = (before?.length ?? 0) + (after?.length ?? 0) + (updated?.length ?? 0)
    this.#scope.published.add(id)
    this.#emitter.onChange?.(id, messages)
    this.#emitter.sendAll(messages, offset, bytes, String(offset['resume_token']))
  }
}

function contentOf(collection: CapturedCollection, event: ChangeEvent): Content {
  const op = OPERATIONS.get(event.operationType ?? '')
  const key = bufferOf(event.documentKey)
  const after = op === 'd' ? null : bufferOf(event.fullDocument)
  if (op === undefined || key === null || (op === 'c' && after === null)) {
    throw new DataError(
      `A change event in ${collection.id} is not a complete insert, update, replace or delete. Check cursor.pipeline`,
    )
  }
  const update = op === 'u' ? bufferOf(event.updateDescription) : null
  return {
    op,
    key: collection.keyOf(key),
    before: op === 'c' ? null : collection.textOf(bufferOf(event.fullDocumentBeforeChange)),
    after: collection.textOf(after),
    update: update === null ? null : collection.describeUpdate(update),
  }
}

export function bufferOf(wrapped: readonly [Uint8Array | null] | undefined): Buffer | null {
  const bytes = wrapped?.[0]
  if (!ArrayBuffer.isView(bytes)) return null
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}
