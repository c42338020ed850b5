import { until } from '../../../src/real/until.ts'
import { createClient, type ConsumerRecord } from '../../../src/client/index.ts'
import type { Cluster } from '../../../fixture/index.ts'
import { MemoryDisk } from '../../../src/real/memory-disk.ts'
import { MemoryStore } from '../../../src/real/memory-store.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { ScopedPorts } from '../../../src/real/scoped-ports.ts'
import { LoneWorker } from './lone-worker.ts'

export const realPorts = {
  clock: new NodeClock(),
  network: new NodeNetwork(),
  random: new NodeRandom(),
}

type Rest =
  ConstructorParameters<typeof LoneWorker> extends [string, unknown, ...infer R] ? R : never

/** A worker with real I/O that a test can kill as if by SIGKILL. */
export class RealWorker extends LoneWorker {
  readonly #life: ScopedPorts

  constructor(cluster: Cluster, ...rest: Rest) {
    const life = new ScopedPorts({
      ...realPorts,
      disk: new MemoryDisk(),
      store: new MemoryStore(),
      events: { emit: () => undefined },
    })
    super(cluster.bootstrapServers, life.ports, ...rest)
    this.#life = life
  }

  /** Stops all of the worker's timers and connections. */
  kill(): void {
    this.#life.kill()
  }
}

export async function committed(
  cluster: Cluster,
  topic: string,
  atLeast: number,
): Promise<ConsumerRecord[]> {
  const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports: realPorts })
  const consumer = client.consumer({ 'isolation.level': 'read_committed' })
  const partitions = [{ topic, partition: 0 }]
  consumer.assign(partitions)
  consumer.seekToBeginning(partitions)
  const records: ConsumerRecord[] = []
  const state = (): string => `${records.length} of ${atLeast} records`
  await until({ what: 'committed records', timeoutMs: 20_000, state }, async () => {
    records.push(...(await consumer.poll(100)))
    return records.length >= atLeast
  })
  await client.close()
  return records
}

export async function createTopic(cluster: Cluster, name: string): Promise<void> {
  const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports: realPorts })
  await client.admin().createTopics([{ name, partitions: 1 }])
  await client.close()
}
