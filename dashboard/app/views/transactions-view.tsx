import type { JSX } from 'preact'
import type { FramePartition, FrameTransaction } from '../../model/frame.ts'
import { StateBadge } from '../components/badge.tsx'
import { Table, type DataTableColumn } from '../components/table.tsx'
import { formatList, formatNumber } from '../format.ts'
import { useDashboard } from '../state/context.ts'
import { linkTo } from '../state/location.ts'
import { leaderLogOf } from './partition-totals.ts'

const TRANSACTION_COLUMNS: readonly DataTableColumn<FrameTransaction>[] = [
  { title: 'Transactional ID', kind: 'text', cell: ({ id }) => id },
  { title: 'State', cell: ({ state }) => <StateBadge state={state} /> },
  { title: 'Coordinator', isSecondary: true, cell: ({ coordinator }) => `Broker ${coordinator}` },
  { title: 'Producer ID', isSecondary: true, kind: 'number', cell: ({ producerId }) => producerId },
  { title: 'Epoch', isSecondary: true, kind: 'number', cell: ({ producerEpoch }) => producerEpoch },
  {
    title: 'Partitions',
    kind: 'text',
    cell: ({ partitions }) => formatList(partitions, 12) || '–',
  },
]

interface BlockedPartition extends Pick<FramePartition, 'id'> {
  readonly lastStable: number
  readonly highWatermark: number
}

const BLOCKED_COLUMNS: readonly DataTableColumn<BlockedPartition>[] = [
  { title: 'Partition', kind: 'text', cell: ({ id }) => <a href={linkTo('cluster', id)}>{id}</a> },
  { title: 'Last stable offset', kind: 'number', cell: (row) => formatNumber(row.lastStable) },
  {
    title: 'High watermark',
    isSecondary: true,
    kind: 'number',
    cell: (row) => formatNumber(row.highWatermark),
  },
  {
    title: 'Held back',
    kind: 'number',
    cell: (row) => formatNumber(row.highWatermark - row.lastStable),
  },
]

export function TransactionsView(): JSX.Element {
  const { transactions, partitions } = useDashboard().frame
  const blocked = partitions.flatMap((partition) => {
    const log = leaderLogOf(partition)
    return log !== null && log.lastStable < log.highWatermark ? [{ ...log, id: partition.id }] : []
  })
  return (
    <>
      <section aria-labelledby="transactions-title">
        <h2 id="transactions-title">Transactions</h2>
        <Table
          noun="transactions"
          rows={transactions}
          keyOf={({ id }) => id}
          empty="No producer has used a transactional ID."
          columns={TRANSACTION_COLUMNS}
        />
      </section>
      <section aria-labelledby="blocked-title">
        <h2 id="blocked-title">Partitions with an open transaction</h2>
        <p class="muted">
          A read_committed consumer stops at the last stable offset until the transaction ends.
        </p>
        <Table
          noun="partitions"
          rows={blocked}
          keyOf={({ id }) => id}
          empty="None."
          columns={BLOCKED_COLUMNS}
        />
      </section>
    </>
  )
}
