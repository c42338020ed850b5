import { comparePartitions } from '../../src/base/topic-partition.ts'
import type { Admin, ShareGroupDescription, SharePartitionOffset } from '../../src/client/index.ts'
import { table } from '../columns.ts'
import {
  assignmentText,
  groupColumn,
  PARTITION_COLUMNS,
  printTable,
} from '../groups/group-output.ts'
import { printGroupError, withJavaClass } from '../groups/group-action.ts'
import { stateName } from '../groups/group-names.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { withCallName } from '../tool-errors.ts'
import { selectedGroupIds } from '../groups/find-groups.ts'

export async function describeShareGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const ids = [...(await selectedGroupIds(admin, 'share', options))].sort()
  const groups = await Promise.all(ids.map((id) => describeShareGroup(admin, id)))
  const isVerbose = options.has('verbose')
  for (const group of groups) {
    if (options.has('members')) {
      if (reportState(group, io) && group.members.length > 0)
        printTable(memberTable(group, isVerbose), io)
    } else if (options.has('state')) {
      reportState(group, io)
      printTable(stateTable(group, isVerbose), io)
    } else {
      const offsets = await withJavaClass(admin.shareGroups.offsets(group.groupId))
      if (offsets.length > 0) printTable(offsetTable(group.groupId, offsets, isVerbose), io)
      else io.out(`\nShare group '${group.groupId}' has no offset information.`)
    }
  }
}

export function describeShareGroup(admin: Admin, groupId: string): Promise<ShareGroupDescription> {
  const call = 'describeShareGroups(api=FIND_COORDINATOR)'
  return withCallName(call, admin.shareGroups.describe(groupId))
}

/** Prints a notice for an empty or missing group. Returns false if it does not exist. */
function reportState({ groupId, state }: ShareGroupDescription, io: ToolIo): boolean {
  const name = stateName(state)
  if (name === 'Dead') printGroupError(`Share group '${groupId}' does not exist.`, io)
  else if (name === 'Empty') io.err(`\nShare group '${groupId}' has no active members.`)
  return name !== 'Dead'
}

function offsetTable(
  groupId: string,
  offsets: readonly SharePartitionOffset[],
  isVerbose: boolean,
): readonly string[] {
  return table(offsets.toSorted(comparePartitions), [
    groupColumn(groupId),
    ...PARTITION_COLUMNS,
    isVerbose && { title: 'LEADER-EPOCH', width: 13, cell: ({ leaderEpoch }) => leaderEpoch },
    { title: 'START-OFFSET', width: 13, cell: ({ startOffset }) => startOffset },
    { title: 'LAG', cell: ({ lag }) => lag },
  ])
}

function memberTable(
  { groupId, members }: ShareGroupDescription,
  isVerbose: boolean,
): readonly string[] {
  const sorted = [...members].sort((a, b) => (a.memberId < b.memberId ? -1 : 1))
  return table(sorted, [
    groupColumn(groupId),
    { title: 'CONSUMER-ID', minWidth: 15, cell: ({ memberId }) => memberId },
    { title: 'HOST', minWidth: 15, cell: ({ clientHost }) => clientHost },
    { title: 'CLIENT-ID', minWidth: 15, cell: ({ clientId }) => clientId },
    { title: '#PARTITIONS', width: 12, cell: ({ partitions }) => partitions.length },
    isVerbose && { title: 'MEMBER-EPOCH', width: 13, cell: ({ epoch }) => epoch },
    { title: 'ASSIGNMENT', cell: ({ partitions }) => assignmentText(partitions) ?? '' },
  ])
}

function stateTable(group: ShareGroupDescription, isVerbose: boolean): readonly string[] {
  const { groupId, coordinator, epoch, assignmentEpoch, members } = group
  const address = `${coordinator.host}:${coordinator.port}  (${coordinator.id})`
  const shown = [
    groupColumn(groupId),
    { title: 'COORDINATOR (ID)', minWidth: 25, cell: () => address },
    { title: 'STATE', width: 15, cell: () => stateName(group.state) },
    isVerbose && { title: 'GROUP-EPOCH', width: 12, cell: () => epoch },
    isVerbose && { title: 'ASSIGNMENT-EPOCH', width: 17, cell: () => assignmentEpoch },
    { title: '#MEMBERS', cell: () => members.length },
  ]
  return table([group], shown)
}
