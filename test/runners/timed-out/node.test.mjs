// The first test must time out and report its pending wait. The second must pass.
import { test } from 'node:test'
import { useCluster } from 'kafkette/node-test'

const k = await useCluster()
test('waits', { timeout: 200 }, () => k.until.assigned('nobody', 1, { timeoutMs: 60_000 }))
test('next', () => k.topic())
