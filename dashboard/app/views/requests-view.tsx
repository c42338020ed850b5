import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { failuresOf, matchesQuery } from '../../model/request-filter.ts'
import type { RequestPage, RequestRow } from '../../model/responses.ts'
import { Badge } from '../components/badge.tsx'
import { Checkbox, SelectField, TextField, type Choice } from '../components/fields.tsx'
import { Problem } from '../components/problem.tsx'
import { Table, type DataTableColumn } from '../components/table.tsx'
import { formatCount, formatElapsedMs, formatTimestamp } from '../format.ts'
import { useDashboard } from '../state/context.ts'
import { linkTo, useLocation } from '../state/location.ts'
import { usePolling, withQuery, type Query } from '../state/requests.ts'

const ALL: Choice = ['', 'All']

const COLUMNS: readonly DataTableColumn<RequestRow>[] = [
  { title: 'API', cell: ({ api, version }) => `${api} v${version}` },
  { title: 'Broker', kind: 'number', isSecondary: true, cell: ({ broker }) => broker },
  { title: 'Client ID', kind: 'text', cell: ({ clientId }) => clientId ?? '–' },
  { title: 'Topics', kind: 'text', isSecondary: true, cell: ({ topics }) => topics || '–' },
  { title: 'Result', cell: (request) => <Result request={request} /> },
]

export function RequestsView(): JSX.Element {
  const { frame, page, trace } = useDashboard()
  const chosenError = useLocation().id ?? ''
  const [filter, setFilter] = useState<Query>({ hidePolling: true })
  const [isFrozen, setFrozen] = useState(false)
  const path = trace === undefined ? withQuery('api/requests', filter) : null
  const { value: polled, error } = usePolling<RequestPage>(path, isFrozen ? null : undefined)
  const value =
    trace === undefined
      ? polled
      : selectRequests(trace.requests, frame.atMs, { ...filter, error: chosenError })

  const time: DataTableColumn<RequestRow> = {
    title: 'Time',
    isSecondary: true,
    cell: ({ atMs }) =>
      trace === undefined ? formatTimestamp(atMs).slice(11) : formatElapsedMs(atMs),
  }
  const apis = page.features?.apis ?? distinct(trace?.requests.map(({ api }) => api) ?? [])
  const set = (name: string) => (to: string | boolean) =>
    setFilter((last) => ({ ...last, [name]: to }))
  const brokers = frame.nodes.map(({ id }): Choice => [id, `Broker ${id}`])
  return (
    <section class="requests" aria-labelledby="requests-title">
      <div class="heading">
        <h2 id="requests-title">Client requests</h2>
        {value !== null && (
          <span class="muted">
            {value.requests.length < value.matching && `the newest ${value.requests.length} of `}
            {formatCount(value.matching, 'matching request')}
            {trace !== undefined && ' up to this step, newest first'}
          </span>
        )}
      </div>
      <div class="fields">
        <SelectField label="API" choices={[ALL, ...apis]} onChange={set('api')} />
        <SelectField label="Broker" choices={[ALL, ...brokers]} onChange={set('broker')} />
        <TextField label="Client ID" type="search" onChange={set('client')} />
        <TextField label="Topic" type="search" onChange={set('topic')} />
        {trace !== undefined && (
          <SelectField
            label="Error"
            choices={[ALL, ...distinct(trace.requests.flatMap(failuresOf))]}
            initial={chosenError}
            onChange={(name) => (location.hash = linkTo('requests', name || undefined))}
          />
        )}
        <Checkbox label="Only errors" onChange={set('errorsOnly')} />
        <Checkbox label="Hide fetches and heartbeats" initial onChange={set('hidePolling')} />
        {trace === undefined && <Checkbox label="Freeze the list" onChange={setFrozen} />}
      </div>
      <Problem error={error} />
      <Table
        noun="requests"
        rows={value?.requests ?? []}
        pageSize={100}
        empty={`No request matches. The requests of brokers and of ${trace === undefined ? 'this page' : 'the fixture'} are not listed.`}
        columns={[time, ...COLUMNS]}
      />
    </section>
  )
}

function selectRequests(all: readonly RequestRow[], untilMs: number, filter: Query): RequestPage {
  const query = Object.fromEntries(Object.entries(filter).filter(([, value]) => value !== ''))
  const requests = all.filter((each) => each.atMs <= untilMs && matchesQuery(each, query)).reverse()
  return { requests, matching: requests.length }
}

function distinct(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort()
}

function Result({ request }: { readonly request: RequestRow }): JSX.Element {
  const errors = failuresOf(request)
  if (request.outcome === 'none') return <span class="muted">no response</span>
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
