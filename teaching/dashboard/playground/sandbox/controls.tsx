import { createContext, type ComponentChildren, type JSX } from 'preact'
import { useContext } from 'preact/hooks'
import type { SandboxAction, SandboxState } from '../../../../fixture/observer/model/sandbox.ts'
import { Form, type FormValues } from '../../components/fields.tsx'

export interface Sandbox {
  readonly state: SandboxState
  readonly act: (action: SandboxAction) => void
}

export const SandboxContext = createContext<Sandbox | null>(null)

export function useSandbox(): Sandbox & { allows: (kind: SandboxAction['kind']) => boolean } {
  const sandbox = useContext(SandboxContext)
  if (sandbox === null) throw new Error('useSandbox requires a SandboxPanel')
  return { ...sandbox, allows: (kind) => sandbox.state.allowed?.includes(kind) ?? true }
}

interface ActButtonProps {
  readonly action: SandboxAction
  readonly children: string
  /** Completes the accessible name, because the panel has many buttons with the same text. */
  readonly of?: string
  readonly isDisabled?: boolean
  readonly isPressed?: boolean
}

/** It uses `aria-disabled`, because a disabled button would lose the focus. */
export function ActButton(props: ActButtonProps): JSX.Element | null {
  const { action, children, of, isPressed } = props
  const { state, act, allows } = useSandbox()
  if (!allows(action.kind)) return null
  const isDisabled = props.isDisabled === true || state.challenge?.verdict === 'testing'
  return (
    <button
      type="button"
      aria-label={of === undefined ? undefined : `${children}: ${of}`}
      aria-disabled={isDisabled}
      aria-pressed={isPressed}
      onClick={() => !isDisabled && isPressed !== true && act(action)}
    >
      {children}
    </button>
  )
}

/** The labels of the settings that Kafka does not have, because they are the application's. */
const LABELS: Readonly<Record<string, string>> = {
  keys: 'Different keys',
  rate: 'Records per second',
  commit: 'Commit',
  processing: 'Processing (ms)',
}

interface SettingsProps {
  readonly kind: 'set' | 'set-topic'
  readonly target: string
  readonly choices: Readonly<Record<string, readonly string[]>>
  readonly values: Readonly<Record<string, string | undefined>>
}

/** One row for each setting, with a button for each value. */
export function Settings({ kind, target, choices, values }: SettingsProps): JSX.Element {
  const rows = Object.entries(choices).flatMap(([name, usual]) => {
    const current = values[name]
    if (current === undefined) return []
    const label = LABELS[name]
    return (
      <div key={name} class="setting" role="group" aria-label={`${label ?? name} of ${target}`}>
        {label === undefined ? <code>{name}</code> : <span>{label}</span>}
        <span class="choices">
          {[...new Set([...usual, current])].map((value) => (
            <ActButton
              key={value}
              action={{ kind, target, name, value }}
              isPressed={value === current}
            >
              {value}
            </ActButton>
          ))}
        </span>
      </div>
    )
  })
  return <>{rows}</>
}

interface ActFormProps {
  /** Opens the form, and names it. */
  readonly label: string
  readonly of?: string
  readonly verb: string
  readonly kind: SandboxAction['kind']
  readonly action: (values: FormValues) => SandboxAction
  readonly children: ComponentChildren
}

export function ActForm({
  label,
  of,
  verb,
  kind,
  action,
  children,
}: ActFormProps): JSX.Element | null {
  const { act, allows } = useSandbox()
  if (!allows(kind)) return null
  const name = of === undefined ? label : `${label}: ${of}`
  return (
    <details>
      <summary aria-label={name}>{label}</summary>
      <Form label={name} onSubmit={(values) => Promise.resolve(act(action(values)))}>
        {children}
        <button>{verb}</button>
      </Form>
    </details>
  )
}
