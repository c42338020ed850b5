import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import {
  rejectZooKeeperMode,
  resolveBrokerSettings,
  settingWarnings,
} from '../../fixture/internal.ts'
import { readPropertiesFile } from '../../src/real/properties-file.ts'
import {
  settingsFromVariables,
  type Environment,
  type VariableSetting,
  type Warn,
} from './kafka-variables.ts'

export interface PropertySources {
  readonly file: string | null
  readonly env: Environment
  /** `property=value` entries; the last one wins. */
  readonly overrides: readonly string[]
}

const SECRETS_DIRECTORY = '/etc/kafka/secrets'

/**
 * Merges the file, the `KAFKA_*` variables and the overrides, in rising order of precedence, and
 * resolves config provider references. Throws `ConfigError`.
 */
export function loadServerProperties(
  { file, env, overrides }: PropertySources,
  warn: Warn,
): Readonly<Record<string, string>> {
  const properties: Record<string, string> = file === null ? {} : { ...readPropertiesFile(file) }
  const variables = settingsFromVariables(env)
    .filter(({ name, value }) => value !== '' || !name.endsWith('listeners'))
    .map(resolveSecret)
  for (const { name, value } of variables) properties[name] = value
  const advertised = variables.find(({ name }) => name === 'advertised.listeners')
  if (advertised !== undefined) {
    properties['listeners'] ??= advertised.value.replaceAll(/\/\/[^,]*:/g, '//0.0.0.0:')
  }
  for (const entry of overrides) {
    const at = entry.indexOf('=')
    properties[entry.slice(0, at).trim()] = entry.slice(at + 1).trim()
  }
  rejectZooKeeperMode(properties)
  const resolved = resolveBrokerSettings(properties, warn)
  const sources = new Map(variables.map(({ name, variable }) => [name, variable]))
  for (const warning of settingWarnings(resolved, resolved, sources)) warn(warning)
  if (env['KAFKA_OPTS']?.includes('java.security.auth.login.config') === true) {
    warn(
      'the JAAS file in KAFKA_OPTS is not read; ' +
        'set listener.name.<listener>.<mechanism>.sasl.jaas.config instead',
    )
  }
  return resolved
}

/** In the apache/kafka image, these variables name files in the secrets directory. */
function resolveSecret(setting: VariableSetting): VariableSetting {
  const { variable, name, value } = setting
  const path = posix.resolve(SECRETS_DIRECTORY, value)
  if (/^ssl\.(keystore|truststore)\.filename$/.test(name)) {
    return { variable, name: name.replace('filename', 'location'), value: path }
  }
  if (!/^ssl\.(key|keystore|truststore)\.credentials$/.test(name)) return setting
  try {
    const password = readFileSync(path, 'utf8').trim()
    return { variable, name: name.replace('credentials', 'password'), value: password }
  } catch (error) {
    throw new ConfigError(`${variable}: ${messageOf(error)}`)
  }
}
