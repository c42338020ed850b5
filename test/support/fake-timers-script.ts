// Uses a cluster under fake timers that are never advanced, and prints each step that completes.
// Arguments: "node" or "sinon", "before" or "after" the import, and the cluster options as JSON.
import assert from 'node:assert/strict'
import { writeSync } from 'node:fs'
import { mock } from 'node:test'
import { install } from '@sinonjs/fake-timers'
import type { StartClusterOptions } from '../../fixture/index.ts'

const [library, when, json = '{}'] = process.argv.slice(2)
const options = JSON.parse(json) as StartClusterOptions
const startedMs = Date.now()
const now = Date.UTC(2020, 0, 1)
const apis = ['setTimeout', 'setInterval', 'setImmediate', 'Date'] as const
const fake = (): unknown =>
  library === 'node' ? mock.timers.enable({ apis, now }) : install({ now })
const done = (step: string): number => writeSync(1, `${step}\n`)

if (when === 'before') fake()
const { startCluster } = await import('../../fixture/index.ts')
if (when === 'after') fake()

const k = await startCluster({ topics: { orders: {} }, ...options })
done('started')
await k.produce('orders', ['a lamp'])
await k.broker(1).restart()
const [record] = await k.read('orders')
assert.ok(record!.timestampMs >= startedMs)
await assert.rejects(k.until.assigned('nobody', 1, { timeoutMs: 10 }), /no such group/)
done('read')
if (options.connect !== undefined) {
  await k.connect.run({
    name: 'lines',
    'connector.class': 'FileStreamSource',
    file: import.meta.filename,
    topic: 'orders',
  })
  await k.read('orders', { count: 2 })
}
await k.reset()
await k.control()
done('reset')
await k.stop()
done('stopped')
