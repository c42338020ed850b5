import type { ConfigKey } from './config-def.ts'
import { parseConfigValue, trimValue } from './config-value.ts'
import { SETTING_TABLE, type SettingRow, type SettingScope } from './setting-table.ts'

/** The text of the warning or error for an unsupported setting. It never contains the value. */
export interface UnsupportedSetting {
  readonly message: string
  /** Ignoring the setting would weaken security, so it must be rejected. */
  readonly isRejected: boolean
}

/** A setting as the user wrote it. */
export interface GivenSetting {
  readonly name: string
  /** The name without its listener or client prefix. */
  readonly base: string
  readonly text: string
}

const indexes = new Map<SettingScope, ReadonlyMap<string, SettingRow>>()

/** The entries of a row. An entry such as `remote.*` covers every name with that prefix. */
export function entriesOf(row: SettingRow): readonly string[] {
  return row.names.trim().split(/\s+/)
}

/** The names that the table lists in full. Some of them have no `ConfigDef` key. */
export function listedNames(scope: SettingScope): readonly string[] {
  return [...indexOf(scope).keys()].filter((name) => !name.endsWith('*'))
}

/** The row with the exact name or else with its longest prefix, or null. */
export function settingRowOf(scope: SettingScope, name: string): SettingRow | null {
  const index = indexOf(scope)
  let row = index.get(name)
  let dot = name.lastIndexOf('.')
  for (; row === undefined && dot > 0; dot = name.lastIndexOf('.', dot - 1)) {
    row = index.get(`${name.slice(0, dot)}.*`)
  }
  return row ?? null
}

/** Returns null unless the setting is unsupported and its value selects non-default behaviour. */
export function findUnsupported(
  scope: SettingScope,
  { name, base, text }: GivenSetting,
  key: ConfigKey | undefined,
): UnsupportedSetting | null {
  const row = settingRowOf(scope, base)
  if (row?.support !== 'unsupported') return null
  const value = trimValue(text)
  if (value === '' || row.accepted?.includes(value) === true || isDefaultValue(key, value))
    return null
  const isRejected = row.isRejected === true
  const outcome = isRejected ? ', and ignoring it would weaken security' : ' and has no effect'
  return { message: `${name} is not supported${outcome}. ${row.reason}`, isRejected }
}

/** Whether the warning about the setting that enables a feature also covers this setting. */
export function isCoveredByFeature(
  scope: SettingScope,
  name: string,
  valueOf: (name: string) => string | undefined,
): boolean {
  const enabling = settingRowOf(scope, name)?.enabledBy ?? name
  return enabling !== name && trimValue(valueOf(enabling) ?? '').toLowerCase() === 'true'
}

export function isDefaultValue(key: ConfigKey | undefined, text: string): boolean {
  if (key === undefined || key.defaultValue === null) return false
  const parsed = parseConfigValue(key.type, text)
  return 'value' in parsed && String(parsed.value) === String(key.defaultValue)
}

function indexOf(scope: SettingScope): ReadonlyMap<string, SettingRow> {
  const index =
    indexes.get(scope) ??
    new Map(
      SETTING_TABLE.filter(({ scopes }) => scopes.includes(scope)).flatMap((row) =>
        entriesOf(row).map((name) => [name, row] as const),
      ),
    )
  indexes.set(scope, index)
  return index
}
