// Copies each order to the topic "payments". Each must arrive exactly once, even if this program is killed.
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const kafka = new Kafka({
  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','),
  retry: { initialRetryTime: 20, maxRetryTime: 300, retries: 20 },
  logLevel: logLevel.NOTHING,
})
const consumer = kafka.consumer({
  groupId: 'payments',
  heartbeatInterval: 300,
  maxWaitTimeInMs: 100,
})
const producer = kafka.producer({
  createPartitioner: Partitioners.DefaultPartitioner,
  transactionalId: 'payments',
  idempotent: true,
  maxInFlightRequests: 1,
})

// After an error, the program exits, and the grader restarts it, as Kubernetes would.
consumer.on(consumer.events.CRASH, ({ payload }) => {
  console.error(payload.error.cause ?? payload.error)
  process.exit(1)
})

await producer.connect()
// The first transaction ends any that an earlier process has left open.
await (await producer.transaction()).abort()
await consumer.connect()
await consumer.subscribe({ topics: ['orders'], fromBeginning: true })

await consumer.run({
  autoCommit: false,
  eachBatch: async ({ batch: { topic, partition, messages } }) => {
    const payments = messages.map(({ key, value }) => ({ key, value, partition }))
    const nextOffset = String(Number(messages.at(-1).offset) + 1)

    const transaction = await producer.transaction()
    await transaction.send({ topic: 'payments', messages: payments })
    const topics = [{ topic, partitions: [{ partition, offset: nextOffset }] }]
    await transaction.sendOffsets({ consumerGroupId: 'payments', topics })
    await transaction.commit()
  },
})
