import type { JSX } from 'preact'
import type { GroupState } from '../../../model/frame.ts'
import type { GroupDetail, MemberRow, OffsetRow } from '../../../model/responses.ts'
import { Badge, StateBadge } from '../../components/badge.tsx'
import { Problem } from '../../components/problem.tsx'
import { Table, type DataTableColumn } from '../../components/table.tsx'
import { ViewHeader } from '../../components/view-header.tsx'
import { formatCount, formatList, formatNumber } from '../../format.ts'
import { useDashboard, useTimeFormat } from '../../state/context.ts'
import { usePolling } from '../../state/requests.ts'
import { GroupActions } from './group-actions.tsx'
import { LagChart } from './lag-chart.tsx'

const LISTED_PARTITIONS = 24

type Member = Omit<MemberRow, 'host'> & { readonly host?: string }

const MEMBER_COLUMNS: readonly DataTableColumn<Member>[] = [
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
  {
    title: 'Member ID',
    isSecondary: true,
    kind: 'text',
    cell: ({ memberId }) => <small>{memberId}</small>,
  },
]
const HOST_COLUMN: DataTableColumn<Member> = {
  title: 'Host',
  isSecondary: true,
  cell: ({ host }) => host ?? '–',
}

const OFFSET_COLUMNS: readonly DataTableColumn<OffsetRow>[] = [
  { title: 'Partition', kind: 'text', cell: ({ id }) => id },
  { title: 'Committed offset', kind: 'number', cell: ({ committed }) => formatNumber(committed) },
  { title: 'Lag', kind: 'number', cell: ({ lag }) => formatNumber(lag) },
]
const STATUS_COLUMN: DataTableColumn<OffsetRow> = {
  title: 'Lag status',
  isSecondary: true,
  cell: ({ status }) => (status === null ? '–' : <StateBadge state={status} />),
}

/** The numbers come from the frame, so that they agree with the list of groups and the chart. */
function offsetRows(group: GroupState, detail: GroupDetail | null): readonly OffsetRow[] {
  const { offsets = [], lags = [], assignments = [] } = group
  const statuses = new Map(detail?.offsets.map(({ id, status }) => [id, status]))
  const rows = offsets.map(([id, committed], index) => ({
    id,
    committed,
    lag: lags[index] ?? null,
  }))
  const assigned = new Set(assignments.flatMap(({ partitions }) => partitions))
  for (const [id] of offsets) assigned.delete(id)
  const others = group.omittedOffsets === undefined ? [...assigned] : []
  return [...rows, ...others.map((id) => ({ id, committed: null, lag: null }))].map((row) => ({
    ...row,
    status: statuses.get(row.id) ?? null,
  }))
}

interface GroupDetailProps {
  readonly group: GroupState
  /** Set if the group has the whole page. */
  readonly parent?: { readonly title: string; readonly href: string }
}

export function GroupDetailSection({ group, parent }: GroupDetailProps): JSX.Element {
  const { page } = useDashboard()
  const formatTime = useTimeFormat()

  const query = new URLSearchParams({ id: group.id, isShare: String(group.type === 'share') })
  const path = page.features === null ? null : `api/group?${query.toString()}`
  const { value: detail, error } = usePolling<GroupDetail>(path)
  const members: readonly Member[] =
    detail?.members ?? group.assignments?.map((each) => ({ ...each, clientId: each.client })) ?? []
  const facts = (
    <>
      <StateBadge state={group.state} /> {group.type} · generation {group.generation}
    </>
  )

  return (
    <section aria-labelledby="group-title">
      <ViewHeader
        title={parent === undefined ? `Group ${group.id}` : group.id || '""'}
        id="group-title"
        parent={parent}
        detail={facts}
      >
        {parent !== undefined && <GroupActions group={group} />}
      </ViewHeader>
      <Problem error={error} />
      <Table
        noun="members"
        rows={members}
        pageSize={10}
        empty="The group has no members."
        columns={path === null ? MEMBER_COLUMNS : [...MEMBER_COLUMNS, HOST_COLUMN]}
      />
      {detail === null && members.length < group.members && (
        <p class="muted">{formatCount(group.members - members.length, 'more member')} not shown</p>
      )}
      <GroupProgress group={group} detail={detail} />
      <h3>Rebalances</h3>
      <Table
        noun="rebalance steps"
        rows={group.rebalances.toReversed()}
        empty="No rebalance has been observed."
        columns={[
          { title: 'Time', kind: 'number', cell: ({ atMs }) => formatTime(atMs) },
          { title: 'Step', kind: 'text', cell: ({ text }) => text },
        ]}
      />
    </section>
  )
}

interface GroupProgressProps {
  readonly group: GroupState
  readonly detail: GroupDetail | null
}

function GroupProgress({ group, detail }: GroupProgressProps): JSX.Element {
  const { page, frame, lagHistory } = useDashboard()
  const earlier = lagHistory.of(group.id).filter(({ atMs }) => atMs < frame.atMs)
  const points = group.lag === null ? [] : [...earlier, { atMs: frame.atMs, lag: group.lag }]

  return (
    <div class="halves">
      <div>
        <h3>Total lag</h3>
        <LagChart points={points} />
      </div>
      <div>
        <h3>{group.type === 'share' ? 'Start offsets' : 'Offsets'}</h3>
        <Table
          noun="partitions"
          rows={offsetRows(group, detail)}
          pageSize={12}
          empty="The group has no offsets."
          columns={page.features === null ? OFFSET_COLUMNS : [...OFFSET_COLUMNS, STATUS_COLUMN]}
        />
        {group.omittedOffsets !== undefined && (
          <p class="muted">
            The total includes {formatCount(group.omittedOffsets, 'more partition')}.
          </p>
        )}
      </div>
    </div>
  )
}
