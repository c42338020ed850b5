// Measures how the cost of producing grows with the number of topics. A test cluster of three brokers
// gets one `k.produce` for each of its topics, one call after the other. The figures are the medians
// of the process's CPU time over five new clusters, after one that warms up the code.
//
//   npm run bench -- topics [COUNT...]     (default: 100 1000)
import { startCluster } from '../fixture/index.ts'
import { median, rounded } from './support/figures.ts'
import { positiveInteger } from './support/options.ts'

const RUNS = 5
const WARM_UP_TOPICS = 1000

const given = process.argv.slice(3)
const counts = given.length === 0 ? [100, 1000] : given.map(positiveInteger)

await measureCpuMs(WARM_UP_TOPICS)

for (const count of counts) {
  const runs: number[] = []
  while (runs.length < RUNS) runs.push(await measureCpuMs(count))

  const cpuMs = median(runs)
  process.stdout.write(`${count} topics: ${rounded(cpuMs)} ms, ${rounded(cpuMs / count)} ms each\n`)
}

async function measureCpuMs(count: number): Promise<number> {
  const names = Array.from({ length: count }, (_, index) => `topic-${index}`)
  const topics = Object.fromEntries(names.map((name) => [name, {}]))
  await using k = await startCluster({ brokers: 3, topics })

  const before = process.cpuUsage()
  for (const name of names) await k.produce(name, ['record'])
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1000
}
