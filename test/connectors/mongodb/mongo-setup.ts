import * as driver from 'mongodb'
import { documentJson } from '../../../connectors/databases/bson/extended-json.ts'
import { parseBsonDocument } from '../../../connectors/databases/bson/json-parser.ts'
import { toDriverValue } from '../../../connectors/databases/mongodb.ts'
import {
  startCluster,
  type Cluster,
  type ConnectOptions,
  type ConnectorSettings,
  type ReadRecord,
} from '../../../fixture/index.ts'
import { mongoUri } from '../../../fixture/launch/servers/database-servers.ts'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import {
  createConnector,
  waitUntil,
  waitWhileRunning,
} from '../../support/fixture/connector-runs.ts'

export const PACKAGE = 'com.mongodb.kafka.connect'
export const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
export const BYTES_CONVERTER = 'org.apache.kafka.connect.converters.ByteArrayConverter'
const STRING_CONVERTER = 'org.apache.kafka.connect.storage.StringConverter'

export interface Setup {
  readonly server: ExternalServer
  readonly client: driver.MongoClient
  readonly k: Cluster
  /** Its worker is in strict mode. */
  readonly strict: Cluster
  /** Starts a cluster whose worker is Apache Kafka's, with MongoDB's jars, on the first call. */
  startJava(): Promise<Cluster>
}

/** A document with every type that the driver can write, in Extended JSON. */
export const ALL_TYPES = String.raw`{
  _id: ObjectId("0123456789abcdef01234567"), "2": "two", "1": "one", "__proto__": {polluted: true},
  int: 1, long: NumberLong(1), big: 9223372036854775807, double: 1.0, tiny: 1e-7, zero: -0.0,
  decimal: NumberDecimal("1.50"), huge: NumberDecimal("-1.234567890123456789012345678901234E+100"),
  text: "é \"q\" \\ \n \u0001 \u0301 😀 日本", empty: "", yes: true, nothing: null,
  date: ISODate("2020-01-02T03:04:05.120Z"), early: {$date: -1}, time: Timestamp(1600000000, 7),
  bytes: BinData(0, "AQID"), uuid: UUID("00112233-4455-6677-8899-aabbccddeeff"), pattern: /a.b/mi,
  code: {$code: "f()"}, symbol: {$symbol: "s"}, low: MinKey, high: MaxKey,
  nested: {b: {_id: {c: 1}}, a: []}, mixed: [1, "a", 2.5], holes: [null, 1],
  rows: [{b: 1, a: null}, {a: [2], c: {d: true}}, {a: []}], grid: [[], [NumberLong(1)]]
}`

/** The worker's converters are StringConverter. */
export function startConnectCluster(options: ConnectOptions = {}): Promise<Cluster> {
  const properties = {
    'key.converter': STRING_CONVERTER,
    'value.converter': STRING_CONVERTER,
    'offset.flush.interval.ms': 200,
    ...options.properties,
  }
  return startCluster({
    properties: {
      'auto.create.topics.enable': true,
      'group.min.session.timeout.ms': 100,
      'group.initial.rebalance.delay.ms': 0,
    },
    connect: { ...options, properties },
    requestLog: false,
    leaks: 'ignore',
  })
}

export function mongoSettings(
  kind: 'Source' | 'Sink',
  { port }: ExternalServer,
): ConnectorSettings {
  return {
    'connector.class': `${PACKAGE}.Mongo${kind}Connector`,
    'connection.uri': mongoUri(port),
    ...(kind === 'Source' && { 'poll.await.time.ms': 200 }),
  }
}

/** Parses Extended JSON for the driver, keeping the types and the order of fields. */
export function bson(text: string): driver.Document {
  return toDriverValue(driver, parseBsonDocument(text)) as driver.Document
}

/** A collection's documents in canonical Extended JSON as sorted text. */
export async function storedDocuments(collection: driver.Collection): Promise<string[]> {
  const documents = await collection.find({}, { raw: true }).toArray()
  return documents.map((bytes) => documentJson(bytes as unknown as Buffer, 'extended')).toSorted()
}

/** A connector that its disposal deletes. */
export class Connector implements AsyncDisposable {
  readonly k: Cluster
  readonly name: string

  private constructor(k: Cluster, name: string) {
    this.k = k
    this.name = name
  }

  /** Resolves when the tasks have started or failed. */
  static async start(k: Cluster, name: string, settings: ConnectorSettings): Promise<Connector> {
    await createConnector(k, name, settings)
    await waitUntil(async () => {
      const status = await k.connect.status(name).catch(() => null)
      return status?.tasks.some(({ state }) => state !== 'UNASSIGNED') ?? false
    })
    return new Connector(k, name)
  }

  waitUntil(isDone: () => boolean | Promise<boolean>): Promise<void> {
    return waitWhileRunning(this.k, this.name, isDone)
  }

  /** Reads a topic until it has `until` records, or until that function accepts them. */
  async read(
    topic: string,
    until: number | ((records: readonly ReadRecord[]) => boolean),
  ): Promise<readonly ReadRecord[]> {
    let records: readonly ReadRecord[] = []
    await this.waitUntil(async () => {
      records = await this.k.read(topic).catch(() => [])
      return typeof until === 'number' ? records.length >= until : until(records)
    })
    return records
  }

  async offsets(): Promise<readonly { partition: unknown; offset: Record<string, unknown> }[]> {
    const response = await this.k.connect.request('GET', `connectors/${this.name}/offsets`)
    return (response as { offsets: never[] }).offsets
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.k.connect.request('DELETE', `connectors/${this.name}`)
  }
}
