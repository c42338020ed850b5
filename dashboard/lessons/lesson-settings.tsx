import type { JSX } from 'preact'
import { useId, useState } from 'preact/hooks'
import type { SettingState } from '../../observer/model/lesson-state.ts'
import { LessonButton } from './lesson-button.tsx'

export type Settings = Readonly<Record<string, string>>

interface LessonSettingsProps {
  readonly settings: readonly SettingState[]
  readonly onRun: (settings: Settings) => unknown
}

export function LessonSettings({ settings, onRun }: LessonSettingsProps): JSX.Element | null {
  const id = useId()
  const [chosen, setChosen] = useState(settings)
  if (settings.length === 0) return null
  const choose = (name: string, value: string): void =>
    setChosen(chosen.map((each) => (each.name === name ? { ...each, value } : each)))
  const hasChanges = chosen.some(({ value }, index) => value !== settings[index]?.value)
  return (
    <div class="lesson-settings" role="group" aria-labelledby={id}>
      <h3 id={id}>Settings</h3>
      <dl>
        {chosen.map(({ name, client, value, defaultValue, choices }) => (
          <div key={`${client} ${name}`}>
            <dt>
              <span class="muted">{client}</span> <code>{name}</code>
            </dt>
            <dd>
              {choices.length === 0 ? (
                <code>{value}</code>
              ) : (
                <select
                  aria-label={name}
                  class={value === defaultValue ? undefined : 'changed'}
                  value={value}
                  onChange={({ currentTarget }) => choose(name, currentTarget.value)}
                >
                  {choices.map((choice) => (
                    <option key={choice} value={choice}>
                      {choice}
                    </option>
                  ))}
                </select>
              )}
            </dd>
          </div>
        ))}
      </dl>
      {hasChanges && (
        <LessonButton isPrimary onPress={() => onRun(changedSettings(chosen))}>
          Run again with these settings
        </LessonButton>
      )}
    </div>
  )
}

/** The settings that differ from their defaults. */
export function changedSettings(settings: readonly SettingState[]): Settings {
  const changed = settings.filter(({ value, defaultValue }) => value !== defaultValue)
  return Object.fromEntries(changed.map(({ id, value }) => [id, value]))
}
