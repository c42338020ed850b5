import { Kafka, logLevel, type Consumer, type Producer } from 'kafkajs'
import { onTestFinished } from 'vitest'
import { startCluster, type Cluster, type StartClusterOptions } from '../../fixture/index.ts'

// A cluster and kafkajs clients that are closed, in reverse order, when the test finishes.

export async function testCluster(options: StartClusterOptions): Promise<Cluster> {
  const k = await startCluster(options)
  onTestFinished(() => k.stop())
  return k
}

/** Joins the group "app" and collects the values that it consumes. */
export async function collectValues(
  k: Cluster,
  topic: string,
  { fromBeginning = true, handled = Promise.resolve() } = {},
): Promise<{ consumer: Consumer; values: string[] }> {
  const values: string[] = []
  const consumer = kafkaOf(k).consumer({ groupId: 'app', maxWaitTimeInMs: 50 })
  onTestFinished(() => consumer.disconnect())
  await consumer.subscribe({ topic, fromBeginning })
  await consumer.run({
    eachMessage: ({ message }) => {
      values.push(String(message.value))
      return handled
    },
  })
  await k.until.assigned('app')
  return { consumer, values }
}

export async function transactionalProducer(k: Cluster): Promise<Producer> {
  const producer = kafkaOf(k).producer({ transactionalId: 'till', idempotent: true })
  onTestFinished(() => producer.disconnect())
  await producer.connect()
  return producer
}

/** Begins a transaction and sends `values` to the topic "orders". */
export async function sendInTransaction(
  producer: Producer,
  ...values: string[]
): ReturnType<Producer['transaction']> {
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: values.map((value) => ({ value })) })
  return transaction
}

export function kafkaOf(k: Cluster): Kafka {
  return new Kafka({ ...k.clientConfig('kafkajs'), logLevel: logLevel.NOTHING })
}
