// The test environment in jest.config.json provides the cluster as the global `k`, and its address
// in the environment. The consumer starts once, and keeps running while the cluster is reset.
const { Kafka } = require('kafkajs')

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') })
const consumer = kafka.consumer({ groupId: 'shipping' })
const ship = jest.fn()

beforeAll(async () => {
  await consumer.connect()
  await consumer.subscribe({ topics: ['orders'] })
  await consumer.run({ eachMessage: async ({ message }) => ship(String(message.value)) })
  await k.until.consuming('shipping')
})
afterAll(() => consumer.disconnect())
beforeEach(() => {
  ship.mockClear()
})

test('an order is shipped', async () => {
  await k.produce('orders', ['two books'])

  await k.until.lag('shipping')
  expect(ship.mock.calls).toEqual([['two books']])
})

test('the next test starts with an empty topic', async () => {
  expect(await k.read('orders')).toEqual([])
})
