// Both sinks write the same records to their own database, and reject the same ones.
import { expect } from 'vitest'
import type { Cluster, ConnectorSettings } from '../../../fixture/index.ts'
import { compareWithJava } from './java-comparison.ts'
import {
  Connector,
  JSON_CONVERTER,
  mongoSettings,
  storedDocuments,
  type Setup,
} from './mongo-setup.ts'
import {
  BATCH_CASES,
  CAST_CASES,
  CASTS,
  SCHEMA_CASES,
  SCHEMALESS_CASES,
  typeCases,
  TEXT_CASES,
  type TopicCase,
} from './sink-records.ts'

const CREATED_AT_MS = 1_700_000_000_000
const JSON_CONVERTERS = { 'key.converter': JSON_CONVERTER, 'value.converter': JSON_CONVERTER }
const SCHEMALESS = {
  'key.converter.schemas.enable': false,
  'value.converter.schemas.enable': false,
}
/** The topics and the converters of each connector. */
const CONNECTORS: Readonly<
  Record<string, readonly [Readonly<Record<string, TopicCase>>, ConnectorSettings]>
> = {
  text: [TEXT_CASES, {}],
  schemaless: [SCHEMALESS_CASES, { ...JSON_CONVERTERS, ...SCHEMALESS }],
  structs: [SCHEMA_CASES, JSON_CONVERTERS],
  'strict-types': [
    typeCases(),
    { ...JSON_CONVERTERS, 'value.converter.replace.null.with.default': false },
  ],
  casts: [CAST_CASES, { ...JSON_CONVERTERS, ...SCHEMALESS, ...CASTS }],
  'strict-batches': [BATCH_CASES, {}],
}
/** The values that a sink generates: IDs other than those in the input, and the time of a write. */
const GENERATED =
  /(?<="\$oid": "|"base64": "|TS": \{"\$date": \{"\$numberLong": ")(?!0123|ABEi|AQID)[^"]+/g

export function compareSinks(setup: () => Setup): void {
  async function run(k: Cluster, name: string) {
    const [cases, converters] = CONNECTORS[name]!
    const { client, server } = setup()
    const database = client.db(
      `${name}-${[setup().k, setup().strict].includes(k) ? 'ours' : 'java'}`,
    )
    const overrides = Object.entries(cases).flatMap(([topic, { settings = {} }]) =>
      Object.entries(settings).map(([setting, value]) => [
        `topic.override.${topic}.${setting}`,
        value,
      ]),
    )

    for (const [topic, { records }] of Object.entries(cases)) {
      await k.produce(
        topic,
        records.map(([key, value]) => ({ key, value, timestampMs: CREATED_AT_MS })),
      )
    }
    await using connector = await Connector.start(k, name, {
      ...mongoSettings('Sink', server),
      ...converters,
      ...Object.fromEntries(overrides),
      topics: Object.keys(cases).join(),
      database: database.databaseName,
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': `${name}-rejected`,
      'errors.deadletterqueue.topic.replication.factor': 1,
      'errors.deadletterqueue.context.headers.enable': true,
    })
    const count = Object.values(cases).flatMap(({ records }) => records).length
    await connector.waitUntil(async () => {
      const offsets = await connector.offsets()
      return offsets.reduce((sum, { offset }) => sum + Number(offset['kafka_offset']), 0) === count
    })
    const collections: Record<string, unknown> = {}
    for (const { name: each, options } of await database
      .listCollections({ name: /^(?!system)/ }, { nameOnly: false })
      .toArray()) {
      const documents = await storedDocuments(database.collection(each))
      collections[each] = {
        options,
        documents: documents.map((text) => text.replace(GENERATED, '?')).toSorted(),
      }
    }
    const rejected = (await k.read(`${name}-rejected`)).map(
      ({ headers }) => `${headers['__connect.errors.topic']} ${headers['__connect.errors.offset']}`,
    )
    expect(Object.keys(collections).length).toBeGreaterThanOrEqual(Object.keys(cases).length)
    return { collections, rejected: rejected.toSorted() }
  }

  compareWithJava(setup, { kind: 'sink', names: Object.keys(CONNECTORS), run })
}
