import type { EventFields } from '../../src/ports/events.ts'
import {
  Admin,
  Consumer,
  Producer,
  type ClientPorts,
  type Properties,
} from '../../src/client/index.ts'

/** The producer methods that the runtime uses. Transactions are for exactly-once sources. */
export type ConnectProducer = Pick<
  Producer,
  | 'produce'
  | 'close'
  | 'unknownProperties'
  | 'initTransactions'
  | 'beginTransaction'
  | 'commitTransaction'
  | 'abortTransaction'
>

export type ConnectConsumer = Pick<
  Consumer,
  | 'subscribe'
  | 'poll'
  | 'wakeup'
  | 'seek'
  | 'pause'
  | 'resume'
  | 'position'
  | 'commitSync'
  | 'commitAsync'
  | 'close'
  | 'unknownProperties'
>

export type ConnectAdmin = Pick<Admin, 'createTopics' | 'describeTopics' | 'close'> & {
  readonly groups: Pick<
    Admin['groups'],
    'offsets' | 'alterOffsets' | 'deleteOffsets' | 'delete' | 'removeMember'
  >
  readonly transactions: Pick<Admin['transactions'], 'forceTerminate'>
}

/** Creates the runtime's Kafka clients. Tests replace it to run tasks without brokers. */
export interface KafkaClients {
  /** The ports of the clients, if they are real. */
  readonly ports?: ClientPorts
  /** `warn` receives metadata problems that delay sends. Throws `ConfigError`. */
  producer(properties: Properties, warn?: (message: string) => void): ConnectProducer
  consumer(properties: Properties): ConnectConsumer
  admin(properties: Properties): ConnectAdmin
  /** Resolves to null if the cluster has no ID. Rejects if no broker responds. */
  clusterId(properties: Properties): Promise<string | null>
}

export function kafkaClients(ports: ClientPorts): KafkaClients {
  return {
    ports,
    producer: (properties, warn) =>
      new Producer(properties, warn === undefined ? ports : warningPorts(ports, warn)),
    consumer: (properties) => new Consumer(properties, ports),
    admin: (properties) => new Admin(properties, ports),
    clusterId: async (properties) => {
      const admin = new Admin(properties, ports)
      try {
        return (await admin.describeCluster()).clusterId
      } finally {
        await admin.close()
      }
    },
  }
}

/** Adds the Java client's warning about missing topics, repeated only when the topics change. */
function warningPorts(ports: ClientPorts, warn: (message: string) => void): ClientPorts {
  let last: unknown = null
  return {
    ...ports,
    events: {
      emit: (kind, fields) => {
        ports.events?.emit(kind, fields)
        if (kind !== 'client.metadata-problem') return
        const { topics } = fields as EventFields['client.metadata-problem']
        if (topics === last) return
        last = topics
        warn(`The metadata response from the cluster reported a recoverable issue: ${String(last)}`)
      },
    },
  }
}
