import {
  Admin,
  OffsetSpec,
  type ClientPorts,
  type Properties,
} from '../../../../src/client/index.ts'

/** Returns each partition's end offset as consumers see it. */
export async function topicEnds(
  topic: string,
  properties: Properties,
  ports: ClientPorts,
): Promise<ReadonlyMap<number, number>> {
  const admin = new Admin(properties, ports)
  try {
    const [described] = await admin.describeTopics([topic])
    const partitions = (described?.partitions ?? []).map(({ partition }) => partition)
    const results = await admin.listOffsets(
      partitions.map((partition) => ({ topic, partition, timestampMs: OffsetSpec.LATEST })),
    )
    return new Map([...results.values()].map(({ partition, offset }) => [partition, offset]))
  } finally {
    await admin.close()
  }
}
