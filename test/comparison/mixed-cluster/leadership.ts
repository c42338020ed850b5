// Places leaders and coordinators on chosen brokers, and finds out where they are.
import { present } from '../../../src/base/assert.ts'
import { coordinatorPartition } from '../../../src/base/java-hash.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { findCoordinatorApi } from '../../../src/wire/messages/10-find-coordinator.ts'
import { BROKER_IDS, PARTITIONS, type MixedCluster } from './mixed-cluster.ts'

export const OFFSETS_TOPIC = '__consumer_offsets'
export const TRANSACTIONS_TOPIC = '__transaction_state'

const KEY_TYPES = { group: 0, transaction: 1 } as const

export interface PartitionState extends TopicPartition {
  readonly leader: number
  readonly isr: readonly number[]
}

/** Returns a group ID or transactional ID that is stored in this partition of its internal topic. */
export function idInPartition(prefix: string, partition: number): string {
  for (let suffix = 0; ; suffix += 1) {
    const id = `${prefix}${suffix}`
    if (coordinatorPartition(id, PARTITIONS.length) === partition) return id
  }
}

/** Returns -1 if there is no coordinator. The first request creates the internal topic. */
export async function findCoordinator(
  cluster: MixedCluster,
  type: keyof typeof KEY_TYPES,
  id: string,
): Promise<number> {
  const request = { keyType: KEY_TYPES[type], coordinatorKeys: [id] }
  const { body } = await cluster.admin.request(findCoordinatorApi, request)
  return present(body.coordinators[0], `the coordinator of ${id}`).nodeId
}

/** Lists every partition as each running broker sees it, because their metadata can differ. */
export async function describePartitions(cluster: MixedCluster): Promise<PartitionState[]> {
  const states: PartitionState[] = []

  for (const id of cluster.runningBrokers) {
    const request = { topics: null, allowAutoTopicCreation: false }
    const { body } = await cluster.admin.request(metadataApi, request, id)

    for (const { name, partitions } of body.topics) {
      const topic = present(name, 'a topic name')
      for (const { partitionIndex, leaderId, isrNodes } of partitions) {
        states.push({ topic, partition: partitionIndex, leader: leaderId, isr: isrNodes })
      }
    }
  }
  return states
}

export async function untilEveryPartition(
  cluster: MixedCluster,
  what: string,
  isReady: (state: PartitionState) => boolean,
): Promise<void> {
  await cluster.until(what, async () => {
    const states = await describePartitions(cluster)
    const waiting = states.find((state) => !isReady(state))
    return waiting === undefined || JSON.stringify(waiting)
  })
}

/**
 * Waits for full ISRs, and moves the leaders of all topics. The controller elects replicas in their
 * order, so the second replica is of the other implementation, which then takes over after a failure.
 */
export async function placeLeaders(
  cluster: MixedCluster,
  leaderOf: (partition: number) => number,
): Promise<void> {
  const { reassignments } = cluster.admin
  await untilEveryPartition(cluster, 'full ISRs', ({ isr }) => isr.length === BROKER_IDS.length)

  const topics = await cluster.admin.listTopics({ includeInternal: true })
  const assignments = topics.flatMap(({ name }) =>
    PARTITIONS.map((partition) => {
      return { topic: name, partition, replicas: orderReplicas(cluster, leaderOf(partition)) }
    }),
  )
  for (const error of (await reassignments.alter(assignments)).values()) {
    if (error !== null) throw error
  }

  for (const error of (await reassignments.elect('PREFERRED', null)).values()) {
    if (error !== null) throw error
  }
  await untilEveryPartition(
    cluster,
    'the preferred leaders',
    ({ partition, leader }) => leader === leaderOf(partition),
  )
}

function orderReplicas(cluster: MixedCluster, leader: number): number[] {
  const isLikeLeader = (id: number) =>
    cluster.implementationOf(id) === cluster.implementationOf(leader)
  const followers = BROKER_IDS.filter((id) => id !== leader)

  return [leader, ...followers.filter((id) => !isLikeLeader(id)), ...followers.filter(isLikeLeader)]
}
