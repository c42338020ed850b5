// The child process of first-record.ts. It links two new clusters, reads the first mirrored record
// and prints the elapsed times as JSON.
import type * as Kafkette from '../../fixture/index.ts'

const importMs = performance.now()
const { linkClusters, startCluster } = (await import(process.argv[2]!)) as typeof Kafkette
const clustersMs = performance.now()
await using primary = await startCluster({ topics: { orders: { records: ['first'] } } })
await using backup = await startCluster()
const linkMs = performance.now()
await using link = await linkClusters({ primary, backup })
const [record] = await backup.read(link.remoteTopic('orders'), { count: 1 })
const endMs = performance.now()
if (record?.value !== 'first') throw new Error('The mirrored record has the wrong value')
process.stdout.write(
  JSON.stringify({ link: endMs - linkMs, clusters: endMs - clustersMs, import: endMs - importMs }),
)
