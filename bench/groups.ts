// Question: how long does a group of many consumers need until every member has its share, and how long when one leaves?
// Method: all members start at once in this process, with heartbeats every 100 ms, on a cluster of three brokers in the
// same process; the time runs until every partition has exactly one owner and every member its share. Then one member
// closes, and the time runs until the others have everything. Medians of the repeats, a new group each time.
// The time of the processor, for both and for clients and brokers together, does not count what else the machine does.
// Run with `npm run bench groups`, or `npm run bench groups HOST:PORT` to ask another cluster the same, for example
// Apache Kafka with group.initial.rebalance.delay.ms=0 and the properties below.
import { startCluster } from '../fixture/index.ts'
import { createClient } from '../src/client/index.ts'
import { kafkajsMember, nativeMember, type MakeMember } from './support/group-members.ts'
import { Shares } from './support/shares.ts'
import { NodeClock } from '../src/real/node-clock.ts'
import { NodeNetwork } from '../src/real/node-network.ts'
import { NodeRandom } from '../src/real/node-random.ts'

const REPEATS = 3
const LIMIT_MS = 60_000
/** With the consumer protocol the broker says how often members send heartbeats; assignments are 1 s apart as ever. */
const PROPERTIES = {
  'group.consumer.min.heartbeat.interval.ms': 100,
  'group.consumer.heartbeat.interval.ms': 100,
}
const SIZES = [
  { members: 50, partitions: 100 },
  { members: 100, partitions: 300 },
] as const
const CLIENTS: Readonly<Record<string, MakeMember>> = {
  'our client, classic': nativeMember({ 'heartbeat.interval.ms': '100' }),
  'our client, consumer protocol': nativeMember({ 'group.protocol': 'consumer' }),
  kafkajs: kafkajsMember(100),
}

const [elsewhere] = process.argv.slice(3)
await using cluster =
  elsewhere === undefined ? await startCluster({ brokers: 3, properties: PROPERTIES }) : null
const bootstrapServers = elsewhere ?? cluster?.bootstrapServers ?? ''
const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
const client = createClient({ bootstrapServers, ports })
const table: Record<string, Record<string, number>> = {}
for (const { members, partitions } of SIZES) {
  const topic = `bench-${partitions}-${Date.now()}`
  await client.admin().createTopics([{ name: topic, partitions, replicationFactor: 1 }])
  for (const [name, make] of Object.entries(CLIENTS)) {
    const times = []
    for (let round = 0; round < REPEATS; round += 1) {
      times.push(await measure(make, { topic, members, partitions }))
    }
    table[`${name}: ${members} members, ${partitions} partitions`] = {
      'all joined ms': median(times.map(({ joinedMs }) => joinedMs)),
      'one left ms': median(times.map(({ leftMs }) => leftMs)),
      'processor ms': median(times.map(({ processorMs }) => processorMs)),
    }
  }
}
console.table(table)
await client.close()

async function measure(
  make: MakeMember,
  size: { readonly topic: string; readonly members: number; readonly partitions: number },
): Promise<{ readonly joinedMs: number; readonly leftMs: number; readonly processorMs: number }> {
  const shares = new Shares(size.partitions)
  const groupId = `bench-${performance.now()}`
  const cpuFrom = process.cpuUsage()
  const fromMs = performance.now()
  const members = Array.from({ length: size.members }, (_, index) =>
    make({ bootstrapServers, groupId, topic: size.topic }, (partitions) =>
      shares.set(index, partitions),
    ),
  )
  await shares.whenStable(size.members, LIMIT_MS)
  const joinedMs = performance.now() - fromMs
  const [first, ...others] = members
  const leaveFromMs = performance.now()
  const left = first?.close()
  shares.remove(0)
  await shares.whenStable(size.members - 1, LIMIT_MS)
  const leftMs = performance.now() - leaveFromMs
  const { user, system } = process.cpuUsage(cpuFrom)
  await left
  await Promise.all(others.map((member) => member.close()))
  return { joinedMs, leftMs, processorMs: (user + system) / 1000 }
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  return Math.round(sorted[Math.floor(sorted.length / 2)] ?? Number.NaN)
}
