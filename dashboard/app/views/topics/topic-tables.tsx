// The tabs of a topic that need only the frame, and therefore also work in a replay.
import type { JSX } from 'preact'
import type { Frame, GroupState, FramePartition } from '../../../model/frame.ts'
import { StateBadge } from '../../components/badge.tsx'
import { Table, type DataTableColumn } from '../../components/table.tsx'
import { formatBytes, formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo } from '../../state/location.ts'
import { leaderLogOf, totalsOf } from '../partition-totals.ts'
import { HealthBadges } from '../topic-table.tsx'

interface Consumer {
  readonly group: GroupState
  /** In this topic. Null if the group has no offsets for it, or the frame omits some. */
  readonly lag: number | null
}

const PARTITION_COLUMNS: readonly DataTableColumn<FramePartition>[] = [
  { title: 'Partition', cell: ({ partition }) => partition },
  { title: 'Leader', cell: ({ leader }) => (leader < 0 ? 'none' : `Broker ${leader}`) },
  {
    title: 'Replicas',
    isSecondary: true,
    cell: ({ replicas }) => replicas.map(({ broker }) => broker).join(', '),
  },
  { title: 'ISR', cell: ({ isr }) => isr.join(', ') },
  {
    title: 'Health',
    isSecondary: true,
    cell: (each) => <HealthBadges totals={totalsOf([each])} />,
  },
  {
    title: 'Start offset',
    kind: 'number',
    isSecondary: true,
    cell: (each) => formatNumber(leaderLogOf(each)?.start ?? null),
  },
  {
    title: 'High watermark',
    kind: 'number',
    cell: (each) => formatNumber(leaderLogOf(each)?.highWatermark ?? null),
  },
  {
    title: 'Size',
    kind: 'number',
    isSecondary: true,
    cell: (each) => formatBytes(totalsOf([each]).sizeBytes),
  },
]

const CONSUMER_COLUMNS: readonly DataTableColumn<Consumer>[] = [
  {
    title: 'Group',
    kind: 'text',
    cell: ({ group }) => <a href={linkTo('groups', group.id)}>{group.id || '""'}</a>,
  },
  { title: 'State', cell: ({ group }) => <StateBadge state={group.state} /> },
  { title: 'Members', kind: 'number', isSecondary: true, cell: ({ group }) => group.members },
  { title: 'Lag in this topic', kind: 'number', cell: ({ lag }) => formatNumber(lag) },
]

export function TopicPartitions({ topic }: { readonly topic: string }): JSX.Element {
  const partitions = useDashboard().frame.partitions.filter((each) => each.topic === topic)

  return (
    <>
      <div class="buttons">
        <a class="button" href={linkTo('flow', `topic:${topic}`)}>
          Watch the flow
        </a>
        <a class="button" href={linkTo('cluster', topic)}>
          Show its replicas
        </a>
      </div>
      <Table
        noun="partitions"
        rows={partitions.sort((a, b) => a.partition - b.partition)}
        pageSize={50}
        empty=""
        columns={PARTITION_COLUMNS}
      />
    </>
  )
}

export function TopicConsumers({ topic }: { readonly topic: string }): JSX.Element {
  const { frame } = useDashboard()

  return (
    <>
      <Table
        noun="groups"
        rows={consumersOf(frame, topic)}
        empty="No group is known to have offsets or assignments for this topic."
        columns={CONSUMER_COLUMNS}
      />
      {frame.groups.some(({ omittedOffsets }) => omittedOffsets !== undefined) && (
        <p class="muted">A group that has too many offsets to list may be missing.</p>
      )}
    </>
  )
}

export function consumersOf({ groups }: Frame, topic: string): readonly Consumer[] {
  const isOfTopic = (partition: string): boolean => partition.replace(/-\d+$/, '') === topic

  return groups.flatMap((group) => {
    const { offsets = [], lags = [], assignments = [], omittedOffsets } = group
    const own = offsets.flatMap(([id], index) => (isOfTopic(id) ? [lags[index] ?? 0] : []))
    const isAssigned = assignments.some(({ partitions }) => partitions.some(isOfTopic))
    if (own.length === 0 && !isAssigned) return []

    const isKnown = own.length > 0 && lags.length > 0 && omittedOffsets === undefined
    return [{ group, lag: isKnown ? own.reduce((sum, lag) => sum + lag) : null }]
  })
}
