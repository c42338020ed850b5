import { expect, it } from 'vitest'
import { linkClusters } from '../../../fixture/index.ts'
import { testCluster } from '../../support/fixture/fixture-clients.ts'

it('mirrors a topic to another cluster', async () => {
  const primary = await testCluster({ brokers: 1, topics: { orders: { partitions: 1 } } })
  const backup = await testCluster({ brokers: 1 })
  const link = await linkClusters({ primary, backup })

  await primary.produce('orders', ['a', 'b'])
  await link.caughtUp()

  expect(await backup.read('primary.orders')).toMatchObject([{ value: 'a' }, { value: 'b' }])
})
