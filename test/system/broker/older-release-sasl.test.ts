import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { kafkaOf } from '../../support/client/kafkajs.ts'

it('lets a client retry ApiVersions on a SASL listener if the release lacks its version', async () => {
  const k = await startCluster({
    protocol: '1.1',
    security: { users: { shop: 'secret' } },
    topics: { orders: {} },
  })
  onTestFinished(() => k.stop())

  const sasl = { mechanism: 'plain', username: 'shop', password: 'secret' } as const
  const admin = kafkaOf(k, { sasl, retry: { retries: 0 } }).admin()
  onTestFinished(() => admin.disconnect())

  await admin.connect()
  expect(await admin.listTopics()).toContain('orders')
})
