import type { ConsumerGroupDescription, ConsumerMemberDescription } from '../../src/client/index.ts'
import { table, type TextColumn } from '../columns.ts'
import { assignmentText, groupColumn } from '../groups/group-output.ts'

export function memberTable(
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
