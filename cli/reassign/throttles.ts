import type { BrokerId } from '../../src/base/ids.ts'
import { keyOf } from '../../src/base/topic-partition.ts'
import {
  AlterOperation,
  ConfigResourceType,
  type Admin,
  type Reassignment,
} from '../../src/client/index.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { withCallName } from '../tool-errors.ts'
import type { AssignedReplicas } from './reassignment-file.ts'

const LEADER_RATE = 'leader.replication.throttled.rate'
const FOLLOWER_RATE = 'follower.replication.throttled.rate'
const LOG_DIR_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second'
const LEADER_REPLICAS = 'leader.replication.throttled.replicas'
const FOLLOWER_REPLICAS = 'follower.replication.throttled.replicas'

export interface PartitionMove {
  readonly topic: string
  readonly partition: number
  readonly sources: readonly BrokerId[]
  readonly destinations: readonly BrokerId[]
}

/** Merges the reassignments in progress with the proposed ones. */
export function movesOf(
  current: readonly Reassignment[],
  proposed: readonly AssignedReplicas[],
  now: readonly AssignedReplicas[],
): readonly PartitionMove[] {
  const replicasNow = new Map(now.map((each) => [keyOf(each), each.replicas]))
  const moves = new Map<string, PartitionMove>()
  for (const { topic, partition, replicas, adding } of current) {
    const sources = replicas.filter((id) => !adding.includes(id))
    moves.set(keyOf({ topic, partition }), { topic, partition, sources, destinations: adding })
  }
  for (const { topic, partition, replicas } of proposed) {
    const key = keyOf({ topic, partition })
    const sources = moves.get(key)?.sources ?? replicasNow.get(key) ?? []
    const destinations = replicas.filter((id) => !sources.includes(id))
    moves.set(key, { topic, partition, sources, destinations })
  }
  return [...moves.values()]
}

/** Each topic's throttled replicas, as comma-separated `partition:broker` pairs. */
export function throttledReplicas(
  moves: readonly PartitionMove[],
  side: 'sources' | 'destinations',
): ReadonlyMap<string, string> {
  const byTopic = new Map<string, Set<string>>()
  for (const move of moves) {
    const entries = byTopic.get(move.topic) ?? new Set()
    byTopic.set(move.topic, entries)
    for (const broker of move[side]) entries.add(`${move.partition}:${broker}`)
  }
  return new Map([...byTopic].map(([topic, entries]) => [topic, [...entries].sort().join(',')]))
}

export async function throttleBrokers(
  admin: Admin,
  moves: readonly PartitionMove[],
  bytesPerSecond: number,
  io: ToolIo,
): Promise<void> {
  const leaders = throttledReplicas(moves, 'sources')
  const followers = throttledReplicas(moves, 'destinations')
  await alter(admin, 'TOPIC', leaders.keys(), (topic) => ({
    [LEADER_REPLICAS]: leaders.get(topic) ?? '',
    [FOLLOWER_REPLICAS]: followers.get(topic) ?? '',
  }))
  const brokers = new Set(
    moves.flatMap(({ sources, destinations }) => [...sources, ...destinations]),
  )
  const rate = `${bytesPerSecond}`
  await alter(admin, 'BROKER', brokers, () => ({ [LEADER_RATE]: rate, [FOLLOWER_RATE]: rate }))
  io.out(`The inter-broker throttle limit was set to ${rate} B/s`)
}

export async function throttleLogDirs(
  admin: Admin,
  brokers: ReadonlySet<BrokerId>,
  bytesPerSecond: number,
  io: ToolIo,
): Promise<void> {
  const rate = `${bytesPerSecond}`
  await alter(admin, 'BROKER', brokers, () => ({ [LOG_DIR_RATE]: rate }))
  io.out(`The replica-alter-dir throttle limit was set to ${rate} B/s`)
}

/** Clears the topics' throttles, and those of every broker since the sources are now unknown. */
export async function clearThrottles(
  admin: Admin,
  partitions: readonly AssignedReplicas[],
  io: ToolIo,
): Promise<void> {
  const { endpoints } = await withCallName('listNodes', admin.cluster.nodes())
  const all = [...endpoints.map(({ id }) => id), ...partitions.flatMap(({ replicas }) => replicas)]
  const brokers = [...new Set(all)].sort((a, b) => a - b)
  io.out(`Clearing broker-level throttles on broker${plural(brokers)} ${brokers.join(',')}`)
  await alter(admin, 'BROKER', brokers, () => ({
    [LEADER_RATE]: null,
    [FOLLOWER_RATE]: null,
    [LOG_DIR_RATE]: null,
  }))
  const topics = namesInHashOrder([...new Set(partitions.map(({ topic }) => topic))])
  io.out(`Clearing topic-level throttles on topic${plural(topics)} ${topics.join(',')}`)
  await alter(admin, 'TOPIC', topics, () => ({
    [LEADER_REPLICAS]: null,
    [FOLLOWER_REPLICAS]: null,
  }))
}

/** Alters resources of one type in a single request. A null value deletes the config. */
function alter(
  admin: Admin,
  type: 'BROKER' | 'TOPIC',
  names: Iterable<string | number>,
  valuesOf: (name: string) => Readonly<Record<string, string | null>>,
): Promise<void> {
  const resources = Array.from(names, String).map((name) => ({
    resource: { type: ConfigResourceType[type], name },
    alterations: Object.entries(valuesOf(name)).map(([config, value]) => ({
      name: config,
      operation: value === null ? AlterOperation.DELETE : AlterOperation.SET,
      value,
    })),
  }))
  return withCallName('incrementalAlterConfigs', admin.configResources.alter(resources))
}

function plural(items: readonly unknown[]): string {
  return items.length === 1 ? '' : 's'
}
