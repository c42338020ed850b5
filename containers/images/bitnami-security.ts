// The user, password and TLS variables of Bitnami's Kafka image.
import { ConfigError } from '../../src/base/errors.ts'
import { weakenedSecurity } from '../../src/base/restrictions.ts'
import { mountedOrWritten } from './command.ts'
import type { Draft } from './draft.ts'
import { loginConfig } from './jaas.ts'
import {
  controllerNames,
  interBrokerListener,
  saslListeners,
  settingPrefix,
  usedProtocols,
} from './listeners.ts'
import { splitList } from './variables.ts'

type Login = readonly [name: string, password: string]

const DEFAULT_PASSWORD = 'bitnami'
const TLS_VARIABLE = /^KAFKA_(TLS_(TYPE|TRUSTSTORE_FILE|CLIENT_AUTH)|CERTIFICATE_PASSWORD)/
const LOGIN_VARIABLE = /^KAFKA_(CLIENT|INTER_BROKER|CONTROLLER|BROKER)_(USER|PASSWORD)/

/** The image copies the first directory into the second. Old releases used the third. */
export function configDirectories(draft: Draft): readonly string[] {
  const mounted = draft.variable('KAFKA_MOUNTED_CONF_DIR') ?? '/bitnami/kafka/config'
  return [mounted, '/opt/bitnami/kafka/config', '/opt/bitnami/kafka/conf']
}

/** With a mounted server.properties, the image configures neither TLS nor SASL. */
export function ignoreSecurityVariables(draft: Draft): void {
  const required = draft
    .variablesLike(/^KAFKA_TLS_(\w+_)?CLIENT_AUTH$/)
    .find((variable) => draft.variable(variable) !== 'none')
  const isInFile = Object.keys(draft.properties).some((name) => name.endsWith('ssl.client.auth'))
  if (required !== undefined && !isInFile) {
    throw weakenedSecurity(`${required} has no effect with a mounted server.properties`)
  }
  const names = [LOGIN_VARIABLE, TLS_VARIABLE].flatMap((pattern) => draft.variablesLike(pattern))
  draft.ignore(names, 'the mounted server.properties replaces them', 'warning')
}

export function configureTls(draft: Draft): void {
  const listeners = [...usedProtocols(draft.properties)].filter(([, each]) => each.endsWith('SSL'))
  for (const variable of draft.variablesLike(/^KAFKA_TLS_\w+_CLIENT_AUTH$/)) {
    const listener = variable.slice('KAFKA_TLS_'.length, -'_CLIENT_AUTH'.length)
    const value = draft.variable(variable)
    if (listeners.some(([name]) => name === listener)) {
      draft.setDefaults({ [`${settingPrefix(listener)}ssl.client.auth`]: value })
    } else if (value === 'none') draft.ignore([variable], 'that listener does not use TLS')
    else throw weakenedSecurity(`${variable} names no listener that uses TLS`)
  }
  if (listeners.length === 0) {
    return draft.ignore(draft.variablesLike(TLS_VARIABLE), 'no listener uses TLS', 'warning')
  }
  // Kafka applies the setting without a listener prefix only to SSL listeners (KIP-684).
  const hasSsl = listeners.some(([, protocol]) => protocol === 'SSL')
  const clientAuth = draft.variable('KAFKA_TLS_CLIENT_AUTH') ?? (hasSsl ? 'required' : undefined)
  draft.setDefaults({ 'ssl.client.auth': clientAuth })
  configureStores(draft)
}

function configureStores(draft: Draft): void {
  const type = draft.variable('KAFKA_TLS_TYPE')?.toUpperCase() ?? 'JKS'
  if (type !== 'JKS' && type !== 'PEM') {
    throw new ConfigError(`KAFKA_TLS_TYPE is "${type}"; expected JKS or PEM`)
  }
  const directories = configDirectories(draft).map((directory) => `${directory}/certs`)
  const find = (file: string, path?: string): { path: string; text: string } => {
    for (const each of path === undefined ? directories.map((at) => `${at}/${file}`) : [path]) {
      const text = draft.service.readFile(each)
      if (text !== null) return { path: each, text }
    }
    throw new ConfigError(
      `A listener uses TLS, but ${path ?? `${directories[0]}/${file}`} is missing`,
    )
  }
  const password = secret(draft, 'KAFKA_CERTIFICATE_PASSWORD')
  draft.setDefaults({ 'ssl.key.password': password })
  if ((draft.get('ssl.keystore.location') ?? draft.get('ssl.keystore.key')) === undefined) {
    draft.setDefaults(
      type === 'JKS'
        ? { 'ssl.keystore.location': find('kafka.keystore.jks').path }
        : {
            'ssl.keystore.key': find('kafka.keystore.key').text,
            'ssl.keystore.certificate.chain': find('kafka.keystore.pem').text,
          },
    )
  }
  if (draft.get('ssl.truststore.certificates') === undefined) {
    const file = `kafka.truststore.${type.toLowerCase()}`
    const path = draft.variable('KAFKA_TLS_TRUSTSTORE_FILE')
    draft.properties['ssl.truststore.location'] ??= find(file, path).path
  }
  draft.setDefaults({ 'ssl.keystore.type': type, 'ssl.truststore.type': type })
  if (type === 'PEM') return
  draft.setDefaults({ 'ssl.keystore.password': password, 'ssl.truststore.password': password })
}

export function configureSasl(draft: Draft): void {
  const { properties } = draft
  if (saslListeners(properties).size === 0) {
    return draft.ignore(draft.variablesLike(LOGIN_VARIABLE), 'no listener uses SASL', 'warning')
  }
  draft.setDefaults({ 'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512' })
  const controllers = controllerNames(properties)
  for (const name of controllers.filter((each) => saslListeners(properties).has(each))) {
    const mechanism = draft.get('sasl.mechanism.controller.protocol')
    draft.setDefaults({ [`${settingPrefix(name)}sasl.enabled.mechanisms`]: mechanism })
  }
  const clients = clientLogins(draft)
  const broker = ownLogin(draft, 'INTER_BROKER', 'user')
  const controller = ownLogin(draft, 'CONTROLLER', 'controller_user')
  const addScram = (mechanism: string | undefined, [name, password]: Login): void => {
    if (mechanism?.startsWith('SCRAM') === true) draft.users.push({ mechanism, name, password })
  }
  for (const mechanism of splitList(draft.get('sasl.enabled.mechanisms'))) {
    for (const login of clients) addScram(mechanism, login)
  }
  addScram(draft.get('sasl.mechanism.inter.broker.protocol'), broker)
  addScram(draft.get('sasl.mechanism.controller.protocol'), controller)
  if (hasJaasFile(draft)) return
  for (const [listener, mechanisms] of saslListeners(properties)) {
    const isController = controllers.includes(listener)
    const isInterBroker = listener === interBrokerListener(properties)
    const own = isController ? [controller] : isInterBroker ? [broker] : []
    for (const mechanism of mechanisms.filter((each) => /^(PLAIN|SCRAM)/.test(each))) {
      const accepted = mechanism === 'PLAIN' ? [...(isController ? [] : clients), ...own] : []
      const options = Object.fromEntries([
        ...own.flatMap(([name, password]): Login[] => [
          ['username', name],
          ['password', password],
        ]),
        ...accepted.map(([name, password]): Login => [`user_${name}`, password]),
      ])
      const name = `${settingPrefix(listener, mechanism)}sasl.jaas.config`
      draft.setDefaults({ [name]: loginConfig(mechanism, options) })
    }
  }
}

/** A JAAS file replaces the generated logins, so that the default password stops working. */
function hasJaasFile(draft: Draft): boolean {
  if (draft.variable('KAFKA_OPTS')?.includes('java.security.auth.login.config') === true) {
    if (draft.variablesLike(LOGIN_VARIABLE).length === 0) return true
  }
  return configDirectories(draft).some(
    (directory) => mountedOrWritten(draft, `${directory}/kafka_jaas.conf`) !== null,
  )
}

function clientLogins(draft: Draft): readonly Login[] {
  const list = (variable: string, old: string, fallback: string): readonly string[] =>
    splitList(secret(draft, old) ?? secret(draft, variable) ?? fallback, /[,;\s]/)
  const names = list('KAFKA_CLIENT_USERS', 'KAFKA_BROKER_USER', 'user')
  const passwords = list('KAFKA_CLIENT_PASSWORDS', 'KAFKA_BROKER_PASSWORD', DEFAULT_PASSWORD)
  if (names.length !== passwords.length) {
    throw new ConfigError(
      `KAFKA_CLIENT_USERS has ${names.length} entries, but KAFKA_CLIENT_PASSWORDS has ${passwords.length}`,
    )
  }
  return names.map((name, index) => [name, passwords[index] ?? ''])
}

function ownLogin(draft: Draft, role: string, defaultName: string): Login {
  return [
    secret(draft, `KAFKA_${role}_USER`) ?? defaultName,
    secret(draft, `KAFKA_${role}_PASSWORD`) ?? DEFAULT_PASSWORD,
  ]
}

/** The value of a variable, or of the file that its `_FILE` variable names. */
export function secret(draft: Draft, variable: string): string | undefined {
  const path = draft.variable(`${variable}_FILE`)
  if (path === undefined) return draft.variable(variable)
  const text = draft.service.readFile(path)
  if (text === null) throw weakenedSecurity(`${variable}_FILE names the missing file ${path}`)
  return text.trim()
}
