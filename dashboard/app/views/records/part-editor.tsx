import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { SelectField, TextField } from '../../components/fields.tsx'
import { FORMAT_NAMES, formatNumber } from '../../format.ts'
import { useSubject } from '../schemas/subjects.ts'
import { restoreLineBreaks, subjectOf, type Encoding, type PartDraft } from './draft.ts'
import { FoldedSchema } from './folded-schema.tsx'

/** A text area with more text is slow to lay out, so it is shown only on request. */
const LARGE_LENGTH = 100_000

interface PartEditorProps {
  readonly label: string
  readonly part: PartDraft
  readonly subjects?: readonly string[]
  readonly rows?: number
  readonly onChange: (change: Partial<PartDraft>) => void
}

export function PartEditor(props: PartEditorProps): JSX.Element {
  const { label, part, subjects = [], rows = 1, onChange } = props
  const { text, isNull, encoding = 'text', original } = part
  const [isFolded, setIsFolded] = useState(text.length > LARGE_LENGTH)
  const subject = subjectOf(part)
  const hint = { text: 'empty', hex: 'empty, or bytes such as 00 ff' }[encoding as string] ?? 'JSON'

  return (
    <>
      <select
        aria-label={`${label} encoding`}
        value={encoding}
        onChange={(event) =>
          onChange({ encoding: event.currentTarget.value as Encoding, version: undefined })
        }
      >
        <option value="text">Text</option>
        <option value="hex">Hex</option>
        {original?.schema !== undefined && (
          <option value="original">{`${FORMAT_NAMES[original.schema.type]} · ID ${original.schema.id}`}</option>
        )}
        {subjects.map((name) => (
          <option key={name} value={`subject:${name}`}>
            Subject {name}
          </option>
        ))}
      </select>
      <label class="checkbox">
        <input
          type="checkbox"
          aria-label={`${label} is null`}
          checked={isNull}
          onChange={(event) => onChange({ isNull: event.currentTarget.checked })}
        />
        Null
      </label>
      {isFolded ? (
        <button type="button" class="part-text" onClick={() => setIsFolded(false)}>
          Edit {formatNumber(text.length)} characters
        </button>
      ) : (
        <textarea
          class="part-text"
          aria-label={label}
          rows={rows}
          spellcheck={false}
          autocapitalize="off"
          placeholder={isNull ? 'null' : hint}
          value={isNull ? '' : text.replaceAll(/\r\n?/g, '\n')}
          onInput={(event) =>
            onChange({
              text: restoreLineBreaks(event.currentTarget.value, original?.text),
              isNull: false,
            })
          }
        />
      )}
      {subject !== undefined && !isNull && (
        <VersionPicker key={subject} {...props} subject={subject} />
      )}
    </>
  )
}

function VersionPicker({
  label,
  part,
  subject,
  onChange,
}: PartEditorProps & { readonly subject: string }): JSX.Element | null {
  const versions = useSubject(subject).value?.versions ?? []
  const current = versions.find(({ version }) => version === part.version) ?? versions[0]
  if (current === undefined) return null

  return (
    <div class="fields part-schema">
      <SelectField
        label={`${label} version`}
        choices={versions.map(({ version, type }) => [
          version,
          `${version} (${FORMAT_NAMES[type]})`,
        ])}
        initial={String(current.version)}
        onChange={(version) => onChange({ version: Number(version) })}
      />
      {current.type === 'PROTOBUF' && (
        <TextField
          label={`${label} message`}
          placeholder="first"
          initial={part.message}
          onChange={(message) => onChange({ message: message.trim() || undefined })}
        />
      )}
      <FoldedSchema subject={subject} id={current.id} />
    </div>
  )
}
