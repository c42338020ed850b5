import {
  partitionsOfTopics,
  topicPartitionKey,
  type TopicPartition,
} from '../../src/base/topic-partition.ts'
import { KafkaError, type Admin } from '../../src/client/index.ts'
import { table } from '../columns.ts'
import { selectedGroupIds } from '../groups/find-groups.ts'
import { printGroupError } from '../groups/group-action.ts'
import { printDeletion, printTable } from '../groups/group-output.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { parseTopicArguments, type TopicArguments } from '../offsets/topic-arguments.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { causeText, isFromCluster, withCallName } from '../tool-errors.ts'

export const GROUP_ERRORS: ReadonlySet<string> = new Set([
  'INVALID_GROUP_ID',
  'GROUP_ID_NOT_FOUND',
  'GROUP_AUTHORIZATION_FAILED',
  'NON_EMPTY_GROUP',
])
const PARTITION_ERRORS = new Set([
  'GROUP_SUBSCRIBED_TO_TOPIC',
  'TOPIC_AUTHORIZATION_FAILED',
  'UNKNOWN_TOPIC_OR_PARTITION',
])

export async function deleteGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const ids = await selectedGroupIds(admin, 'consumer', options)
  const call = 'deleteConsumerGroups(api=FIND_COORDINATOR)'
  const outcomes = await Promise.all(
    ids.map(async (id) => {
      const error = await failureOf(withCallName(call, admin.groups.delete(id)))
      return [id, error === null ? null : causeText(error)] as const
    }),
  )
  printDeletion('consumer', new Map(outcomes), io)
}

type Failure = Parameters<typeof causeText>[0]

export function deleteOffsets(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const selected = parseTopicArguments(options.values('topic'))
  return deleteGroupOffsets(admin, options.value('group') ?? '', selected, io)
}

/** Deletes committed offsets, and prints the result for each partition. */
export async function deleteGroupOffsets(
  admin: Admin,
  groupId: string,
  { partitions, topics }: TopicArguments,
  io: ToolIo,
): Promise<void> {
  const outcomes = new Map<string, TopicPartition & { readonly error: Failure | null }>()
  const record = ({ topic, partition }: TopicPartition, error: Failure | null): void => {
    outcomes.set(topicPartitionKey(topic, partition), { topic, partition, error })
  }
  const wanted = [...partitions]
  for (const topic of new Set(topics)) {
    const described = admin.topics.describe([topic])
    const error = await failureOf(described)
    if (error !== null) record({ topic, partition: -1 }, error)
    else wanted.push(...partitionsOfTopics(await described))
  }
  const deletion = withCallName(
    'offsetDelete(api=FIND_COORDINATOR)',
    admin.groups.deleteEachOffset(groupId, wanted),
  )
  const groupError = await failureOf(deletion)
  const each = groupError === null ? await deletion : new Map<string, KafkaError | null>()
  for (const partition of wanted) {
    record(
      partition,
      groupError ?? each.get(topicPartitionKey(partition.topic, partition.partition)) ?? null,
    )
  }
  printGroupResult(
    groupId,
    groupError ?? [...each.values()].find((error) => error !== null) ?? null,
    io,
  )
  const rows = [...outcomes.values()].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))
  const statusOf = (error: Failure | null): string =>
    error === null ? 'Successful' : `Error: ${causeText(error)}`
  const lines = table(rows, [
    { title: 'TOPIC', minWidth: 15, cell: ({ topic }) => topic },
    { title: 'PARTITION', width: 10, cell: ({ partition }) => (partition < 0 ? null : partition) },
    { title: 'STATUS', width: 15, cell: ({ error }) => statusOf(error) },
  ])
  printTable(lines, io)
}

function printGroupResult(groupId: string, error: Failure | null, io: ToolIo): void {
  if (error === null) io.out(`Request succeeded for deleting offsets from group ${groupId}.`)
  else if (GROUP_ERRORS.has(error.code)) printGroupError(error.message, io)
  else if (PARTITION_ERRORS.has(error.code)) {
    printGroupError('Encountered some partition-level error, see the follow-up details.', io)
  } else {
    const code = error instanceof KafkaError ? error.code : 'REQUEST_TIMED_OUT'
    printGroupError(`Encountered some unknown error: ${code}`, io)
  }
}

/** Returns the Kafka error or timeout, or null on success. */
export async function failureOf(response: Promise<unknown>): Promise<Failure | null> {
  try {
    await response
    return null
  } catch (error) {
    if (isFromCluster(error)) return error
    throw error
  }
}

function sortKey({ topic, partition }: TopicPartition): string {
  return `${topic}${partition}`
}
