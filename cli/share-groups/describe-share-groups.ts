import { comparePartitions } from '../../src/base/topic-partition.ts'
import type { Admin, ShareGroupDescription, SharePartitionOffset } from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { assignmentText } from '../groups/group-output.ts'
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
  const ids = [...(await selectedGroupIds(admin, 'Share', options))].sort()
  const groups = await Promise.all(ids.map((id) => describeShareGroup(admin, id)))
  const isVerbose = options.has('verbose')
  for (const group of groups) {
    if (options.has('members')) {
      if (reportState(group, io) && group.members.length > 0)
        print(memberTable(group, isVerbose), io)
    } else if (options.has('state')) {
      reportState(group, io)
      print(stateTable(group, isVerbose), io)
    } else {
      const offsets = await withJavaClass(admin.shareGroups.offsets(group.groupId))
      if (offsets.length > 0) print(offsetTable(group.groupId, offsets, isVerbose), io)
      else io.out(`\nShare group '${group.groupId}' has no offset information.`)
    }
  }
}

export function describeShareGroup(admin: Admin, groupId: string): Promise<ShareGroupDescription> {
  const call = 'describeShareGroups(api=FIND_COORDINATOR)'
  return withCallName(call, admin.shareGroups.describe(groupId))
}

function print(lines: readonly string[], io: ToolIo): void {
  for (const line of ['', ...lines]) io.out(line)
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
  const rows = [...offsets].sort(comparePartitions)
  const topicWidth = widthOf(
    15,
    rows.map(({ topic }) => topic),
  )
  const widths = [widthOf(15, [groupId]), topicWidth, 10, ...(isVerbose ? [13] : []), 13]
  const epochTitle = isVerbose ? ['LEADER-EPOCH'] : []
  return [
    columns(widths, ['GROUP', 'TOPIC', 'PARTITION', ...epochTitle, 'START-OFFSET', 'LAG']),
    ...rows.map(({ topic, partition, leaderEpoch, startOffset, lag }) =>
      columns(widths, [
        groupId,
        topic,
        partition,
        ...(isVerbose ? [leaderEpoch] : []),
        startOffset,
        lag,
      ]),
    ),
  ]
}

function memberTable(
  { groupId, members }: ShareGroupDescription,
  isVerbose: boolean,
): readonly string[] {
  const sorted = [...members].sort((a, b) => (a.memberId < b.memberId ? -1 : 1))
  const widest = (texts: readonly string[]): number => widthOf(15, texts)
  const widths = [
    widest([groupId]),
    widest(members.map(({ memberId }) => memberId)),
    widest(members.map(({ clientHost }) => clientHost)),
    widest(members.map(({ clientId }) => clientId)),
    12,
    ...(isVerbose ? [13] : []),
  ]
  const epochTitle = isVerbose ? ['MEMBER-EPOCH'] : []
  return [
    columns(widths, [
      'GROUP',
      'CONSUMER-ID',
      'HOST',
      'CLIENT-ID',
      '#PARTITIONS',
      ...epochTitle,
      'ASSIGNMENT',
    ]),
    ...sorted.map(({ memberId, clientHost, clientId, partitions, epoch }) =>
      columns(widths, [
        groupId,
        memberId,
        clientHost,
        clientId,
        partitions.length,
        ...(isVerbose ? [epoch] : []),
        assignmentText(partitions) ?? '',
      ]),
    ),
  ]
}

function stateTable(group: ShareGroupDescription, isVerbose: boolean): readonly string[] {
  const { groupId, coordinator, epoch, assignmentEpoch, members } = group
  const address = `${coordinator.host}:${coordinator.port}  (${coordinator.id})`
  const widths = [widthOf(15, [groupId]), widthOf(25, [address]), 15]
  if (isVerbose) widths.push(12, 17)
  const epochTitles = isVerbose ? ['GROUP-EPOCH', 'ASSIGNMENT-EPOCH'] : []
  return [
    columns(widths, ['GROUP', 'COORDINATOR (ID)', 'STATE', ...epochTitles, '#MEMBERS']),
    columns(widths, [
      groupId,
      address,
      stateName(group.state),
      ...(isVerbose ? [epoch, assignmentEpoch] : []),
      members.length,
    ]),
  ]
}
