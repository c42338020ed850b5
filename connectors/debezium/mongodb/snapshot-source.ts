import type { ClientSession, Collection, Document } from 'mongodb'
import { ConnectError, warnOnce } from '../../../connect/api/index.ts'
import {
  bsonBinary,
  bsonInt32,
  encodeDocument,
  UUID_SUBTYPE,
  type BsonValue,
} from '../../databases/bson/bson-values.ts'
import { documentJson, valueJson } from '../../databases/bson/extended-json.ts'
import { parseBsonDocument } from '../../databases/bson/json-parser.ts'
import {
  BSON_TYPE,
  dataOf,
  findRawField,
  rawFields,
  RawValue,
  textOf,
  typeNameOf,
} from '../../databases/bson/raw-bson.ts'
import { toDriverValue } from '../../databases/mongodb.ts'
import type { SnapshotSelection } from '../common/captured-table.ts'
import { formatUuid, type ChunkKey, type KeyPart } from '../signals/chunk-keys.ts'
import type {
  Chunk,
  OpenedTable,
  SnapshotSource,
  TableRequest,
} from '../signals/snapshot-source.ts'
import { CapturedCollection } from './captured-collection.ts'
import { bufferOf } from './change-records.ts'
import type { ChangeEvent } from './change-stream.ts'
import { isRetriable } from './connection.ts'
import { DEBEZIUM } from './mongodb-settings.ts'
import { listCollections, takeBlockingSnapshot, type SnapshotOptions } from './snapshot.ts'

type Target = Collection<{ _id: string; type?: string; payload?: string }>

/** With a causally consistent session, a read sees everything that precedes the last watermark. */
const MAJORITY = { readConcern: { level: 'majority' }, writeConcern: { w: 'majority' } } as const

export class MongoSnapshotSource implements SnapshotSource {
  readonly quirks = {
    abortsAfterFailure: true,
    isRelease36: true,
    failureStatus: 'UNKNOWN_SCHEMA',
    lacksSurrogateKeys: true,
  } as const
  readonly #options: SnapshotOptions
  readonly #session: ClientSession

  constructor(options: SnapshotOptions) {
    this.#options = options
    this.#session = options.session
  }

  async listTables(): Promise<readonly string[]> {
    const ids = (await listCollections(this.#options)).map(({ id }) => id)
    // The first signal creates the collection, and its database may be omitted by the lists.
    const signals = this.#options.scope.signalCollection?.join('.')
    return signals === undefined || ids.includes(signals) ? ids : [...ids, signals]
  }

  matchesPatterns(tableId: string): boolean {
    return this.#options.scope.published.has(tableId)
  }

  /** As in Debezium, the include and exclude lists do not apply. */
  openTable({ id, condition }: TableRequest): Promise<OpenedTable> {
    const { scope, connection } = this.#options
    const [, database, name] = /^([^.]+)\.(.+)$/s.exec(id) ?? []
    if (database === undefined || name === undefined) return Promise.resolve('UNKNOWN_SCHEMA')
    let captured = scope.collection(database, name)
    if (captured === null) {
      warnOnce(
        scope.context,
        `A signal requested a snapshot of ${id}, whose changes are not captured. ${DEBEZIUM} also publishes its documents.`,
      )
      captured = new CapturedCollection(scope.values, database, name)
    }
    const collection = captured
    // The condition is stored in parentheses, as for SQL.
    const json = condition?.replace(/^\((.*)\)$/s, '$1') ?? '{}'
    const filter = toDriverValue(connection.driver, parseBsonDocument(json)) as Document
    return Promise.resolve({
      hasRecordKey: true,
      accepts: (key) => key.length === 1 && key[0] !== null,
      readMaximum: async () => {
        const [last] = await this.#find(collection, [filter], -1, 1)
        return last === undefined ? null : positionOf(last)
      },
      readChunk: (after, maximum, limit) =>
        this.#readChunk(collection, filter, after, maximum, limit),
    })
  }

  async insertWatermark(id: string, type: string): Promise<void> {
    const watermark = { _id: id, type, payload: '' }
    await this.#signalCollection.insertOne(watermark, { session: this.#session })
  }

  async deleteWatermark(id: string): Promise<void> {
    await this.#signalCollection.deleteOne({ _id: id }, { session: this.#session })
  }

  takeBlockingSnapshot(selection: SnapshotSelection): Promise<void> {
    return takeBlockingSnapshot(this.#options, selection)
  }

  endsSession(error: unknown): boolean {
    // Closing the client ends its sessions.
    return (
      this.#session.hasEnded || this.#options.scope.context.signal.aborted || isRetriable(error)
    )
  }

  get #signalCollection(): Target {
    const [database = '', name = ''] = this.#options.scope.signalCollection ?? []
    return this.#options.connection.client.db(database).collection(name, MAJORITY)
  }

  async #readChunk(
    collection: CapturedCollection,
    filter: Document,
    after: ChunkKey | null,
    maximum: ChunkKey,
    limit: number,
  ): Promise<Chunk> {
    const { scope, connection, records } = this.#options
    const valueOf = ([part]: ChunkKey): unknown =>
      toDriverValue(connection.driver, idOf(part ?? null))
    const range = { $lte: valueOf(maximum), ...(after !== null && { $gt: valueOf(after) }) }
    const documents = await this.#find(collection, [filter, { _id: range }], 1, limit)
    const [first] = after === null ? await this.#find(collection, [filter], 1, 1) : []
    if (
      first !== undefined &&
      documents[0] !== undefined &&
      typeOfId(first) !== typeOfId(documents[0])
    ) {
      warnOnce(
        scope.context,
        `The _id values of ${collection.id} have several types. As in ${DEBEZIUM}, an incremental snapshot reads only the type that sorts last.`,
      )
    }
    const rows = documents.map((document) => ({
      position: positionOf(document),
      identity: collection.keyOf(document),
      emit: () => records.sendIncremental(collection, document),
    }))
    return { rows }
  }

  async #find(
    { database, name }: CapturedCollection,
    filters: readonly Document[],
    direction: 1 | -1,
    limit: number,
  ): Promise<readonly Buffer[]> {
    // The server takes a limit of 0 to mean none.
    if (limit === 0) return []
    const collection = this.#options.connection.client.db(database).collection(name, MAJORITY)
    const options = { session: this.#session, raw: true, sort: { _id: direction }, limit }
    return await collection.find<Buffer>({ $and: [...filters] }, options).toArray()
  }
}

/** The fields of an inserted signal as text, in order. A deleted one has only its ID. */
export function signalFieldsOf(event: ChangeEvent): readonly (string | null)[] {
  const isDelete = event.operationType === 'delete'
  const document = bufferOf(isDelete ? event.documentKey : event.fullDocument)
  const fields = [...(document === null ? [] : rawFields(document).values())].map((field) => {
    if (field.type === BSON_TYPE.string) return textOf(field)
    if (field.type === BSON_TYPE.objectId) return field.bytes.toString('hex')
    return field.type === BSON_TYPE.document ? documentJson(field.bytes) : valueJson(field)
  })
  return isDelete ? [fields.at(-1) ?? null, null, null] : fields
}

function typeOfId(document: Buffer): number | undefined {
  return findRawField(document, '_id')?.type
}

/** Debezium supports these types only. `Bytes` hold a document with the `_id`. */
function positionOf(document: Buffer): ChunkKey {
  const id = findRawField(document, '_id') ?? new RawValue(BSON_TYPE.null, Buffer.alloc(0))
  const { type, bytes } = id
  if (type === BSON_TYPE.objectId) return [{ kind: 'ObjectId', text: bytes.toString('hex') }]
  if (type === BSON_TYPE.string) return [{ kind: 'String', text: textOf(id) }]
  if (type === BSON_TYPE.int32) return [{ kind: 'Integer', text: String(bytes.readInt32LE()) }]
  if (type === BSON_TYPE.int64) return [{ kind: 'Long', text: String(bytes.readBigInt64LE()) }]
  if (type === BSON_TYPE.binary && bytes[4] === UUID_SUBTYPE && dataOf(id).length === 16) {
    return [{ kind: 'UUID', text: formatUuid(dataOf(id).toString('hex')) }]
  }
  if (type === BSON_TYPE.double || type === BSON_TYPE.decimal128) {
    return [{ kind: 'Bytes', text: encodeDocument([['_id', id]]).toString('hex') }]
  }
  throw new ConnectError(`${DEBEZIUM} does not support an _id of type ${typeNameOf(type)} either.`)
}

function idOf(part: KeyPart | null): BsonValue {
  if (part === null) return null
  const { kind, text } = part
  if (kind === 'String') return text
  if (kind === 'Integer') return bsonInt32(Number(text))
  if (kind === 'Long') return BigInt(text)
  const bytes = Buffer.from(text.replaceAll('-', ''), 'hex')
  if (kind === 'ObjectId') return new RawValue(BSON_TYPE.objectId, bytes)
  return kind === 'UUID' ? bsonBinary(bytes, UUID_SUBTYPE) : findRawField(bytes, '_id')
}
