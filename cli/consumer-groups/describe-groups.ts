import type {
  ConsumerMemberDescription,
  Admin,
  ConsumerGroupDescription,
} from '../../src/client/index.ts'
import { table, type TextColumn } from '../columns.ts'
import { selectedGroupIds } from '../groups/find-groups.ts'
import { printGroupError } from '../groups/group-action.ts'
import { stateName } from '../groups/group-names.ts'
import { assignmentText, groupColumn, printTable } from '../groups/group-output.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { withCallName, ToolError } from '../tool-errors.ts'
import { offsetRows, offsetTable } from './offset-table.ts'

const REBALANCING = new Set([
  'PreparingRebalance',
  'CompletingRebalance',
  'Assigning',
  'Reconciling',
])

export async function describeGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const ids = await selectedGroupIds(admin, 'consumer', options)
  const groups = await Promise.all(ids.toSorted().map((id) => describeGroup(admin, id)))
  const isVerbose = options.has('verbose')
  if (options.has('members')) {
    for (const group of groups) {
      reportState(group, io)
      printTable(memberTable(group, isVerbose), io)
    }
  } else if (options.has('state')) {
    for (const group of groups)
      if (reportState(group, io)) printTable(stateTable(group, isVerbose), io)
  } else {
    const described = await Promise.all(groups.map((group) => offsetRows(admin, group)))
    groups.forEach((group, at) => {
      const rows = described[at] ?? []
      if (reportState(group, io) && rows.length > 0)
        printTable(offsetTable(group.groupId, rows, isVerbose), io)
    })
  }
}

export function describeGroup(admin: Admin, groupId: string): Promise<ConsumerGroupDescription> {
  const call = 'describeConsumerGroups(api=FIND_COORDINATOR)'
  return withCallName(call, admin.consumerGroups.describe(groupId))
}

/** Prints a notice unless the group is stable. Returns false if it does not exist. */
function reportState({ groupId, state }: ConsumerGroupDescription, io: ToolIo): boolean {
  const name = stateName(state)
  if (name === 'Dead') printGroupError(`Consumer group '${groupId}' does not exist.`, io)
  else if (name === 'Empty') {
    io.err(`\nConsumer group '${groupId}' has no active members.`)
  } else if (REBALANCING.has(name)) {
    io.err(`\nWarning: Consumer group '${groupId}' is rebalancing.`)
  } else if (name !== 'Stable') {
    const problem = `Expected a valid consumer group state, but found '${name}'.`
    throw new ToolError(problem, 'org.apache.kafka.common.KafkaException')
  }
  return name !== 'Dead'
}

function stateTable(group: ConsumerGroupDescription, isVerbose: boolean): readonly string[] {
  const { groupId, coordinator, epoch, assignmentEpoch, members } = group
  const address = `${coordinator.host}:${coordinator.port}  (${coordinator.id})`
  const shown = [
    groupColumn(groupId),
    { title: 'COORDINATOR (ID)', minWidth: 25, cell: () => address },
    { title: 'ASSIGNMENT-STRATEGY', width: 20, cell: () => group.assignor || null },
    { title: 'STATE', width: 20, cell: () => stateName(group.state) },
    isVerbose && { title: 'GROUP-EPOCH', width: 15, cell: () => epoch },
    isVerbose && { title: 'TARGET-ASSIGNMENT-EPOCH', width: 25, cell: () => assignmentEpoch },
    { title: '#MEMBERS', cell: () => members.length },
  ]
  return table([group], shown)
}

function memberTable(
  { groupId, members, assignmentEpoch }: ConsumerGroupDescription,
  isVerbose: boolean,
): readonly string[] {
  const has = (isUpgraded: boolean): boolean =>
    members.some((member) => member.isUpgraded === isUpgraded)
  // A group has members of both protocols only during a migration.
  const isMigrating = has(true) && has(false)
  const hasStatic = members.some(({ groupInstanceId }) => (groupInstanceId ?? '') !== '')

  const details: readonly (TextColumn<ConsumerMemberDescription> | false)[] = [
    { title: 'CURRENT-EPOCH', minWidth: 15, cell: ({ epoch }) => epoch },
    { title: 'CURRENT-ASSIGNMENT', minWidth: 20, cell: (row) => assignmentText(row.partitions) },
    { title: 'TARGET-EPOCH', minWidth: 15, cell: () => assignmentEpoch },
    {
      title: 'TARGET-ASSIGNMENT',
      minWidth: 20,
      cell: (row) => assignmentText(row.targetPartitions ?? []),
    },
    isMigrating && { title: 'UPGRADED', cell: ({ isUpgraded }) => `${isUpgraded}` },
  ]
  const lines = table(members, [
    groupColumn(groupId),
    { title: 'CONSUMER-ID', minWidth: 15, cell: ({ memberId }) => memberId },
    hasStatic && {
      title: 'GROUP-INSTANCE-ID',
      minWidth: 17,
      cell: (row) => row.groupInstanceId ?? '',
    },
    { title: 'HOST', minWidth: 15, cell: ({ clientHost }) => clientHost },
    { title: 'CLIENT-ID', minWidth: 15, cell: ({ clientId }) => clientId },
    { title: '#PARTITIONS', minWidth: 15, cell: ({ partitions }) => partitions.length },
    ...(isVerbose ? details : []),
  ])
  // Kafka's tool prints a trailing space when it omits the verbose columns.
  return isVerbose ? lines : lines.map((line) => `${line} `)
}
