import { startCluster } from 'kafkette'
import { expect, test, vi } from 'vitest'
import { commitWithMocks } from './first-use.cjs'

test('loads optional code', async () => {
  expect(await commitWithMocks(startCluster, vi)).toBe(7)
})
