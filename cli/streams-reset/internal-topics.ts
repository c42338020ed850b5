import type { Admin, StreamsGroupDescription } from '../../src/client/index.ts'
import { javaList } from '../java-values.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { hasInternalName, internalTopicsOf } from '../streams-groups/streams-group-lookup.ts'
import { ToolError } from '../tool-errors.ts'

/**
 * Selects the topics to delete. Kafka's tool takes every internal name with the application's prefix,
 * so a reset of `word` destroys the state of `word-count`. Here, a name belongs to the longest group
 * ID that fits it, unless the application's topology lists it.
 */
export async function selectInternalTopics(
  admin: Admin,
  names: readonly string[],
  streamsGroup: StreamsGroupDescription | null,
  options: ParsedOptions,
  io: ToolIo,
): Promise<readonly string[]> {
  const applicationId = options.value('application-id') ?? ''
  const inputs = new Set([
    ...options.values('input-topics'),
    ...options.values('intermediate-topics'),
  ])
  const inferred = names.filter((name) => hasInternalName(name, applicationId) && !inputs.has(name))
  if (options.has('internal-topics')) return specifiedTopics(inferred, options)
  const listed = streamsGroup === null ? [] : internalTopicsOf(streamsGroup)
  const longerIds = (await admin.groups.list())
    .map(({ groupId }) => groupId)
    .filter((id) => id.startsWith(`${applicationId}-`))
    .sort((a, b) => b.length - a.length)
  const byOwner = Map.groupBy(inferred, (name) =>
    listed.includes(name)
      ? applicationId
      : (longerIds.find((id) => hasInternalName(name, id)) ?? applicationId),
  )
  for (const [owner, topics] of byOwner) {
    if (owner === applicationId) continue
    io.err(
      `warning: keeping ${javaList(topics)}, which may belong to the application '${owner}'. ` +
        `If they belong to '${applicationId}', delete them with --internal-topics.`,
    )
  }
  return byOwner.get(applicationId) ?? []
}

function specifiedTopics(inferred: readonly string[], options: ParsedOptions): readonly string[] {
  const specified = options.values('internal-topics')
  if (specified.every((name) => inferred.includes(name))) return specified
  throw new ToolError(
    'Invalid topic specified in the --internal-topics option. Ensure that the topics specified are all internal topics. ' +
      'Do a dry run without the --internal-topics option to see the list of all internal topics that can be deleted.',
  )
}
