import { Kafka, Partitioners } from 'kafkajs'
import { expect } from 'vitest'
import type { Cluster } from '../../../fixture/index.ts'
import { createClient, type Client } from '../../../src/client/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { until } from '../../../src/real/until.ts'

const TIMEOUT_MS = 30_000
const PARTITIONS = 3

/**
 * A kafkajs producer, our transactional producer and our read_committed consumer, which run until
 * `verify`. None of them is restarted, so an error that a client does not retry fails the test.
 */
export class Traffic implements AsyncDisposable {
  /** The client ID of the transactional producer. */
  static readonly TRANSACTIONAL = 'transactional'

  readonly #cluster: Cluster
  readonly #topic: string
  readonly #client: Client
  readonly #acked: string[] = []
  readonly #committed: string[] = []
  readonly #received: string[] = []
  readonly #producers: Promise<unknown>
  readonly #consumer: Promise<void>
  #failure: unknown = null
  #isProducing = true
  #isConsuming = true

  private constructor(cluster: Cluster, topic: string) {
    this.#cluster = cluster
    this.#topic = topic
    this.#client = createClient({
      bootstrapServers: cluster.bootstrapServers,
      ports: { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() },
    })

    const fail = (error: unknown): void => void (this.#failure ??= error)
    this.#producers = Promise.all([this.#produce().catch(fail), this.#transact().catch(fail)])
    this.#consumer = this.#consume().catch(fail)
  }

  static async start(cluster: Cluster, topic: string): Promise<Traffic> {
    const traffic = new Traffic(cluster, topic)
    await traffic.progress()
    return traffic
  }

  /** Waits until new records of both producers have been consumed, and the ISRs are full. */
  async progress(): Promise<void> {
    const wanted = [`plain ${this.#acked.length + 1}`, `committed ${this.#committed.length + 1}`]
    await this.#untilReceived(wanted)

    const { until: waits, brokers } = this.#cluster
    for (let partition = 0; partition < PARTITIONS; partition += 1) {
      await waits.isr(this.#topic, partition, brokers.length, { timeoutMs: TIMEOUT_MS })
    }
  }

  /** Resolves when a new group with the protocol of KIP-848 has read a record. */
  async readWithConsumerProtocol(): Promise<void> {
    const consumer = this.#client.consumer({
      'group.id': 'modern',
      'group.protocol': 'consumer',
      'auto.offset.reset': 'earliest',
    })
    consumer.subscribe([this.#topic])

    const hasRecords = async (): Promise<boolean> => (await consumer.poll(100)).length > 0
    await until({ timeoutMs: TIMEOUT_MS, what: 'a record' }, hasRecords).finally(() =>
      consumer.close(),
    )
  }

  /** Stops the producers. No record may be lost, and no transaction duplicated or read if aborted. */
  async verify(): Promise<void> {
    this.#isProducing = false
    await this.#producers
    await this.#untilReceived([...this.#acked, ...this.#committed])

    const transactional = this.#received.filter((value) => !value.startsWith('plain'))
    expect(transactional.sort()).toEqual(this.#committed.toSorted())
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isProducing = false
    this.#isConsuming = false
    await Promise.all([this.#producers, this.#consumer])
    await this.#client.close()
  }

  async #untilReceived(values: readonly string[]): Promise<void> {
    await until({ timeoutMs: TIMEOUT_MS, what: `the records up to "${values.at(-1)}"` }, () => {
      if (this.#failure !== null) throw this.#failure

      const received = new Set(this.#received)
      return values.every((value) => received.has(value))
    })
  }

  async #produce(): Promise<void> {
    const kafka = new Kafka({ ...this.#cluster.clientConfig('kafkajs'), logLevel: 0 })
    const producer = kafka.producer({
      createPartitioner: Partitioners.DefaultPartitioner,
      retry: { retries: 50, initialRetryTime: 20, maxRetryTime: 500 },
    })
    await producer.connect()

    try {
      while (this.#isProducing) {
        const value = `plain ${this.#acked.length}`
        await producer.send({ topic: this.#topic, messages: [{ value }] })
        this.#acked.push(value)
      }
    } finally {
      await producer.disconnect()
    }
  }

  /** Aborts every fourth transaction. */
  async #transact(): Promise<void> {
    const id = Traffic.TRANSACTIONAL
    const producer = this.#client.producer({ 'client.id': id, 'transactional.id': id })
    await producer.initTransactions()

    for (let count = 1; this.#isProducing; count += 1) {
      const isAborted = count % 4 === 0
      const value = isAborted ? 'aborted' : `committed ${this.#committed.length}`
      producer.beginTransaction()
      await producer.send({ topic: this.#topic, partition: count % PARTITIONS, value })

      await (isAborted ? producer.abortTransaction() : producer.commitTransaction())
      if (!isAborted) this.#committed.push(value)
    }
  }

  async #consume(): Promise<void> {
    const consumer = this.#client.consumer({
      'group.id': 'classic',
      'group.protocol': 'classic',
      'auto.offset.reset': 'earliest',
      'isolation.level': 'read_committed',
    })
    consumer.subscribe([this.#topic])

    while (this.#isConsuming) {
      for (const { value } of await consumer.poll(100)) this.#received.push(String(value))
    }
  }
}
