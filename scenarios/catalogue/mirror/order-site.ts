import { setTimeout as pause } from 'node:timers/promises'
import type { Producer } from 'kafkajs'
import type { ClusterOptions, RunContext } from '../../chaos/index.ts'
import type { Cluster, ClusterLink } from '../../../fixture/index.ts'
import { OffsetSpec } from '../../../src/client/index.ts'
import { AppClient } from './app-client.ts'
import type { Order, RemoteTopic } from './mirror-checks.ts'

export const TOPIC = 'orders'
export const TIMEOUT = { timeoutMs: 30_000 }
const PARTITIONS = [0, 1, 2]
const SEND_INTERVAL_MS = 5

export const TOPICS = { [TOPIC]: { partitions: PARTITIONS.length } }
export const SITE: ClusterOptions = {
  brokers: 1,
  properties: {
    'auto.create.topics.enable': false,
    // Allows the short session timeout of the workers in mirror-worker-loss.
    'group.min.session.timeout.ms': 1000,
  },
}

/** A cluster with the topic `orders`, and the kafkajs application that runs beside it. */
export class OrderSite {
  readonly alias: string
  readonly k: Cluster
  readonly app: AppClient
  /** The acknowledged orders. */
  readonly orders: Order[] = []
  #producer: Promise<Producer> | null = null

  constructor(run: RunContext, alias: string) {
    this.alias = alias
    this.k = run.cluster(alias)
    this.app = new AppClient(this.k, `${alias}-app`)
  }

  /** Sends one order to each partition at a time, until `count` more are acknowledged. */
  send(count: number): Promise<void> {
    const total = this.orders.length + count
    return this.sendUntil(() => this.orders.length >= total)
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

  async sendUntil(isDone: () => boolean): Promise<void> {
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
