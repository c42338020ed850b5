import { Kafka, logLevel, Partitioners, type KafkaConfig, type Producer } from 'kafkajs'
import { startCluster, type Cluster, type StartClusterOptions } from '../../fixture/index.ts'
import { messageOf } from '../../src/base/errors.ts'
import type { Check } from '../lib/checks.ts'
import type { LiveTimeline } from '../lib/live-timeline.ts'
import type { Play } from '../lib/scenario.ts'

export const TOPIC = 'orders'

/** A secured cluster with the topic `orders`, its kafkajs clients, and the checks made so far. */
export class SecuredStage {
  readonly k: Cluster
  readonly story: LiveTimeline
  readonly checks: Check[] = []
  readonly #clients: { disconnect(): Promise<void> }[] = []

  constructor(k: Cluster, story: LiveTimeline) {
    this.k = k
    this.story = story
  }

  /** The client ID is the user's name. */
  kafka(user: string, config: Partial<KafkaConfig> = {}): Kafka {
    const own = { clientId: user, logLevel: logLevel.NOTHING }
    return new Kafka({ ...this.k.clientConfig('kafkajs', { user }), ...own, ...config })
  }

  async producer(user: string, config?: Partial<KafkaConfig>): Promise<Producer> {
    const createPartitioner = Partitioners.DefaultPartitioner
    return this.connect(this.kafka(user, config).producer({ createPartitioner }))
  }

  /** The client is disconnected when the scenario ends. */
  async connect<Client extends Pick<Producer, 'connect' | 'disconnect'>>(
    client: Client,
  ): Promise<Client> {
    this.#clients.push(client)
    await client.connect()
    return client
  }

  /** Returns the error message, or null if the record was acknowledged. */
  send(producer: Producer, value: string | Buffer): Promise<string | null> {
    return producer.send({ topic: TOPIC, messages: [{ value }] }).then(() => null, messageOf)
  }

  check(name: string, passed: boolean, detail: string): void {
    this.checks.push({ name, passed, detail })
  }

  async checkTopicHas(name: string, expected: readonly string[]): Promise<void> {
    const values = (await this.k.read(TOPIC)).map(({ value }) => value).join(', ')
    this.check(name, values === expected.join(', '), values)
  }

  async disconnect(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.disconnect()))
  }
}

/** Runs `steps` on a new cluster of three brokers. */
export function onSecuredStage(
  name: string,
  options: StartClusterOptions,
  steps: (stage: SecuredStage) => Promise<void>,
): Play {
  return async (story, viewer) => {
    story.feed = viewer?.begin(name).feed ?? null
    await using k = await startCluster({
      brokers: 3,
      topics: { [TOPIC]: { partitions: 1 } },
      ...options,
    })
    await using _watch = await viewer?.watchCluster(k, story)
    story.log('Started 3 brokers that require a login')
    const stage = new SecuredStage(k, story)
    try {
      await steps(stage)
      return { checks: stage.checks }
    } finally {
      await stage.disconnect()
    }
  }
}
