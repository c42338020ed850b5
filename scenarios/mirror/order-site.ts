import { setTimeout as pause } from 'node:timers/promises'
import type { Producer } from 'kafkajs'
import { startCluster, type Cluster, type ClusterLink } from '../../fixture/index.ts'
import { OffsetSpec } from '../../src/client/index.ts'
import { AppClient } from '../../launch/app-client.ts'
import type { Order, RemoteTopic } from './mirror-checks.ts'

export const TOPIC = 'orders'
export const TIMEOUT = { timeoutMs: 30_000 }
const PARTITIONS = [0, 1, 2]
const SEND_INTERVAL_MS = 5

/** A cluster with the topic `orders`, and the kafkajs application that runs beside it. */
export class OrderSite implements AsyncDisposable {
  readonly alias: string
  readonly k: Cluster
  readonly app: AppClient
  /** The acknowledged orders. */
  readonly orders: Order[] = []
  #producer: Promise<Producer> | null = null

  private constructor(alias: string, k: Cluster) {
    this.alias = alias
    this.k = k
    this.app = new AppClient(k, `${alias}-app`)
  }

  /** A standby cluster receives only mirrored orders, so it has no topic of its own. */
  static async start(alias: string, { isStandby = false } = {}): Promise<OrderSite> {
    const topics = isStandby ? undefined : { [TOPIC]: { partitions: PARTITIONS.length } }
    // Allows the short session timeout of the workers in mirror-worker-loss.
    const properties = { 'group.min.session.timeout.ms': 1000 }
    return new OrderSite(alias, await startCluster({ topics, properties, leaks: 'ignore' }))
  }

  /** Sends one order to each partition at a time, until `count` more are acknowledged. */
  send(count: number): Promise<void> {
    const total = this.orders.length + count
    return this.#sendUntil(() => this.orders.length >= total)
  }

  /** Keeps sending orders while `work` runs. */
  async sendDuring<T>(work: () => Promise<T>): Promise<T> {
    let isDone = false
    const [result] = await Promise.all([
      work().finally(() => (isDone = true)),
      this.#sendUntil(() => isDone),
    ])
    return result
  }

  /** Deletes the records of `orders`, as retention would. */
  async expireOrders(): Promise<void> {
    const queries = PARTITIONS.map((partition) => ({
      topic: TOPIC,
      partition,
      timestampMs: OffsetSpec.LATEST,
    }))
    const ends = await this.k.admin.listOffsets(queries)
    await this.k.admin.records.delete(
      PARTITIONS.map((partition) => ({
        topic: TOPIC,
        partition,
        offset: ends.get(`${TOPIC}-${partition}`)?.offset ?? 0,
      })),
    )
  }

  /** Reads this cluster's copy of the orders of `source`. */
  async readRemote(source: OrderSite, topic: string): Promise<RemoteTopic> {
    const records = await this.k.read(topic, TIMEOUT)
    const copies = records.map(({ partition, offset, value }) => ({
      partition,
      offset,
      value: String(value),
    }))
    return { name: `${topic} on ${this.alias}`, originals: source.orders, copies }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.app.kill()
    await this.k.stop()
  }

  async #sendUntil(isDone: () => boolean): Promise<void> {
    const producer = await (this.#producer ??= this.app.producer({ idempotent: true }))
    while (!isDone()) {
      const first = this.orders.length + 1
      const valueOf = (partition: number): string => `${this.alias}-order-${first + partition}`
      const messages = PARTITIONS.map((partition) => ({ partition, value: valueOf(partition) }))
      for (const { partition, baseOffset } of await producer.send({ topic: TOPIC, messages })) {
        this.orders.push({ partition, offset: Number(baseOffset), value: valueOf(partition) })
      }
      await pause(SEND_INTERVAL_MS)
    }
  }
}

/** The number of orders that a flow has not mirrored yet. */
export async function lagOf(link: ClusterLink, flow?: string): Promise<number> {
  const partitions = await link.lag({ flow })
  return partitions.reduce((sum, { topic, records }) => sum + (topic === TOPIC ? records : 0), 0)
}
