import type { JSX } from 'preact'
import type { GroupState } from '../../../model/frame.ts'
import type { LagStatusRow } from '../../../model/responses.ts'
import { StateBadge } from '../../components/badge.tsx'
import { EmptyState } from '../../components/empty-state.tsx'
import { useNameFilter } from '../../components/name-filter.tsx'
import { Table, type DataTableColumn } from '../../components/table.tsx'
import { ViewHeader } from '../../components/view-header.tsx'
import { formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { usePolling } from '../../state/requests.ts'
import { GroupDetailSection } from './group-detail.tsx'

const COLUMNS: readonly DataTableColumn<GroupState>[] = [
  {
    title: 'Group',
    kind: 'text',
    cell: ({ id }) => <a href={linkTo('groups', id)}>{id || '""'}</a>,
  },
  { title: 'Type', isSecondary: true, cell: ({ type }) => type },
  { title: 'State', cell: ({ state }) => <StateBadge state={state} /> },
  { title: 'Coordinator', isSecondary: true, cell: ({ coordinator }) => `Broker ${coordinator}` },
  { title: 'Members', isSecondary: true, kind: 'number', cell: ({ members }) => members },
  { title: 'Lag', kind: 'number', cell: ({ lag }) => formatNumber(lag) },
]

export function GroupsView(): JSX.Element {
  const { frame, page } = useDashboard()
  const { id } = useLocation()
  const selected = frame.groups.find((group) => group.id === (id ?? group.id))

  // A replay or a lesson has few groups, and shows one of them without a click.
  if (page.features === null || page.features.hasLessons) {
    return (
      <>
        <GroupList pageSize={8} />
        {selected !== undefined && <GroupDetailSection key={selected.id} group={selected} />}
      </>
    )
  }
  if (id === null) return <GroupList pageSize={100} />

  const parent = { title: 'Groups', href: linkTo('groups') }
  if (selected !== undefined)
    return <GroupDetailSection key={id} group={selected} parent={parent} />

  return (
    <>
      <ViewHeader title={id} parent={parent} />
      <EmptyState title="The cluster has not reported this group" />
    </>
  )
}

function GroupList({ pageSize }: { readonly pageSize: number }): JSX.Element {
  const { frame, page } = useDashboard()
  const filter = useNameFilter('groups')
  const hasServer = page.features !== null

  const { value: statuses } = usePolling<readonly LagStatusRow[]>(hasServer ? 'api/lag' : null)
  const statusColumn: DataTableColumn<GroupState> = {
    title: 'Lag status',
    isSecondary: true,
    cell: ({ id }) => {
      const found = statuses?.find(({ group }) => group === id)
      return found === undefined ? '–' : <StateBadge state={found.status} />
    },
  }

  return (
    <section aria-labelledby="groups-title">
      <ViewHeader title="Groups" id="groups-title" detail={formatNumber(frame.groups.length)} />
      {hasServer && <div class="buttons">{filter.input}</div>}
      {frame.groups.length === 0 ? (
        <EmptyState title="There are no groups">
          <p>A group appears when a consumer joins it or commits an offset.</p>
        </EmptyState>
      ) : (
        <Table
          noun="groups"
          rows={frame.groups.filter(({ id }) => filter.matches(id))}
          keyOf={({ id }) => id}
          pageSize={pageSize}
          empty="No group matches."
          columns={hasServer ? [...COLUMNS, statusColumn] : COLUMNS}
        />
      )}
    </section>
  )
}
