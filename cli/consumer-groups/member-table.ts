import type { ConsumerGroupDescription, ConsumerMemberDescription } from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { assignmentText } from '../groups/group-output.ts'

interface Column {
  readonly title: string
  readonly atLeast: number
  readonly textOf: (member: ConsumerMemberDescription) => string | number | null
}

const INSTANCE: Column = {
  title: 'GROUP-INSTANCE-ID',
  atLeast: 17,
  textOf: ({ groupInstanceId }) => groupInstanceId ?? '',
}

export function memberTable(
  { groupId, members, assignmentEpoch }: ConsumerGroupDescription,
  isVerbose: boolean,
): readonly string[] {
  const has = (isUpgraded: boolean): boolean =>
    members.some((member) => member.isUpgraded === isUpgraded)
  const shown: Column[] = [
    { title: 'GROUP', atLeast: 15, textOf: () => groupId },
    { title: 'CONSUMER-ID', atLeast: 15, textOf: ({ memberId }) => memberId },
    ...(members.some(({ groupInstanceId }) => (groupInstanceId ?? '') !== '') ? [INSTANCE] : []),
    { title: 'HOST', atLeast: 15, textOf: ({ clientHost }) => clientHost },
    { title: 'CLIENT-ID', atLeast: 15, textOf: ({ clientId }) => clientId },
    { title: '#PARTITIONS', atLeast: 15, textOf: ({ partitions }) => partitions.length },
  ]
  if (isVerbose) {
    const target = ({ targetPartitions }: ConsumerMemberDescription): string | null =>
      assignmentText(targetPartitions ?? [])
    shown.push(
      { title: 'CURRENT-EPOCH', atLeast: 15, textOf: ({ epoch }) => epoch },
      {
        title: 'CURRENT-ASSIGNMENT',
        atLeast: 20,
        textOf: ({ partitions }) => assignmentText(partitions),
      },
      { title: 'TARGET-EPOCH', atLeast: 15, textOf: () => assignmentEpoch },
      { title: 'TARGET-ASSIGNMENT', atLeast: 20, textOf: target },
    )
  }
  // A group has members of both protocols only during a migration.
  const isMigrating = isVerbose && has(true) && has(false)
  if (isMigrating) {
    shown.push({ title: 'UPGRADED', atLeast: 0, textOf: ({ isUpgraded }) => `${isUpgraded}` })
  }
  const widths = shown.map(({ atLeast, textOf }) => {
    const texts = members.map((member) => `${textOf(member) ?? '-'}`)
    return atLeast === 0 ? 0 : widthOf(atLeast, texts)
  })
  const rows = [
    shown.map(({ title }) => title),
    ...members.map((member) => shown.map(({ textOf }) => textOf(member))),
  ]
  // Kafka's tool prints a trailing space when it omits the verbose columns.
  return rows.map((row) => columns(widths, row) + (isVerbose ? '' : ' '))
}
