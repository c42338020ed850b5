// A preview stands in for the server. These cases ask both, and expect the same answer.
import type { Document } from 'mongodb'
import { expect, it } from 'vitest'
import { encodeDocument } from '../../../connectors/databases/bson/bson-values.ts'
import { documentJson } from '../../../connectors/databases/bson/extended-json.ts'
import { parseBsonDocument } from '../../../connectors/databases/bson/json-parser.ts'
import { sampleEvent } from '../../../connectors/databases/mongodb-preview/sample-events.ts'
import { applyToEvent } from '../../../connectors/databases/mongodb-preview/stream-pipeline.ts'
import { createMongoSinkPreview } from '../../../connectors/mongodb/sink/sink-preview.ts'
import { MongoSinkTask } from '../../../connectors/mongodb/sink/sink-task.ts'
import type { Properties, SinkRecord, SinkTaskContext } from '../../../connect/plugin-api.ts'
import { mongoUri } from '../../../fixture/launch/servers/database-servers.ts'
import { bson, PACKAGE, type Setup } from './mongo-setup.ts'

const model = (name: string) => ({
  'writemodel.strategy': `${PACKAGE}.sink.writemodel.strategy.${name}Strategy`,
})
const SERIES = { collection: 'series', 'timeseries.timefield': 't' }
const SINKS: readonly Properties[] = [
  {},
  model('InsertOneDefault'),
  model('UpdateOneTimestamps'),
  model('ReplaceOneBusinessKey'),
  SERIES,
  { ...SERIES, ...model('ReplaceOneDefault') },
  { ...SERIES, ...model('UpdateOneDefault') },
  ...['${topic}', 'system.a', '.a', 'a b.', 'c'.repeat(255)].map((collection) => ({ collection })),
  ...['a$b', 'd'.repeat(63), 'd'.repeat(64)].map((database) => ({ database })),
]
const VALUES = [
  '{t: ISODate("2020-01-01")}',
  '{t: 1}',
  '{_id: [1]}',
  '{_id: /a/}',
  '{_id: null}',
  '{_id: {a: [1], "b.c": 1}}',
  '{_id: {a: {b: {$c: 1}}}}',
  '{$schema: 1}',
  '{a: {$b: 1}}',
  '{"": 1}',
  '{a: 1, "a.b": 1}',
  '{_insertedTS: 1}',
  new Map([['_id', new Map([['$oid', 'a']])]]),
  new Map([['_id', new Map([['at', new Map([['$date', 1]])]])]]),
]
const STAGES = [
  '{$match: {operationType: {$in: ["insert", "replace"]}}}',
  '{$match: {$nor: [{operationType: {$ne: "delete"}}]}}',
  '{$match: {$or: [{"fullDocument.a": {$gte: 1}}, {operationType: "update"}]}}',
  '{$match: {a: 1}}',
  '{$match: {a: {$exists: false}, b: null, c: {$nin: [1]}, d: {$not: {$gt: 1}}}}',
  '{$project: {ns: 1, fullDocument: {a: true, "list.x": 1}, key: "$documentKey._id"}}',
  '{$project: {"fullDocument.list.y": 0, wallTime: false}}',
  '{$unset: ["fullDocument.a", "ns.coll"]}',
  '{$set: {"fullDocument.op": "$operationType", ns: {coll: "x"}, n: 1, wallTime: "$$REMOVE"}}',
  '{$replaceWith: {_id: "$_id", all: "$$ROOT.ns", xs: ["$fullDocument.list.x", {$literal: "$a"}]}}',
]

async function outcomeOf(action: () => unknown): Promise<string> {
  try {
    await action()
    return 'written'
  } catch {
    return 'rejected'
  }
}

export function previewCases(setup: () => Setup): void {
  it.each([...SINKS.entries()])('rejects the same writes in sink %i', async (index, settings) => {
    const uri = mongoUri(setup().server.port)
    const properties = {
      'connection.uri': uri,
      topics: 't',
      database: `previews${index}`,
      ...settings,
    }
    const context = {
      connector: 'c',
      signal: new AbortController().signal,
      nowMs: () => 0,
      warn: () => undefined,
      report: () => undefined,
    }
    const preview = createMongoSinkPreview(properties, context)
    await using resources = new AsyncDisposableStack()
    const task = resources.adopt(new MongoSinkTask(), (each) => each.stop())
    await task.start(properties, context as unknown as SinkTaskContext)

    for (const [offset, value] of VALUES.entries()) {
      const record = { topic: 't', key: null, value } as SinkRecord
      const predicted = await outcomeOf(() => preview.write(record))
      expect.soft(predicted, `value ${offset}`).toBe(await outcomeOf(() => task.put([record])))
    }
  })

  it.each(STAGES)('applies %s in the same way', async (stage) => {
    const document = parseBsonDocument('{_id: 1, a: 1, list: [{x: 1, y: 2}, 3]}')
    const options = {
      namespace: ['d', 'c'],
      document,
      timestampMs: 1000,
      hasPostImage: false,
      hasPreImage: false,
    } as const
    const events = ['insert', 'update', 'delete'].map((operation) =>
      sampleEvent(operation, options),
    )
    const texts = events.map((event) => documentJson(encodeDocument(event)))

    const stages: Document[] = [bson(`{$documents: [${texts.join()}]}`), bson(stage)]
    const actual = await setup()
      .client.db('previews')
      .aggregate<Buffer>(stages, { raw: true })
      .toArray()
    const predicted = events.flatMap(
      (event) => applyToEvent([parseBsonDocument(stage)], event) ?? [],
    )
    expect(predicted.map((result) => documentJson(encodeDocument(result.document)))).toEqual(
      actual.map((bytes) => documentJson(bytes)),
    )
  })
}
