import { parseInteger } from '../../../src/base/int64.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import type { SourceMap, TopicOffset } from '../../api/plugin-types.ts'
import { RequestError } from '../../api/errors.ts'
import type { ConnectorOffset } from '../../store/offset-records.ts'

const TOPIC = 'kafka_topic'
const PARTITION = 'kafka_partition'
const OFFSET = 'kafka_offset'

/** An offset to set for a sink's consumer group. Null deletes the committed offset. */
export interface RequestedOffset extends TopicPartition {
  readonly offset: number | null
}

/** A committed offset as the REST API shows it. */
export function sinkOffset({ topic, partition, offset }: TopicOffset): ConnectorOffset {
  return { partition: { [PARTITION]: partition, [TOPIC]: topic }, offset: { [OFFSET]: offset } }
}

/** Accepts numbers as strings too. Throws `RequestError` with Kafka's messages. */
export function parseSinkOffsets(offsets: readonly ConnectorOffset[]): readonly RequestedOffset[] {
  return offsets.map(({ partition: input, offset }) => {
    // The REST layer does not validate the partition.
    const partition = input as SourceMap | null | undefined
    if (partition === null || partition === undefined) {
      throw badRequest('The partition for a sink connector offset cannot be null or missing')
    }
    if (!(TOPIC in partition) || !(PARTITION in partition)) {
      throw badRequest(
        `The partition for a sink connector offset must contain the keys '${TOPIC}' and '${PARTITION}'`,
      )
    }
    if (partition[TOPIC] === null) {
      throw badRequest('Kafka topic names must be valid strings and may not be null')
    }
    if (partition[PARTITION] === null) {
      throw badRequest('Kafka partitions must be valid numbers and may not be null')
    }
    const number = parseInteger(String(partition[PARTITION]), 32)
    if (typeof number !== 'number') {
      throw badRequest(
        `Failed to parse the following Kafka partition value in the provided offsets: '${partition[PARTITION]}'. Partition values for sink connectors need to be integers.`,
      )
    }
    const topic = String(partition[TOPIC])
    return { topic, partition: number, offset: offset === null ? null : offsetOf(offset) }
  })
}

function offsetOf(map: SourceMap): number {
  if (!(OFFSET in map)) {
    throw badRequest(
      `The offset for a sink connector should either be null or contain the key '${OFFSET}'`,
    )
  }
  const offset = parseInteger(String(map[OFFSET]), 64)
  if (offset !== null && offset > Number.MAX_SAFE_INTEGER) {
    throw badRequest(
      `Offset ${offset} exceeds the largest supported offset, ${Number.MAX_SAFE_INTEGER}`,
    )
  }
  if (offset !== null) return Number(offset)
  throw badRequest(
    `Failed to parse the following Kafka offset value in the provided offsets: '${map[OFFSET]}'. Offset values for sink connectors need to be integers.`,
  )
}

function badRequest(message: string): RequestError {
  return new RequestError(400, message)
}
