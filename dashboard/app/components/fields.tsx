import type { ComponentChildren, JSX } from 'preact'
import { useId, useState } from 'preact/hooks'
import { messageOf } from '../format.ts'

/** Reads the text of a form's field; empty if the form has no such field. */
export type FormValues = (name: string) => string

export type Choice = string | readonly [value: string | number, text: string]

interface FieldProps {
  readonly label: string
  /** Identifies the field in `FormValues`. */
  readonly name?: string
  readonly initial?: string
  readonly onChange?: (value: string) => void
}

interface FormProps {
  readonly label: string
  readonly onSubmit: (values: FormValues) => Promise<unknown>
  readonly children: ComponentChildren
}

/** The fields keep their own values, so that new frames cannot disturb the viewer's typing. */
export function Form({ label, onSubmit, children }: FormProps): JSX.Element {
  const [error, setError] = useState<string | null>(null)
  const [isBusy, setIsBusy] = useState(false)

  const submit = async (event: Event): Promise<void> => {
    event.preventDefault()
    if (isBusy) return

    const data = new FormData(event.currentTarget as HTMLFormElement)
    setError(null)
    setIsBusy(true)
    try {
      await onSubmit((name) => (data.get(name) as string | null) ?? '')
    } catch (failure) {
      setError(messageOf(failure))
    }
    setIsBusy(false)
  }

  return (
    <form
      class="fields"
      aria-label={label}
      aria-busy={isBusy}
      onSubmit={(event) => void submit(event)}
    >
      {children}
      {error !== null && (
        <p class="callout bad" role="alert" ref={reveal}>
          {error}
        </p>
      )}
    </form>
  )
}

function reveal(element: Element | null): void {
  element?.scrollIntoView({ block: 'nearest' })
}

const INPUTS = {
  text: { type: 'text' },
  search: { type: 'search' },
  number: { type: 'number', min: 0 },
  time: { type: 'datetime-local', step: 1 },
} as const

interface TextFieldProps extends FieldProps {
  readonly type?: keyof typeof INPUTS
  readonly placeholder?: string
  readonly isRequired?: boolean
  /** The browser enforces these. `title` explains the pattern. */
  readonly limits?: {
    readonly maxLength: number
    readonly pattern?: string
    readonly title?: string
  }
}

export function TextField(props: TextFieldProps): JSX.Element {
  const { label, name, initial, onChange, type = 'text', placeholder, isRequired } = props
  const id = useId()

  return (
    <div class={`field field-${type}`}>
      <label for={id}>{label}</label>
      <input
        {...INPUTS[type]}
        autocomplete="off"
        id={id}
        name={name}
        placeholder={placeholder}
        required={isRequired}
        {...props.limits}
        defaultValue={initial}
        onInput={(event: Event) => onChange?.((event.currentTarget as HTMLInputElement).value)}
      />
    </div>
  )
}

interface SelectFieldProps extends FieldProps {
  readonly choices: readonly Choice[]
}

export function SelectField({
  label,
  name,
  initial,
  onChange,
  choices,
}: SelectFieldProps): JSX.Element {
  const id = useId()
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select id={id} name={name} onChange={(event) => onChange?.(event.currentTarget.value)}>
        {choices.map((choice) => {
          const [value, text] = typeof choice === 'string' ? [choice, choice] : choice
          // Preact sets `selected` only when the prop changes, so it acts as a default.
          return (
            <option key={value} value={value} selected={String(value) === initial}>
              {text}
            </option>
          )
        })}
      </select>
    </div>
  )
}

interface CheckboxProps {
  readonly label: string
  readonly name?: string
  readonly initial?: boolean
  readonly onChange?: (isChecked: boolean) => void
}

export function Checkbox({ label, name, initial, onChange }: CheckboxProps): JSX.Element {
  return (
    <label class="checkbox">
      <input
        type="checkbox"
        name={name}
        defaultChecked={initial}
        onChange={(event) => onChange?.(event.currentTarget.checked)}
      />
      {label}
    </label>
  )
}
