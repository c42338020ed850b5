import { nullOnError } from '../../src/base/errors.ts'
import { partitionsInHashOrder } from '../../src/base/java-hash-map.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { Admin, StreamsGroupDescription } from '../../src/client/index.ts'
import { javaList } from '../java-values.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { latestOffsets } from '../offsets/log-offsets.ts'
import type { NewOffset } from '../offsets/new-offsets.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { ToolError } from '../tool-errors.ts'
import { offsetIn, planInputOffsets } from './input-offsets.ts'
import { selectInternalTopics } from './internal-topics.ts'

/** The partition count of each topic in the cluster. */
type Topics = ReadonlyMap<string, number>

/** Returns the exit code, which is 1 if an input or intermediate topic does not exist. */
export async function resetApplication(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<number> {
  const described = (await admin.describeAllTopics()).filter(({ isInternal }) => !isInternal)
  const topics = new Map(described.map(({ name, partitions }) => [name, partitions.length]))
  const streamsGroup = await findEmptyStreamsGroup(admin, options.value('application-id') ?? '')
  // Kafka's tool checks these names last, when it has already changed the offsets.
  const internal = await selectInternalTopics(admin, [...topics.keys()], streamsGroup, options, io)
  await requireEmptyGroup(admin, options, io)
  if (options.has('dry-run')) {
    io.out(
      '----Dry run displays the actions which will be performed when running Streams Reset Tool----',
    )
  }
  const areAllFound = await resetOffsets(admin, topics, options, io)
  const which = options.has('internal-topics') ? 'specified' : 'inferred'
  io.out(`Deleting ${which} internal topics ${javaList(internal)}`)
  if (!options.has('dry-run') && internal.length > 0) {
    await admin.deleteTopics([...new Set(internal)], { ifExists: true })
  }
  io.out('Done.')
  return areAllFound ? 0 : 1
}

/** Returns null unless the application uses `group.protocol=streams`. Throws if it is running. */
async function findEmptyStreamsGroup(
  admin: Admin,
  groupId: string,
): Promise<StreamsGroupDescription | null> {
  const request = admin.streamsGroups.describe(groupId)
  const group = await nullOnError(request, 'GROUP_ID_NOT_FOUND', 'UNSUPPORTED_VERSION')
  if (group === null || group.members.length === 0) return group
  const memberIds = group.members.map(({ memberId }) => memberId)
  throw new ToolError(
    `Streams group '${groupId}' is still active and has following members: ${javaList(memberIds)}. ` +
      "Stop every instance first. '--force' cannot remove them; a crashed member leaves after its session timeout.",
    'java.lang.IllegalStateException',
  )
}

async function requireEmptyGroup(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const groupId = options.value('application-id') ?? ''
  const group = await nullOnError(admin.consumerGroups.describe(groupId), 'GROUP_ID_NOT_FOUND')
  const memberIds = group?.members.map(({ memberId }) => memberId) ?? []
  if (memberIds.length === 0) return
  if (!options.has('force')) {
    throw new ToolError(
      `Consumer group '${groupId}' is still active and has following members: ${javaList(memberIds)}. ` +
        'Make sure to stop all running application instances before running the reset tool. ' +
        "You can use option '--force' to remove active members from the group.",
      'java.lang.IllegalStateException',
    )
  }
  io.out(`Force deleting all active members in the group: ${groupId}`)
  if (options.has('dry-run')) return
  for (const id of memberIds) await admin.groups.removeMember(groupId, id, 'application reset')
}

/** Returns whether every topic exists. */
async function resetOffsets(
  admin: Admin,
  topics: Topics,
  options: ParsedOptions,
  io: ToolIo,
): Promise<boolean> {
  const groupId = options.value('application-id') ?? ''
  const inputs = options.values('input-topics')
  const intermediates = options.values('intermediate-topics')
  printTopics(topics, inputs, intermediates, io)
  const inputPartitions = partitionsOf(topics, inputs)
  const skipped = partitionsOf(
    topics,
    intermediates.filter((name) => !inputs.includes(name)),
  )
  const offsets: NewOffset[] = []
  if (inputPartitions.length > 0) {
    io.out(`Following input topics offsets will be reset to (for consumer group ${groupId})`)
    for (const each of await planInputOffsets(admin, inputPartitions, options, io)) {
      io.out(`Topic: ${each.topic} Partition: ${each.partition} Offset: ${each.offset}`)
      offsets.push(each)
    }
  }
  if (skipped.length > 0) {
    io.out(
      `Following intermediate topics offsets will be reset to end (for consumer group ${groupId})`,
    )
    const ends = await latestOffsets(admin, skipped)
    for (const each of skipped) {
      io.out(`Topic: ${each.topic}`)
      offsets.push({ ...each, offset: offsetIn(ends, each) })
    }
  }
  if (offsets.length > 0) {
    if (!options.has('dry-run')) await admin.groups.alterOffsets(groupId, offsets)
    io.out('Done.')
  }
  return [...inputs, ...intermediates].every((name) => topics.has(name))
}

function printTopics(
  topics: Topics,
  inputs: readonly string[],
  intermediates: readonly string[],
  io: ToolIo,
): void {
  if (intermediates.length > 0) {
    io.out('WARN: `--intermediate-topics` is deprecated and will be removed in a future release')
  } else if (inputs.length === 0)
    io.out('No input or intermediate topics specified. Skipping seek.')
  if (inputs.length > 0) io.out(`Reset-offsets for input topics ${javaList(inputs)}`)
  if (intermediates.length > 0) {
    io.out(`Seek-to-end for intermediate topics ${javaList(intermediates)}`)
  }
  const lists = [
    ['input', inputs, 'Topic: '],
    ['intermediate', intermediates, 'Topic:'],
  ] as const
  for (const [kind, names, label] of lists) {
    const missing = names.filter((name) => !topics.has(name))
    if (missing.length > 0) io.out(`Following ${kind} topics are not found, skipping them`)
    for (const name of missing) io.out(label + name)
  }
}

function partitionsOf(topics: Topics, names: readonly string[]): readonly TopicPartition[] {
  return partitionsInHashOrder(
    [...new Set(names)].flatMap((topic) =>
      Array.from({ length: topics.get(topic) ?? 0 }, (_, partition) => ({ topic, partition })),
    ),
  )
}
