import { startCluster, type Cluster, type ProduceOptions } from '../../../../fixture/index.ts'
import { captureProduce } from '../../../../fixture/internal.ts'
import type { RecordContent } from '../../../../failures/history/journal/index.ts'
import type { InputRecord } from '../../input/input-records.ts'
import type { Decode } from '../../record-id.ts'
import type { Scenario } from '../../scenario.ts'
import { loadSchemas } from '../../watch/record-decoding.ts'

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

  loadSchemas(topic: string, records: readonly RecordContent[]): Promise<Decode> {
    return loadSchemas(this.#cluster.registry, topic, records)
  }
}
