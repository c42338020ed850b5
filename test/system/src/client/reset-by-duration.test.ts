import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../../../fixture/index.ts'
import { realPorts } from '../../../../fixture/launch/real-ports.ts'
import { Consumer } from '../../../../src/client/index.ts'

const HOUR_MS = 3_600_000

it('starts at the first recent record of each partition, even if that arrives later', async () => {
  await using k = await startCluster({ topics: { orders: { partitions: 2 } } })
  const timestampMs = Date.now() - HOUR_MS
  await k.produce('orders', [
    { partition: 0, value: 'old', timestampMs },
    { partition: 0, value: 'recent' },
    { partition: 1, value: 'old', timestampMs },
  ])

  const consumer = new Consumer(
    { 'bootstrap.servers': k.bootstrapServers, 'auto.offset.reset': 'by_duration:PT6M' },
    realPorts(),
  )
  onTestFinished(() => consumer.close())
  consumer.assign([0, 1].map((partition) => ({ topic: 'orders', partition })))
  const next = async () => (await consumer.poll(20_000)).map(({ value }) => String(value))

  expect(await next()).toEqual(['recent'])
  await k.produce('orders', [{ partition: 1, value: 'later' }])
  expect(await next()).toEqual(['later'])
  await consumer.close()
})
