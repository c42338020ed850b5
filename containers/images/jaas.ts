// Turns the JAAS file of a JVM into `sasl.jaas.config` settings.
import { ConfigError } from '../../src/base/errors.ts'
import { formatJaasEntry } from '../../src/base/jaas-config.ts'
import { clientLogin, loginFileOf, moduleFor, parseJaasSections } from '../../src/base/jaas-file.ts'
import { weakenedSecurity } from '../../src/base/restrictions.ts'
import { mountedOrWritten } from './command.ts'
import type { Draft } from './draft.ts'
import { saslListeners, settingPrefix } from './listeners.ts'

const READ_OPTIONS = /-Djava\.security\.(auth\.login\.config|krb5\.conf)=("[^"]*"|'[^']*'|\S)+/g
const PACKAGE = 'org.apache.kafka.common.security'
/** These mechanisms read their settings from the module's options. The others accept any module. */
const REQUIRED_MODULES: ReadonlyMap<string, string> = new Map([
  ['PLAIN', 'PlainLoginModule'],
  ['OAUTHBEARER', 'OAuthBearerLoginModule'],
])

/** The `sasl.jaas.config` for a PLAIN or SCRAM mechanism. */
export function loginConfig(mechanism: string, options: Readonly<Record<string, string>>): string {
  const loginModule = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule'
  return formatJaasEntry(`${PACKAGE}.${loginModule}`, options)
}

/** The path of the JAAS file in the JVM options of `variable`. Notes the other options. */
export function jaasPath(draft: Draft, variable: string): string | null {
  const options = draft.variable(variable) ?? ''
  if (options.replaceAll(READ_OPTIONS, '').replaceAll(/["'\s]/g, '') !== '') {
    draft.inform(`ignoring the JVM options in ${variable}, other than a JAAS file and krb5.conf`)
  }
  return loginFileOf(options)
}

/**
 * Gives each SASL mechanism without a `sasl.jaas.config` the login module of its listener's
 * `KafkaServer` section, as Kafka does. Throws `ConfigError`.
 */
export function applyServerJaas(draft: Draft, path: string): void {
  const missing = [...saslListeners(draft.properties)].flatMap(([listener, mechanisms]) =>
    mechanisms
      .map((mechanism) => ({ listener, mechanism, prefix: settingPrefix(listener, mechanism) }))
      .filter(({ mechanism, prefix }) =>
        [prefix, `${mechanism.toLowerCase()}.`, settingPrefix(listener), ''].every(
          (each) => draft.get(`${each}sasl.jaas.config`) === undefined,
        ),
      ),
  )
  if (missing.length === 0) return draft.inform(`ignoring ${path}: no SASL listener needs it`)
  // A SCRAM listener works without a login module.
  const isOptional = missing.every(({ mechanism }) => mechanism.startsWith('SCRAM'))
  if (isOptional && mountedOrWritten(draft, path) === null) {
    return draft.warn(`the JAAS file ${path} does not exist`)
  }
  const file = parseJaasSections(path, mountedOrWritten(draft, path))
  for (const { listener, mechanism, prefix } of missing) {
    const modules = file.get(`${listener.toLowerCase()}.KafkaServer`) ?? file.get('KafkaServer')
    const config = moduleFor(modules ?? [], mechanism)
    const required = REQUIRED_MODULES.get(mechanism)
    if (required !== undefined && config?.includes(required) === false) {
      throw new ConfigError(
        `${path} has no ${required} in the KafkaServer section for listener ${listener}. ` +
          `Add it, or set ${prefix}sasl.jaas.config`,
      )
    }

    if (config !== undefined) draft.properties[`${prefix}sasl.jaas.config`] = config
    else if (!mechanism.startsWith('SCRAM')) {
      throw new ConfigError(`${path} has no KafkaServer section for listener ${listener}`)
    }
  }
}

/**
 * Gives the `KafkaClient` section to the clients under `prefixes` that use SASL and have no
 * `sasl.jaas.config`. Throws `ConfigError`.
 */
export function applyClientJaas(draft: Draft, variable: string, prefixes: readonly string[]): void {
  const store = /-Djavax\.net\.ssl\.(trust|key)Store=/.exec(draft.variable(variable) ?? '')?.[1]
  if (store !== undefined) {
    throw weakenedSecurity(
      `The ${store} store in ${variable} is not read (set ${prefixes[0]}ssl.${store}store.location)`,
    )
  }
  const path = jaasPath(draft, variable)
  if (path === null) return
  for (const prefix of prefixes) {
    const usesSasl = /^SASL/i.test(draft.get(`${prefix}security.protocol`) ?? '')
    if (!usesSasl || draft.get(`${prefix}sasl.jaas.config`) !== undefined) continue
    const mechanism = draft.get(`${prefix}sasl.mechanism`)
    const config = clientLogin(path, mountedOrWritten(draft, path), mechanism)
    draft.properties[`${prefix}sasl.jaas.config`] = config
  }
}
