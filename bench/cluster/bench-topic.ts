import { hasErrorCode } from '../../src/base/errors.ts'
import { OffsetSpec, type Admin } from '../../src/client/index.ts'
import { produceApi, type ProduceRequest } from '../../src/wire/messages/00-produce.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { initProducerIdApi } from '../../src/wire/messages/22-init-producer-id.ts'
import type { Input } from '../../src/wire/schema.ts'
import { checkErrorCode, REQUEST_TIMEOUT_MS } from '../load/client.ts'
import type { ProducerRoute, LoadRoute } from '../load/job.ts'
import type { BenchCluster } from './target.ts'

/** Kafka's controller limits the number of metadata records that one request may cause. */
export const PARTITIONS_PER_REQUEST = 2000
const PARTITIONS_PER_PRODUCE = 200
/** Later versions identify a topic by its ID. */
export const BY_TOPIC_NAME = { limits: { max: 12 } }

export type TopicLeader = LoadRoute & { readonly id: number }

export interface BenchTopic {
  readonly name: string
  readonly partitions: number
  readonly leaders: readonly TopicLeader[]
}

/** Grows a new topic to `partitions`, and waits until every partition's leader serves requests. */
export async function openTopic(
  target: BenchCluster,
  name: string,
  partitions: number,
): Promise<BenchTopic> {
  const { admin } = target
  for (let count = PARTITIONS_PER_REQUEST; count < partitions; count += PARTITIONS_PER_REQUEST) {
    await admin.createPartitions(name, Math.min(partitions, count + PARTITIONS_PER_REQUEST))
  }
  let leaderIds: readonly number[] = []
  await target.until(`elect the leaders of ${name}`, async () => {
    leaderIds = await leadersOf(admin, name)
    return leaderIds.length === partitions && !leaderIds.includes(-1)
  })
  await endOffsets(admin, name, partitions)
  const leaders = (await admin.describeCluster()).brokers.map(({ id, host, port }) => ({
    id,
    host,
    port,
    partitions: leaderIds.flatMap((leader, partition) => (leader === id ? partition : [])),
  }))
  return { name, partitions, leaders: leaders.filter((leader) => leader.partitions.length > 0) }
}

/** By partition; -1 stands for no leader. Empty until the topic appears in the metadata. */
export async function leadersOf(admin: Admin, topic: string): Promise<readonly number[]> {
  try {
    const [metadata] = await admin.describeTopics([topic])
    return metadata!.partitions.map(({ leader }) => leader)
  } catch (error) {
    if (hasErrorCode(error, 'UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE')) return []
    throw error
  }
}

/**
 * Writes a batch to every partition with acks=all. This opens the log files and starts the
 * followers, which would otherwise take up much of a short run.
 */
export async function primeTopic(admin: Admin, topic: BenchTopic, records: Buffer): Promise<void> {
  const size = Math.max(1, Math.min(PARTITIONS_PER_PRODUCE, Math.floor(2 ** 24 / records.length)))
  for (const { id, partitions } of topic.leaders) {
    for (let from = 0; from < partitions.length; from += size) {
      const partitionData = partitions.slice(from, from + size).map((index) => ({ index, records }))
      await produce(admin, id, [{ name: topic.name, partitionData }])
    }
  }
}

/** Sends one request with acks=all. Throws `KafkaError` if any partition rejects it. */
export async function produce(
  admin: Admin,
  broker: number,
  topicData: Input<ProduceRequest>['topicData'],
): Promise<void> {
  const request = { acks: -1, timeoutMs: REQUEST_TIMEOUT_MS, topicData }
  const { body } = await admin.request(produceApi, request, broker, BY_TOPIC_NAME)
  for (const { errorCode } of body.responses.flatMap((each) => each.partitionResponses)) {
    checkErrorCode('Produce', errorCode)
  }
}

/** Gives each connection its own producer ID. */
export async function withProducerIds(
  target: BenchCluster,
  routes: readonly LoadRoute[],
): Promise<readonly ProducerRoute[]> {
  const request = { transactionalId: null, transactionTimeoutMs: REQUEST_TIMEOUT_MS }
  const assigned: ProducerRoute[] = []
  await target.until('assign producer IDs', async () => {
    for (const route of routes.slice(assigned.length)) {
      const { body } = await target.admin.request(initProducerIdApi, request, 'any')
      // A broker is still waiting for a block of IDs.
      if (body.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) return false

      checkErrorCode('InitProducerId', body.errorCode)
      assigned.push({ ...route, producerId: body.producerId })
    }
    return true
  })
  return assigned
}

/** The high watermarks, by partition. */
export async function endOffsets(
  admin: Admin,
  topic: string,
  partitions: number,
): Promise<readonly number[]> {
  const queries = Array.from({ length: partitions }, (_, partition) => ({
    topic,
    partition,
    timestampMs: OffsetSpec.LATEST,
  }))
  const offsets = queries.map(() => -1)
  for (const { partition, offset } of (await admin.listOffsets(queries)).values()) {
    offsets[partition] = offset
  }
  return offsets
}
