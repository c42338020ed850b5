import { LagMonitor } from '../../../platform/monitor/index.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { LazyClient } from '../../../fixture/client/lazy-client.ts'
import type { LagStatusRow } from '../../model/responses.ts'

/** Burrow's 10 s would make a viewer wait too long for a status to change. */
const OPTIONS = { offsetRefreshMs: 2000, topicRefreshMs: 5000 }

/** The lag monitor of a dashboard. It costs nothing until `start`. */
export class LagStatuses {
  readonly #client: LazyClient
  #started: Promise<void> | null = null
  #monitor: LagMonitor | null = null

  constructor(client: LazyClient) {
    this.#client = client
  }

  /** Does nothing after the first call, or after `close`. */
  start(): void {
    this.#started ??= this.#client.open().then(
      ({ properties, ports }) => {
        this.#monitor = new LagMonitor(properties, ports, OPTIONS)
        this.#monitor.start()
      },
      // The cluster has stopped.
      () => undefined,
    )
  }

  ofGroups(): readonly LagStatusRow[] {
    return (this.#monitor?.groups() ?? []).flatMap((group) => {
      const status = this.#monitor?.status(group)?.status
      return status === undefined ? [] : [{ group, status }]
    })
  }

  /** Keyed by `topic-partition`. */
  ofPartitions(group: string): ReadonlyMap<string, string> {
    const partitions = this.#monitor?.status(group)?.partitions ?? []
    return new Map(partitions.map((p) => [topicPartitionKey(p.topic, p.partition), p.status]))
  }

  async close(): Promise<void> {
    await (this.#started ??= Promise.resolve())
    await this.#monitor?.close()
  }
}
