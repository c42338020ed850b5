// Node ends a file after the first test that is awaited: the second one must say so.
import { test } from 'node:test'
import { useCluster } from 'kafkette/node-test'

await useCluster()
await test('first', () => undefined)
await test('second', () => undefined)
