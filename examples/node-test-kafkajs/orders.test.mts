// Run with: node --test
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Kafka } from 'kafkajs'
import { useCluster } from 'kafkette/node-test'

const k = await useCluster({ timing: 'fast', topics: { orders: { partitions: 1 } } })

test('an order is shipped', async (t) => {
  const kafka = new Kafka(k.clientConfig('kafkajs'))
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'shipping' })
  t.after(() => Promise.all([producer.disconnect(), consumer.disconnect()]))

  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topics: ['orders'] })
  const shipped: string[] = []
  await consumer.run({
    eachMessage: async ({ message }) => {
      shipped.push(String(message.value))
    },
  })
  await k.until.consuming('shipping')

  await producer.send({ topic: 'orders', messages: [{ value: 'two books' }] })

  await k.until.lag('shipping')
  assert.deepEqual(shipped, ['two books'])
})

test('the next test starts with an empty topic', async () => {
  assert.deepEqual(await k.read('orders'), [])
})
