import confluent from '@confluentinc/kafka-javascript'

const { Kafka, logLevel } = confluent.KafkaJS

export async function connect({ brokers, id, topics, onRecord }) {
  const kafka = new Kafka({ kafkaJS: { brokers, clientId: id, logLevel: logLevel.ERROR } })
  const consumer = kafka.consumer({
    kafkaJS: { groupId: id, fromBeginning: true, autoCommit: false },
  })
  const producer = kafka.producer({ kafkaJS: { transactionalId: id } })

  async function transact({ topic, partition, message }, work) {
    const transaction = await producer.transaction()
    try {
      await work((to, record) => transaction.send({ topic: to, messages: [record] }))
      const partitions = [{ partition, offset: String(BigInt(message.offset) + 1n) }]
      await transaction.sendOffsets({ consumer, topics: [{ topic, partitions }] })
    } catch (error) {
      await transaction.abort()
      throw error
    }
    await transaction.commit()
  }

  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topics })
  await consumer.run({
    eachMessage(payload) {
      const { key, value, headers = {} } = payload.message
      return onRecord({ key, value, headers }, (work) => transact(payload, work))
    },
  })

  return {
    async stop() {
      await consumer.disconnect()
      await producer.disconnect()
    },
  }
}
