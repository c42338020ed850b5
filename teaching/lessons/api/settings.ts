import type { SettingState } from '../../model/lesson-state.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import { checkAlternatives, checkObject, checkText, invalid, shown } from './checks.ts'

const MAX_SETTINGS = 32
const MAX_VALUES = 8

/** Kafka configs by name, such as `{ acks: 'all' }`. */
export type Configs = Readonly<Record<string, string>>

/**
 * The configs that the student sees, in groups whose names are shown as headings. An array lists
 * the values that the student can select, and begins with the default.
 *
 * ```ts
 * { producer: { acks: ['all', '1'], retries: '0' }, topic: { 'min.insync.replicas': '2' } }
 * ```
 */
export type Settings = Readonly<
  Record<string, Readonly<Record<string, string | readonly string[]>>>
>

/** The settings of one attempt, with one value for each config. */
export type ChosenSettings<S extends Settings = Settings> = {
  readonly [Group in keyof S]: {
    readonly [Name in keyof S[Group]]: ValueOf<S[Group][Name]>
  }
}

type ValueOf<T> = T extends readonly (infer Value)[] ? Value : T

/**
 * Applies the student's changes, whose keys are the settings' IDs. Throws `ConfigError` for a change
 * that is not offered.
 */
export function listSettings(settings: Settings, changes: Configs = {}): readonly SettingState[] {
  const listed = Object.entries(settings).flatMap(([client, configs]) =>
    Object.entries(configs).map(([name, offered]): SettingState => {
      const id = `${client}.${name}`
      const choices = typeof offered === 'string' ? [] : offered
      const defaultValue = typeof offered === 'string' ? offered : (offered[0] ?? '')
      return { id, client, name, choices, defaultValue, value: changes[id] ?? defaultValue }
    }),
  )
  for (const [id, value] of Object.entries(changes)) {
    const setting = listed.find((each) => each.id === id)
    if (setting === undefined) {
      const ids = listed.map((each) => each.id)
      throw new ConfigError(`The lesson has no setting ${shown(id)}${didYouMean(id, ids)}`)
    }
    const offered = new Set([setting.defaultValue, ...setting.choices])
    if (!offered.has(value)) throw invalid(`Setting ${id}`, [...offered].join(' or '), value)
  }
  return listed
}

/** Like `listSettings`, in the form that `Lesson.prepare` receives. */
export function chooseSettings(settings: Settings, changes: Configs = {}): ChosenSettings {
  const listed = listSettings(settings, changes)
  const valuesOf = (group: string): Configs =>
    Object.fromEntries(
      listed.filter(({ client }) => client === group).map(({ name, value }) => [name, value]),
    )
  return Object.fromEntries(Object.keys(settings).map((group) => [group, valuesOf(group)]))
}

export function checkSettings(what: string, settings: unknown): void {
  const ids = new Set<string>()
  for (const [group, configs] of Object.entries(checkObject(what, settings))) {
    checkText(`${what}: the name of a group`, group, 40)
    for (const [name, offered] of Object.entries(checkObject(`${what}.${group}`, configs))) {
      const id = `${group}.${name}`
      checkText(`${what}.${group}: the name of a config`, name, 80)
      if (Array.isArray(offered)) checkAlternatives(`${what}.${id}`, offered, MAX_VALUES)
      else checkText(`${what}.${id}`, offered, 200)
      if (ids.has(id)) throw new ConfigError(`${what} has ${id} twice`)
      ids.add(id)
    }
  }
  if (ids.size > MAX_SETTINGS) throw invalid(what, `at most ${MAX_SETTINGS} configs`, ids.size)
}
