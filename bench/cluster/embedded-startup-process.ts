// A child process of the startup benchmark. It starts clusters in turn and prints their timings.
import type { Cluster, StartClusterOptions } from '../../fixture/index.ts'

/** `readyMs` and `firstAckMs` count from the call to `startCluster`. The others are durations. */
type StartTimes = {
  readonly importMs: number
  readonly readyMs: number
  readonly firstAckMs: number
  readonly stopMs: number
}

const KINDS: Readonly<Record<string, StartClusterOptions>> = {
  inline: { brokers: 3 },
  'inline-disk': { brokers: 3, storage: 'disk' },
  process: { brokers: 3, isolation: 'process' },
}
const CLUSTERS = 5

const [kind = 'inline'] = process.argv.slice(2)
const importFromMs = performance.now()
const { startCluster } = await import('../../fixture/index.ts')
const importMs = performance.now() - importFromMs
const times: StartTimes[] = []
for (let round = 0; round < (kind === 'inline' ? CLUSTERS : 1); round += 1) {
  const fromMs = performance.now()
  const cluster = await startCluster(KINDS[kind])
  const readyMs = performance.now() - fromMs
  await sendOne(cluster)
  const firstAckMs = performance.now() - fromMs
  const [record] = await cluster.read('t')
  if (record?.value !== 'first') throw new Error('The acknowledged record is not in the log')
  const stopFromMs = performance.now()
  await cluster.stop()
  times.push({ importMs, readyMs, firstAckMs, stopMs: performance.now() - stopFromMs })
}
process.stdout.write(`${JSON.stringify(times)}\n`)

/** Creates a topic with three replicas and produces one record with acks=all. */
async function sendOne({ bootstrapServers }: Cluster): Promise<void> {
  const { createClient } = await import('../../src/client/index.ts')
  const { realPorts } = await import('../../fixture/launch/real-ports.ts')
  const client = createClient({ bootstrapServers, ports: realPorts() })
  await client.admin().createTopics([{ name: 't', partitions: 1, replicationFactor: 3 }])
  await client.producer({ acks: 'all' }).send({ topic: 't', value: Buffer.from('first') })
  await client.close()
}
