import { startCluster, type Cluster } from 'kafkette'
// oxlint-disable-next-line unicorn/require-module-specifiers, import/no-empty-named-blocks -- declares `k`
import type {} from 'kafkette/jest'

test('an imported cluster has the same class as the global one', async () => {
  const imported: Cluster = await startCluster()
  await imported.stop()
  expect(imported).toBeInstanceOf(k.constructor)
  expect((await import('kafkette')).startCluster).toBe(startCluster)
})
