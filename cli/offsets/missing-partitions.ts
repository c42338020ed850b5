import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { KafkaError, type Admin } from '../../src/client/index.ts'

const UNKNOWN_TOPIC_OR_PARTITION = 3

/**
 * An error for each partition that does not exist, by `topic-partition`. A request to such a
 * partition's leader would otherwise be retried until it times out.
 */
export async function findMissingPartitions(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, KafkaError>> {
  const missing = new Map<string, KafkaError>()
  for (const [topic, wanted] of Map.groupBy(partitions, (each) => each.topic)) {
    const { count, errorCode, reason } = await lookUp(admin, topic)
    for (const { partition } of wanted) {
      if (partition >= 0 && partition < count) continue
      const key = topicPartitionKey(topic, partition)
      const message = `Failed to fetch metadata for partition ${key} ${reason}`
      missing.set(key, new KafkaError(errorCode, message))
    }
  }
  return missing
}

/** The topic's partition count, and the error for any other partition. */
async function lookUp(
  admin: Admin,
  topic: string,
): Promise<{ readonly count: number; readonly errorCode: number; readonly reason: string }> {
  try {
    const count = (await admin.topics.describe([topic]))[0]?.partitions.length ?? 0
    const reason = `because topic \`${topic}\` has ${count} partition${count === 1 ? '' : 's'}`
    return { count, errorCode: UNKNOWN_TOPIC_OR_PARTITION, reason }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    const { code, errorCode } = error
    if (code === 'INVALID_TOPIC_EXCEPTION') {
      return { count: 0, errorCode, reason: `due to invalid topic \`${topic}\`` }
    }
    if (errorCode !== UNKNOWN_TOPIC_OR_PARTITION) throw error
    const reason = `because metadata for topic \`${topic}\` could not be found`
    return { count: 0, errorCode, reason }
  }
}
