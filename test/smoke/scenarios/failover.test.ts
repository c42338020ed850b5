import { expect, it } from 'vitest'
import { testCluster } from '../../support/fixture/fixture-clients.ts'

it('elects a new leader after a kill, and keeps the acknowledged records', async () => {
  const k = await testCluster({ brokers: 3, topics: { orders: { partitions: 1 } } })
  await k.produce('orders', ['before'])
  const leader = await k.until.leader('orders', 0)

  await k.broker(leader).kill()
  await k.produce('orders', ['after'])

  expect(await k.until.leader('orders', 0)).not.toBe(leader)
  expect(await k.read('orders')).toMatchObject([{ value: 'before' }, { value: 'after' }])
})
