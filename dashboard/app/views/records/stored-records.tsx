// The records that a page without a server has: those of a trace, or the logs of the current frame.
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { Frame } from '../../../model/frame.ts'
import { matchCondition } from '../../../model/match-condition.ts'
import { parseCondition, type Condition } from '../../../model/parse-condition.ts'
import { compileSearch, findMatch, MAX_SEARCH_LENGTH } from '../../../model/record-search.ts'
import type { Payload } from '../../../model/records.ts'
import { recordAt, type TraceDetails } from '../../../model/trace.ts'
import { EmptyState } from '../../components/empty-state.tsx'
import { SelectField, TextField } from '../../components/fields.tsx'
import { usePage } from '../../components/pager.tsx'
import { useDashboard } from '../../state/context.ts'
import { leaderLogOf } from '../partition-totals.ts'
import { CONDITION_SCOPE, ConditionHelp, placeholderOf } from './condition-help.tsx'
import { RecordList } from './record-list.tsx'
import type { RecordListRow } from './row.ts'

const ROWS_PER_PAGE = 100
const SCOPES = [['all', 'Anywhere'], CONDITION_SCOPE] as const

export function StoredRecords({ topic }: { readonly topic?: string }): JSX.Element {
  const { frame, trace } = useDashboard()
  const [search, setSearch] = useState('')
  const [scope, setScope] = useState('all')
  const [opened, setOpened] = useState<readonly string[]>([])

  const all = trace === undefined ? sampledRows(frame, topic) : tracedRows(trace, frame.atMs, topic)
  const isCondition = scope === 'condition'
  const { rows, error } = findRows(all, search, isCondition)
  const { items, pager } = usePage(rows, ROWS_PER_PAGE, 'records')

  return (
    <>
      <div class="record-filters fields">
        <div class="search">
          <TextField
            label="Search text"
            type="search"
            placeholder={placeholderOf(isCondition)}
            limits={{ maxLength: MAX_SEARCH_LENGTH }}
            onChange={setSearch}
          />
        </div>
        <SelectField label="Search in" name="searchIn" choices={SCOPES} onChange={setScope} />
        <span class="muted">
          {trace === undefined
            ? 'The latest replicated records, without headers.'
            : 'Records up to this step, newest first.'}{' '}
          Long values are truncated{isCondition && ', and then have no fields'}.
        </span>
        <ConditionHelp search={search} isCondition={isCondition} />
      </div>
      {error !== undefined ? (
        <p class="callout bad" role="status">
          {error}
        </p>
      ) : items.length > 0 ? (
        <RecordList
          rows={items}
          showsTopic={topic === undefined}
          opened={opened}
          onOpen={setOpened}
        />
      ) : (
        <EmptyState
          title={
            trace === undefined
              ? 'This page has no matching record'
              : 'The trace has no matching record up to this step'
          }
        />
      )}
      {pager}
    </>
  )
}

function tracedRows(
  { records }: TraceDetails,
  atMs: number,
  topic?: string,
): readonly RecordListRow[] {
  return records
    .filter((record) => record.atMs <= atMs && record.topic === (topic ?? record.topic))
    .map((record) => recordAt(record, atMs))
    .reverse()
}

function sampledRows({ partitions }: Frame, topic?: string): readonly RecordListRow[] {
  return partitions.flatMap((state) => {
    const log = state.topic === topic ? leaderLogOf(state) : null
    return (log?.tail?.cells ?? [])
      .filter(({ offset }) => offset < (log?.highWatermark ?? 0))
      .map(({ key, value, ...cell }) => ({
        ...cell,
        partition: state.partition,
        key: payloadOf(key),
        value: payloadOf(value),
        headers: [],
      }))
  })
}

function payloadOf(text: string | null): Payload | null {
  return text === null
    ? null
    : { text, isBinary: false, isTruncated: false, sizeBytes: text.length }
}

function findRows(
  rows: readonly RecordListRow[],
  search: string,
  isCondition: boolean,
): { readonly rows: readonly RecordListRow[]; readonly error?: string } {
  if (search === '') return { rows }
  if (!isCondition) return { rows: searchRows(rows, search) }

  const parsed = parseCondition(search)
  return 'error' in parsed ? { ...parsed, rows: [] } : { rows: filterRows(rows, parsed.condition) }
}

function filterRows(
  rows: readonly RecordListRow[],
  condition: Condition,
): readonly RecordListRow[] {
  return rows.flatMap((row) => {
    const match = matchCondition(condition, {
      // The text of a truncated payload is not valid JSON, even if it has a schema.
      part: (part) => (row[part]?.isTruncated === true ? { text: row[part].text } : row[part]),
      header: (name) => row.headers.findLast((each) => each.name === name)?.value?.text ?? null,
    })
    return match === null || row.marker !== undefined ? [] : { ...row, match }
  })
}

function searchRows(rows: readonly RecordListRow[], search: string): readonly RecordListRow[] {
  const pattern = compileSearch(search)
  const textOf = (payload: Payload | null): string =>
    (payload?.isBinary === true ? '0x' : '') + (payload?.text ?? '')

  return rows.flatMap((row) => {
    const headers = row.headers.map(({ name, value }) => `${name}: ${textOf(value)}`)
    const match =
      findMatch(pattern, 'key', textOf(row.key)) ??
      findMatch(pattern, 'value', row.value?.preview?.text ?? '') ??
      findMatch(pattern, 'value', textOf(row.value)) ??
      findMatch(pattern, 'header', headers.join('\n'))
    return match === null ? [] : { ...row, match }
  })
}
