// Finds the registry's security settings that would not apply.
import {
  CLIENT_AUTH,
  CLIENT_RESTRICTIONS,
  findUnusedClientSecurity,
  LISTENERS,
  rejectIgnoredRestriction,
  weakenedSecurity,
  type Restriction,
} from '../../src/base/restrictions.ts'
import type { Properties } from '../../src/client/index.ts'

const CLIENT_PREFIX = 'kafkastore.'
const CLIENT_AUTH_NAMES = ['ssl.client.authentication', 'ssl.client.auth']
/** No client of the registry has these. */
export const SERVER_RESTRICTIONS: readonly Restriction[] = [
  { ...CLIENT_AUTH, name: 'ssl.client.authentication' },
  { name: 'authentication.method', variants: /^auth(entication)?(method|type)$|^authentication$/ },
  { name: 'authentication.roles', variants: /^authroles$/ },
  LISTENERS,
]
export const REGISTRY_RESTRICTIONS: readonly Restriction[] = [
  ...SERVER_RESTRICTIONS,
  ...CLIENT_RESTRICTIONS,
]

/** Throws `ConfigError` if an unknown setting is a misspelled or misplaced restriction. */
export function checkUnknownSetting(unknown: string, properties: Properties): void {
  if (/^(confluent|advertised)\./.test(unknown)) return
  rejectIgnoredRestriction(unknown, properties, REGISTRY_RESTRICTIONS, ({ prefix, name }) => {
    const isOfClient = CLIENT_RESTRICTIONS.some((each) => each.name === name)
    return name === 'security.protocol' || (isOfClient && prefix.startsWith('kafka'))
      ? CLIENT_PREFIX
      : ''
  })
}

/**
 * The warnings for valid security settings that cannot apply. Throws `ConfigError` if the registry
 * would connect in plaintext to brokers whose addresses name a secure protocol.
 */
export function findUnusedSecurity(
  properties: Properties,
  schemes: readonly string[],
): readonly string[] {
  const isOn = (name: string): boolean =>
    !/^(|none|false|plaintext)$/i.test(properties[name]?.trim() ?? '')
  const servers = (properties['kafkastore.bootstrap.servers'] ?? '').split(',')
  if (
    servers.every((each) => /^\s*(SSL|SASL_\w+):\/\//i.test(each)) &&
    !isOn('kafkastore.security.protocol')
  ) {
    throw weakenedSecurity(
      'The protocol in kafkastore.bootstrap.servers has no effect without kafkastore.security.protocol',
    )
  }
  const reasonFor = (name: string): string | null => {
    if (name.startsWith('authentication.')) {
      return isOn('authentication.method') ? null : 'without authentication.method=BASIC'
    }
    if (!name.startsWith('ssl.')) return null
    if (!schemes.includes('https')) return 'without an https:// listener'
    if (!CLIENT_AUTH_NAMES.includes(name)) return null
    if (schemes.includes('http')) return 'on the http:// listener'
    const used = CLIENT_AUTH_NAMES.find((each) => each in properties)
    return used === name ? null : `because ${used} is set`
  }
  const warnings = Object.keys(properties)
    .filter(isOn)
    .flatMap((name) => {
      const reason = reasonFor(name)
      return reason === null ? [] : `${name} has no effect ${reason}`
    })
  return warnings.concat(findUnusedClientSecurity(properties, CLIENT_PREFIX) ?? [])
}
