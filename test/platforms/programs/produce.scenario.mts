import { Kafka } from 'kafkajs'
import { defineScenario } from 'kafkette/scenario'

export default defineScenario({
  topics: { orders: { partitions: 1 } },
  async app({ cluster }) {
    const producer = new Kafka(cluster.clientConfig('kafkajs')).producer()
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'two books' }] })
    await producer.disconnect()
  },
  faults: [{ fault: 'lost-response', after: 'Produce', nth: 1 }],
  expect: {
    name: 'the retry is stored too',
    check: async (k) => (await k.read('orders')).length > 1,
  },
})
