import { Kafka } from 'kafkajs'
import { defineScenario } from 'kafkette/scenario'

export default defineScenario({
  topics: { orders: { partitions: 1 } },
  async app({ cluster, signal }) {
    const producer = new Kafka(cluster.clientConfig('kafkajs')).producer()
    await producer.connect()
    // The fault is armed only after the application has connected, so it can miss the first orders.
    for (let order = 1; !signal.aborted; order += 1) {
      await producer.send({ topic: 'orders', messages: [{ value: `order ${order}` }] })
    }
    await producer.disconnect()
  },
  faults: [{ fault: 'lost-response', after: 'Produce', nth: 1 }],
  expect: {
    name: 'the retry is stored too',
    async check(k) {
      const orders = (await k.read('orders')).map(({ value }) => value)
      return new Set(orders).size < orders.length
    },
  },
})
