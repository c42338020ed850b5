import { ConfigError } from '../../src/base/errors.ts'
import { KRB5_MODULE, parseJaasEntry } from '../../src/base/jaas-config.ts'
import { SCRAM_MECHANISMS, type ScramMechanism } from '../../src/base/scram.ts'
import {
  kerberosLoginOf,
  NO_GSSAPI,
  SERVICE_NAME,
  serviceNameOf,
} from '../../src/base/kerberos-login.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import type { Random } from '../../src/ports/random.ts'
import type { ScramImage } from '../metadata/scram-image.ts'
import { gssapiExchange, gssapiFailure } from './kerberos/gssapi-exchange.ts'
import { PrincipalToLocalRules } from './kerberos/principal-to-local.ts'
import { oauthExchange } from './oauth/oauth-exchange.ts'
import { signedTokenValidator } from './oauth/signed-tokens.ts'
import { unsecuredTokenValidator } from './oauth/unsecured-tokens.ts'
import { plainExchange } from './plain-exchange.ts'
import type { SaslExchange } from './sasl-exchange.ts'
import { scramExchange } from './scram-exchange.ts'
import { SecuritySettings, type WarnOfSetting } from './security-settings.ts'

const ENABLED = 'sasl.enabled.mechanisms'
const HANDLER = 'sasl.server.callback.handler.class'
const JAAS = 'sasl.jaas.config'
const SUPPORTED = ['PLAIN', ...SCRAM_MECHANISMS.map(({ name }) => name), 'OAUTHBEARER', 'GSSAPI']
const LOCAL_RULES = 'sasl.kerberos.principal.to.local.rules'
const USER_PREFIX = 'user_'
const NONCE_BYTES = 20

const PACKAGE = 'org.apache.kafka.common.security'
const PLAIN_MODULE = `${PACKAGE}.plain.PlainLoginModule`
const SCRAM_MODULE = `${PACKAGE}.scram.ScramLoginModule`
const OAUTH_MODULE = `${PACKAGE}.oauthbearer.OAuthBearerLoginModule`
const PLAIN_HANDLER = `${PACKAGE}.plain.internals.PlainServerCallbackHandler`
const SCRAM_HANDLER = `${PACKAGE}.scram.internals.ScramServerCallbackHandler`
const GSSAPI_HANDLER = `${PACKAGE}.authenticator.SaslServerCallbackHandler`
const SIGNED_HANDLER = `${PACKAGE}.oauthbearer.OAuthBearerValidatorCallbackHandler`
const UNSECURED_HANDLER = `${PACKAGE}.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`

/** The unsecured validator would ignore these, and accept tokens that anyone can forge. */
const SIGNED_ONLY = [
  'sasl.oauthbearer.jwks.endpoint.url',
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
]

export interface SaslMechanism {
  /** connections.max.reauth.ms; zero or less means no limit. */
  readonly maxSessionMs: number
  readonly begin: () => SaslExchange
}

/** The mechanisms of one listener, in the order of `sasl.enabled.mechanisms`. */
export type SaslMechanisms = ReadonlyMap<string, SaslMechanism>

export interface SaslMechanismsOptions {
  readonly originals: Readonly<Record<string, string>>
  readonly listener: string
  /** The current SCRAM credentials. */
  readonly scram: () => ScramImage
  readonly requiresExactNonce: boolean
  readonly random: Random
  readonly ports: NodePorts
  readonly warn: WarnOfSetting
  /** The reasons for rejecting GSSAPI that another listener of the node has already reported. */
  readonly gssapiProblems: Set<string>
}

/** Throws `ConfigError` for a mechanism, login module or callback handler that is not supported. */
export function saslMechanisms(options: SaslMechanismsOptions): SaslMechanisms {
  const { originals, listener } = options
  const ofListener = new SecuritySettings(originals, listener)
  const names = ofListener.list(ENABLED)
  if (names.length === 0 || names.some((name) => !SUPPORTED.includes(name))) {
    const problem = `is "${names.join(',')}", but only ${SUPPORTED.join(', ')} are supported`
    throw ofListener.error(ENABLED, problem)
  }
  return new Map(
    names.map((name) => {
      const settings = new SecuritySettings(originals, listener, name)
      const maxSessionMs = settings.number('connections.max.reauth.ms')
      return [name, { maxSessionMs, begin: configure(name, settings, options) }]
    }),
  )
}

function configure(
  name: string,
  settings: SecuritySettings,
  options: SaslMechanismsOptions,
): () => SaslExchange {
  const scram = SCRAM_MECHANISMS.find((each) => each.name === name)
  if (scram !== undefined) return configureScram(scram, settings, options)
  if (name === 'GSSAPI') return configureGssapi(settings, options)
  return name === 'PLAIN' ? configurePlain(settings) : configureOauth(settings, options)
}

/** PLAIN users are JAAS options, such as `user_alice="password"`. */
function configurePlain(settings: SecuritySettings): () => SaslExchange {
  settings.className(HANDLER, [PLAIN_HANDLER])
  const users = [...jaasOptions(settings, PLAIN_MODULE)]
    .filter(([option]) => option.startsWith(USER_PREFIX))
    .map(([option, password]) => [option.slice(USER_PREFIX.length), password] as const)
  const step = plainExchange(new Map(users))
  return () => (token, done) => done(step(token))
}

function configureScram(
  mechanism: ScramMechanism,
  settings: SecuritySettings,
  { scram, random, requiresExactNonce }: SaslMechanismsOptions,
): () => SaslExchange {
  settings.className(HANDLER, [SCRAM_HANDLER])
  // SCRAM has no server-side options, so a JAAS config of another mechanism is harmless.
  if (settings.optional(JAAS) !== null) {
    jaasOptions(settings, SCRAM_MODULE, PLAIN_MODULE, OAUTH_MODULE, KRB5_MODULE)
  }
  return () => {
    const step = scramExchange({
      mechanism,
      nonce: random.bytes(NONCE_BYTES).toString('hex'),
      requiresExactNonce,
      credentialOf: (user) => scram().of(user).get(mechanism.code) ?? null,
    })
    return (token, done) => done(step(token))
  }
}

function configureOauth(
  settings: SecuritySettings,
  { ports, listener, warn }: SaslMechanismsOptions,
): () => SaslExchange {
  const isSigned =
    settings.className(HANDLER, [SIGNED_HANDLER, UNSECURED_HANDLER]) === SIGNED_HANDLER
  settings.className('sasl.oauthbearer.jwt.validator.class', [
    `${PACKAGE}.oauthbearer.DefaultJwtValidator`,
    `${PACKAGE}.oauthbearer.BrokerJwtValidator`,
  ])
  const ignored = isSigned ? undefined : SIGNED_ONLY.find((key) => settings.optional(key) !== null)
  if (ignored !== undefined) {
    throw new ConfigError(
      `${settings.nameOf(ignored)} is set, but listener ${listener} would accept unsigned tokens. ` +
        `Set ${settings.prefix}${HANDLER}=${SIGNED_HANDLER}`,
      { ignoredSetting: settings.prefix + ignored },
    )
  }
  const jaas = jaasOptions(settings, OAUTH_MODULE)
  const validate = isSigned
    ? signedTokenValidator({ settings, jaas, ports, listener, warn })
    : unsecuredTokenValidator(settings.nameOf(JAAS), jaas, ports.clock)
  if (!isSigned) {
    warn(settings.nameOf(HANDLER), 'OAUTHBEARER accepts unsigned tokens, which anyone can create')
  }
  return () => oauthExchange(validate)
}

/** A node that cannot accept Kerberos logins still starts, so that its other mechanisms work. */
function configureGssapi(
  settings: SecuritySettings,
  { ports, warn, gssapiProblems }: SaslMechanismsOptions,
): () => SaslExchange {
  settings.className(HANDLER, [GSSAPI_HANDLER])
  const rules = new PrincipalToLocalRules(settings.nameOf(LOCAL_RULES), settings.list(LOCAL_RULES))
  // As in Kafka, a JAAS file may lack the login module.
  const jaas = jaasOptions(settings, KRB5_MODULE, PLAIN_MODULE, SCRAM_MODULE, OAUTH_MODULE)
  serviceNameOf(settings.nameOf(SERVICE_NAME), settings.optional(SERVICE_NAME), jaas)

  const report = (problem: string): void => {
    if (gssapiProblems.has(problem)) return
    gssapiProblems.add(problem)
    warn(settings.nameOf(ENABLED), `GSSAPI logins are rejected. ${problem}`)
  }
  const rejectAll = (problem: string): (() => SaslExchange) => {
    report(problem)
    return () => (_token, done) => done(gssapiFailure(problem))
  }

  const { gssapi } = ports.network
  const login = jaas.has('principal') ? kerberosLoginOf(settings.nameOf(JAAS), jaas) : null
  if (login === null || login.keytab === null) {
    return rejectAll(`They need ${KRB5_MODULE} with a principal and useKeyTab=true`)
  }
  if (gssapi === undefined) return rejectAll(NO_GSSAPI)
  gssapi.checkAcceptor(login, (problem) => {
    if (problem !== null) report(problem.message)
  })
  return () => gssapiExchange(gssapi, login, rules)
}

function jaasOptions(
  settings: SecuritySettings,
  expected: string,
  ...tolerated: string[]
): ReadonlyMap<string, string> {
  const text = settings.optional(JAAS)
  if (text === null) throw settings.error(JAAS, `is not set. Expected: ${expected} required ...;`)
  const { loginModule, options } = parseJaasEntry(settings.nameOf(JAAS), text)
  if (loginModule === expected || tolerated.includes(loginModule)) return options
  throw settings.error(JAAS, `names ${loginModule}, but only ${expected} is supported`)
}
