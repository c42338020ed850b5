// Writes an invoice for each order.
// Fix: the offset is committed after the broker has acknowledged the invoice.
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const retry = { initialRetryTime: 20, maxRetryTime: 500, retries: 30 }
const kafka = new Kafka({ clientId: 'billing', brokers, retry, logLevel: logLevel.WARN })
const consumer = kafka.consumer({
  groupId: 'billing',
  sessionTimeout: 6000,
  heartbeatInterval: 500,
  maxWaitTimeInMs: 500,
})
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })

function invoiceFor({ key, value }) {
  return { key, value: JSON.stringify({ order: JSON.parse(value), total: 20 }) }
}

// kafkajs restarts a consumer only after a retriable error. Otherwise, let the supervisor do it.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await producer.connect()
await consumer.connect()
await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ topic, partition, message }) => {
    await producer.send({ topic: 'invoices', messages: [invoiceFor(message)] })
    await consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }])
  },
})
