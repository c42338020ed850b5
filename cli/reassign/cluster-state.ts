import { nullOnError } from '../../src/base/errors.ts'
import type { BrokerId } from '../../src/base/ids.ts'
import { keyOf, partitionsOfTopics, type TopicPartition } from '../../src/base/topic-partition.ts'
import { KafkaError, type Admin } from '../../src/client/index.ts'
import { withCallName } from '../tool-errors.ts'
import type { AssignedReplicas } from './reassignment-file.ts'

const UNKNOWN_TOPIC_OR_PARTITION = 3

/** Throws `KafkaError` if a topic does not exist. */
export async function replicasOfTopics(
  admin: Admin,
  topics: readonly string[],
): Promise<readonly AssignedReplicas[]> {
  const found: AssignedReplicas[] = []
  for (const topic of new Set(topics)) {
    const described = await replicasOfTopic(admin, topic)
    if (described === null) {
      throw new KafkaError(UNKNOWN_TOPIC_OR_PARTITION, `Topic ${topic} not found.`)
    }
    found.push(...described)
  }
  return found
}

/** Returns null if the topic does not exist. */
export async function replicasOfTopic(
  admin: Admin,
  topic: string,
): Promise<readonly AssignedReplicas[] | null> {
  const request = withCallName('describeTopicPartitions', admin.topics.describe([topic]))
  const described = await nullOnError(request, 'UNKNOWN_TOPIC_OR_PARTITION')
  return described && partitionsOfTopics(described)
}

/** Throws `KafkaError` if a partition does not exist. */
export async function replicasOfPartitions(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<readonly AssignedReplicas[]> {
  const wanted = new Set(partitions.map(keyOf))
  const all = await replicasOfTopics(
    admin,
    partitions.map(({ topic }) => topic),
  )
  const found = all.filter((each) => wanted.has(keyOf(each)))
  for (const each of found) wanted.delete(keyOf(each))
  if (wanted.size === 0) return found
  const missing = [...wanted].join(', ')
  throw new KafkaError(UNKNOWN_TOPIC_OR_PARTITION, `Unable to find partition: ${missing}`)
}

export interface BrokerRack {
  readonly id: BrokerId
  readonly rack: string | null
}

/** Sorted by broker ID. */
export async function brokersOfCluster(admin: Admin): Promise<readonly BrokerRack[]> {
  const { endpoints } = await withCallName('listNodes', admin.cluster.brokers())
  return endpoints.map(({ id, rack }) => ({ id, rack }))
}
