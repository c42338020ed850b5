import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { SettingState } from '../../../fixture/observer/model/lesson-state.ts'
import { LessonButton } from './lesson-button.tsx'

export type Settings = Readonly<Record<string, string>>

interface LessonSettingsProps {
  readonly settings: readonly SettingState[]
  readonly onRun: (settings: Settings) => unknown
}

export function LessonSettings({ settings, onRun }: LessonSettingsProps): JSX.Element | null {
  const [chosen, setChosen] = useState(settings)
  if (settings.length === 0) return null
  const choose = (id: string, value: string): void =>
    setChosen(chosen.map((each) => (each.id === id ? { ...each, value } : each)))
  const hasChanges = chosen.some(({ value }, index) => value !== settings[index]?.value)
  return (
    <div class="lesson-settings" role="group" aria-label="Settings">
      {[...Map.groupBy(chosen, ({ client }) => client)].map(([group, configs]) => (
        <div key={group}>
          <h3>Settings: {group}</h3>
          <dl>
            {configs.map((setting) => (
              <Setting key={setting.id} setting={setting} onChoose={choose} />
            ))}
          </dl>
        </div>
      ))}
      {hasChanges && (
        <LessonButton isPrimary onPress={() => onRun(changedSettings(chosen))}>
          Run again with these settings
        </LessonButton>
      )}
    </div>
  )
}

interface SettingProps {
  readonly setting: SettingState
  readonly onChoose: (id: string, value: string) => void
}

function Setting({ setting, onChoose }: SettingProps): JSX.Element {
  const { id, client, name, value, defaultValue, choices } = setting
  return (
    <div>
      <dt>
        <code>{name}</code>
      </dt>
      <dd>
        {choices.length === 0 ? (
          <code>{value}</code>
        ) : (
          <select
            aria-label={`${client} ${name}`}
            class={value === defaultValue ? undefined : 'changed'}
            value={value}
            onChange={({ currentTarget }) => onChoose(id, currentTarget.value)}
          >
            {choices.map((each) => (
              <option key={each} value={each}>
                {each}
              </option>
            ))}
          </select>
        )}
      </dd>
    </div>
  )
}

/** The settings that differ from their defaults. */
export function changedSettings(settings: readonly SettingState[]): Settings {
  const changed = settings.filter(({ value, defaultValue }) => value !== defaultValue)
  return Object.fromEntries(changed.map(({ id, value }) => [id, value]))
}
