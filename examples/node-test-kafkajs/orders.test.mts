// Run with: node --test
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Kafka } from 'kafkajs'
import { useCluster } from 'kafkette/node-test'

const k = await useCluster({ topics: { orders: { partitions: 1 } } })

test('an order is shipped', async () => {
  const kafka = new Kafka(k.clientConfig('kafkajs'))
  const [producer, consumer] = [
    kafka.producer(),
    kafka.consumer({ groupId: 'shipping', maxWaitTimeInMs: 100 }),
  ]
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  const shipped: string[] = []
  await consumer.run({
    eachMessage: async ({ message }) => {
      shipped.push(String(message.value))
    },
  })
  await k.until.assigned('shipping')

  await producer.send({ topic: 'orders', messages: [{ value: 'two books' }] })

  await k.until.lag('shipping')
  assert.deepEqual(shipped, ['two books'])
  await Promise.all([producer.disconnect(), consumer.disconnect()])
})

test('the next test starts with an empty topic', async () => {
  assert.deepEqual(await k.read('orders'), [])
})
