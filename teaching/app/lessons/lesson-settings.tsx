import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { LessonProgress, SettingState } from '../../model/lesson-state.ts'
import { findUntaughtTerms, stepOf } from '../../model/taught.ts'
import { Dialog } from '../../../dashboard/app/index.ts'

export type LessonSettingValues = Readonly<Record<string, string>>

interface SettingsDialogProps {
  readonly settings: readonly SettingState[]
  readonly onRun: (settings: LessonSettingValues) => unknown
  readonly onClose: () => void
}

export function SettingsDialog({ settings, onRun, onClose }: SettingsDialogProps): JSX.Element {
  const [chosen, setChosen] = useState(settings)
  const choose = (id: string, value: string): void =>
    setChosen(chosen.map((each) => (each.id === id ? { ...each, value } : each)))

  return (
    <Dialog title="Settings" class="lesson-settings" onClose={onClose}>
      {[...Map.groupBy(chosen, ({ client }) => client)].map(([group, configs]) => (
        <div key={group}>
          <h3>{group}</h3>
          <dl>
            {configs.map((setting) => (
              <Setting key={setting.id} setting={setting} onChoose={choose} />
            ))}
          </dl>
        </div>
      ))}
      <button class="primary closes" onClick={() => onRun(changedSettings(chosen))}>
        Run again with these settings
      </button>
    </Dialog>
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

/** Omits the fixed settings whose names have a term that the course introduces later. */
export function taughtSettings(progress: LessonProgress): readonly SettingState[] {
  return progress.settings.filter(
    ({ name, choices }) =>
      choices.length > 0 || findUntaughtTerms(name, stepOf(progress)).length === 0,
  )
}

/** The settings that differ from their defaults. */
export function changedSettings(settings: readonly SettingState[]): LessonSettingValues {
  const changed = settings.filter(({ value, defaultValue }) => value !== defaultValue)
  return Object.fromEntries(changed.map(({ id, value }) => [id, value]))
}
