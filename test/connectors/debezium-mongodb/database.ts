import * as driver from 'mongodb'
import { expect } from 'vitest'
import { encodeDocument } from '../../../connectors/databases/bson/bson-values.ts'
import { parseBsonDocument } from '../../../connectors/databases/bson/json-parser.ts'
import { BSON_TYPE } from '../../../connectors/databases/bson/raw-bson.ts'
import { mongoUri } from '../../../fixture/launch/servers/database-servers.ts'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'

export const CONNECTOR = 'io.debezium.connector.mongodb.MongoDbConnector'
export const TRANSFORMS = 'io.debezium.connector.mongodb.transforms'

export type Collection = driver.Collection<{ _id: number; [field: string]: unknown }>

export interface Mongo {
  readonly server: ExternalServer
  readonly client: driver.MongoClient
}

/** Captures the database `name`, to topics that start with `name`. */
export function settingsFor({ server }: Mongo, name: string) {
  return {
    'connector.class': CONNECTOR,
    'mongodb.connection.string': `${mongoUri(server.port)}&replicaSet=rs0&appName=${name}`,
    'topic.prefix': name,
    'database.include.list': name,
    'cursor.max.await.time.ms': 200,
    'poll.interval.ms': 50,
    'retriable.restart.connector.wait.ms': 100,
  }
}

export function collectionOf({ client }: Mongo, database: string, name: string): Collection {
  return client.db(database).collection(name)
}

/** Inserts Extended JSON exactly, although the driver cannot write the deprecated types. */
export async function insertJson(collection: Collection, ...documents: string[]): Promise<void> {
  for (const json of documents) {
    const bytes = encodeDocument(parseBsonDocument(json))
    // An ObjectId writes its own bytes, after its type code and the array index "0".
    const encoded = Object.assign(new driver.ObjectId(), {
      serializeInto(target: Uint8Array, at: number) {
        target[at - 3] = BSON_TYPE.document
        return bytes.copy(target, at)
      },
    })
    const request = { insert: collection.collectionName, documents: [encoded] }
    expect(await collection.db.command(request)).toMatchObject({ n: 1 })
  }
}

/**
 * Counts the connectors of `settingsFor` that are waiting for changes. Before a snapshot, Debezium
 * also waits briefly, but without a resume token.
 */
export async function countStreams({ client }: Mongo, name: string, hasToken = true) {
  const pipeline = [{ $currentOp: {} }, { $match: { appName: name, 'cursor.tailable': true } }]
  const streams = await client.db('admin').aggregate(pipeline).toArray()
  return streams.filter((stream) => !hasToken || JSON.stringify(stream).includes('resumeAfter'))
    .length
}
