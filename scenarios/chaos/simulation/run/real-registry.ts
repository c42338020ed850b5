import { startCluster, type Cluster, type ProduceOptions } from '../../../../fixture/index.ts'
import { captureProduce, ReadRecord } from '../../../../fixture/internal.ts'
import type { ConsumerRecord } from '../../../../src/client/index.ts'
import type { InputRecord } from '../../input/input-records.ts'
import { decodeItem, type Item } from '../../record-id.ts'
import type { Scenario } from '../../scenario.ts'

const DEFAULT_PORT = 8081

/**
 * The schema registry of a worker. It runs in real time, like a database, and keeps the schemas of the
 * baseline for all later runs, as a registry in production would.
 */
export class RealRegistry {
  /** The port that the service uses, which is the same in every worker. */
  readonly simulatedPort: number
  readonly #cluster: Cluster

  /** Returns null if the scenario has no registry. */
  static async start({
    cluster: { registry = false } = {},
  }: Scenario): Promise<RealRegistry | null> {
    if (registry === false) return null

    const { port, host: _, ...options } = registry === true ? {} : registry
    return new RealRegistry(
      await startCluster({ registry: options, leaks: 'ignore' }),
      port || DEFAULT_PORT,
    )
  }

  private constructor(cluster: Cluster, simulatedPort: number) {
    this.#cluster = cluster
    this.simulatedPort = simulatedPort
  }

  get url(): string {
    return this.#cluster.registry.url
  }

  async encode(
    topic: string,
    records: readonly InputRecord[],
    schemas: ProduceOptions,
  ): Promise<readonly InputRecord[]> {
    return captureProduce(this.#cluster, topic, records, schemas)()
  }

  async decode(topic: string, items: readonly Item[]): Promise<readonly Item[]> {
    const decoder = this.#cluster.registry.decoder(topic)
    await decoder.load(items.map(recordOf))

    return items.map((item) => ({
      ...decodeItem(new ReadRecord(recordOf(item), decoder)),
      headers: item.headers,
    }))
  }
}

function recordOf({ topic, partition, offset, keyBytes: key, bytes: value }: Item): ConsumerRecord {
  return {
    topic,
    partition,
    offset,
    key,
    value,
    headers: [],
    timestampMs: 0,
    timestampType: 'CreateTime',
    leaderEpoch: 0,
  }
}
