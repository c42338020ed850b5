import { Consumer, Producer, stringDeserializer, stringSerializer } from '@platformatic/kafka'

export async function connect({ brokers, id, topics, onRecord }) {
  const common = { bootstrapBrokers: brokers, clientId: id }
  const consumer = new Consumer({
    ...common,
    groupId: id,
    deserializers: { headerKey: stringDeserializer, headerValue: stringDeserializer },
  })
  const producer = new Producer({
    ...common,
    transactionalId: id,
    idempotent: true,
    // The client sends 0 and 0 by default, for which Kafka fences a restarted producer.
    producerId: -1n,
    producerEpoch: -1,
    serializers: { headerKey: stringSerializer, headerValue: stringSerializer },
  })

  async function transact(message, work) {
    const transaction = await producer.beginTransaction()
    try {
      await work((topic, record) => transaction.send({ messages: [{ topic, ...record }] }))
      await transaction.addConsumer(consumer)
      await transaction.addOffset(message)
    } catch (error) {
      await transaction.abort()
      throw error
    }
    await transaction.commit()
  }

  async function consume(stream) {
    for await (const message of stream) {
      const { key, value } = message
      const headers = Object.fromEntries(message.headers)
      await onRecord({ key, value, headers }, (work) => transact(message, work))
    }
  }

  const stream = await consumer.consume({
    topics,
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  })
  const consuming = consume(stream)

  return {
    async stop() {
      await Promise.all([stream.close(), consuming])
      await Promise.all([consumer.close(), producer.close()])
    },
  }
}
