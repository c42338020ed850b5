// Mocha needs no adapter: start, reset and stop the cluster in its hooks.
const assert = require('node:assert/strict')
const { Kafka } = require('kafkajs')
const { startCluster } = require('kafkette')

describe('orders', function () {
  this.timeout(30_000)
  let k

  before(async () => {
    k = await startCluster({ topics: { orders: { partitions: 1 } } })
  })
  afterEach(() => k.reset())
  after(() => k.stop())

  it('retries an order that the broker rejects', async () => {
    const producer = new Kafka(k.clientConfig('kafkajs')).producer()
    await producer.connect()
    const fault = k.fault({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER' })

    await producer.send({ topic: 'orders', messages: [{ value: 'two books' }] })
    await producer.disconnect()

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
