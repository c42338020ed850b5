// Reads the documents that exist at the start, as insert events, for startup.mode=copy_existing.
import type { Document, MongoClient } from 'mongodb'
import type { SourceTaskContext } from '../../../connect/api/index.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { documentOf, encodeDocument, type BsonDocument } from '../../databases/bson/bson-values.ts'
import { findRawField, rawFields } from '../../databases/bson/raw-bson.ts'
import {
  toDriverValue,
  type MongoConnection,
  type MongoNamespace,
} from '../../databases/mongodb.ts'
import { parseListSetting } from '../shared-settings.ts'
import { BatchReader, batchSizeOf } from './batch-reader.ts'
import type { MongoSourceValues } from './source-settings.ts'

const SYSTEM_DATABASES = ['admin', 'config', 'local']

export async function* readExistingData(
  { driver, client }: MongoConnection,
  values: MongoSourceValues,
  context: SourceTaskContext,
): AsyncGenerator<readonly Buffer[], void> {
  const after = parseListSetting(values.pipeline)
  const pattern = new JavaPattern(values['startup.mode.copy.existing.namespace.regex'])
  for (const [database, collection] of await listNamespaces(client, values, context)) {
    if (!pattern.occursIn(`${database}.${collection}`)) continue
    const before = insertEventStages(values, [database, collection])
    const stages = toDriverValue(driver, [...before, ...after]) as Document[]
    const cursor = client
      .db(database)
      .collection(collection)
      .aggregate(stages, {
        raw: true,
        batchSize: batchSizeOf(values),
        allowDiskUse: values['startup.mode.copy.existing.allow.disk.use'],
      })
    const reader = new BatchReader(cursor)
    for (let isLast = false; !isLast;) {
      const batch = await reader.read()
      isLast = batch.isLast
      yield after.length === 0 ? batch.documents : batch.documents.map(withNamespaceLast)
    }
  }
}

/** The stages that turn the documents of a collection into insert events. */
export function insertEventStages(
  values: MongoSourceValues,
  [database, collection]: MongoNamespace,
): BsonDocument[] {
  const event = documentOf('_id', documentOf('_id', '$_id').set('copyingData', true))
    .set('operationType', 'insert')
    .set('documentKey', documentOf('_id', '$_id'))
    .set('fullDocument', '$$ROOT')
    .set('ns', documentOf('$literal', documentOf('db', database).set('coll', collection)))
  return [
    ...parseListSetting(values['startup.mode.copy.existing.pipeline']),
    documentOf('$replaceRoot', documentOf('newRoot', event)),
  ]
}

/** In MongoDB's connector's copied events, `ns` follows the fields that the pipeline adds. */
function withNamespaceLast(event: Buffer): Buffer {
  const namespace = findRawField(event, 'ns')
  if (namespace === null) return event
  const fields = rawFields(event)
  fields.delete('ns')
  return encodeDocument(fields.set('ns', namespace))
}

async function listNamespaces(
  client: MongoClient,
  { database, collection }: MongoSourceValues,
  context: SourceTaskContext,
): Promise<MongoNamespace[]> {
  if (collection !== '') return [[database, collection]]
  const namespaces: MongoNamespace[] = []
  for (const each of database === '' ? await listDatabases(client, context) : [database]) {
    const collections = await client.db(each).listCollections({}, { nameOnly: true }).toArray()
    const names = collections.map(({ name }) => name).filter((name) => !name.startsWith('system.'))
    for (const name of names.toSorted()) namespaces.push([each, name])
  }
  return namespaces
}

async function listDatabases(client: MongoClient, context: SourceTaskContext): Promise<string[]> {
  const { databases } = await client.db().admin().listDatabases({ nameOnly: true })
  return databases.flatMap(({ name }) => {
    const prefix = SYSTEM_DATABASES.find((each) => name.startsWith(each))
    if (prefix === undefined) return [name]
    if (prefix !== name)
      context.warn(
        `As in the MongoDB Kafka connector, ${name} is not copied, because it starts with "${prefix}"`,
      )
    return []
  })
}
