import type { JSX } from 'preact'
import { useId, useMemo } from 'preact/hooks'
import { Form, SelectField } from '../../components/fields.tsx'
import { IconButton } from '../../components/icon-button.tsx'
import { Problem } from '../../components/problem.tsx'
import { formatCount } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { useSubjects } from '../schemas/subjects.ts'
import {
  editPart,
  EMPTY_PART,
  isUnedited,
  withDefaultEncodings,
  type RecordDraft,
} from './draft.ts'
import { PartEditor } from './part-editor.tsx'

const EDITABLE_HEADERS = 100

interface DraftProps {
  readonly draft: RecordDraft
  readonly onChange: (draft: RecordDraft) => void
}

interface ProduceFormProps extends DraftProps {
  readonly onSubmit: (draft: RecordDraft) => Promise<void>
}

export function ProduceForm({ draft, onChange, onSubmit }: ProduceFormProps): JSX.Element {
  const hasRegistry = useDashboard().page.features?.registryUrl !== undefined
  const { value: subjects, error } = useSubjects()
  // New frames must not redraw a large value.
  const editors = useMemo(
    () => <Editors draft={draft} subjects={subjects ?? []} onChange={onChange} />,
    [draft, subjects, onChange],
  )
  // The subjects decide the default encodings.
  if (hasRegistry && subjects === null && error === null)
    return <progress aria-label="Reading the subjects" />

  return (
    <Form label="New record" onSubmit={() => onSubmit(withDefaultEncodings(draft, subjects ?? []))}>
      <Destination draft={draft} onChange={onChange} />
      <Problem error={error} />
      {editors}
      <div class="buttons">
        <button type="button" class="closes">
          Cancel
        </button>
        <button class="primary">{draft.value.isNull ? 'Produce tombstone' : 'Produce'}</button>
      </div>
    </Form>
  )
}

function Destination({ draft, onChange }: DraftProps): JSX.Element {
  const id = useId()
  const { topics } = useDashboard().frame
  const names = topics.flatMap((topic) => (topic.isInternal ? [] : topic.id))

  return (
    <>
      <SelectField
        label="Topic"
        choices={[...new Set([...names, draft.topic])].sort()}
        initial={draft.topic}
        onChange={(topic) => onChange({ ...draft, topic, partition: '' })}
      />
      <div class="field field-number">
        <label for={id}>Partition</label>
        <input
          id={id}
          type="number"
          min={0}
          placeholder="by key"
          value={draft.partition}
          onInput={(event) =>
            onChange({
              ...draft,
              partition: event.currentTarget.value,
              isPartitionInherited: false,
            })
          }
        />
      </div>
    </>
  )
}

function Editors({
  draft,
  subjects,
  onChange,
}: DraftProps & { readonly subjects: readonly string[] }): JSX.Element {
  const resolved = withDefaultEncodings(draft, subjects)
  const editor = (part: 'key' | 'value', label: string, rows: number): JSX.Element => (
    <div class="part">
      <span class="part-title">
        <strong>{label}</strong>{' '}
        <span class="muted">
          {draft[part].original && (isUnedited(draft[part]) ? 'same bytes' : 'edited')}
        </span>
      </span>
      <PartEditor
        label={label}
        part={resolved[part]}
        subjects={subjects}
        rows={rows}
        onChange={(change) => onChange(editPart(draft, part, change))}
      />
    </div>
  )

  return (
    <>
      {editor('key', 'Key', 1)}
      {editor('value', 'Value', 9)}
      <HeaderEditors draft={draft} onChange={onChange} />
    </>
  )
}

function HeaderEditors({ draft, onChange }: DraftProps): JSX.Element {
  const { headers } = draft
  const update = (next: RecordDraft['headers']): void => onChange({ ...draft, headers: next })
  const hidden = Math.max(0, headers.length - EDITABLE_HEADERS)

  return (
    <>
      <div class="part">
        <strong class="part-title">Headers</strong>
        <button type="button" onClick={() => update([...headers, { name: '', value: EMPTY_PART }])}>
          Add header
        </button>
      </div>
      {hidden > 0 && <p class="muted">Also sent: {formatCount(hidden, 'earlier header')}.</p>}
      {headers.map(
        ({ name, value }, at) =>
          at >= hidden && (
            <div key={at} class="part part-header">
              <input
                aria-label={`Header ${at + 1} name`}
                placeholder="name"
                autocapitalize="off"
                value={name}
                onInput={(event) =>
                  update(headers.with(at, { name: event.currentTarget.value, value }))
                }
              />
              <PartEditor
                label={`Header ${at + 1}`}
                part={value}
                onChange={(change) =>
                  update(headers.with(at, { name, value: { ...value, ...change } }))
                }
              />
              <IconButton
                icon="close"
                label={`Remove header ${at + 1}`}
                onClick={() => update(headers.toSpliced(at, 1))}
              />
            </div>
          ),
      )}
    </>
  )
}
