import type { ConfigKey, ConfigKeyMetadata } from '../../src/base/config-def.ts'
import type { ConfigType, ConfigValue } from '../../src/base/config-value.ts'

/** The version that the built-in plugins tell: that of the Apache Kafka whose behaviour they have. */
export const CONNECT_VERSION = '4.3.1'

/**
 * One row of a settings table. `defaultValue` undefined: a value must be given. `valid` is one of the rules of
 * `checkConfigValue`; `about` is what `GET /connector-plugins/X/config` tells of it.
 */
export function setting(
  name: string,
  type: ConfigType,
  defaultValue: ConfigValue | undefined,
  importance: ConfigKey['importance'] = 'medium',
  valid: string | null = null,
  about?: ConfigKeyMetadata,
): ConfigKey {
  return { name, type, defaultValue, valid, importance, isInternal: false, about }
}
