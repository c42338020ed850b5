import { Kafka, logLevel, Partitioners, type KafkaConfig, type Producer } from 'kafkajs'
import type { Cluster } from '../../chaos/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { verify } from '../lib/program-checks.ts'

export const TOPIC = 'orders'
export const TOPICS = { [TOPIC]: { partitions: 1 } }

/** The kafkajs clients of several users of a secured cluster. */
export class SecuredClients {
  readonly #k: Cluster
  readonly #connected: Pick<Producer, 'disconnect'>[] = []
  readonly #producers = new Map<string, Promise<Producer>>()

  constructor(k: Cluster) {
    this.#k = k
  }

  /** The client ID is the user's name. */
  kafka(user: string, config: Partial<KafkaConfig> = {}): Kafka {
    const own = { clientId: user, logLevel: logLevel.NOTHING }
    return new Kafka({ ...this.#k.clientConfig('kafkajs', { user }), ...own, ...config })
  }

  async connect(client: Pick<Producer, 'connect' | 'disconnect'>): Promise<void> {
    this.#connected.push(client)
    await client.connect()
  }

  connectProducer(user: string, config?: Partial<KafkaConfig>): Promise<Producer> {
    const createPartitioner = Partitioners.DefaultPartitioner
    const producer = this.kafka(user, config).producer({ createPartitioner })
    const connected = this.connect(producer).then(() => producer)
    this.#producers.set(user, connected)
    return connected
  }

  /** Returns the error message, or null if the record was acknowledged. */
  async send(user: string, value: string | Buffer): Promise<string | null> {
    const producer = await (this.#producers.get(user) ?? this.connectProducer(user))
    return producer.send({ topic: TOPIC, messages: [{ value }] }).then(() => null, messageOf)
  }

  async disconnect(): Promise<void> {
    await Promise.all(this.#connected.map((client) => client.disconnect()))
  }
}

export async function verifyTopicHas(k: Cluster, expected: readonly string[]): Promise<string> {
  const values = (await k.read(TOPIC)).map(({ value }) => value).join(', ')
  return verify(values === expected.join(', '), values)
}
