import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { KafkaError, type Admin } from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { tellError } from '../groups/group-action.ts'
import { printDeletion } from '../groups/print-deletion.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { parseTopicArguments } from '../offsets/wanted-partitions.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { causeText, isFromCluster, named } from '../tool-errors.ts'
import { groupIds } from './describe-groups.ts'

const OF_GROUP = new Set([
  'INVALID_GROUP_ID',
  'GROUP_ID_NOT_FOUND',
  'GROUP_AUTHORIZATION_FAILED',
  'NON_EMPTY_GROUP',
])
const OF_PARTITION = new Set([
  'GROUP_SUBSCRIBED_TO_TOPIC',
  'TOPIC_AUTHORIZATION_FAILED',
  'UNKNOWN_TOPIC_OR_PARTITION',
])

export async function deleteGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const ids = [...new Set(await groupIds(admin, options))]
  const call = 'deleteConsumerGroups(api=FIND_COORDINATOR)'
  const outcomes = await Promise.all(
    ids.map(async (id) => {
      const error = await failureOf(named(call, admin.groups.delete(id)))
      return [id, error === null ? null : causeText(error)] as const
    }),
  )
  printDeletion('consumer', new Map(outcomes), io)
}

type Failure = Parameters<typeof causeText>[0]

export async function deleteOffsets(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const groupId = options.value('group') ?? ''
  const { partitions, topics } = parseTopicArguments(options.values('topic'))
  const outcomes = new Map<string, TopicPartition & { readonly error: Failure | null }>()
  const tell = ({ topic, partition }: TopicPartition, error: Failure | null): void => {
    outcomes.set(topicPartitionKey(topic, partition), { topic, partition, error })
  }
  const wanted = [...partitions]
  for (const topic of new Set(topics)) {
    const described = admin.topics.describe([topic])
    const error = await failureOf(described)
    if (error !== null) tell({ topic, partition: -1 }, error)
    else wanted.push(...partitionsOf(topic, (await described)[0]?.partitions ?? []))
  }
  const deletion = named(
    'offsetDelete(api=FIND_COORDINATOR)',
    admin.groups.deleteEachOffset(groupId, wanted),
  )
  const whole = await failureOf(deletion)
  const each = whole === null ? await deletion : new Map<string, KafkaError | null>()
  for (const partition of wanted) {
    tell(
      partition,
      whole ?? each.get(topicPartitionKey(partition.topic, partition.partition)) ?? null,
    )
  }
  tellWhole(groupId, whole ?? [...each.values()].find((error) => error !== null) ?? null, io)
  const rows = [...outcomes.values()].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))
  const widths = [
    widthOf(
      15,
      rows.map(({ topic }) => topic),
    ),
    10,
    15,
  ]
  io.out('')
  io.out(columns(widths, ['TOPIC', 'PARTITION', 'STATUS']))
  for (const { topic, partition, error } of rows) {
    const status = error === null ? 'Successful' : `Error: ${causeText(error)}`
    io.out(columns(widths, [topic, partition < 0 ? null : partition, status]))
  }
}

function tellWhole(groupId: string, error: Failure | null, io: ToolIo): void {
  if (error === null) io.out(`Request succeeded for deleting offsets from group ${groupId}.`)
  else if (OF_GROUP.has(error.code)) tellError(error.message, io)
  else if (OF_PARTITION.has(error.code)) {
    tellError('Encountered some partition-level error, see the follow-up details.', io)
  } else {
    const code = error instanceof KafkaError ? error.code : 'REQUEST_TIMED_OUT'
    tellError(`Encountered some unknown error: ${code}`, io)
  }
}

/** Returns the Kafka error or timeout, or null on success. */
async function failureOf(answer: Promise<unknown>): Promise<Failure | null> {
  try {
    await answer
    return null
  } catch (error) {
    if (isFromCluster(error)) return error
    throw error
  }
}

function partitionsOf(
  topic: string,
  partitions: readonly { readonly partition: number }[],
): readonly TopicPartition[] {
  return partitions.map(({ partition }) => ({ topic, partition }))
}

function sortKey({ topic, partition }: TopicPartition): string {
  return `${topic}${partition}`
}
