import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import {
  BROKER_RESTRICTIONS,
  rejectZooKeeperMode,
  resolveBrokerSettings,
  settingWarnings,
} from '../../fixture/internal.ts'
import { parsePropertyEntries, type PropertyEntry } from '../../src/base/properties-text.ts'
import { LISTENERS, mergeSettings, TLS_RESTRICTIONS } from '../../src/base/restrictions.ts'
import { readConfigText } from '../../src/real/properties-file.ts'
import { warnOfUnreadVariables } from '../unread-variables.ts'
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

const RESTRICTIONS = [...BROKER_RESTRICTIONS, ...TLS_RESTRICTIONS, LISTENERS]
const SECRETS_DIRECTORY = '/etc/kafka/secrets'

/**
 * Merges the file, the `KAFKA_*` variables and the overrides, in rising order of precedence, and
 * resolves config provider references. Throws `ConfigError`.
 */
export function loadServerProperties(
  { file, env, overrides }: PropertySources,
  warn: Warn,
): Readonly<Record<string, string>> {
  const variables = settingsFromVariables(env)
    .filter(({ name, value }) => value !== '' || !name.endsWith('listeners'))
    .map(resolveSecret)
  const entries = [
    ...parsePropertyEntries(file === null ? '' : readConfigText(file)),
    ...variables.map(({ name, value }): PropertyEntry => [name, value]),
    ...overrides.map((entry): PropertyEntry => {
      const at = entry.indexOf('=')
      return [entry.slice(0, at).trim(), entry.slice(at + 1).trim()]
    }),
  ]
  const properties = { ...mergeSettings(entries, RESTRICTIONS, warn) }
  const advertised = variables.find(({ name }) => name === 'advertised.listeners')
  if (advertised !== undefined) {
    properties['listeners'] ??= advertised.value.replaceAll(/\/\/[^,]*:/g, '//0.0.0.0:')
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
  warnOfUnreadVariables(env, warn)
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
