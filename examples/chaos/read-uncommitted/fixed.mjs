// Writes an invoice for each order.
// Fix: the consumer reads only committed orders.
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const retry = { initialRetryTime: 20, maxRetryTime: 500, retries: 30 }
const kafka = new Kafka({ clientId: 'billing', brokers, retry, logLevel: logLevel.WARN })
const consumer = kafka.consumer({
  groupId: 'billing',
  sessionTimeout: 6000,
  heartbeatInterval: 500,
  maxWaitTimeInMs: 500,
  readUncommitted: false,
})
const producer = kafka.producer({
  createPartitioner: Partitioners.DefaultPartitioner,
  transactionalId: 'billing',
  idempotent: true,
  maxInFlightRequests: 1,
})

function invoiceFor({ key, value }) {
  return { key, value: JSON.stringify({ order: JSON.parse(value), total: 20 }) }
}

// kafkajs restarts a consumer only after a retriable error. Otherwise, let the supervisor do it.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await producer.connect()
// The first transaction settles that of the previous process, whose offsets the consumer needs.
await (await producer.transaction()).abort()
await consumer.connect()
await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
await consumer.run({
  autoCommit: false,
  eachBatch: async ({ batch: { topic, partition, messages } }) => {
    const offset = String(Number(messages.at(-1).offset) + 1)
    try {
      const transaction = await producer.transaction()
      // One partition per send: kafkajs can duplicate records when it retries a send to several brokers.
      const invoices = messages.map((message) => ({ ...invoiceFor(message), partition }))
      await transaction.send({ topic: 'invoices', messages: invoices })
      const topics = [{ topic, partitions: [{ partition, offset }] }]
      await transaction.sendOffsets({ consumerGroupId: 'billing', topics })
      await transaction.commit()
    } catch (error) {
      // The outcome may be unknown. A restart settles the transaction, and resumes from its offsets.
      console.error(error)
      process.exit(1)
    }
  },
})
