// The test environment in jest.config.json provides the cluster as the global `k`.
const { Kafka } = require('kafkajs')

test('a consumer receives orders produced before it started', async () => {
  await k.produce('orders', ['two books'])
  const consumer = new Kafka(k.clientConfig('kafkajs')).consumer({
    groupId: 'shipping',
    maxWaitTimeInMs: 100,
  })
  await consumer.connect()
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  const shipped = []
  await consumer.run({
    eachMessage: async ({ message }) => {
      shipped.push(String(message.value))
    },
  })

  await k.until.offsetsCommitted('shipping', [{ topic: 'orders', partition: 0, offset: 1 }])
  expect(shipped).toEqual(['two books'])
  await consumer.disconnect()
})

test('the next test starts with an empty topic', async () => {
  expect(await k.read('orders')).toEqual([])
})
