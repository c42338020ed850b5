import type { ClientSession, Document, MongoClient } from 'mongodb'
import type { SourceMap } from '../../../connect/api/plugin-types.ts'
import { parseBsonDocument } from '../../databases/bson/json-parser.ts'
import { toDriverValue, type MongoConnection } from '../../databases/mongodb.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import { nameFilter } from '../common/name-filters.ts'
import { SnapshotMarkers } from '../common/snapshot-markers.ts'
import type { CaptureScope } from './capture-scope.ts'
import type { CapturedCollection } from './captured-collection.ts'
import type { ChangeRecords, Content } from './change-records.ts'
import { FILTER_OVERRIDES, filteredCollections } from './mongodb-settings.ts'

export interface SnapshotOptions {
  readonly scope: CaptureScope
  readonly connection: MongoConnection
  /** The session that found `offset`. Causal consistency makes the reads see all changes before it. */
  readonly session: ClientSession
  readonly emitter: ChangeEmitter
  readonly records: ChangeRecords
  /** Where streaming starts after the snapshot. */
  readonly offset: SourceMap
}

/** Reads one collection at a time. It is not a view of one instant; the stream repairs that. */
export async function takeSnapshot(options: SnapshotOptions): Promise<void> {
  const { scope, connection, session, emitter, records, offset } = options
  const { values, properties } = scope
  const unfinished = { ...offset, initsync: true }
  // Debezium's MongoDB connector marks only the last document.
  const markers = new SnapshotMarkers<CapturedCollection, Content>(
    (collection, content, marker) => {
      if (marker === 'last') records.sendRead(collection, content, marker, offset)
      else records.sendRead(collection, content, 'true', unfinished)
    },
  )
  const batchSize = values['snapshot.fetch.size']
  for (const collection of await listCollections(scope, connection.client, session)) {
    const hasFilter = filteredCollections(properties).includes(collection.id)
    const json = hasFilter ? properties[`${FILTER_OVERRIDES}.${collection.id}`] : undefined
    const filter = toDriverValue(connection.driver, parseBsonDocument(json ?? '{}')) as Document
    const documents = connection.client
      .db(collection.database)
      .collection(collection.name)
      .find<Buffer>(filter, { session, raw: true, ...(batchSize > 0 ? { batchSize } : {}) })
    for await (const document of documents) {
      const content = records.readContent(collection, document)
      if (content !== null) markers.add(collection, content)
      if (emitter.queue.isFull) await emitter.queue.whenSpace()
    }
  }
  markers.end()
  emitter.advance(offset)
}

/** Sorted by the collection's own name, as in Debezium. */
async function listCollections(
  scope: CaptureScope,
  client: MongoClient,
  session: ClientSession,
): Promise<readonly CapturedCollection[]> {
  const [targetDatabase, targetCollection] = scope.target
  const options = { nameOnly: true, session } as const
  const isListed = nameFilter(scope.values['snapshot.include.collection.list'])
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
      if (collection !== null && isListed(collection.id)) collections.push(collection)
    }
  }
  return collections.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name))
}
