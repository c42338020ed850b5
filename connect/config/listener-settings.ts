import type { ConfigValue } from '../../src/base/config-value.ts'
import { ConfigError } from '../../src/base/errors.ts'

const LISTENER = /^(.*):\/\/\[?([0-9a-zA-Z\-%._:]*)\]?:(-?[0-9]+)$/
const ACTIONS = ['set', 'add', 'setDate', 'addDate'] as const
/** Rules are comma-separated. A rule that contains a comma is quoted. */
const RULE = /\s*(?:"([^"]*)"|([^,]+))/g

/** An address that the REST API listens on. */
export interface RestListener {
  readonly protocol: 'http' | 'https'
  /** Empty means all interfaces. */
  readonly host: string
  /** 0 selects a free port. */
  readonly port: number
}

/** A rule of `response.http.headers.config`. */
export interface HeaderRule {
  readonly action: (typeof ACTIONS)[number]
  readonly name: string
  readonly value: string
}

/** Throws `ConfigError` with Kafka's message. */
export function parseListener(text: string): RestListener {
  const [, scheme, host = '', port] = LISTENER.exec(text) ?? []
  if (scheme === undefined) {
    throw new ConfigError("Listener doesn't have the right format (protocol://hostname:port).")
  }
  const protocol = scheme.toLowerCase()
  if (protocol !== 'http' && protocol !== 'https') {
    throw new ConfigError('Listener protocol must be either "http" or "https".')
  }
  return { protocol, host, port: Number(port) }
}

/** Returns the validator for `listeners` or `admin.listeners`. */
export function listenersProblem(name: string): (value: ConfigValue) => string | null {
  const isAdmin = name.startsWith('admin')
  return (value) => {
    const items = Array.isArray(value) ? value.map(String) : []
    if (items.length === 0) {
      return isAdmin
        ? null
        : 'Invalid value for listeners, at least one URL is expected, ex: http://localhost:8080,https://localhost:8443.'
    }
    for (const item of items) {
      try {
        parseListener(item)
      } catch (error) {
        return `${name} has "${item}": ${(error as ConfigError).message}`
      }
    }
    return null
  }
}

/** Throws `ConfigError` with Kafka's message. */
export function parseHeaderRules(text: string): readonly HeaderRule[] {
  return [...text.matchAll(RULE)]
    .map(([, quoted, plain]) => (quoted ?? plain ?? '').trim())
    .filter((rule) => rule !== '')
    .map(parseHeaderRule)
}

export function headerRulesProblem(value: ConfigValue): string | null {
  try {
    parseHeaderRules(String(value ?? ''))
    return null
  } catch (error) {
    return (error as ConfigError).message
  }
}

function parseHeaderRule(rule: string): HeaderRule {
  const [, actionName = '', header] = /^(\S+)\s+(.*)$/s.exec(rule) ?? []
  if (header === undefined) {
    throw new ConfigError(
      `Invalid format of header config '${rule}'. Expected: '[action] [header name]:[header value]'`,
    )
  }
  const action = ACTIONS.find((each) => each.toLowerCase() === actionName.toLowerCase())
  if (action === undefined) {
    throw new ConfigError(
      `Invalid header config action: '${actionName}'. Expected one of [${ACTIONS.join(', ')}]`,
    )
  }
  const colon = header.indexOf(':')
  if (colon < 0 || header.slice(colon + 1).trim() === '') {
    throw new ConfigError(
      `Invalid format of header name and header value pair '${header}'. Expected: '[header name]:[header value]'`,
    )
  }
  const name = header.slice(0, colon).trim()
  if (name === '' || /\s/.test(name)) {
    throw new ConfigError(
      `Invalid header name '${name}'. The '[header name]' cannot contain whitespace`,
    )
  }
  return { action, name, value: header.slice(colon + 1).trim() }
}
