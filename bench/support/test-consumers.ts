// The consumers of `npm run bench tests`. Each commits the records that it has received.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Cluster } from '../../fixture/index.ts'

export const TOPIC = 'orders'
export const GROUP = 'shipping'

export interface TestConsumer {
  /** Joins the group. Loading the library comes before this, and is not timed. */
  start(): Promise<void>
  close(): Promise<void>
}

/** `settings` is empty, for the library's defaults, or the result of `tunedSettings`. */
type CreateConsumer = (servers: string, settings: object) => Promise<TestConsumer>

export function tunedSettings(k: Cluster, client: keyof typeof CONSUMERS): object {
  const name = client === 'kafkajs' || client === 'platformatic' ? client : 'confluent'
  const groupProtocol = client === 'librdkafka-848' ? 'consumer' : 'classic'
  const consumer = k.clientConfig(name, { consumer: true, groupProtocol })
  return name === 'kafkajs' ? { ...k.clientConfig(name), consumer } : consumer
}

export const CONSUMERS = {
  kafkajs: async (servers, { consumer: options, ...settings }: { consumer?: object }) => {
    const { Kafka } = (await import('kafkajs')).default
    const kafka = new Kafka({ brokers: servers.split(','), ...settings, logLevel: 0 })
    const consumer = kafka.consumer({ ...options, groupId: GROUP })
    return {
      start: async () => {
        await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
        await consumer.run({ eachMessage: () => Promise.resolve() })
      },
      close: () => consumer.disconnect(),
    }
  },
  platformatic: async (servers, settings) => {
    const { Consumer } = await import('@platformatic/kafka')
    const bootstrapBrokers = servers.split(',')
    const consumer = new Consumer({
      clientId: 'app',
      bootstrapBrokers,
      ...settings,
      groupId: GROUP,
    })
    return {
      start: async () => {
        const options = { mode: 'committed', fallbackMode: 'earliest' } as const
        const stream = await consumer.consume({ ...options, topics: [TOPIC] })
        stream.resume()
      },
      close: () => consumer.close(true),
    }
  },
  librdkafka: (servers, settings) => pythonConsumer(servers, settings, 'classic'),
  'librdkafka-848': (servers, settings) => pythonConsumer(servers, settings, 'consumer'),
} satisfies Record<string, CreateConsumer>

async function pythonConsumer(
  servers: string,
  tuned: object,
  groupProtocol: 'classic' | 'consumer',
): Promise<TestConsumer> {
  const settings = {
    'bootstrap.servers': servers,
    ...tuned,
    'group.protocol': groupProtocol,
    'group.id': GROUP,
    'auto.offset.reset': 'earliest',
  }
  const args = [join(import.meta.dirname, 'test-consumer.py'), JSON.stringify(settings), TOPIC]
  const child = spawn('python3', args, { stdio: ['pipe', 'pipe', 'ignore'] })
  const lines = createInterface(child.stdout)
  await once(lines, 'line')
  const send = async (): Promise<void> => {
    child.stdin.write('\n')
    await once(lines, 'line')
  }
  return { start: send, close: send }
}
