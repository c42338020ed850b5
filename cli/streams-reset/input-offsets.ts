import { present } from '../../src/base/assert.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { Admin } from '../../src/client/index.ts'
import { readTextFile } from '../command-config.ts'
import { parsePlan } from '../consumer-groups/reset-plan.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { parseDateTime, parseDuration } from '../offsets/java-time.ts'
import { earliestOffsets, latestOffsets, offsetsOf, type Offsets } from '../offsets/log-offsets.ts'
import type { NewOffset } from '../offsets/new-offsets.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { ToolError } from '../tool-errors.ts'

/** The offsets that the options select, limited to the offsets that each partition has. */
export async function planInputOffsets(
  admin: Admin,
  partitions: readonly TopicPartition[],
  options: ParsedOptions,
  io: ToolIo,
): Promise<readonly NewOffset[]> {
  const [starts, ends] = await Promise.all([
    earliestOffsets(admin, partitions),
    latestOffsets(admin, partitions),
  ])
  const plan = (choose: (partition: TopicPartition) => number): readonly NewOffset[] =>
    partitions.map((partition) => ({ ...partition, offset: choose(partition) }))
  const timestampMs = timestampOf(options)
  if (timestampMs !== null) {
    const found = await offsetsOf(admin, partitions, timestampMs)
    return plan((each) => {
      if (offsetIn(found, each) >= 0) return offsetIn(found, each)
      io.out(
        `Partition ${each.partition} from topic ${each.topic} is empty, without a committed record. Falling back to latest known offset.`,
      )
      return offsetIn(ends, each)
    })
  }
  const requested = await requestedOffsets(admin, options, ends, io)
  if (requested === null)
    return plan((each) => offsetIn(options.has('to-latest') ? ends : starts, each))
  return plan((each) => clamp(requested(each), offsetIn(starts, each), offsetIn(ends, each), io))
}

export function offsetIn(offsets: Offsets, { topic, partition }: TopicPartition): number {
  return present(offsets.get(topicPartitionKey(topic, partition)), `an offset of ${topic}`)
}

function timestampOf(options: ParsedOptions): number | null {
  const dateTime = options.value('to-datetime')
  if (dateTime !== null) return parseDateTime(dateTime)
  const duration = options.value('by-duration')
  return duration === null ? null : Math.max(0, Date.now() - parseDuration(duration))
}

async function requestedOffsets(
  admin: Admin,
  options: ParsedOptions,
  ends: Offsets,
  io: ToolIo,
): Promise<((partition: TopicPartition) => number) | null> {
  const groupId = options.value('application-id') ?? ''
  const offset = options.number('to-offset')
  if (offset !== null) return () => offset
  const shift = options.number('shift-by')
  if (shift !== null) {
    const committed = await admin.groups.offsets(groupId)
    // Kafka's tool shifts the position of a consumer, which starts at the end by default.
    return (each) =>
      shift +
      (committed.get(topicPartitionKey(each.topic, each.partition))?.offset ?? offsetIn(ends, each))
  }
  const file = options.value('from-file')
  if (file === null) return null
  const rows = parsePlan(readTextFile(file), groupId, io.err).get(groupId) ?? []
  return ({ topic, partition }) => {
    const row = rows.findLast((each) => each.topic === topic && each.partition === partition)
    if (row !== undefined) return row.offset
    throw new ToolError(
      `${file} has no offset for ${topic}-${partition}; it must list every partition of the input topics`,
    )
  }
}

/** Kafka's tool also reports an offset that equals a limit. */
function clamp(offset: number, start: number, end: number, io: ToolIo): number {
  if (offset > start && offset < end) return offset
  const [relation, limit] =
    offset >= end ? ['higher than latest', end] : ['lower than earliest', start]
  io.out(`New offset (${offset}) is ${relation} offset. Value will be set to ${limit}`)
  return limit
}
