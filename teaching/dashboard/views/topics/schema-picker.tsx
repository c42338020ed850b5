import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { SelectField, TextField, type FormValues } from '../../components/fields.tsx'
import { FORMAT_NAMES } from '../../format.ts'
import { SchemaText, useSubject } from './topic-schemas.tsx'

type Part = 'key' | 'value'

const LABELS = { key: 'Key', value: 'Value' } as const

interface SchemaPickerProps {
  readonly topic: string
  readonly part: Part
  readonly subjects: readonly string[]
}

/** The form fields that choose the schema of a key or value. The default is the topic's latest. */
export function SchemaPicker({ topic, part, subjects }: SchemaPickerProps): JSX.Element {
  const [chosen, setChosen] = useState(`${topic}-${part}`)
  const subject = subjects.includes(chosen) ? chosen : ''
  return (
    <div class="fields schema-picker">
      <SelectField
        label={`${LABELS[part]} subject`}
        name={`${part}.subject`}
        choices={[['', 'None (plain text)'], ...subjects]}
        initial={subject}
        onChange={setChosen}
      />
      {subject !== '' && <VersionPicker key={subject} part={part} subject={subject} />}
    </div>
  )
}

/** Reads a key or value and its picker's fields, as `POST /api/records` takes them. */
export function inputOf(values: FormValues, part: Part): object {
  const field = (name: string): string | undefined => values(`${part}.${name}`).trim() || undefined
  return {
    text: values(part),
    subject: values(`${part}.subject`) || undefined,
    version: field('version'),
    message: field('message'),
  }
}

interface VersionPickerProps {
  readonly part: Part
  readonly subject: string
}

function VersionPicker({ part, subject }: VersionPickerProps): JSX.Element | null {
  const [chosen, setChosen] = useState('')
  const versions = useSubject(subject).value?.versions ?? []
  const current = versions.find(({ version }) => String(version) === chosen) ?? versions[0]
  if (current === undefined) return null
  return (
    <>
      <SelectField
        label={`${LABELS[part]} version`}
        name={`${part}.version`}
        choices={versions.map(({ version, type }) => [
          version,
          `${version} (${FORMAT_NAMES[type]})`,
        ])}
        initial={String(current.version)}
        onChange={setChosen}
      />
      {current.type === 'PROTOBUF' && (
        <TextField label={`${LABELS[part]} message`} name={`${part}.message`} placeholder="first" />
      )}
      <SchemaText key={current.id} subject={subject} id={current.id} />
    </>
  )
}
