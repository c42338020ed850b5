// Mocha needs no adapter: start, reset and stop the cluster in its hooks.
const assert = require('node:assert/strict')
const { Kafka } = require('kafkajs')
const { startCluster } = require('kafkette')

describe('orders', function () {
  this.timeout(30_000)
  let k
  let producer

  before(async () => {
    k = await startCluster({ timing: 'fast', topics: { orders: { partitions: 1 } } })
    producer = new Kafka(k.clientConfig('kafkajs')).producer()
    await producer.connect()
  })
  afterEach(() => k.reset())
  after(async () => {
    await producer.disconnect()
    await k.stop()
  })

  it('retries an order that the broker rejects', async () => {
    const fault = k.fault({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER' })

    await producer.send({ topic: 'orders', messages: [{ value: 'two books' }] })

    fault.assertFired()
    assert.deepEqual(
      (await k.read('orders')).map(({ value }) => value),
      ['two books'],
    )
  })

  it('starts the next test with an empty topic', async () => {
    assert.deepEqual(await k.read('orders'), [])
  })
})
