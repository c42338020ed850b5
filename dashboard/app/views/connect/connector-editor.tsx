import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { ConnectorCheck } from '../../../model/admin.ts'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { TextField } from '../../components/fields.tsx'
import { ViewHeader } from '../../components/view-header.tsx'
import { linkTo } from '../../state/location.ts'
import { request, usePolling, withQuery } from '../../state/requests.ts'
import { usePreview, type Preview } from '../../state/use-preview.ts'
import { CheckResult } from './check-result.tsx'
import { PluginPicker, PluginSettings } from './plugin-picker.tsx'

const PARENT = { title: 'Connect', href: linkTo('connect') }

/** A new connector survives a visit to another view. It may hold secrets, so it is never stored. */
const draft = { name: '', text: '' }

export function NewConnector(): JSX.Element {
  return (
    <Editor initial={draft} isUpdate={false} onChange={(input) => Object.assign(draft, input)} />
  )
}

export function EditConnector({ name }: { readonly name: string }): JSX.Element {
  const { value, error } = usePolling<object>(withQuery('api/connector', { name }), null)
  if (value !== null)
    return <Editor initial={{ name, text: JSON.stringify(value, null, 2) }} isUpdate />

  return (
    <>
      <ViewHeader title={name} parent={PARENT} />
      <p class="empty">{error ?? 'Loading…'}</p>
    </>
  )
}

interface EditorProps {
  readonly initial: typeof draft
  readonly isUpdate: boolean
  readonly onChange?: (input: Partial<typeof draft>) => void
}

function Editor({ initial, isUpdate, onChange }: EditorProps): JSX.Element {
  const [{ name, text }, setInput] = useState({ ...initial })
  const [isSaving, setIsSaving] = useState(false)
  const change = (input: Partial<typeof draft>): void => {
    setInput((old) => ({ ...old, ...input }))
    onChange?.(input)
  }

  const isEmpty = text.trim() === ''
  const body = { text, isUpdate, name: (isUpdate ? name : name.trim()) || undefined }
  const check = usePreview<ConnectorCheck>(
    isEmpty ? null : { method: 'POST', path: 'api/connector/check', body },
  )
  const className = check.value?.settings.find((each) => each.name === 'connector.class')?.value

  const save = async (): Promise<string> => {
    const saved = await request<{ name: string }>({ method: 'POST', path: 'api/connector', body })
    onChange?.({ name: '', text: '' })
    location.hash = linkTo('connect', saved.name)
    return `The worker accepted the config of ${saved.name}.`
  }

  return (
    <>
      <ViewHeader title={isUpdate ? name : 'New connector'} parent={PARENT}>
        <button class="primary" disabled={isEmpty} onClick={() => setIsSaving(true)}>
          {isUpdate ? 'Save changes' : 'Create connector'}
        </button>
      </ViewHeader>
      <div class="halves connector-editor">
        <div>
          {!isUpdate && (
            <TextField
              label="Name"
              initial={name}
              placeholder="Default: the name in the config"
              onChange={(typed) => change({ name: typed })}
            />
          )}
          <ConfigField text={text} onChange={(typed) => change({ text: typed })} />
          {isUpdate && text.includes('[hidden]') && (
            <p class="muted">A value with [hidden] keeps its secret if you leave it unchanged.</p>
          )}
        </div>
        <div aria-busy={!check.isCurrent}>
          {isEmpty ? (
            <PluginPicker onPick={(template) => change({ text: template })} />
          ) : (
            <CheckPanel {...check} />
          )}
        </div>
      </div>
      {className && <PluginSettings key={className} className={className} />}
      {isSaving && (
        <SaveDialog
          check={check}
          isUpdate={isUpdate}
          onConfirm={save}
          onClose={() => setIsSaving(false)}
        />
      )}
    </>
  )
}

function ConfigField(props: {
  readonly text: string
  readonly onChange: (text: string) => void
}): JSX.Element {
  return (
    <div class="field">
      <label for="connector-config">Config</label>
      <textarea
        id="connector-config"
        placeholder="Paste JSON, properties or a Strimzi KafkaConnector"
        spellcheck={false}
        autocomplete="off"
        autocapitalize="off"
        value={props.text}
        onInput={({ currentTarget }) => props.onChange(currentTarget.value)}
      />
    </div>
  )
}

function CheckPanel({ value, error, isCurrent }: Preview<ConnectorCheck>): JSX.Element {
  return (
    <>
      <h3>{isCurrent ? 'Result of connect check' : 'Checking…'}</h3>
      {error !== null && (
        <p class="callout bad" role="status">
          {error}
        </p>
      )}
      {value !== null && <CheckResult check={value} />}
    </>
  )
}

interface SaveDialogProps {
  readonly check: Preview<ConnectorCheck>
  readonly isUpdate: boolean
  readonly onConfirm: () => Promise<string>
  readonly onClose: () => void
}

function SaveDialog({ check, isUpdate, ...handlers }: SaveDialogProps): JSX.Element {
  const hasFailed = check.isCurrent && (check.value?.verdict ?? 'failed') === 'failed'

  return (
    <ConfirmDialog
      title={isUpdate ? 'Replace the config?' : 'Create the connector?'}
      verb={`${isUpdate ? 'Save' : 'Create'}${hasFailed ? ' anyway' : ''}`}
      loss={
        isUpdate
          ? 'The current config is overwritten, and a running connector restarts with the new one.'
          : undefined
      }
      isDisabled={!check.isCurrent}
      {...handlers}
    >
      <p>
        The connector uses the real hosts and files in its config. If you copied it from production,
        change them first.
      </p>
      {hasFailed && (
        <p class="callout warn">
          The check failed. The worker may reject the config, or the connector may not work as
          intended.
        </p>
      )}
    </ConfirmDialog>
  )
}
