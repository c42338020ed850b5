import type { JSX } from 'preact'
import type { GroupState } from '../../../../fixture/observer/model/frame.ts'
import type { LagStatusRow } from '../../../../fixture/observer/model/responses.ts'
import { StateBadge } from '../../components/badge.tsx'
import { Table, type Column } from '../../components/table.tsx'
import { formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { usePolling } from '../../state/requests.ts'
import { GroupDetailSection } from './group-detail.tsx'

const COLUMNS: readonly Column<GroupState>[] = [
  {
    title: 'Group',
    kind: 'text',
    cell: ({ id }) => <a href={linkTo('groups', id)}>{id || '""'}</a>,
  },
  { title: 'Type', cell: ({ type }) => type },
  { title: 'State', cell: ({ state }) => <StateBadge state={state} /> },
  { title: 'Coordinator', cell: ({ coordinator }) => `Broker ${coordinator}` },
  { title: 'Members', kind: 'number', cell: ({ members }) => members },
  { title: 'Lag', kind: 'number', cell: ({ lag }) => formatNumber(lag) },
]

export function GroupsView(): JSX.Element {
  const { frame, page } = useDashboard()
  const location = useLocation()
  const hasServer = page.features !== null
  const { value: statuses } = usePolling<readonly LagStatusRow[]>(hasServer ? 'api/lag' : null)
  const statusColumn: Column<GroupState> = {
    title: 'Lag status',
    cell: ({ id }) => {
      const found = statuses?.find(({ group }) => group === id)
      return found === undefined ? '–' : <StateBadge state={found.status} />
    },
  }
  const selected = frame.groups.find(({ id }) => id === (location.id ?? id))
  return (
    <>
      <section aria-labelledby="groups-title">
        <h2 id="groups-title">Groups</h2>
        <Table
          noun="groups"
          rows={frame.groups}
          keyOf={({ id }) => id}
          pageSize={8}
          empty="There are no groups. A group appears when a consumer joins it or commits an offset."
          columns={hasServer ? [...COLUMNS, statusColumn] : COLUMNS}
        />
      </section>
      {selected !== undefined && <GroupDetailSection key={selected.id} group={selected} />}
    </>
  )
}
