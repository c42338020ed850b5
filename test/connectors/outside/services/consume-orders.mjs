import { Kafka } from 'kafkajs'

export async function consumeOrders(bill) {
  const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') })
  const consumer = kafka.consumer({ groupId: 'billing' })

  // The database connection would keep the process alive without a consumer.
  consumer.on(consumer.events.CRASH, ({ payload }) => {
    if (!payload.restart) process.exit(1)
  })

  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: ({ message }) => bill(JSON.parse(String(message.value)).id) })
}
