// Runs one connector configuration on a Kafkette worker and on a Java worker with Debezium's jars,
// and compares the records. Each worker has its own cluster, so both can use the same topic names.
import { rmSync } from 'node:fs'
import { expect } from 'vitest'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { ConnectWorker } from '../../../fixture/launch/process/connect-worker.ts'
import { createServerDirectory } from '../../../fixture/launch/servers/external-server.ts'
import { debeziumPluginSettings } from '../../../fixture/launch/servers/server-software.ts'
import {
  startCluster,
  type Cluster,
  type ConnectorSettings,
  type ConnectorStatus,
} from '../../../fixture/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { differencesBetween, parseRecord, type ChangeRecord } from './record-differences.ts'

const POLL = { interval: 50, timeout: 60_000 }
const MAX_SHOWN_DIFFERENCES = 60
export const CLUSTER_OPTIONS = {
  properties: {
    'auto.create.topics.enable': true,
    'group.initial.rebalance.delay.ms': 0,
  },
  requestLog: false,
  leaks: 'ignore',
} as const

export type SideName = 'java' | 'ours'

export interface ComparisonOptions {
  /** The number of records to wait for and to compare. */
  readonly count: number
  /** More paths whose values may differ, such as `value.payload.source.lsn`. */
  readonly masks?: readonly (string | RegExp)[]
}

/** A worker and its cluster. */
export class Side {
  readonly name: SideName
  readonly cluster: Cluster
  readonly #url: string

  constructor(name: SideName, cluster: Cluster, url: string) {
    this.name = name
    this.cluster = cluster
    this.#url = url
  }

  /** Sends a REST request. Retries during a rebalance, and rejects on any other error status. */
  async request(method: string, path: string, body?: unknown): Promise<unknown> {
    const init = { method, headers: { 'content-type': 'application/json' } }
    let response = { status: 0, text: '' }
    const send = async () => {
      const sent = await fetch(new URL(path, this.#url), { ...init, body: JSON.stringify(body) })
      response = { status: sent.status, text: await sent.text() }
      return sent.status
    }
    await expect.poll(send, POLL).not.toBe(409)
    if (response.status >= 300) throw new Error(`${this.name}: ${method} ${path}: ${response.text}`)
    return response.text === '' ? null : JSON.parse(response.text)
  }

  /** Creates or updates a connector. Every `*bootstrap.servers` setting is set to this cluster. */
  async put(connector: string, settings: ConnectorSettings): Promise<void> {
    const config = Object.entries(settings).map(([name, value]) => [
      name,
      name.endsWith('bootstrap.servers') ? this.cluster.bootstrapServers : String(value),
    ])
    await this.request('PUT', `connectors/${connector}/config`, Object.fromEntries(config))
  }

  /** Returns the stack trace of the connector or of its task, if either has failed. */
  async traceOf(connector: string): Promise<string | undefined> {
    const response = await this.request('GET', `connectors/${connector}/status`).catch(() => null)
    const status = response as ConnectorStatus | null
    return status?.connector.trace ?? status?.tasks.find(({ trace }) => trace !== undefined)?.trace
  }

  /** Waits for a topic's first `count` records, and rejects as soon as the connector fails. */
  async read(connector: string, topic: string, count: number): Promise<ChangeRecord[]> {
    let records: ChangeRecord[] = []
    let trace: string | undefined
    const hasEnded = async () => {
      const all = await this.cluster.read(topic).catch(() => [])
      records = all.slice(0, count).map(parseRecord)
      return records.length === count || (trace = await this.traceOf(connector)) !== undefined
    }
    const message = `${this.name}: ${count} records in ${topic}`
    await expect.poll(hasEnded, { ...POLL, message }).toBe(true)
    if (trace !== undefined) throw new Error(`${this.name}: ${trace}`)
    return records
  }
}

/** A connector that runs on both workers. Disposal deletes it. */
export class ConnectorPair implements AsyncDisposable {
  readonly name: string
  readonly #workers: WorkerPair

  constructor(name: string, workers: WorkerPair) {
    this.name = name
    this.#workers = workers
  }

  /** Waits for `count` records on both sides, such as the end of a snapshot. */
  read(topic: string, count: number): Promise<Record<SideName, ChangeRecord[]>> {
    return this.#workers.onBoth((side) => side.read(this.name, topic, count))
  }

  /** Fails with a list of the fields that differ. Returns Kafkette's records. */
  async expectSameRecords(topic: string, options: ComparisonOptions): Promise<ChangeRecord[]> {
    const { java, ours } = await this.read(topic, options.count)
    const differences = differencesBetween(java, ours, options.masks)
    const shown = differences.slice(0, MAX_SHOWN_DIFFERENCES)
    expect(shown, `${differences.length} differences in ${topic}`).toEqual([])
    return ours
  }

  /** Waits until the connector has failed on both sides, and returns the traces. */
  failures(): Promise<Record<SideName, string>> {
    return this.#workers.onBoth(async (side) => {
      await expect.poll(() => side.traceOf(this.name), POLL).toBeDefined()
      return (await side.traceOf(this.name))!
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#workers.onBoth((side) => side.request('DELETE', `connectors/${this.name}`))
  }
}

/**
 * Kafkette's worker is in strict mode. Both workers use JsonConverter with schemas, and both clusters
 * create topics on demand.
 */
export class WorkerPair {
  readonly java: Side
  readonly ours: Side
  readonly #resources: AsyncDisposableStack

  private constructor(java: Side, ours: Side, resources: AsyncDisposableStack) {
    this.java = java
    this.ours = ours
    this.#resources = resources
  }

  static async start(jars?: 'debezium-mongodb'): Promise<WorkerPair> {
    await using resources = new AsyncDisposableStack()
    const directory = createServerDirectory('debezium')
    resources.defer(() => rmSync(directory, { recursive: true, force: true }))
    const ours = resources.adopt(
      await startCluster({ ...CLUSTER_OPTIONS, connect: { strict: true } }),
      (k) => k.stop(),
    )
    const java = resources.adopt(await startCluster(CLUSTER_OPTIONS), (k) => k.stop())
    const worker = await startJavaWorker(java, directory, jars)
    resources.defer(() => worker.stop('SIGKILL'))
    return new WorkerPair(
      new Side('java', java, worker.url),
      new Side('ours', ours, ours.connect.url),
      resources.move(),
    )
  }

  /**
   * Creates the connector on both workers. Pass a function for the settings that must differ when
   * both read one database, such as `slot.name` and `database.server.id`.
   */
  async run(
    name: string,
    settings: ConnectorSettings | ((side: SideName) => ConnectorSettings),
  ): Promise<ConnectorPair> {
    await this.onBoth((side) =>
      side.put(name, typeof settings === 'function' ? settings(side.name) : settings),
    )
    return new ConnectorPair(name, this)
  }

  async onBoth<T>(action: (side: Side) => Promise<T>): Promise<Record<SideName, T>> {
    const [java, ours] = await Promise.all([action(this.java), action(this.ours)])
    return { java, ours }
  }

  async stop(): Promise<void> {
    await this.#resources.disposeAsync()
  }
}

async function startJavaWorker(
  cluster: Cluster,
  directory: string,
  jars?: 'debezium-mongodb',
): Promise<ConnectWorker> {
  const converter = 'org.apache.kafka.connect.json.JsonConverter'
  const storage = ['config', 'offset', 'status'].flatMap((kind): [string, string][] => [
    [`${kind}.storage.topic`, `connect-${kind}`],
    [`${kind}.storage.replication.factor`, '1'],
  ])
  const properties = {
    'bootstrap.servers': cluster.bootstrapServers,
    'group.id': 'connect',
    'key.converter': converter,
    'value.converter': converter,
    ...Object.fromEntries(storage),
    'offset.storage.partitions': '1',
    'status.storage.partitions': '1',
    'offset.flush.interval.ms': '1000',
    'scheduled.rebalance.max.delay.ms': '0',
    ...(await debeziumPluginSettings(directory, jars)),
  }
  const options = { directory, properties, port: await findFreePort() }
  // Some of Debezium's values depend on the JVM's time zone. Kafkette's are those of a worker in UTC.
  const java = (await ApacheKafka.find()).withFlags(['-Duser.timezone=UTC'])
  return await ConnectWorker.start(java, { ...options, kind: 'distributed' })
}
