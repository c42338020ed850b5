import { partitionsInHashOrder } from '../../src/base/java-hash-map.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { Admin, StreamsAssignment, StreamsGroupDescription } from '../../src/client/index.ts'
import { table, type TextColumn } from '../columns.ts'
import { knownEpoch } from '../consumer-groups/offset-table.ts'
import { printGroupError } from '../groups/group-action.ts'
import { stateName } from '../groups/group-names.ts'
import { groupColumn, PARTITION_COLUMNS } from '../groups/group-output.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { earliestOffsets } from '../offsets/log-offsets.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { describeTopologies } from './describe-topologies.ts'
import { describeStreamsGroup } from './streams-group-lookup.ts'
import { selectedGroupIds } from '../groups/find-groups.ts'

export async function describeStreamsGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<number | void> {
  if (options.has('topology')) return describeTopologies(admin, options, io)

  const isVerbose = options.has('verbose')
  for (const groupId of await selectedGroupIds(admin, 'streams', options)) {
    const group = await describeStreamsGroup(admin, groupId)
    const isEmpty = group.members.length === 0
    if (isEmpty) printGroupError(`Streams group '${groupId}' has no active members.`, io)
    if (isEmpty && !options.has('state')) continue
    const lines = options.has('state')
      ? stateTable(group, isVerbose)
      : options.has('members')
        ? memberTable(group, isVerbose)
        : await offsetTable(admin, group, isVerbose)
    for (const line of lines) io.out(line)
  }
}

function stateTable(group: StreamsGroupDescription, isVerbose: boolean): readonly string[] {
  const { host, port, id } = group.coordinator
  const shown = [
    groupColumn(group.groupId),
    { title: 'COORDINATOR (ID)', minWidth: 25, cell: () => `${host}:${port} (${id})` },
    { title: 'ASSIGNOR', minWidth: 15, cell: () => group.assignor },
    { title: 'STATE', minWidth: 25, cell: () => stateName(group.state) },
    isVerbose && { title: 'GROUP-EPOCH', minWidth: 15, cell: () => group.epoch },
    isVerbose && targetEpochColumn(group),
    { title: '#MEMBERS', cell: () => group.members.length },
  ]
  return table([group], shown)
}

function memberTable(group: StreamsGroupDescription, isVerbose: boolean): readonly string[] {
  return table(group.members, [
    groupColumn(group.groupId),
    isVerbose && targetEpochColumn(group),
    isVerbose && { title: 'TOPOLOGY-EPOCH', minWidth: 15, cell: () => group.topologyEpoch },
    { title: 'MEMBER', minWidth: 15, cell: ({ memberId }) => memberId },
    isVerbose && {
      title: 'MEMBER-PROTOCOL',
      minWidth: 15,
      cell: ({ isUpgraded }) => (isUpgraded === false ? 'classic' : 'streams'),
    },
    isVerbose && { title: 'MEMBER-EPOCH', minWidth: 15, cell: ({ epoch }) => epoch },
    { title: 'PROCESS', minWidth: 15, cell: ({ processId }) => processId },
    { title: 'CLIENT-ID', minWidth: 15, cell: ({ clientId }) => clientId },
    {
      title: 'ASSIGNMENTS',
      cell: ({ tasks, targetTasks }) =>
        tasksText(tasks, '') + (isVerbose ? tasksText(targetTasks, 'TARGET-') : ''),
    },
  ])
}

/** Covers the inputs of the active tasks. Without a committed offset, the whole log is lag. */
async function offsetTable(
  admin: Admin,
  group: StreamsGroupDescription,
  isVerbose: boolean,
): Promise<readonly string[]> {
  const partitions = partitionsInHashOrder(group.members.flatMap((member) => member.partitions))
  const first = await earliestOffsets(admin, partitions)
  const lags = await admin.consumerGroups.lag(group.groupId, partitions)
  const rows = partitions.map(({ topic, partition }) => {
    const key = topicPartitionKey(topic, partition)
    const { committed = null, end = null } = lags.get(key) ?? {}
    const lag = end === null ? null : end - (committed?.offset ?? first.get(key) ?? 0)
    const epoch = knownEpoch(committed)
    return { topic, partition, offset: committed?.offset ?? null, epoch, end, lag }
  })
  return table(rows, [
    groupColumn(group.groupId),
    ...PARTITION_COLUMNS,
    isVerbose && { title: 'CURRENT-OFFSET', minWidth: 15, cell: ({ offset }) => offset },
    isVerbose && { title: 'LEADER-EPOCH', minWidth: 15, cell: ({ epoch }) => epoch },
    isVerbose && { title: 'LOG-END-OFFSET', minWidth: 15, cell: ({ end }) => end },
    { title: 'OFFSET-LAG', cell: ({ lag }) => lag },
  ])
}

function targetEpochColumn({ assignmentEpoch }: StreamsGroupDescription): TextColumn<unknown> {
  return { title: 'TARGET-ASSIGNMENT-EPOCH', minWidth: 25, cell: () => assignmentEpoch }
}

/** Formats tasks as `ACTIVE: 0:[0,1]; 1:[0]; STANDBY: 1:[1]; `. */
function tasksText(tasks: StreamsAssignment, prefix: string): string {
  const lists = {
    ACTIVE: tasks.activeTasks,
    STANDBY: tasks.standbyTasks,
    WARMUP: tasks.warmupTasks,
  }
  return Object.entries(lists)
    .filter(([, list]) => list.length > 0)
    .map(([role, list]) => {
      const each = list.map(({ subtopologyId: id, partitions }) => `${id}:[${partitions.join()}]; `)
      return `${prefix}${role}: ${each.join('')}`
    })
    .join('')
}
