import { expect } from 'vitest'
import type { Plugin, Properties } from '../../../connect/api/plugin-types.ts'
import { createClient, type Client, type ConsumerRecord } from '../../../src/client/index.ts'
import type { SimNode } from '../../../src/sim/sim-node.ts'
import { LoneWorker } from './lone-worker.ts'
import { SimCluster } from '../sim/sim-cluster.ts'

const SERVERS = 'b1:9092,b2:9092,b3:9092'
const CLIENTS = {
  'request.timeout.ms': '2000',
  'retry.backoff.max.ms': '300',
  'reconnect.backoff.max.ms': '300',
}
const SETTINGS = {
  'offset.storage.replication.factor': '3',
  ...CLIENTS,
  ...Object.fromEntries(
    Object.entries(CLIENTS).map(([name, value]) => [`producer.${name}`, value]),
  ),
}

export interface FaultsOptions {
  readonly seed: number
  /** Called once for each incarnation of the worker. */
  readonly plugin: () => Plugin
  readonly isExactlyOnce: boolean
  readonly connector: Properties
}

/**
 * Three simulated brokers and a worker with one task. The seed chooses each fault: the worker is
 * killed, the worker pauses and resumes after it has been replaced, or a broker crashes.
 */
export class ConnectFaults {
  readonly cluster: SimCluster
  readonly #random: () => number
  readonly #nodes: readonly SimNode[]
  #current = 0
  worker: LoneWorker | null = null

  readonly client: Client
  readonly #options: FaultsOptions

  constructor(options: FaultsOptions) {
    const { seed } = options
    this.#options = options
    this.cluster = new SimCluster({
      seed,
      brokers: 3,
      properties: {
        'min.insync.replicas': '2',
        'transaction.state.log.replication.factor': '3',
        'transaction.state.log.min.isr': '2',
        'transaction.state.log.num.partitions': '2',
      },
    })
    expect(this.cluster.waitReady()).toBe(true)
    const { world } = this.cluster
    this.#nodes = ['w1', 'w2'].map((name) => world.node(name))
    const reader = world.node('reader')
    for (const node of [...this.#nodes, reader]) node.mayAwait = true
    const { ports } = reader
    this.client = createClient({ bootstrapServers: SERVERS, ports, properties: CLIENTS })
    let state = seed * 7919
    this.#random = () => {
      state = (state * 48_271) % 2_147_483_647
      return state / 2_147_483_647
    }
  }

  async wait<T>(promise: Promise<T>, limitMs = 60_000): Promise<T> {
    let isOver = false
    const end = (): void => void (isOver = true)
    promise.then(end, end)
    const { world } = this.cluster
    expect(await world.runUntilAsync(() => isOver, limitMs, { settles: 'marked' })).toBe(true)
    return await promise
  }

  async pass(ms: number): Promise<void> {
    await this.cluster.world.runUntilAsync(() => false, ms, { settles: 'marked' })
  }

  /** Starts the task on the current node, as a herder does once it presumes the old one dead. */
  start(): void {
    const node = this.#nodes[this.#current]!
    if (!node.isUp) node.restart()
    const { plugin, isExactlyOnce, connector } = this.#options
    const settings = { properties: SETTINGS }
    this.worker = new LoneWorker(SERVERS, node.ports, plugin(), isExactlyOnce, settings)
    this.worker.start(connector).catch(() => undefined)
  }

  async createTopic(name: string): Promise<void> {
    const topic = { name, partitions: 1, replicationFactor: 3 }
    await this.wait(this.client.admin().createTopics([topic]))
  }

  /** Reads committed records until there are enough, then briefly waits for any extra ones. */
  async read(
    topic: string,
    isEnough: (records: readonly ConsumerRecord[]) => boolean,
  ): Promise<readonly ConsumerRecord[]> {
    const consumer = this.client.consumer({ 'isolation.level': 'read_committed' })
    const partitions = [{ topic, partition: 0 }]
    consumer.assign(partitions)
    consumer.seekToBeginning(partitions)
    const records: ConsumerRecord[] = []
    const read = async (): Promise<void> => {
      while (!isEnough(records)) records.push(...(await consumer.poll(500)))
    }
    await this.wait(read(), 120_000)
    await this.pass(3000)
    records.push(...(await this.wait(consumer.poll(500))))
    return records
  }

  /** Runs the task and injects one fault per round. */
  async disturbFor(rounds: number): Promise<void> {
    for (let round = 0; round < rounds; round += 1) {
      await this.pass(200 + this.#random() * 1200)
      await this.#disturb()
    }
  }

  async #disturb(): Promise<void> {
    const node = this.#nodes[this.#current]!
    const broker = 1 + Math.floor(this.#random() * 3)
    const kind = Math.floor(this.#random() * 3)
    if (kind === 0) {
      node.crash()
      await this.pass(this.#random() * 1000)
      this.start()
    } else if (kind === 1) {
      node.pause()
      this.#current = 1 - this.#current
      const other = this.#nodes[this.#current]!
      if (other.isUp) other.crash()
      this.start()
      await this.pass(500 + this.#random() * 3000)
      node.resume()
    } else {
      this.cluster.crash(broker)
      await this.pass(1000 + this.#random() * 2000)
      this.cluster.restart(broker)
      await this.pass(1500)
    }
  }
}
