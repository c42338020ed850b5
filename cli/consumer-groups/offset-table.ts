import { comparePartitions, keyOf, type TopicPartition } from '../../src/base/topic-partition.ts'
import type {
  Admin,
  ConsumerGroupDescription,
  ConsumerMemberDescription,
  OffsetAndMetadata,
  PartitionLag,
} from '../../src/client/index.ts'
import { table } from '../columns.ts'
import { withJavaClass } from '../groups/group-action.ts'
import { groupColumn, PARTITION_COLUMNS } from '../groups/group-output.ts'

export interface OffsetRow extends PartitionLag {
  readonly member: ConsumerMemberDescription | null
}

/** Assigned partitions come first, largest assignment first, then unassigned ones with offsets. */
export async function offsetRows(
  admin: Admin,
  { groupId, members }: ConsumerGroupDescription,
): Promise<readonly OffsetRow[]> {
  const owned = [...members]
    .sort((a, b) => b.partitions.length - a.partitions.length)
    .flatMap((member) => inOrder(member.partitions).map((each) => ({ key: keyOf(each), member })))
  const lags = await withJavaClass(
    admin.consumerGroups.lag(
      groupId,
      members.flatMap(({ partitions }) => partitions),
    ),
  )
  const ownedKeys = new Set(owned.map(({ key }) => key))
  const others = inOrder([...lags.values()].filter((each) => !ownedKeys.has(keyOf(each))))
  return [
    ...owned.flatMap(({ key, member }) => {
      const lag = lags.get(key)
      return lag === undefined ? [] : [{ ...lag, member }]
    }),
    ...others.map((each) => ({ ...each, member: null })),
  ]
}

export function offsetTable(
  groupId: string,
  rows: readonly OffsetRow[],
  isVerbose: boolean,
): readonly string[] {
  return table(rows, [
    groupColumn(groupId),
    ...PARTITION_COLUMNS,
    isVerbose && { title: 'LEADER-EPOCH', width: 15, cell: (row) => knownEpoch(row.committed) },
    { title: 'CURRENT-OFFSET', width: 15, cell: ({ committed }) => committed?.offset ?? null },
    { title: 'LOG-END-OFFSET', width: 15, cell: ({ end }) => end },
    { title: 'LAG', width: 15, cell: ({ lag }) => lag },
    { title: 'CONSUMER-ID', minWidth: 15, cell: ({ member }) => member?.memberId ?? null },
    { title: 'HOST', minWidth: 15, cell: ({ member }) => member?.clientHost ?? null },
    { title: 'CLIENT-ID', cell: ({ member }) => member?.clientId ?? null },
  ])
}

export function knownEpoch(committed: OffsetAndMetadata | null): number | null {
  const epoch = committed?.leaderEpoch ?? -1
  return epoch < 0 ? null : epoch
}

function inOrder<T extends TopicPartition>(partitions: readonly T[]): readonly T[] {
  return [...partitions].sort(comparePartitions)
}
