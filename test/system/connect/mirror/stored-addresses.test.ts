import { expect, it } from 'vitest'
import { linkClusters, startCluster } from '../../../../fixture/index.ts'

it('mirrors nothing from the address that an earlier link stored for its source', async () => {
  await using former = await startCluster({ topics: { orders: {} } })
  await using backup = await startCluster()
  await using earlier = await linkClusters({ primary: former, backup })
  await earlier.caughtUp()
  await earlier.stop()

  // After a restart on other ports, any other cluster can have the stored address.
  await former.produce('orders', ['foreign'])

  await using primary = await startCluster({ topics: { orders: { records: ['own'] } } })
  await using link = await linkClusters({ primary, backup })
  await link.caughtUp()

  expect((await backup.read('primary.orders')).map(({ value }) => value)).toEqual(['own'])
})

it('starts although an earlier link stored a password that has been changed', async () => {
  const security = { mechanisms: ['SCRAM-SHA-256'], users: { mirror: 'old' } } as const
  await using primary = await startCluster({ security, topics: { orders: {} } })
  await using backup = await startCluster()
  const link = () => linkClusters({ primary: { ...primary.clientConfig('java') }, backup })
  await using earlier = await link()
  await earlier.caughtUp()
  await earlier.stop()

  await primary.setScramPassword('mirror', 'new')
  await primary.produce('orders', ['later'])
  await using _ = await link()

  expect(await backup.read('primary.orders', { count: 1, timeoutMs: 30_000 })).toMatchObject([
    { value: 'later' },
  ])
})
