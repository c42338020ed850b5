// Measures how long a large consumer group takes to stabilize, and to rebalance when a member
// leaves. All members start together in this process, next to three brokers, and heartbeat every
// 100 ms. A group is stable when the assignment is even and every partition has exactly one owner.
// Figures are medians over new groups. CPU time covers both phases, for clients and brokers.
//
//   npm run bench groups [HOST:PORT]
//
// An external cluster needs group.initial.rebalance.delay.ms=0 and the properties below.
import { startCluster } from '../fixture/index.ts'
import { createClient } from '../src/client/index.ts'
import { kafkajsMember, nativeMember, type MakeMember } from './support/group-members.ts'
import { AssignmentTracker } from './support/assignment-tracker.ts'
import { median } from './support/figures.ts'
import { realPorts } from '../fixture/launch/real-ports.ts'

const REPEATS = 3
const LIMIT_MS = 60_000
/** The broker sets the consumer protocol's heartbeat interval. Assignments stay 1 s apart. */
const PROPERTIES = {
  'group.consumer.min.heartbeat.interval.ms': 100,
  'group.consumer.heartbeat.interval.ms': 100,
}
const SIZES = [
  { members: 50, partitions: 100 },
  { members: 100, partitions: 300 },
] as const
const CLIENTS: Readonly<Record<string, MakeMember>> = {
  'Kafkette client, classic protocol': nativeMember({ 'heartbeat.interval.ms': '100' }),
  'Kafkette client, consumer protocol': nativeMember({ 'group.protocol': 'consumer' }),
  kafkajs: kafkajsMember(100),
}

const [external] = process.argv.slice(3)
await using cluster =
  external === undefined ? await startCluster({ brokers: 3, properties: PROPERTIES }) : null
const bootstrapServers = external ?? cluster?.bootstrapServers ?? ''
const ports = realPorts()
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
      'initial assignment ms': Math.round(median(times.map(({ joinedMs }) => joinedMs))),
      'rebalance ms': Math.round(median(times.map(({ leftMs }) => leftMs))),
      'CPU ms': Math.round(median(times.map(({ cpuMs }) => cpuMs))),
    }
  }
}
console.table(table)
await client.close()

async function measure(
  make: MakeMember,
  size: { readonly topic: string; readonly members: number; readonly partitions: number },
): Promise<{ readonly joinedMs: number; readonly leftMs: number; readonly cpuMs: number }> {
  const assignments = new AssignmentTracker(size.partitions)
  const groupId = `bench-${performance.now()}`
  const cpuFrom = process.cpuUsage()
  const fromMs = performance.now()
  const members = Array.from({ length: size.members }, (_, index) =>
    make({ bootstrapServers, groupId, topic: size.topic }, (partitions) =>
      assignments.set(index, partitions),
    ),
  )
  await assignments.whenStable(size.members, LIMIT_MS)
  const joinedMs = performance.now() - fromMs
  const [first, ...others] = members
  const leaveFromMs = performance.now()
  const left = first?.close()
  assignments.remove(0)
  await assignments.whenStable(size.members - 1, LIMIT_MS)
  const leftMs = performance.now() - leaveFromMs
  const { user, system } = process.cpuUsage(cpuFrom)
  await left
  await Promise.all(others.map((member) => member.close()))
  return { joinedMs, leftMs, cpuMs: (user + system) / 1000 }
}
