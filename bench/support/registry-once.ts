// The child process of bench/registry.ts. It starts one broker, with or without the registry, and
// prints the elapsed time and the memory as JSON.
import type * as Kafkette from '../../fixture/index.ts'
import { memoryMiB } from './settled-memory.ts'

const SCHEMA = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] }

const [entry = '', task] = process.argv.slice(2)
const begunMs = performance.now()
const { startCluster } = (await import(entry)) as typeof Kafkette
const k = await startCluster({ topics: { orders: {} }, ...(task !== 'off' && { registry: true }) })
if (task === 'served') await k.registry.request('GET', '/subjects')
if (task === 'used') await k.registry.register('orders-value', { schema: SCHEMA })
const ms = performance.now() - begunMs
const figures = { ms, ...(globalThis.gc !== undefined && { memoryMiB: await memoryMiB() }) }
await k.stop()
process.stdout.write(JSON.stringify(figures))
