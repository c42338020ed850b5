import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { Admin, StreamsGroupDescription } from '../../src/client/index.ts'
import { printGroupError } from '../groups/group-action.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { withCallName } from '../tool-errors.ts'

const INTERNAL_SUFFIX =
  /(?:-(?:changelog|repartition|subscription-(?:registration|response)-topic)|(?:^|-)KTABLE-FK-JOIN-SUBSCRIPTION-(?:REGISTRATION|RESPONSE)-\d+-topic)$/

/** Whether Kafka Streams could have generated this name for an internal topic of the application. */
export function hasInternalName(topic: string, applicationId: string): boolean {
  const prefix = `${applicationId}-`
  return topic.startsWith(prefix) && INTERNAL_SUFFIX.test(topic.slice(prefix.length))
}

export function describeStreamsGroup(
  admin: Admin,
  groupId: string,
): Promise<StreamsGroupDescription> {
  const call = 'describeStreamsGroups(api=FIND_COORDINATOR)'
  return withCallName(call, admin.streamsGroups.describe(groupId))
}

/** The partitions of the group's source topics that have a committed offset. */
export async function committedInputs(
  admin: Admin,
  group: StreamsGroupDescription,
): Promise<readonly TopicPartition[]> {
  const sources = sourceTopicsOf(group)
  const committed = await admin.groups.offsets(group.groupId)
  return [...committed.values()].filter(({ topic }) => sources.has(topic))
}

/** The repartition and changelog topics, except for source topics that serve as changelogs. */
export function internalTopicsOf(group: StreamsGroupDescription): readonly string[] {
  const sources = sourceTopicsOf(group)
  return group.subtopologies
    .flatMap((each) => [...each.repartitionSourceTopics, ...each.stateChangelogTopics])
    .map(({ name }) => name)
    .filter((name) => !sources.has(name))
}

/** Reports and omits the internal topics whose names Kafka Streams did not generate. */
export function deletableTopicsOf(group: StreamsGroupDescription, io: ToolIo): readonly string[] {
  const { groupId } = group
  return internalTopicsOf(group).filter((topic) => {
    if (hasInternalName(topic, groupId)) return true
    const problem = `The internal topic '${topic}' is not inferred as internal and thus will not be deleted with the group '${groupId}'.`
    printGroupError(problem, io)
    return false
  })
}

function sourceTopicsOf({ subtopologies }: StreamsGroupDescription): ReadonlySet<string> {
  return new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics))
}
