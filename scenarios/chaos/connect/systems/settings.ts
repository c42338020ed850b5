import { withPrefix } from '../../../../src/base/with-prefix.ts'
import { splitList } from '../../../../src/base/split-list.ts'

export const SCRATCH_PREFIX = 'kafkette_chaos_'

export type Settings = Readonly<Record<string, string>>

/** New values of settings. Null removes a setting. */
export type Changes = Readonly<Record<string, string | null>>

/** Lowers settings whose defaults are above these limits. */
export function capped(settings: Settings, limits: Readonly<Record<string, number>>): Changes {
  const isLow = (name: string, limit: number): boolean => Number(settings[name]) <= limit
  return Object.fromEntries(
    Object.entries(limits).flatMap(([name, limit]) =>
      isLow(name, limit) ? [] : [[name, `${limit}`]],
    ),
  )
}

export function without(settings: Settings, pattern: RegExp): Changes {
  const names = Object.keys(settings).filter((name) => pattern.test(name))
  return Object.fromEntries(names.map((name) => [name, null]))
}

export function isTrue(value: string | undefined): boolean {
  return value?.trim().toLowerCase() === 'true'
}

export interface Transform {
  readonly alias: string
  /** The simple name of its class, such as `Cast$Value`. */
  readonly type: string
  /** Its settings, without their prefix. */
  readonly values: Settings
}

export function transformsOf(settings: Settings): readonly Transform[] {
  return splitList(settings['transforms']).map((alias) => {
    const values = withPrefix(settings, `transforms.${alias}.`)
    return { alias, values, type: values['type']?.replace(/.*\./, '') ?? '' }
  })
}

export function applyChanges(settings: Settings, changes: Changes): Settings {
  const entries = Object.entries({ ...settings, ...changes })
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => entry[1] !== null))
}
