import { hasErrorCode } from '../../src/base/errors.ts'
import {
  partitionsOfTopics,
  topicPartitionKey,
  type TopicPartition,
} from '../../src/base/topic-partition.ts'
import type { Admin, ProducerDescription } from '../../src/client/index.ts'
import { tabTable } from '../columns.ts'
import { withCallName, ToolError } from '../tool-errors.ts'
import { orFail, valueOf } from './request-failure.ts'

/** Partitions per DescribeProducers call, to limit the load on a broker. */
const BATCH = 500
const MINUTE_MS = 60_000

export interface HangingSearch {
  readonly broker: number | null
  readonly topic: string | null
  readonly partition: number | null
  readonly maxTimeoutMs: number
  readonly nowMs: number
}

interface OpenTransaction extends TopicPartition {
  readonly producer: ProducerDescription
}

/**
 * Lists transactions that are open in a partition that their coordinator does not know about, so no
 * marker will ever be written.
 */
export async function findHanging(admin: Admin, search: HangingSearch): Promise<readonly string[]> {
  const candidates = await openTransactions(admin, search)
  const hanging = candidates.length === 0 ? [] : await withoutExpected(admin, candidates)
  return tabTable(hanging, {
    Topic: ({ topic }) => topic,
    Partition: ({ partition }) => partition,
    ProducerId: ({ producer }) => producer.producerId,
    ProducerEpoch: ({ producer }) => producer.producerEpoch,
    CoordinatorEpoch: ({ producer }) => producer.coordinatorEpoch,
    StartOffset: ({ producer }) => producer.openSince ?? -1,
    LastTimestamp: ({ producer }) => producer.lastTimestampMs,
    'Duration(min)': ({ producer }) =>
      Math.trunc((search.nowMs - producer.lastTimestampMs) / MINUTE_MS),
  })
}

async function openTransactions(
  admin: Admin,
  search: HangingSearch,
): Promise<readonly OpenTransaction[]> {
  const partitions = await partitionsToSearch(admin, search)
  const found: OpenTransaction[] = []
  for (let at = 0; at < partitions.length; at += BATCH) {
    const batch = partitions.slice(at, at + BATCH)
    const where = search.broker === null ? 'Optional.empty' : `Optional[${search.broker}]`
    const failed = `Failed to describe producers for ${batch.length} partitions on broker ${where}`
    const outcomes = await orFail(
      failed,
      admin.transactions.describeProducers(batch, { broker: search.broker }),
    )
    for (const partition of batch) {
      const outcome = outcomes.get(topicPartitionKey(partition.topic, partition.partition))
      for (const producer of await orFail(failed, valueOf(outcome))) {
        const openMs = search.nowMs - producer.lastTimestampMs
        if (producer.openSince === null || openMs <= search.maxTimeoutMs) continue
        found.push({ ...partition, producer })
      }
    }
  }
  return found
}

async function partitionsToSearch(
  admin: Admin,
  { broker, topic, partition }: HangingSearch,
): Promise<readonly TopicPartition[]> {
  if (topic !== null && partition !== null) return [{ topic, partition }]
  const names =
    topic === null
      ? (await orFail('Failed to list topics', withCallName('listTopics', admin.listTopics()))).map(
          ({ name }) => name,
        )
      : [topic]
  if (names.length === 0) return []
  const topics = await orFail(
    `Failed to describe ${names.length} topics`,
    admin.topics.describe(names),
  )
  return partitionsOfTopics(topics).filter(
    ({ replicas }) => broker === null || replicas.includes(broker),
  )
}

/** Drops transactions whose coordinator tracks the partition and will write the marker. */
async function withoutExpected(
  admin: Admin,
  candidates: readonly OpenTransaction[],
): Promise<readonly OpenTransaction[]> {
  const producerIds = [...new Set(candidates.map(({ producer }) => producer.producerId))]
  const listed = await orFail(
    `Failed to list transactions for ${producerIds.length} producers`,
    admin.transactions.list({ producerIds }),
  )
  const expected = new Set<string>()
  for (const { transactionalId, producerId } of listed) {
    for (const { topic, partition } of await partitionsOf(admin, transactionalId, listed.length)) {
      expected.add(`${producerId} ${topicPartitionKey(topic, partition)}`)
    }
  }
  return candidates.filter(
    ({ topic, partition, producer }) =>
      !expected.has(`${producer.producerId} ${topicPartitionKey(topic, partition)}`),
  )
}

/** Empty if the transactional ID has expired since it was listed. */
async function partitionsOf(
  admin: Admin,
  transactionalId: string,
  count: number,
): Promise<readonly TopicPartition[]> {
  try {
    return (await admin.transactions.describe(transactionalId)).partitions
  } catch (error) {
    if (hasErrorCode(error, 'TRANSACTIONAL_ID_NOT_FOUND')) return []
    if (error instanceof ToolError) throw error
    return orFail(`Failed to describe ${count} transactions`, Promise.reject(error))
  }
}
