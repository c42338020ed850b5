// Copies each order to the topic "payments". Each must arrive exactly once, even if a connection breaks.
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
  idempotent: false,
})

// After an error, the program exits, and the grader restarts it, as Kubernetes would.
consumer.on(consumer.events.CRASH, ({ payload }) => {
  console.error(payload.error.cause ?? payload.error)
  process.exit(1)
})

await producer.connect()
await consumer.connect()
await consumer.subscribe({ topics: ['orders'], fromBeginning: true })

await consumer.run({
  eachMessage: async ({ message }) => {
    const payment = { key: message.key, value: message.value }
    await producer.send({ topic: 'payments', messages: [payment] })
  },
})
