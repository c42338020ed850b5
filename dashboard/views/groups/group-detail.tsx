import type { JSX } from 'preact'
import type { GroupState } from '../../../observer/model/frame.ts'
import type { GroupDetail, MemberRow, OffsetRow } from '../../../observer/model/responses.ts'
import { Badge, StateBadge } from '../../components/badge.tsx'
import { Problem } from '../../components/problem.tsx'
import { Table, type Column } from '../../components/table.tsx'
import { formatElapsed, formatList, formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { usePolling } from '../../state/requests.ts'
import { LagChart } from './lag-chart.tsx'

const LISTED_PARTITIONS = 24

const MEMBER_COLUMNS: readonly Column<MemberRow>[] = [
  { title: 'Client ID', kind: 'text', cell: ({ clientId }) => clientId },
  {
    title: 'Assignment',
    kind: 'text',
    cell: ({ partitions }) =>
      partitions.length === 0 ? (
        <Badge>no partitions</Badge>
      ) : (
        formatList(partitions, LISTED_PARTITIONS)
      ),
  },
  { title: 'Member ID', kind: 'text', cell: ({ memberId }) => <small>{memberId}</small> },
  { title: 'Host', cell: ({ host }) => host },
]

const OFFSET_COLUMNS: readonly Column<OffsetRow>[] = [
  { title: 'Partition', kind: 'text', cell: ({ id }) => id },
  { title: 'Committed offset', kind: 'number', cell: ({ committed }) => formatNumber(committed) },
  { title: 'Lag', kind: 'number', cell: ({ lag }) => formatNumber(lag) },
  {
    title: 'Lag status',
    cell: ({ status }) => (status === null ? '–' : <StateBadge state={status} />),
  },
]

export function GroupDetailSection({ group }: { readonly group: GroupState }): JSX.Element {
  const { page, lagHistory } = useDashboard()
  const query = new URLSearchParams({ id: group.id, isShare: String(group.type === 'share') })
  const path = page.features === null ? null : `api/group?${query.toString()}`
  const { value: detail, error } = usePolling<GroupDetail>(path)
  return (
    <section aria-labelledby="group-title">
      <div class="heading">
        <h2 id="group-title">Group {group.id}</h2>
        <span class="muted">generation {group.generation}</span>
      </div>
      <Problem error={error} />
      {detail !== null && (
        <Table
          noun="members"
          rows={detail.members}
          pageSize={10}
          empty="The group has no members."
          columns={MEMBER_COLUMNS}
        />
      )}
      <div class="halves">
        <div>
          <h3>Total lag</h3>
          <LagChart points={lagHistory.of(group.id)} />
        </div>
        {detail !== null && (
          <div>
            <h3>Offsets</h3>
            <Table
              noun="partitions"
              rows={detail.offsets}
              pageSize={6}
              empty="The group has no offsets."
              columns={OFFSET_COLUMNS}
            />
          </div>
        )}
      </div>
      <h3>Rebalances</h3>
      <Table
        noun="rebalance steps"
        rows={group.rebalances.toReversed()}
        empty="No rebalance has been observed."
        columns={[
          { title: 'Time', kind: 'number', cell: ({ atMs }) => formatElapsed(atMs) },
          { title: 'Step', kind: 'text', cell: ({ text }) => text },
        ]}
      />
    </section>
  )
}
