// The client that CLIENT names, with its default client ID, so that IDs cannot tell clients apart.
const brokers = () => process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')

function likeKafkajs(kafka, consumerOptions, subscription) {
  return {
    async producer() {
      const producer = kafka().producer()
      await producer.connect()
      const send = (topic, value) => producer.send({ topic, messages: [{ value }] })
      return { send, close: () => producer.disconnect() }
    },
    async consumer(groupId, topic, onValue) {
      const consumer = kafka().consumer(consumerOptions(groupId))
      await consumer.connect()
      await consumer.subscribe({ topics: [topic], ...subscription })
      await consumer.run({ eachMessage: async ({ message }) => onValue(String(message.value)) })
      return { close: () => consumer.disconnect() }
    },
  }
}

/** @platformatic/kafka ends its stream if it retries a fetch from a broker that has been fenced. */
function ignoreKilledBroker(error) {
  if (!error.errors?.at(-1).message.startsWith('Cannot find broker with node id')) throw error
}

const CLIENTS = {
  kafkajs() {
    const { Kafka } = require('kafkajs')
    const kafka = () => new Kafka({ brokers: brokers(), logLevel: 0 })
    return likeKafkajs(kafka, (groupId) => ({ groupId }), { fromBeginning: true })
  },

  confluent() {
    const { Kafka } = require(process.env.CLIENT_PATH).KafkaJS
    const kafka = () => new Kafka({ 'bootstrap.servers': brokers().join(), log_level: 0 })
    return likeKafkajs(kafka, (groupId) => ({
      'group.id': groupId,
      'group.protocol': process.env.GROUP_PROTOCOL ?? 'classic',
      'auto.offset.reset': 'earliest',
      'auto.commit.interval.ms': 50,
    }))
  },

  platformatic() {
    const { Consumer, Producer } = require(process.env.CLIENT_PATH)
    const common = () => ({ bootstrapBrokers: brokers(), clientId: 'shop' })
    return {
      async producer() {
        const producer = new Producer(common())
        // With the default of acks=1, a read could end before the record has been replicated.
        const send = (topic, value) =>
          producer.send({ acks: -1, messages: [{ topic, value: Buffer.from(value) }] })
        return { send, close: () => producer.close() }
      },
      async consumer(groupId, topic, onValue) {
        const consumer = new Consumer({ ...common(), groupId })
        const from = { mode: 'committed', fallbackMode: 'earliest' }
        const stream = await consumer.consume({ topics: [topic], ...from })
        const consuming = (async () => {
          for await (const { value } of stream) await onValue(String(value))
        })().catch(ignoreKilledBroker)
        return {
          async close() {
            await Promise.all([stream.close(), consuming])
            await consumer.close()
          },
        }
      },
    }
  },
}

module.exports = CLIENTS[process.env.CLIENT ?? 'kafkajs']()
