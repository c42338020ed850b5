import { topicPartitionKey } from '../../../../src/base/topic-partition.ts'
import { Admin, type ClientPorts, type Properties } from '../../../../src/client/index.ts'

const LATEST_TIMESTAMP = -1

/** Returns each partition's end offset as consumers see it, keyed by `topicPartitionKey`. */
export async function topicEnds(
  topic: string,
  properties: Properties,
  ports: ClientPorts,
): Promise<ReadonlyMap<string, number>> {
  const admin = new Admin(properties, ports)
  try {
    const [described] = await admin.describeTopics([topic])
    const partitions = (described?.partitions ?? []).map(({ partition }) => partition)
    const results = await admin.listOffsets(
      partitions.map((partition) => ({ topic, partition, timestampMs: LATEST_TIMESTAMP })),
    )
    return new Map(
      [...results.values()].map(({ partition, offset }) => [
        topicPartitionKey(topic, partition),
        offset,
      ]),
    )
  } finally {
    await admin.close()
  }
}
