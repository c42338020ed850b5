import { startOpenSearch } from '../../../fixture/launch/servers/storage-servers.ts'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import { defineConfig, type TransformPlugin } from '../../../connect/plugin-api.ts'
import { startCluster, type Cluster, type ConnectorSettings } from '../../../fixture/index.ts'
import { createConnector, waitWhileRunning } from '../../support/fixture/connector-runs.ts'

export const ELASTIC = 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector'
export const AIVEN = 'io.aiven.kafka.connect.opensearch.OpensearchSinkConnector'
export const AIVEN_4 = 'io.aiven.kafka.connect.opensearch.OpenSearchSinkConnector'
export const WITH_SCHEMAS = { 'value.converter.schemas.enable': true, 'schema.ignore': false }

/** Lets a test use names that Kafka does not allow for a topic. */
const TOPIC_FROM_VALUE: TransformPlugin = {
  kind: 'transform',
  className: 'test.TopicFromValue',
  version: '1',
  config: defineConfig({}),
  create: () => ({
    apply: (record) => ({ ...record, topic: (record.value as Map<string, string>).get('to')! }),
  }),
}

type Records = Parameters<Cluster['produce']>[1]

interface Hit {
  readonly _id: string
  readonly _routing?: string
  readonly _version: number
  readonly _source: Record<string, unknown>
}

/** A cluster with one Connect worker, and an OpenSearch node. */
export class SearchSetup {
  k!: Cluster
  server!: ExternalServer

  async start() {
    const limits = ['indexing_pressure.memory.limit=1mb']
    const properties = {
      'session.timeout.ms': '2000',
      'heartbeat.interval.ms': '300',
      'consumer.heartbeat.interval.ms': '300',
    }
    const connect = { properties, plugins: [TOPIC_FROM_VALUE] }
    await Promise.all([
      startOpenSearch(limits).then((server) => (this.server = server)),
      startCluster({ brokers: 3, registry: {}, connect }).then((k) => (this.k = k)),
    ])
  }

  async stop() {
    await Promise.all([this.k.stop(), this.server.stop()])
  }

  /** Creates a topic with the records, and a connector with the same name that reads it. */
  async sink(name: string, className: string, records: Records, settings: ConnectorSettings = {}) {
    await this.k.admin.createTopics([{ name, partitions: 1, replicationFactor: 3 }])
    await this.k.produce(name, records)
    await createConnector(this.k, name, {
      'connector.class': className,
      topics: name,
      'connection.url': this.server.url,
      'read.timeout.ms': 60_000,
      'schema.ignore': true,
      'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.schemas.enable': false,
      ...settings,
    })
  }

  /** Like `sink`, and waits until all records are committed. */
  async write(name: string, className: string, records: Records, settings: ConnectorSettings = {}) {
    await this.sink(name, className, records, settings)
    await this.waitForCommit(name, records.length)
  }

  async removeConnectors() {
    const names = (await this.k.connect.request('GET', 'connectors')) as string[]
    await Promise.all(names.map((name) => this.k.connect.remove(name)))
  }

  async committed(name: string) {
    const { offsets } = (await this.k.connect.request('GET', `connectors/${name}/offsets`)) as {
      offsets: { offset: { kafka_offset: number } }[]
    }
    return offsets.reduce((sum, { offset }) => sum + offset.kafka_offset, 0)
  }

  async waitForCommit(name: string, count: number) {
    await waitWhileRunning(
      this.k,
      name,
      async () => (await this.committed(name).catch(() => 0)) === count,
    )
  }

  async rest(method: string, path: string, body?: object) {
    return await request(this.server.url, method, path, body)
  }

  async hits(index: string) {
    await this.rest('POST', `${index}/_refresh`)
    const text = await this.rest('GET', `${index}/_search?size=10000&version=true`)
    return (JSON.parse(text) as { hits: { hits: Hit[] } }).hits.hits
  }

  /** The documents of an index by ID. */
  async documents(index: string) {
    return Object.fromEntries((await this.hits(index)).map((hit) => [hit._id, hit._source]))
  }

  /** The offsets of the records in the queue that `deadLetterQueue` configures. */
  async deadLetters(name: string) {
    return await readDeadLetters(this.k, `${name}-dlq`)
  }
}

export async function request(url: string, method: string, path: string, body?: object) {
  const response = await fetch(`${url}/${path}`, {
    method,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })
  const text = await response.text()
  if (!response.ok) throw new Error(text)
  return text
}

export async function readDeadLetters(k: Cluster, topic: string) {
  const records = await k.read(topic)
  return records
    .map(({ headers }) => Number(headers['__connect.errors.offset']))
    .sort((a, b) => a - b)
}

export function deadLetterQueue(name: string) {
  return {
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': `${name}-dlq`,
    'errors.deadletterqueue.topic.replication.factor': 1,
    'errors.deadletterqueue.context.headers.enable': true,
  }
}

export function numbered(count: number, from = 0) {
  return Array.from({ length: count }, (_, n) => ({ key: `k${from + n}`, value: { n: from + n } }))
}

/** The documents that records with distinct keys become. */
export function byKey(records: readonly { key: string; value: object }[]) {
  return Object.fromEntries(records.map(({ key, value }) => [key, value]))
}
