// Only the second test must fail: it times out and reports its pending wait.
import { clusterTest } from 'kafkette/vitest'

const test = clusterTest()
test('starts the cluster', ({ k }) => k.reset(), 60_000)
test('waits', ({ k }) => k.until.assigned('nobody', 1, { timeoutMs: 60_000 }), 2000)
test('next', ({ k }) => k.topic(), 60_000)
