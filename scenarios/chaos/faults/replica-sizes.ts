// Moves leaderships in preparation for a fault, and compares a leader's logs with its followers' to
// find out what an `unreplicated` kill would lose.
import type { Cluster } from '../../../fixture/index.ts'
import { listPartitions, type FaultPartition } from '../../../failures/faults/index.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'

/** The log sizes of one partition, in bytes. */
export interface ReplicaSizes {
  readonly leader: number
  readonly followers: readonly number[]
}

/** Gives a broker back the non-internal partitions that it lost in an earlier failover. */
export function restoreLeaderships(cluster: Cluster, id: number): Promise<void> {
  return moveLeaders(cluster, ({ replicas }) => (replicas[0] === id ? id : undefined))
}

/** Whether a broker is the first replica of a non-internal partition with a responsive follower. */
export async function isPreferredLeader(cluster: Cluster, id: number): Promise<boolean> {
  return (await listUserPartitions(cluster)).some(
    ({ replicas: [first, ...followers] }) =>
      first === id && followers.some((each) => cluster.broker(each).isResponsive),
  )
}

/** Notes the leaders of the non-internal partitions, and returns a function that restores them. */
export async function saveLeaders(cluster: Cluster): Promise<() => Promise<void>> {
  const keyOf = ({ topic, partition }: FaultPartition): string =>
    topicPartitionKey(topic, partition)
  const saved = new Map(
    (await listUserPartitions(cluster)).map((each) => [keyOf(each), each.leader]),
  )
  return () => moveLeaders(cluster, (each) => saved.get(keyOf(each)))
}

/** Moves a broker's non-internal partitions to other leaders, where that is possible. */
export function demote(cluster: Cluster, id: number): Promise<void> {
  return moveLeaders(cluster, ({ leader, replicas, isr }) =>
    leader === id ? replicas.find((each) => each !== id && isr.includes(each)) : undefined,
  )
}

/** Gives each partition of these topics to the in-sync replica with the next ID. */
export function rotateLeaders(cluster: Cluster, topics: readonly string[]): Promise<void> {
  return moveLeaders(cluster, ({ topic, leader, isr }) => {
    const ids = topics.includes(topic) ? isr.toSorted((a, b) => a - b) : []
    return ids.find((id) => id > leader) ?? ids[0]
  })
}

/** Ignores a choice that is not in the ISR. */
async function moveLeaders(
  cluster: Cluster,
  choose: (partition: FaultPartition) => number | undefined,
): Promise<void> {
  for (const each of await listUserPartitions(cluster)) {
    const { topic, partition, leader, isr } = each
    const wanted = choose(each) ?? leader
    if (wanted !== leader && isr.includes(wanted))
      await cluster.moveLeader(topic, partition, wanted)
  }
}

function listUserPartitions({ admin }: Cluster): Promise<readonly FaultPartition[]> {
  return listPartitions(admin, { includeInternal: false })
}

/** The responsive brokers that replicate a non-internal partition from this one. */
export async function listFollowers(
  cluster: Cluster,
  leaderId: number,
): Promise<readonly number[]> {
  const led = (await listUserPartitions(cluster)).filter(({ leader }) => leader === leaderId)
  const replicas = new Set(led.flatMap((each) => each.replicas))
  return cluster.brokers
    .filter(({ id, isResponsive }) => id !== leaderId && isResponsive && replicas.has(id))
    .map(({ id }) => id)
}

/** Covers the non-internal partitions that a broker leads, if they have a responsive follower. */
export async function readReplicaSizes(
  cluster: Cluster,
  leaderId: number,
): Promise<ReadonlyMap<string, ReplicaSizes>> {
  const { admin, brokers } = cluster
  const led = (await listUserPartitions(cluster)).filter(({ leader }) => leader === leaderId)
  const sizesOn = async (id: number): Promise<ReadonlyMap<string, number>> => {
    const replicas = (await admin.logDirs.describe(id, led)).flatMap((each) => each.replicas)
    return new Map(
      replicas.map((each) => [topicPartitionKey(each.topic, each.partition), each.sizeBytes]),
    )
  }
  const others = brokers.filter(({ id, isResponsive }) => id !== leaderId && isResponsive)
  const copies = await Promise.all(others.map(({ id }) => sizesOn(id)))
  const sizes = new Map<string, ReplicaSizes>()
  for (const [key, leader] of await sizesOn(leaderId)) {
    const followers = copies.flatMap((copy) => copy.get(key) ?? [])
    if (followers.length > 0) sizes.set(key, { leader, followers })
  }
  return sizes
}

export function hasLag({ leader, followers }: ReplicaSizes): boolean {
  return Math.min(...followers) < leader
}

/**
 * Whether the leader alone has some records. A partition whose last records reached only one of its
 * followers spoils that: acks=all producers wait for the other, and write nothing that could be lost.
 */
export function hasUnreplicatedTail(partitions: readonly ReplicaSizes[]): boolean {
  const behind = partitions.filter(hasLag)
  return (
    behind.length > 0 && behind.every(({ leader, followers }) => Math.max(...followers) < leader)
  )
}

/** Whether all followers now have what their leader had earlier. */
export function hasCaughtUp(
  earlier: ReadonlyMap<string, ReplicaSizes>,
  now: ReadonlyMap<string, ReplicaSizes>,
): boolean {
  return [...now].every(
    ([key, { followers }]) => Math.min(...followers) >= (earlier.get(key)?.leader ?? 0),
  )
}
