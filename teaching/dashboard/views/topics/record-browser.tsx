import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { RecordPage } from '../../../../fixture/observer/model/responses.ts'
import {
  Checkbox,
  Form,
  SelectField,
  TextField,
  type FormValues,
} from '../../components/fields.tsx'
import { Problem } from '../../components/problem.tsx'
import { formatCount } from '../../format.ts'
import { usePolling, withQuery, type Query } from '../../state/requests.ts'
import { RecordTable } from '../record-table.tsx'

const REFRESH_MS = 1500
const MODES = [
  ['newest', 'Newest records'],
  ['offset', 'From an offset'],
  ['time', 'From a time'],
  ['key', 'With a key'],
] as const

interface RecordBrowserProps {
  readonly topic: string
  /** A change reads the records again. */
  readonly revision: number
}

export function RecordBrowser({ topic, revision }: RecordBrowserProps): JSX.Element {
  const [mode, setMode] = useState('newest')
  const [{ query, searches }, setSearch] = useState<{ query: Query; searches: number }>({
    query: {},
    searches: 0,
  })
  const search = (next: Query): void => setSearch({ query: next, searches: searches + 1 })
  const submit = async (values: FormValues): Promise<void> =>
    search({
      partition: values('partition'),
      offset: values('offset'),
      timestampMs: values('time') && Math.max(0, new Date(values('time')).getTime()),
      key: values('key'),
      committedOnly: values('committedOnly') !== '',
    })
  const isNewest = ['offset', 'timestampMs', 'key', 'after'].every(
    (name) => (query[name] ?? '') === '',
  )
  // The fragment is not sent. It only makes the same search run again.
  const path = `${withQuery('api/records', { topic, transactions: true, ...query })}#${revision}-${searches}`
  const { value: page, error } = usePolling<RecordPage>(path, isNewest ? REFRESH_MS : null)
  return (
    <section aria-labelledby="records-title">
      <h3 id="records-title">Records</h3>
      <Form label="Find records" onSubmit={submit}>
        <SelectField label="Show" choices={MODES} onChange={setMode} />
        {mode === 'offset' && <TextField label="Offset" name="offset" type="number" isRequired />}
        {mode === 'time' && <TextField label="Time" name="time" type="time" isRequired />}
        {mode === 'key' && <TextField label="Exact key" name="key" isRequired />}
        <TextField label="In partition" name="partition" type="number" placeholder="all" />
        <Checkbox label="read_committed" name="committedOnly" />
        <button>Find</button>
      </Form>
      <Problem error={error} />
      {page !== null && error === null && (
        <>
          {page.offline.length > 0 && (
            <Problem
              error={`Skipped the partitions without a leader: ${page.offline.join(', ')}`}
            />
          )}
          <RecordTable key={path} records={page.records} empty="No record was found." />
          {page.next !== null && (
            <div class="buttons pager">
              <span>Read {formatCount(page.scanned, 'record')}; there are more.</span>
              <button onClick={() => search({ ...query, after: page.next ?? '' })}>Continue</button>
            </div>
          )}
        </>
      )}
    </section>
  )
}
