// A user's script that never stops its cluster, and has nothing else that would keep it alive during a call.
import { fileURLToPath } from 'node:url'
import { startCluster, type StartClusterOptions } from '../../fixture/index.ts'

const options = JSON.parse(process.argv[2] ?? '{}') as StartClusterOptions
const k = await startCluster(options)
const topic = await k.topic({ configs: { 'cleanup.policy': 'compact' } })
await k.produce(topic, [{ key: 'a', value: 'b' }])
// Only a timer of the cluster ends this one.
await k.read(topic, { count: 2, timeoutMs: 50 }).catch(() => undefined)
await k.admin.quorum.describe()
await k.check.exactlyOnce({ from: topic, into: await k.topic({ records: ['a'] }) })
await k.requests()
await k.compact()
await k.retain()
if (options.clock === 'virtual') await k.clock.advance('1s')
await k.reset()
if (options.connect === undefined) await useBrokers()
else await useWorkers()
process.stdout.write(`${k.dataDir ?? 'memory'}\n`)

async function useBrokers(): Promise<void> {
  if (k.dataDir === null) {
    await k.fork()
    await (await k.addBroker()).remove()
  }
  await k.broker(1).restart()
  await k.until.quorumLeader({ timeoutMs: 40_000 })
  if (options.isolation === 'process') await k.broker(1).pause()
}

async function useWorkers(): Promise<void> {
  await k.connect.stop()
  await k.connect.start()
  await k.connect.run({
    name: 'lines',
    'connector.class': 'FileStreamSource',
    'task.isolation': 'thread',
    file: fileURLToPath(import.meta.url),
    topic: await k.topic(),
  })
}
