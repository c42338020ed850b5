// Translates the SASL, TLS and authorization properties of Redpanda's Kafka listeners.
import { ConfigError } from '../../src/base/errors.ts'
import { weakenedSecurity } from '../../src/base/restrictions.ts'
import type { Draft } from './draft.ts'
import { loginConfig } from './jaas.ts'
import { settingPrefix } from './listeners.ts'
import { isTrue, textOf, type RedpandaEndpoint, type RedpandaConfig } from './redpanda-config.ts'
import type { Properties } from './service.ts'
import { STANDARD_AUTHORIZER } from './zookeeper-mode.ts'

const SCRAM = ['SCRAM-SHA-256', 'SCRAM-SHA-512']

/** Redpanda's listener names are free text, and say nothing about the protocol. */
export function listenerName(endpoint: RedpandaEndpoint): string {
  return textOf(endpoint['name']).toUpperCase().replaceAll(/\W/g, '_') || 'PLAINTEXT'
}

/** Throws `ConfigError`. */
export function secureListeners(
  draft: Draft,
  config: RedpandaConfig,
  endpoints: readonly RedpandaEndpoint[],
): void {
  const isSaslOn = config.takeFlag('redpanda.enable_sasl') ?? false
  const authorizes = config.takeFlag('redpanda.kafka_enable_authorization')
  const superUsers = config.takeList('redpanda.superusers').map((name) => `User:${name}`)
  if (authorizes ?? isSaslOn) {
    draft.properties['authorizer.class.name'] = STANDARD_AUTHORIZER
    draft.properties['super.users'] = superUsers.join(';')
  } else if (superUsers.length > 0) draft.ignore(['redpanda.superusers'], 'authorization is off')
  const stores = takeTls(draft, config, 'redpanda.kafka_api_tls', endpoints)
  const mechanisms = withoutGssapi(draft, config.takeList('redpanda.sasl_mechanisms'))
  addBootstrapUser(draft)
  const protocols = endpoints.map((endpoint) => {
    const name = listenerName(endpoint)
    const method = textOf(endpoint['authentication_method']) || (isSaslOn ? 'sasl' : 'none')
    if (method !== 'sasl' && method !== 'none') {
      throw weakenedSecurity(`The authentication method ${method} is not supported`)
    }
    const store = stores.get(name)
    for (const [setting, value] of Object.entries(store ?? {}))
      draft.setDefaults({ [`${settingPrefix(name)}${setting}`]: value })
    const transport = store === undefined ? 'PLAINTEXT' : 'SSL'
    if (method === 'none' && !(isSaslOn && authorizes === undefined)) return `${name}:${transport}`
    addSasl(draft, name, mechanisms)
    return `${name}:SASL_${transport}`
  })
  draft.properties['listener.security.protocol.map'] = protocols.join(',')
  if (protocols.some((entry) => entry.includes(':SASL_'))) {
    draft.warn(
      "only RP_BOOTSTRAP_USER and the users of init scripts can log in at first; create others with Kafka's API",
    )
  }
}

function addBootstrapUser(draft: Draft): void {
  const text = draft.variable('RP_BOOTSTRAP_USER')
  if (text === undefined) return
  const [name, password, mechanism = 'SCRAM-SHA-256', ...extra] = text.split(':')
  if (!name || !password || !SCRAM.includes(mechanism) || extra.length > 0) {
    throw new ConfigError(`RP_BOOTSTRAP_USER must be name:password[:${SCRAM.join('|')}]`)
  }
  draft.users.push({ mechanism, name, password })
}

/** The other mechanisms work without it. Alone, it is unsupported. */
function withoutGssapi(draft: Draft, mechanisms: readonly string[]): readonly string[] {
  const others = mechanisms.filter((name) => name !== 'GSSAPI')
  if (others.length === 0 || others.length === mechanisms.length) return mechanisms
  draft.warn("GSSAPI logins are rejected, because Redpanda's Kerberos settings are not read")
  return others
}

function addSasl(draft: Draft, listener: string, mechanisms: readonly string[]): void {
  const unsupported = mechanisms.find((name) => name !== 'SCRAM' && name !== 'PLAIN')
  if (unsupported !== undefined) {
    throw weakenedSecurity(`${unsupported} in redpanda.sasl_mechanisms is not supported`)
  }
  const hasPlain = mechanisms.includes('PLAIN')
  const enabled = hasPlain ? [...SCRAM, 'PLAIN'] : SCRAM
  draft.properties[`${settingPrefix(listener)}sasl.enabled.mechanisms`] = enabled.join(',')
  if (!hasPlain) return
  const users = draft.users.map(({ name, password }) => [`user_${name}`, password] as const)
  const setting = `${settingPrefix(listener, 'PLAIN')}sasl.jaas.config`
  draft.properties[setting] = loginConfig('PLAIN', Object.fromEntries(users))
}

/** Returns the `ssl.*` properties of the endpoints with TLS, by listener name. Throws `ConfigError`. */
export function takeTls(
  draft: Draft,
  config: RedpandaConfig,
  property: string,
  endpoints: readonly RedpandaEndpoint[],
): ReadonlyMap<string, Properties> {
  const names = new Set(endpoints.map(listenerName))
  const stores = config.takeEndpoints(property).filter((each) => isTrue(each['enabled']))

  const unused = stores.map(listenerName).find((name) => !names.has(name))
  if (unused !== undefined)
    throw weakenedSecurity(`${property} names the unknown listener ${unused}`)

  return new Map(stores.map((store) => [listenerName(store), readTls(draft, property, store)]))
}

function readTls(draft: Draft, property: string, store: RedpandaEndpoint): Properties {
  const read = (field: string): string => {
    const text = draft.service.readFile(textOf(store[field]))
    if (text !== null) return text
    throw new ConfigError(
      `${property}: ${field} of listener ${listenerName(store)} must name a mounted file`,
    )
  }
  if (textOf(store['crl_file']) !== '') throw weakenedSecurity('crl_file is not supported')

  return {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': read('key_file'),
    'ssl.keystore.certificate.chain': read('cert_file'),
    ...(isTrue(store['require_client_auth']) && {
      'ssl.client.auth': 'required',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': read('truststore_file'),
    }),
  }
}
