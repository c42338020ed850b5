import type { ClientSession, Document } from 'mongodb'
import type { SourceMap } from '../../../connect/api/index.ts'
import { parseBsonDocument } from '../../databases/bson/json-parser.ts'
import { toDriverValue, type MongoConnection } from '../../databases/mongodb.ts'
import type { SnapshotSelection } from '../common/captured-table.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import { nameFilter } from '../common/name-filters.ts'
import { SnapshotMarkers } from '../common/snapshot-markers.ts'
import type { Signals } from '../signals/signals.ts'
import type { MongoCaptureScope } from './capture-scope.ts'
import type { CapturedCollection } from './captured-collection.ts'
import type { ChangeRecords, Content } from './change-records.ts'
import { FILTER_OVERRIDES, filteredCollections } from './mongodb-settings.ts'

export interface SnapshotOptions {
  readonly scope: MongoCaptureScope
  readonly connection: MongoConnection
  /** The session that found the offset. Causal consistency makes the reads see all changes before it. */
  readonly session: ClientSession
  readonly emitter: ChangeEmitter
  readonly records: ChangeRecords
  readonly signals: Signals
}

/** Streaming starts at `offset` after the snapshot. */
export async function takeSnapshot(options: SnapshotOptions, offset: SourceMap): Promise<void> {
  const { values, properties } = options.scope
  const selection = {
    includes: nameFilter(values['snapshot.include.collection.list']),
    queryOf: (id: string) =>
      filteredCollections(properties).includes(id)
        ? (properties[`${FILTER_OVERRIDES}.${id}`] ?? null)
        : null,
  }
  await readCollections(options, selection, { ...offset, initsync: true }, offset)
  options.emitter.advance(offset)
}

export function takeBlockingSnapshot(
  options: SnapshotOptions,
  selection: SnapshotSelection,
): Promise<void> {
  const offset = options.emitter.offset ?? {}
  return readCollections(options, selection, offset, offset)
}

/** Reads one collection at a time. It is not a view of one instant; the stream repairs that. */
async function readCollections(
  options: SnapshotOptions,
  selection: SnapshotSelection,
  unfinished: SourceMap,
  finished: SourceMap,
): Promise<void> {
  const { scope, connection, session, emitter, records, signals } = options
  // Debezium's MongoDB connector marks only the last document.
  const markers = new SnapshotMarkers<CapturedCollection, Content>(
    (collection, content, marker) => {
      if (marker === 'last') records.sendRead(collection, content, marker, finished)
      else records.sendRead(collection, content, 'true', unfinished)
    },
  )
  const batchSize = scope.values['snapshot.fetch.size']
  for (const collection of await listCollections(options)) {
    const { id } = collection
    if (!selection.includes(id)) continue
    signals.notifications.initial('IN_PROGRESS', { current_collection_in_progress: id })
    const json = selection.queryOf(id) ?? '{}'
    const filter = toDriverValue(connection.driver, parseBsonDocument(json)) as Document
    const documents = connection.client
      .db(collection.database)
      .collection(collection.name)
      .find<Buffer>(filter, { session, raw: true, ...(batchSize > 0 ? { batchSize } : {}) })
    for await (const document of documents) {
      const content = records.readContent(collection, document)
      if (content !== null) markers.add(collection, content)
      if (emitter.queue.isFull) await emitter.queue.whenSpace()
    }
    signals.notifications.initial('TABLE_SCAN_COMPLETED', {
      scanned_collection: id,
      status: 'SUCCEEDED',
    })
  }
  markers.end()
}

/** Sorted by the collection's own name, as in Debezium. */
export async function listCollections({
  scope,
  connection: { client },
  session,
}: SnapshotOptions): Promise<readonly CapturedCollection[]> {
  const [targetDatabase, targetCollection] = scope.target
  const options = { nameOnly: true, session } as const
  const databases =
    targetDatabase === undefined
      ? (await client.db().admin().listDatabases(options)).databases
      : [{ name: targetDatabase }]
  const collections: CapturedCollection[] = []
  for (const { name: database } of databases) {
    if (targetCollection === undefined && !scope.includesDatabase(database)) continue
    const found =
      targetCollection === undefined
        ? await client.db(database).listCollections({}, options).toArray()
        : [{ name: targetCollection }]
    for (const { name } of found) {
      const collection = scope.collection(database, name)
      if (collection !== null) collections.push(collection)
    }
  }
  return collections.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name))
}
