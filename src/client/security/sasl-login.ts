import { ConfigError } from '../../base/errors.ts'
import { KRB5_MODULE, parseJaasEntry, type JaasEntry } from '../../base/jaas-config.ts'
import { SCRAM_MECHANISMS } from '../../base/scram.ts'
import { gssapiMechanism } from './gssapi-mechanism.ts'
import { oauthBearerMechanism } from './oauth-bearer-mechanism.ts'
import {
  credentialsOf,
  plainMechanism,
  type LoginPorts,
  type SaslMechanism,
} from './sasl-mechanism.ts'
import { SaslSettings, SECURITY_PACKAGE, type SaslProperties } from './sasl-settings.ts'
import { ScramLogin } from './scram-mechanism.ts'

const PLAIN_MODULE = `${SECURITY_PACKAGE}.plain.PlainLoginModule`
const SCRAM_MODULE = `${SECURITY_PACKAGE}.scram.ScramLoginModule`
const OAUTH_MODULE = `${SECURITY_PACKAGE}.oauthbearer.OAuthBearerLoginModule`
const MECHANISMS = ['PLAIN', ...SCRAM_MECHANISMS.map(({ name }) => name), 'OAUTHBEARER', 'GSSAPI']

/** Creates the mechanism that `sasl.mechanism` and `sasl.jaas.config` describe. Throws `ConfigError`. */
export function saslMechanismOf(properties: SaslProperties, ports: LoginPorts): SaslMechanism {
  const settings = new SaslSettings(properties)
  const name = settings.text('sasl.mechanism') ?? 'GSSAPI'
  if (!MECHANISMS.includes(name)) {
    throw new ConfigError(
      `${settings.nameOf('sasl.mechanism')} is "${name}", but only ${MECHANISMS.join(', ')} are supported`,
    )
  }
  settings.requireClass('sasl.login.class', [
    'authenticator.DefaultLogin',
    'kerberos.KerberosLogin',
    'oauthbearer.internals.OAuthBearerRefreshingLogin',
  ])
  settings.requireClass('sasl.client.callback.handler.class', [
    'authenticator.SaslClientCallbackHandler',
    'kerberos.KerberosClientCallbackHandler',
    'oauthbearer.internals.OAuthBearerSaslClientCallbackHandler',
  ])
  if (name === 'OAUTHBEARER') {
    return oauthBearerMechanism(settings, jaasEntry(settings, [OAUTH_MODULE]), ports)
  }
  settings.requireClass('sasl.login.callback.handler.class', [
    'authenticator.AbstractLogin$DefaultLoginCallbackHandler',
  ])
  if (name === 'GSSAPI') return gssapiMechanism(settings, jaasEntry(settings, [KRB5_MODULE]), ports)
  const mechanism = SCRAM_MECHANISMS.find((each) => each.name === name)
  // Both modules only pass on the user name and password, so Java accepts either one.
  const modules = [PLAIN_MODULE, SCRAM_MODULE]
  const jaas = jaasEntry(settings, mechanism === undefined ? modules : modules.toReversed())
  const credentials = credentialsOf(settings.nameOf('sasl.jaas.config'), jaas)
  if (mechanism === undefined) return plainMechanism(credentials)
  const isToken = jaas.options.get('tokenauth')?.toLowerCase() === 'true'
  return new ScramLogin({ ...credentials, mechanism, isToken, random: ports.random.fork('scram') })
}

/** `modules` are the accepted login modules, with the usual one first. */
function jaasEntry(settings: SaslSettings, modules: readonly string[]): JaasEntry {
  const name = settings.nameOf('sasl.jaas.config')
  const text = settings.text('sasl.jaas.config')
  // Whoever forgets to set the mechanism does not expect an error about Kerberos.
  const mechanism = settings.text('sasl.mechanism')
  const state = mechanism === null ? 'not set and defaults to GSSAPI' : `"${mechanism}"`
  const context = `${settings.nameOf('sasl.mechanism')} is ${state}, but ${name}`
  if (text === null) {
    throw new ConfigError(`${context} is not set, expected "${modules[0]} required OPTIONS;"`)
  }
  const entry = parseJaasEntry(name, text)
  if (modules.includes(entry.loginModule)) return entry
  throw new ConfigError(
    `${context} has the login module ${entry.loginModule}, expected ${modules[0]}`,
  )
}
