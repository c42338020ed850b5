import { ConfigDef, type ConfigKey, type ConfigKeyMetadata } from '../../src/base/config-def.ts'
import type { ConfigType, ConfigValue } from '../../src/base/config-value.ts'
import type { Properties } from './plugin-types.ts'

/** One setting of a plugin. */
export interface SettingOptions extends ConfigKeyMetadata {
  readonly type: ConfigType
  /** Without it a value must be given. Null: it may be left out, and is null then. */
  readonly default?: ConfigValue
  /** Default: `medium`. */
  readonly importance?: ConfigKey['importance']
  /** What is allowed, in Kafka's words: `[1,...]`, `[1,...,100]`, `[small, large]`, `non-empty string`, `non-empty list`. */
  readonly valid?: string
  /** A rule of your own: what is wrong with a value, as a sentence, or null. */
  readonly check?: (value: ConfigValue) => string | null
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

/** The values of settings by their names, each with its type. */
export type ValuesOf<Settings extends Readonly<Record<string, SettingOptions>>> = {
  readonly [Name in keyof Settings]: ValueOf<Settings[Name]>
}

/** The settings of a plugin, as `defineConfig` makes them. */
export class DefinedConfig<
  Settings extends Readonly<Record<string, SettingOptions>>,
> extends ConfigDef {
  /** Checks what was given and fills in the defaults. Throws `ConfigError`. */
  read(properties: Properties): ValuesOf<Settings> {
    const config = this.parse(properties)
    const values = [...this.keys.keys()].map((name) => [name, config.value(name)])
    return Object.fromEntries(values) as ValuesOf<Settings>
  }
}

/**
 * Defines the settings of a plugin, in the order in which forms show them. `read` gives their values with the right types;
 * the worker uses the definition to validate connectors and to describe them through its REST API.
 */
export function defineConfig<const Settings extends Readonly<Record<string, SettingOptions>>>(
  settings: Settings,
): DefinedConfig<Settings> {
  const keys = Object.entries(settings).map(([name, options]): ConfigKey => {
    const { type, importance = 'medium', valid = null, check, default: given, ...about } = options
    const defaultValue = given
    return { name, type, defaultValue, valid, importance, isInternal: false, check, about }
  })
  return new DefinedConfig(keys)
}
