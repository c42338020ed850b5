// node relay.mjs kafkajs|platformatic: an at-least-once relay from orders to invoices.
import { readFileSync } from 'node:fs'

const { env } = process
const brokers = env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const tls = env.KAFKA_SSL_CA_LOCATION && { ca: readFileSync(env.KAFKA_SSL_CA_LOCATION) }
const sasl = env.KAFKA_SASL_USERNAME && {
  mechanism: env.KAFKA_SASL_MECHANISM,
  username: env.KAFKA_SASL_USERNAME,
  password: env.KAFKA_SASL_PASSWORD,
}

async function kafkajs() {
  const { Kafka, logLevel } = await import('kafkajs')
  const kafka = new Kafka({ brokers, ssl: tls, sasl, logLevel: logLevel.ERROR })
  const consumer = kafka.consumer({ groupId: 'relay', rackId: env.KAFKA_CLIENT_RACK })
  const producer = kafka.producer()
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))

  await producer.connect()
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await consumer.run({
    eachBatch: async ({ batch: { messages, partition } }) => {
      const copies = messages.map(({ key, value }) => ({ key, value, partition }))
      await producer.send({ topic: 'invoices', messages: copies })
    },
  })
}

async function platformatic() {
  const { Consumer, Producer } = await import('@platformatic/kafka')
  const options = {
    clientId: 'relay',
    bootstrapBrokers: brokers,
    ...(tls && { tls }),
    ...(sasl && { sasl }),
  }
  const rack = env.KAFKA_CLIENT_RACK && { clientRack: env.KAFKA_CLIENT_RACK }
  const consumer = new Consumer({ ...options, ...rack, groupId: 'relay' })
  const producer = new Producer(options)

  const stream = await consumer.consume({
    topics: ['orders'],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  })
  for await (const message of stream) {
    const { key, value } = message
    await producer.send({ acks: -1, messages: [{ topic: 'invoices', key, value }] })
    await message.commit()
  }
}

await { kafkajs, platformatic }[process.argv[2]]()
