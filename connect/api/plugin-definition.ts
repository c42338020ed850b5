import type { ConfigKey, ConfigKeyMetadata } from '../../src/base/config-def.ts'
import type { ConfigType, ConfigValue } from '../../src/base/config-value.ts'

/** The version that built-in plugins report: the Apache Kafka release that they match. */
export const CONNECT_VERSION = '4.3.1'

/**
 * Defines a setting. An undefined `defaultValue` makes it required. `valid` is a rule for
 * `checkConfigValue`, and `about` is shown by `GET /connector-plugins/NAME/config`.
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
