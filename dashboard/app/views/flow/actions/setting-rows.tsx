import type { JSX } from 'preact'
import type { Setting } from './picture-actions.ts'

interface SettingRowsProps {
  /** The client or topic that has the settings. */
  readonly owner: string
  readonly settings: readonly Setting[]
  readonly onChange: (name: string, value: string) => void
}

export function SettingRows({ owner, settings, onChange }: SettingRowsProps): JSX.Element {
  return (
    <div class="setting-rows">
      {settings.map(({ name, label, value, choices, note }) => (
        <div key={name} role="group" aria-label={`${label ?? name} of ${owner}`}>
          {label === undefined ? <code>{name}</code> : <span>{label}</span>}
          <span class="segments">
            {choices.map((choice) => (
              <button
                key={choice}
                type="button"
                aria-pressed={choice === value}
                onClick={() => choice !== value && onChange(name, choice)}
              >
                {choice}
              </button>
            ))}
          </span>
          {note !== undefined && <small class="muted">{note}</small>}
        </div>
      ))}
    </div>
  )
}
