// A small application for pictures of the dashboard: kafkajs services and two connectors.
import { randomUUID } from 'node:crypto'
import { devNull } from 'node:os'
import { Kafka, logLevel, Partitioners, type Consumer, type Producer } from 'kafkajs'
import { startCluster, type Cluster } from '../fixture/index.ts'

const ORDER_INTERVAL_MS = 200
const ORDERS_PER_INTERVAL = 5
const ITEMS = ['espresso cups', 'hand grinder', 'paper filters', 'kettle']
const TOPICS = {
  orders: { partitions: 6 },
  invoices: { partitions: 6 },
  shipments: { partitions: 4 },
  pageviews: { partitions: 3 },
}

/** Starts a cluster with a dashboard and 25 orders a second. Disposing of `stack` stops both. */
export async function startShop(stack: AsyncDisposableStack): Promise<Cluster> {
  const k = await startCluster({
    brokers: 3,
    dashboard: true,
    requestLog: false,
    connect: { workers: 1 },
    topics: TOPICS,
  })
  stack.defer(() => k.stop())

  const kafka = (clientId: string): Kafka =>
    new Kafka({ clientId, brokers: k.bootstrapServers.split(','), logLevel: logLevel.NOTHING })

  const startProducer = async (name: string): Promise<Producer> => {
    const producer = kafka(name).producer({ createPartitioner: Partitioners.DefaultPartitioner })
    stack.defer(() => producer.disconnect())
    await producer.connect()
    return producer
  }

  const startService = async (
    name: string,
    topics: string[],
    output?: string,
  ): Promise<Consumer> => {
    const producer = await startProducer(name)
    const consumer = kafka(name).consumer({ groupId: name, maxWaitTimeInMs: 200 })
    stack.defer(() => consumer.disconnect())

    await consumer.subscribe({ topics, fromBeginning: true })
    await consumer.run({
      eachBatch: async ({ batch }) => {
        const messages = batch.messages.map(({ key, value }) => ({ key, value }))
        if (output !== undefined) await producer.send({ topic: output, messages })
      },
    })
    return consumer
  }

  const [mailer] = await Promise.all([
    startService('mailer', ['invoices']),
    startService('billing', ['orders'], 'invoices'),
    startService('billing', ['orders'], 'invoices'),
    startService('warehouse', ['orders'], 'shipments'),
    startService('tracking', ['shipments']),
    startService('analytics', ['orders', 'pageviews']),
    startConnectors(k),
  ])

  const checkout = await startProducer('checkout')
  const order = (count: number): Promise<unknown> =>
    checkout.send({ topic: 'orders', messages: Array.from({ length: count }, newOrder) })

  // The mailer stops, so that the picture has a group that falls behind.
  await order(60)
  await k.read('invoices', { count: 60 })
  await k.until.lag('mailer')
  await mailer.disconnect()

  const timer = setInterval(
    () => void order(ORDERS_PER_INTERVAL).catch(console.error),
    ORDER_INTERVAL_MS,
  )
  stack.defer(() => clearInterval(timer))
  return k
}

async function startConnectors({ connect }: Cluster): Promise<void> {
  await connect.run({
    name: 'web-events',
    'connector.class': 'DatagenConnector',
    'kafka.topic': 'pageviews',
    quickstart: 'pageviews',
    'max.interval': 200,
  })
  await connect.run({
    name: 'archive',
    'connector.class': 'FileStreamSinkConnector',
    topics: 'invoices',
    file: devNull,
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
  })
}

function newOrder(_: unknown, index: number): { key: string; value: string } {
  const id = randomUUID()
  const order = {
    item: ITEMS[index % ITEMS.length],
    quantity: 1 + (index % 3),
    total: Math.round(500 + Math.random() * 9000) / 100,
    currency: 'EUR',
    id,
    customer: randomUUID(),
    placedAt: new Date().toISOString(),
  }
  return { key: id, value: JSON.stringify(order) }
}
