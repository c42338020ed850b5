import { connect, Socket } from 'node:net'
import kafkajs, {
  type Consumer,
  type ISocketFactory,
  type Kafka,
  type KafkaMessage,
  type Producer,
  type ProducerConfig,
} from 'kafkajs'
import type { Cluster } from '../../../fixture/index.ts'

const SESSION_TIMEOUT_MS = 6000
const KILLED = 'The client was killed'

export interface ConsumerOptions {
  readonly group: string
  readonly topic: string | RegExp
  readonly onRecord?: (record: KafkaMessage, consumer: Consumer) => Promise<void>
}

export interface RunningConsumer {
  readonly consumer: Consumer
  /** The offsets of the records that it has received so far. */
  readonly offsets: readonly number[]
}

/** The kafkajs clients of one simulated application process, which can crash at any moment. */
export class AppClient {
  readonly #kafka: Kafka
  readonly #sockets = new Set<Socket>()
  readonly #consumers: Consumer[] = []
  #isKilled = false

  constructor(k: Cluster, clientId: string) {
    this.#kafka = new kafkajs.Kafka({
      ...k.clientConfig('kafkajs'),
      clientId,
      logLevel: kafkajs.logLevel.NOTHING,
      // kafkajs calls unref() on a closed socket at each retry, and each call adds a listener.
      socketFactory: (options) => this.#connect(options).setMaxListeners(0),
    })
  }

  async producer(config: ProducerConfig = {}): Promise<Producer> {
    const producer = this.#kafka.producer({ allowAutoTopicCreation: false, ...config })
    await producer.connect()
    return producer
  }

  /** Without a committed offset, the consumer starts at the beginning of the topic. */
  async consumer(options: ConsumerOptions): Promise<RunningConsumer> {
    const { group, topic, onRecord } = options
    const offsets: number[] = []
    const consumer = this.#kafka.consumer({
      groupId: group,
      allowAutoTopicCreation: false,
      sessionTimeout: SESSION_TIMEOUT_MS,
      heartbeatInterval: 300,
      maxWaitTimeInMs: 200,
      retry: { restartOnFailure: async () => !this.#isKilled },
    })
    this.#consumers.push(consumer)
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({
      eachMessage: async ({ message }) => {
        offsets.push(Number(message.offset))
        await onRecord?.(message, consumer)
      },
    })
    return { consumer, offsets }
  }

  /** Like SIGKILL. `disconnect()` would wait for the brokers, which the viewer may have broken. */
  kill(): void {
    this.#isKilled = true
    for (const socket of this.#sockets) socket.destroy(new Error(KILLED))
    // A running consumer would try to reconnect forever.
    for (const consumer of this.#consumers) consumer.stop().catch(() => undefined)
  }

  #connect({ host, port, onConnect }: Parameters<ISocketFactory>[0]): Socket {
    if (this.#isKilled) return new Socket().destroy(new Error(KILLED))
    const socket = connect({ host, port, noDelay: true }, onConnect)
    this.#sockets.add(socket)
    return socket.once('close', () => this.#sockets.delete(socket))
  }
}
