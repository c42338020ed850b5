/** A setting as one release of Debezium defines it. */
export interface SettingFacts {
  /** Absent for the types that accept any text. */
  readonly type?: 'boolean' | 'int' | 'long'
  readonly default?: string
  /** The valid values, in lower case. */
  readonly choices?: readonly string[]
  /** The choices for each entry of a list. */
  readonly entries?: readonly string[]
  readonly isRequired?: boolean
}

/** For each release that has a plugin, the settings that it adds, changes or removes (null). */
export type PluginChanges = Readonly<Record<string, Readonly<Record<string, SettingFacts | null>>>>
