import { partitionsInHashOrder } from '../../src/base/java-hash-map.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { Admin, StreamsAssignment, StreamsGroupDescription } from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { printGroupError } from '../groups/group-action.ts'
import { stateName } from '../groups/group-names.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { earliestOffsets } from '../offsets/log-offsets.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { describeStreamsGroup } from './streams-group-lookup.ts'
import { selectedGroupIds } from '../groups/find-groups.ts'

type Cell = string | number | null

interface Column<Row> {
  readonly title: string
  readonly cell: (row: Row) => Cell
  /** The minimum width. Default: 15. */
  readonly width?: number
  readonly isVerbose?: true
}

export async function describeStreamsGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const isVerbose = options.has('verbose')
  for (const groupId of await selectedGroupIds(admin, 'Streams', options)) {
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
  return table(group, [group], isVerbose, [
    { title: 'COORDINATOR (ID)', cell: () => `${host}:${port} (${id})`, width: 25 },
    { title: 'STATE', cell: ({ state }) => stateName(state), width: 25 },
    { title: 'GROUP-EPOCH', cell: ({ epoch }) => epoch, isVerbose: true },
    targetEpochColumn(group),
    { title: '#MEMBERS', cell: ({ members }) => members.length },
  ])
}

function memberTable(group: StreamsGroupDescription, isVerbose: boolean): readonly string[] {
  return table(group, group.members, isVerbose, [
    targetEpochColumn(group),
    { title: 'TOPOLOGY-EPOCH', cell: () => group.topologyEpoch, isVerbose: true },
    { title: 'MEMBER', cell: ({ memberId }) => memberId },
    {
      title: 'MEMBER-PROTOCOL',
      cell: ({ isUpgraded }) => (isUpgraded === false ? 'classic' : 'streams'),
      isVerbose: true,
    },
    { title: 'MEMBER-EPOCH', cell: ({ epoch }) => epoch, isVerbose: true },
    { title: 'PROCESS', cell: ({ processId }) => processId },
    { title: 'CLIENT-ID', cell: ({ clientId }) => clientId },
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
    const epoch = committed?.leaderEpoch ?? -1
    return { topic, partition, offset: committed?.offset ?? null, epoch, end, lag }
  })
  return table(group, rows, isVerbose, [
    { title: 'TOPIC', cell: ({ topic }) => topic },
    { title: 'PARTITION', cell: ({ partition }) => partition, width: 10 },
    { title: 'CURRENT-OFFSET', cell: ({ offset }) => offset, isVerbose: true },
    { title: 'LEADER-EPOCH', cell: ({ epoch }) => (epoch < 0 ? null : epoch), isVerbose: true },
    { title: 'LOG-END-OFFSET', cell: ({ end }) => end, isVerbose: true },
    { title: 'OFFSET-LAG', cell: ({ lag }) => lag },
  ])
}

function targetEpochColumn({ assignmentEpoch }: StreamsGroupDescription): Column<unknown> {
  const title = 'TARGET-ASSIGNMENT-EPOCH'
  return { title, cell: () => assignmentEpoch, width: 25, isVerbose: true }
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

/** Every table starts with the group. The last column is not padded. */
function table<Row>(
  { groupId }: StreamsGroupDescription,
  rows: readonly Row[],
  isVerbose: boolean,
  all: readonly Column<Row>[],
): readonly string[] {
  const shown: readonly Column<Row>[] = [
    { title: 'GROUP', cell: () => groupId },
    ...all.filter((column) => isVerbose || column.isVerbose !== true),
  ]
  const widths = shown.slice(0, -1).map(({ cell, width = 15 }) =>
    widthOf(
      width,
      rows.map((row) => String(cell(row))),
    ),
  )
  const lines = rows.map((row) => shown.map(({ cell }) => cell(row)))
  return [shown.map(({ title }) => title), ...lines].map((line) => columns(widths, line))
}
