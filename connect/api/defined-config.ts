import { ConfigDef, setting, type ConfigKeyOptions } from '../../src/base/config-def.ts'
import type { ConfigType, ConfigValue } from '../../src/base/config-value.ts'
import type { Properties } from './plugin-types.ts'

/** The definition of one plugin setting. */
export interface SettingOptions extends ConfigKeyOptions {
  readonly type: ConfigType
  /** A setting without a default is required. Use null for an optional one that has no value. */
  readonly default?: ConfigValue
}

type NumberType = 'int' | 'short' | 'long' | 'double'

type ValueOf<Options extends SettingOptions> =
  | (Options['type'] extends 'boolean'
      ? boolean
      : Options['type'] extends 'list'
        ? readonly string[]
        : Options['type'] extends NumberType
          ? number
          : string)
  | (Options extends { readonly default: null } ? null : never)

/** The parsed, typed values of a plugin's settings. */
export type ValuesOf<Settings extends Readonly<Record<string, SettingOptions>>> = {
  readonly [Name in keyof Settings]: ValueOf<Settings[Name]>
}

/** The result of `defineConfig`. */
export class DefinedConfig<
  Settings extends Readonly<Record<string, SettingOptions>>,
> extends ConfigDef {
  /** Parses and validates the properties and applies defaults. Throws `ConfigError`. */
  read(properties: Properties): ValuesOf<Settings> {
    const config = this.parse(properties)
    const values = [...this.keys.keys()].map((name) => [name, config.value(name)])
    return Object.fromEntries(values) as ValuesOf<Settings>
  }
}

/**
 * Defines a plugin's settings, in display order. Call `read` on the result to get typed values. The
 * worker uses the definition to validate connectors and to describe them in the REST API.
 */
export function defineConfig<const Settings extends Readonly<Record<string, SettingOptions>>>(
  settings: Settings,
): DefinedConfig<Settings> {
  const keys = Object.entries(settings).map(([name, { type, default: value, ...options }]) =>
    setting(name, type, value, options),
  )
  return new DefinedConfig(keys)
}
