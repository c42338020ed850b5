import { hasErrorCode } from '../../src/base/errors.ts'
import { keyOf, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { Admin, StreamsGroupDescription } from '../../src/client/index.ts'
import { checkInactive, resetEachGroup, resetPartitions } from '../consumer-groups/reset-offsets.ts'
import { printGroupError, withPlainMessage, type GroupAction } from '../groups/group-action.ts'
import { stateName } from '../groups/group-names.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { NewOffset } from '../offsets/new-offsets.ts'
import { resolvePartitions } from '../offsets/topic-arguments.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { ToolError, UsageError } from '../tool-errors.ts'
import {
  committedInputs,
  deletableTopicsOf,
  describeStreamsGroup,
  internalTopicsOf,
} from './streams-group-lookup.ts'

/** Prints the new offsets. With `--execute`, commits them and deletes the chosen internal topics. */
export const resetStreamsOffsets: GroupAction = resetEachGroup('streams', resetGroup)

async function resetGroup(
  admin: Admin,
  groupId: string,
  options: ParsedOptions,
  io: ToolIo,
): Promise<readonly NewOffset[]> {
  // Without a topology, the partitions must be named by --input-topic or --from-file.
  const group = await describeStreamsGroup(admin, groupId).catch((error: unknown) => {
    if (hasErrorCode(error, 'GROUP_ID_NOT_FOUND') && !options.has('all-input-topics')) return null
    throw error
  })
  if (!checkInactive(groupId, stateName(group?.state ?? 'Dead'), io)) return []
  const topics = topicsToDelete(groupId, group, options, io)
  const partitions =
    group !== null && options.has('all-input-topics')
      ? await committedInputs(admin, group)
      : await namedPartitions(admin, groupId, options)
  if (partitions === null) {
    printGroupError(`One or more topics are not part of the group '${groupId}'.`, io)
    return []
  }
  const offsets = await resetPartitions({ admin, options, io, groupId, partitions })
  if (topics.length > 0) await withPlainMessage(admin.deleteTopics(topics, { ifExists: true }))
  return offsets
}

/** Null if the group has no committed offset for one of the requested partitions. */
async function namedPartitions(
  admin: Admin,
  groupId: string,
  options: ParsedOptions,
): Promise<readonly TopicPartition[] | null> {
  if (!options.has('input-topic')) {
    if (options.has('from-file')) return []
    const problem = 'One of the reset scopes should be defined: --all-input-topics, --input-topic.'
    throw new UsageError(problem)
  }
  const partitions = await resolvePartitions(admin, options.values('input-topic'))
  const committed = await admin.groups.offsets(groupId)
  return partitions.every((each) => committed.has(keyOf(each))) ? partitions : null
}

/** Kafka's tool deletes any topic that is named. A typo must not delete an unrelated topic. */
function topicsToDelete(
  groupId: string,
  group: StreamsGroupDescription | null,
  options: ParsedOptions,
  io: ToolIo,
): readonly string[] {
  if (options.has('delete-all-internal-topics')) {
    return group === null ? [] : deletableTopicsOf(group, io)
  }
  const named = [...new Set(options.values('delete-internal-topic'))]
  const internal = group === null ? [] : internalTopicsOf(group)
  const other = named.find((topic) => !internal.includes(topic))
  if (other === undefined) return named
  const choices = internal.length === 0 ? 'It has none.' : `Choose from: ${internal.join(', ')}.`
  throw new ToolError(`'${other}' is not an internal topic of the group '${groupId}'. ${choices}`)
}
