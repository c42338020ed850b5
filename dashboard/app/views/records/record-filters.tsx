import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { parseCondition } from '../../../model/parse-condition.ts'
import type { RecordQuery } from '../../../model/records.ts'
import {
  Checkbox,
  Form,
  SelectField,
  TextField,
  type FormValues,
} from '../../components/fields.tsx'
import { CONDITION_SCOPE, ConditionHelp, placeholderOf } from './condition-help.tsx'

const SCOPES = [
  ['all', 'Anywhere'],
  ['key', 'In keys'],
  ['value', 'In values'],
  ['headers', 'In headers'],
  ['exactKey', 'Exact key'],
  CONDITION_SCOPE,
] as const
const STARTS = [
  ['newest', 'Newest first'],
  ['oldest', 'Oldest first'],
  ['offset', 'From offset'],
  ['time', 'From time'],
] as const

interface RecordFiltersProps {
  readonly initial: RecordQuery
  readonly partitionCount: number
  readonly onChange: (query: RecordQuery) => void
}

export function RecordFilters({
  initial,
  partitionCount,
  onChange,
}: RecordFiltersProps): JSX.Element {
  const firstStart = initial.offset === undefined ? 'newest' : 'offset'
  const [start, setStart] = useState(firstStart)
  const [search, setSearch] = useState('')
  const [scope, setScope] = useState('all')
  const isCondition = scope === 'condition'
  const partitions = Array.from(
    { length: partitionCount },
    (_, id) => [id, `Partition ${id}`] as const,
  )

  return (
    <div class="record-filters" onInput={submitChoice}>
      <Form
        label="Find records"
        onSubmit={async (values) => onChange(queryOf(initial.topic, values))}
      >
        <div class="search">
          <TextField
            label="Search text"
            name="search"
            type="search"
            placeholder={placeholderOf(isCondition)}
            onChange={setSearch}
          />
          <button>Search</button>
        </div>
        <SelectField label="Search in" name="searchIn" choices={SCOPES} onChange={setScope} />
        <SelectField
          label="Partitions to read"
          name="partition"
          choices={[['', 'All partitions'], ...partitions]}
          initial={initial.partition?.toString()}
        />
        <SelectField
          label="Start at"
          name="start"
          choices={STARTS}
          initial={firstStart}
          onChange={setStart}
        />
        {start === 'offset' && (
          <TextField
            label="Offset"
            name="offset"
            type="number"
            placeholder="Offset"
            initial={initial.offset?.toString()}
            isRequired
          />
        )}
        {start === 'time' && <TextField label="Local time" name="time" type="time" isRequired />}
        <Checkbox label="Committed only" name="committedOnly" />
      </Form>
      <ConditionHelp search={search} isCondition={isCondition} />
    </div>
  )
}

/** Every field applies immediately except the search text, which may scan the whole topic. */
function submitChoice({ target }: Event): void {
  const { name, value, form } = target as HTMLInputElement
  if (name === 'search' && value !== '') return

  // A change of the start position must add or remove its required field before validation.
  setTimeout(() => form?.checkValidity() === true && form.requestSubmit())
}

function queryOf(topic: string, values: FormValues): RecordQuery {
  const isCondition = values('searchIn') === 'condition' && values('search') !== ''
  const parsed = isCondition && parseCondition(values('search'))
  if (parsed && 'error' in parsed) throw new Error(parsed.error)

  const start = values('start')
  return {
    topic,
    committedOnly: values('committedOnly') !== '',
    ...(values('partition') !== '' && { partition: Number(values('partition')) }),
    ...(values('search') !== '' && { search: values('search'), searchIn: values('searchIn') }),
    ...(start === 'oldest' && { offset: 0 }),
    ...(start === 'offset' && { offset: Number(values('offset')) }),
    ...(start === 'time' && { timestampMs: Math.max(0, new Date(values('time')).getTime()) }),
  }
}
