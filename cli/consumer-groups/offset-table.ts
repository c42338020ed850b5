import { comparePartitions, keyOf, type TopicPartition } from '../../src/base/topic-partition.ts'
import type {
  Admin,
  ConsumerGroupDescription,
  ConsumerMemberDescription,
  OffsetAndMetadata,
  PartitionLag,
} from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { withJavaClass } from '../groups/group-action.ts'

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
  const widths = [
    widthOf(15, [groupId]),
    widthOf(
      15,
      rows.map(({ topic }) => topic),
    ),
    10,
    ...(isVerbose ? [15] : []),
    15,
    15,
    15,
    widthOf(
      15,
      rows.map(({ member }) => member?.memberId ?? null),
    ),
    widthOf(
      15,
      rows.map(({ member }) => member?.clientHost ?? null),
    ),
  ]
  const title = [
    'GROUP',
    'TOPIC',
    'PARTITION',
    ...(isVerbose ? ['LEADER-EPOCH'] : []),
    'CURRENT-OFFSET',
    'LOG-END-OFFSET',
    'LAG',
    'CONSUMER-ID',
    'HOST',
    'CLIENT-ID',
  ]
  const lines = rows.map(({ topic, partition, committed, end, lag, member }) => [
    groupId,
    topic,
    partition,
    ...(isVerbose ? [knownEpoch(committed)] : []),
    committed?.offset ?? null,
    end,
    lag,
    member?.memberId ?? null,
    member?.clientHost ?? null,
    member?.clientId ?? null,
  ])
  return [title, ...lines].map((line) => columns(widths, line))
}

function knownEpoch(committed: OffsetAndMetadata | null): number | null {
  const epoch = committed?.leaderEpoch ?? -1
  return epoch < 0 ? null : epoch
}

function inOrder<T extends TopicPartition>(partitions: readonly T[]): readonly T[] {
  return [...partitions].sort(comparePartitions)
}
