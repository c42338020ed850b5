import { runInThisContext } from 'node:vm'
import { jest } from '@jest/globals'
import { startCluster } from 'kafkette'
import { commitWithMocks } from './first-use.cjs'

test("loads optional code into jest's sandbox", async () => {
  expect(await commitWithMocks(startCluster, jest)).toBe(7)
  const k = await startCluster({ brokers: 1 })
  expect(await k.admin.listTopics()).not.toContain('orders')
  runInThisContext('globalThis').leftCluster = k
})
