import type { JSX } from 'preact'
import { Badge } from '../components/badge.tsx'
import { Table } from '../components/table.tsx'
import { formatBytes, formatNumber } from '../format.ts'
import { linkTo, type ViewName } from '../state/location.ts'
import type { TopicTotals, Totals } from './partition-totals.ts'

interface TopicTableProps {
  readonly topics: readonly TopicTotals[]
  /** The view that a topic's link opens. */
  readonly view: ViewName
  readonly pageSize: number
}

export function TopicTable({ topics, view, pageSize }: TopicTableProps): JSX.Element {
  return (
    <Table
      noun="topics"
      rows={topics}
      keyOf={({ name }) => name}
      pageSize={pageSize}
      empty="No topic matches."
      columns={[
        {
          title: 'Topic',
          kind: 'text',
          cell: ({ name }) => <a href={linkTo(view, name)}>{name}</a>,
        },
        {
          title: 'Partitions',
          kind: 'number',
          isSecondary: true,
          cell: (topic) => formatNumber(topic.partitions),
        },
        {
          title: 'Replicas',
          kind: 'number',
          isSecondary: true,
          cell: (topic) => topic.replicationFactor,
        },
        { title: 'Offsets', kind: 'number', cell: (topic) => formatNumber(topic.offsets) },
        {
          title: 'Size',
          kind: 'number',
          isSecondary: true,
          cell: (topic) => formatBytes(topic.sizeBytes),
        },
        { title: 'Health', kind: 'number', cell: (topic) => <HealthBadges totals={topic} /> },
      ]}
    />
  )
}

export function HealthBadges({ totals }: { readonly totals: Totals }): JSX.Element {
  const { offline, underReplicated } = totals
  if (offline + underReplicated === 0) return <Badge tone="good">All in sync</Badge>
  return (
    <>
      {offline > 0 && <Badge tone="bad">{formatNumber(offline)} offline</Badge>}{' '}
      {underReplicated > 0 && (
        <Badge tone="warn">{formatNumber(underReplicated)} under-replicated</Badge>
      )}
    </>
  )
}
