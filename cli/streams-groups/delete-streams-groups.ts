import type { Admin } from '../../src/client/index.ts'
import { deleteGroupOffsets, failureOf } from '../consumer-groups/delete-groups.ts'
import { stateName } from '../groups/group-names.ts'
import { printDeletion } from '../groups/group-output.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { parseTopicArguments } from '../offsets/topic-arguments.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { causeText } from '../tool-errors.ts'
import { committedInputs, deletableTopicsOf, describeStreamsGroup } from './streams-group-lookup.ts'
import { findGroups } from '../groups/find-groups.ts'

const NOT_EMPTY = 'org.apache.kafka.common.errors.GroupNotEmptyException'

/** Deletes empty streams groups, and with `--delete-all-internal-topics` their topics too. */
export async function deleteStreamsGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const states = new Map(
    (await findGroups(admin, 'streams')).map((each) => [each.groupId, each.state]),
  )
  const outcomes = new Map<string, string | null>()
  const topicsByGroup = new Map<string, readonly string[]>()
  for (const id of options.has('all-groups') ? states.keys() : new Set(options.values('group'))) {
    const problem = checkDeletable(id, states.get(id))
    outcomes.set(id, problem)
    if (problem !== null) continue
    // The topology is deleted with the group, so it must be read first.
    const topics = options.has('delete-all-internal-topics')
      ? deletableTopicsOf(await describeStreamsGroup(admin, id), io)
      : []
    const error = await failureOf(admin.groups.delete(id))
    if (error !== null) outcomes.set(id, causeText(error))
    else if (topics.length > 0) topicsByGroup.set(id, topics)
  }
  printDeletion('streams', outcomes, io)
  if (topicsByGroup.size > 0) await deleteInternalTopics(admin, topicsByGroup, io)
}

export async function deleteStreamsOffsets(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const groupId = options.value('group') ?? ''
  const selected = options.has('input-topic')
    ? parseTopicArguments(options.values('input-topic'))
    : {
        topics: [],
        partitions: await committedInputs(admin, await describeStreamsGroup(admin, groupId)),
      }
  await deleteGroupOffsets(admin, groupId, selected, io)
}

function checkDeletable(groupId: string, state: string | undefined): string | null {
  if (state === undefined) {
    return `java.lang.IllegalArgumentException: Group '${groupId}' does not exist or is not a streams group.`
  }
  if (stateName(state) === 'Empty') return null
  return `${NOT_EMPTY}: Streams group '${groupId}' is not EMPTY.`
}

async function deleteInternalTopics(
  admin: Admin,
  topicsByGroup: ReadonlyMap<string, readonly string[]>,
  io: ToolIo,
): Promise<void> {
  const failures: string[] = []
  for (const [id, topics] of topicsByGroup) {
    const error = await failureOf(admin.deleteTopics(topics, { ifExists: true }))
    if (error === null) continue
    failures.push(
      `* Internal topics of the streams group '${id}' could not be deleted due to: ${causeText(error)}`,
    )
  }
  const ids = [...topicsByGroup.keys()].join("', '")
  const lines =
    failures.length === 0
      ? [`Deletion of associated internal topics of the streams groups ('${ids}') was successful.`]
      : ['Deletion of some associated internal topics failed:', ...failures]
  for (const line of lines) io.out(line)
}
