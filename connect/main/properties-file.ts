import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { findJsonLimitViolation } from '../../src/base/json-limits.ts'
import { parsePropertiesText } from '../../src/base/properties-text.ts'
import { readConfigText } from '../../src/real/properties-file.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { TargetState } from '../common/run-state.ts'
import { redactText } from '../../src/base/redaction.ts'

const INITIAL_STATES: Readonly<Record<string, TargetState>> = {
  RUNNING: 'STARTED',
  PAUSED: 'PAUSED',
  STOPPED: 'STOPPED',
}

export interface ConnectorFile {
  readonly properties: Properties
  readonly target: TargetState
}

/**
 * Reads a connector config in any format that Kafka accepts: a JSON object, a JSON create request
 * (`name`, `config`, `initial_state`) or properties. Throws `ConfigError` naming the file.
 */
export function readConnectorFile(path: string): ConnectorFile {
  const text = readConfigText(path)
  if (!text.trimStart().startsWith('{')) {
    const properties = parsePropertiesText(text)
    // Almost any text parses as properties, which would hide a JSON syntax error.
    const looksLikeJson =
      /\.json$/i.test(path) || Object.keys(properties).some((name) => name.startsWith('{'))
    if (!looksLikeJson || 'connector.class' in properties) return { properties, target: 'STARTED' }
  }
  try {
    return settingsOf(parseObject(text))
  } catch (error) {
    throw new ConfigError(`${path}: ${messageOf(error)}`)
  }
}

function parseObject(text: string): object {
  const violation = findJsonLimitViolation(text)
  if (violation !== null) throw new ConfigError(violation)
  let json: unknown
  try {
    json = JSON.parse(text, keepLongDigits)
  } catch (error) {
    const hint = /(?:^|\s)(?:\/[/*]|#)/.test(text) ? ' (JSON does not allow comments)' : ''
    throw new ConfigError(
      `invalid JSON${hint}: ${redactText(messageOf(error)).replaceAll(/\s+/g, ' ')}`,
    )
  }
  if (typeof json === 'object' && json !== null && !Array.isArray(json)) return json
  throw new ConfigError('expected a JSON object with the configuration of one connector')
}

/** A long such as 9223372036854775807 would be rounded as a number. */
function keepLongDigits(
  _: string,
  value: unknown,
  context?: { readonly source?: string },
): unknown {
  const isLarge = typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER
  return isLarge ? context?.source : value
}

function settingsOf(json: object): ConnectorFile {
  const { name, config, initial_state: state } = json as Readonly<Record<string, unknown>>
  if (typeof config !== 'object' || config === null) {
    return { properties: toProperties(json), target: 'STARTED' }
  }
  const settings = toProperties(config)
  const target = INITIAL_STATES[typeof state === 'string' ? state.toUpperCase() : 'RUNNING']
  if (target === undefined) {
    throw new ConfigError(
      `initial_state is "${String(state)}", expected RUNNING, PAUSED or STOPPED`,
    )
  }
  if (typeof name !== 'string') throw new ConfigError('"name" is required when "config" is present')
  if ((settings.name ?? name) !== name) {
    throw new ConfigError(`"name" is "${name}", but its config has the name "${settings.name}"`)
  }
  return { properties: { ...settings, name }, target }
}

function toProperties(json: object): Properties {
  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => {
      if (typeof value === 'string') return [name, value]
      if (typeof value === 'number' || typeof value === 'boolean') return [name, String(value)]
      const found = value === null ? 'null' : typeof value
      throw new ConfigError(`the setting "${name}" is ${found}, expected a string`)
    }),
  )
}
