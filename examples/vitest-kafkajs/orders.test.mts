// The tests in this file share a cluster, which is reset between them.
import { Kafka } from 'kafkajs'
import { expect } from 'vitest'
import { clusterTest } from 'kafkette/vitest'

const test = clusterTest({ brokers: 3, timing: 'fast', topics: { orders: { partitions: 1 } } })

test('keeps an acknowledged order when the leader is killed', async ({ k, onTestFinished }) => {
  const producer = new Kafka(k.clientConfig('kafkajs')).producer()
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  await producer.send({ topic: 'orders', messages: [{ key: 'order-1', value: 'two books' }] })

  await k.broker(await k.until.leader('orders', 0)).kill()

  expect(await k.read('orders')).toMatchObject([{ key: 'order-1', value: 'two books' }])
})

test('retries an order when the response is lost', async ({ k, onTestFinished }) => {
  const producer = new Kafka(k.clientConfig('kafkajs')).producer({ idempotent: true })
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  const lost = k.fault({ api: 'Produce', disconnect: true, applied: true })
  await producer.send({ topic: 'orders', messages: [{ value: 'a lamp' }] })

  lost.assertFired()
  await expect(k).toHaveReceived({ api: 'Produce', topic: 'orders' }, 2)
  expect(await k.read('orders')).toMatchObject([{ value: 'a lamp' }])
})
