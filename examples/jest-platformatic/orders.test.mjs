// The test environment in jest.config.json provides the cluster as the global `k`.
// This client is an ES module, so run: NODE_OPTIONS=--experimental-vm-modules npx jest
import { Producer, stringSerializers } from '@platformatic/kafka'

let producer

beforeEach(() => {
  producer = new Producer({ ...k.clientConfig('platformatic'), serializers: stringSerializers })
})
afterEach(() => producer.close())

test('retries an order after a leader change', async () => {
  const moved = k.fault({ api: 'Produce', topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER' })
  await producer.send({ messages: [{ topic: 'orders', key: 'order-1', value: 'two books' }] })

  moved.assertFired()
  expect(await k.read('orders')).toMatchObject([{ key: 'order-1', value: 'two books' }])
})

test('the next test starts with an empty topic', async () => {
  expect(await k.read('orders')).toEqual([])
})
