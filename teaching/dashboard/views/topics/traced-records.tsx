import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { recordAt, type TracedRecord } from '../../../../fixture/observer/model/trace.ts'
import { TextField } from '../../components/fields.tsx'
import { useDashboard } from '../../state/context.ts'
import { RecordTable } from '../record-table.tsx'

/** The records that a trace has up to the current step, of one topic or of all. */
export function TracedRecords({ topic }: { readonly topic?: string }): JSX.Element {
  const { frame, trace } = useDashboard()
  const [search, setSearch] = useState('')
  const records = (trace?.records ?? [])
    .filter((record) => record.atMs <= frame.atMs && record.topic === (topic ?? record.topic))
    .filter((record) => contains(record, search))
    .map((record) => recordAt(record, frame.atMs))
    .reverse()

  return (
    <section aria-labelledby="records-title">
      <div class="heading">
        <h3 id="records-title">Records</h3>
        <span class="muted">up to this step, newest first</span>
        <div class="fields filters">
          <TextField label="Key, value or header" type="search" onChange={setSearch} />
        </div>
      </div>
      <RecordTable records={records} empty="The trace has no matching record up to this step." />
    </section>
  )
}

function contains({ key, value, headers }: TracedRecord, search: string): boolean {
  const texts = [
    key?.text,
    value?.text,
    ...headers.flatMap((each) => [each.name, each.value?.text]),
  ]
  return texts.some((text = '') => text.includes(search))
}
