import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { RequestPage, RequestRow } from '../../../fixture/observer/model/responses.ts'
import { Badge } from '../components/badge.tsx'
import { Checkbox, SelectField, TextField, type Choice } from '../components/fields.tsx'
import { Problem } from '../components/problem.tsx'
import { Table, type Column } from '../components/table.tsx'
import { formatCount, formatTimestamp } from '../format.ts'
import { useDashboard } from '../state/context.ts'
import { usePolling, withQuery, type Query } from '../state/requests.ts'

const ALL: Choice = ['', 'All']

const COLUMNS: readonly Column<RequestRow>[] = [
  { title: 'Time', cell: ({ atMs }) => formatTimestamp(atMs).slice(11) },
  { title: 'API', cell: ({ api, version }) => `${api} v${version}` },
  { title: 'Broker', kind: 'number', cell: ({ broker }) => broker },
  { title: 'Client ID', kind: 'text', cell: ({ clientId }) => clientId ?? '–' },
  { title: 'Topics', kind: 'text', cell: ({ topics }) => topics || '–' },
  { title: 'Result', cell: (request) => <Result request={request} /> },
]

export function RequestsView(): JSX.Element {
  const { frame, page } = useDashboard()
  const [filter, setFilter] = useState<Query>({ hidePolling: true })
  const [isFrozen, setFrozen] = useState(false)
  const path = withQuery('api/requests', filter)
  const { value, error } = usePolling<RequestPage>(path, isFrozen ? null : undefined)
  const set = (name: string) => (to: string | boolean) =>
    setFilter((last) => ({ ...last, [name]: to }))
  const brokers = frame.nodes.map(({ id }): Choice => [id, `Broker ${id}`])
  return (
    <section aria-labelledby="requests-title">
      <div class="heading">
        <h2 id="requests-title">Client requests</h2>
        {value !== null && (
          <span class="muted">
            the newest {value.requests.length} of {formatCount(value.matching, 'matching request')}
          </span>
        )}
      </div>
      <div class="fields">
        <SelectField
          label="API"
          choices={[ALL, ...(page.features?.apis ?? [])]}
          onChange={set('api')}
        />
        <SelectField label="Broker" choices={[ALL, ...brokers]} onChange={set('broker')} />
        <TextField label="Client ID" type="search" onChange={set('client')} />
        <TextField label="Topic" type="search" onChange={set('topic')} />
      </div>
      <div class="fields">
        <Checkbox label="Only errors" onChange={set('errorsOnly')} />
        <Checkbox label="Hide fetches and heartbeats" initial onChange={set('hidePolling')} />
        <Checkbox label="Freeze the list" onChange={setFrozen} />
      </div>
      <Problem error={error} />
      <Table
        noun="requests"
        rows={value?.requests ?? []}
        pageSize={100}
        empty="No request matches. The requests of brokers and of this page are not listed."
        columns={COLUMNS}
      />
    </section>
  )
}

function Result({ request: { outcome, errors } }: { readonly request: RequestRow }): JSX.Element {
  if (outcome === 'closed') return <Badge tone="bad">connection closed</Badge>
  if (outcome === 'none') return <span class="muted">no response</span>
  if (errors.length === 0) return <>OK</>
  return (
    <>
      {errors.map((error) => (
        <div key={error}>
          <Badge tone="bad">{error}</Badge>
        </div>
      ))}
    </>
  )
}
