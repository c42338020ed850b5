// Each adapter exports `connect`, which calls `onRecord(record, transact)` for every record.
// `transact(work)` commits what `work` sends together with the record's offset, or aborts and throws.
// No adapter changes a timeout, an interval or a backoff.
import { Kafka, logLevel, Partitioners } from 'kafkajs'

export async function connect({ brokers, id, topics, onRecord }) {
  const kafka = new Kafka({ brokers, clientId: id, logLevel: logLevel.ERROR })
  const consumer = kafka.consumer({ groupId: id })
  const producer = kafka.producer({
    transactionalId: id,
    maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  })

  async function transact({ topic, partition, message }, work) {
    const transaction = await producer.transaction()
    try {
      await work((to, record) => transaction.send({ topic: to, messages: [record] }))
      const partitions = [{ partition, offset: String(BigInt(message.offset) + 1n) }]
      await transaction.sendOffsets({ consumerGroupId: id, topics: [{ topic, partitions }] })
    } catch (error) {
      await transaction.abort()
      throw error
    }
    await transaction.commit()
  }

  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topics, fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachMessage(payload) {
      const { key, value, headers } = payload.message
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
