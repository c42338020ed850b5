// Turns the JAAS file of a JVM into `sasl.jaas.config` settings.
import { ConfigError } from '../../src/base/errors.ts'
import { formatJaasEntry } from '../../src/base/jaas-config.ts'
import { weakenedSecurity } from '../../src/base/restrictions.ts'
import { mountedOrWritten } from './command.ts'
import type { Draft } from './draft.ts'
import { saslListeners, settingPrefix } from './listeners.ts'

/** The login modules of each section, in the syntax of `sasl.jaas.config`. */
type JaasSections = ReadonlyMap<string, readonly string[]>

const LOGIN_OPTION = /-Djava\.security\.auth\.login\.config==?(?:"([^"]*)"|'([^']*)'|([^\s"']+))/
/** A string, a comment, punctuation or a word. The last choice matches an unclosed string. */
const TOKEN =
  /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\/\/.*|\/\*[^]*?(?:\*\/|$)|[{};=]|[^\s{};="']+|\S/g
const PACKAGE = 'org.apache.kafka.common.security'

/** The `sasl.jaas.config` for a PLAIN or SCRAM mechanism. */
export function loginConfig(mechanism: string, options: Readonly<Record<string, string>>): string {
  const loginModule = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule'
  return formatJaasEntry(`${PACKAGE}.${loginModule}`, options)
}

/** The path of the JAAS file in the JVM options of `variable`. Notes the other options. */
export function jaasPath(draft: Draft, variable: string): string | null {
  const options = draft.variable(variable) ?? ''
  if (options.replace(LOGIN_OPTION, '').replaceAll(/["'\s]/g, '') !== '') {
    draft.inform(`ignoring the JVM options in ${variable}, other than a JAAS file`)
  }
  return loginFileOf(options)
}

/** The path of the JAAS file in a JVM's options. */
export function loginFileOf(options: string): string | null {
  const [, ...paths] = LOGIN_OPTION.exec(options) ?? []
  return paths.find((path) => path !== undefined)?.replace(/^file:(\/\/)?/, '') ?? null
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
    const mechanism = draft.get(`${prefix}sasl.mechanism`) ?? ''
    const config = clientLogin(path, mountedOrWritten(draft, path), mechanism)
    draft.properties[`${prefix}sasl.jaas.config`] = config
  }
}

/** The `sasl.jaas.config` of a JAAS file, whose text is null if it is missing. Throws `ConfigError`. */
export function clientLogin(path: string, text: string | null, mechanism: string): string {
  const config = moduleFor(parseJaasSections(path, text).get('KafkaClient') ?? [], mechanism)
  if (config === undefined) throw new ConfigError(`${path} has no KafkaClient section`)
  return config
}

/** Falls back to the first module, which the server or client then accepts or rejects. */
function moduleFor(modules: readonly string[], mechanism: string): string | undefined {
  const className = `.${mechanism.replace(/-.*/, '')}LoginModule `.toLowerCase()
  return modules.find((text) => text.toLowerCase().includes(className)) ?? modules[0]
}

/**
 * Removes comments and splits the file into entries, which the server or client reads with
 * `parseJaasEntry`. The error omits the file's text, which contains passwords.
 */
function parseJaasSections(path: string, text: string | null): JaasSections {
  if (text === null) throw new ConfigError(`The JAAS file ${path} does not exist`)
  const malformed = (): ConfigError =>
    new ConfigError(
      `${path} cannot be parsed. Expected: SECTION { LOGIN_MODULE required NAME="VALUE" ...; }; with comments after //`,
    )
  const sections = new Map<string, string[]>()
  let modules: string[] | null = null
  let words: string[] = []
  for (const [token] of text.matchAll(TOKEN)) {
    if (/^\/[/*]/.test(token)) continue
    if (token === '"' || token === "'") throw malformed()
    if (token === '{') {
      if (modules !== null || words.length !== 1) throw malformed()
      modules = []
      sections.set(words.join('').replaceAll('"', ''), modules)
    } else if (token === ';' || token === '}') {
      if (modules === null && (words.length > 0 || token === '}')) throw malformed()
      if (words.length > 0) modules?.push(`${words.join(' ')};`)
      if (token === '}') modules = null
    } else {
      words.push(token)
      continue
    }
    words = []
  }
  if (modules !== null || words.length > 0) throw malformed()
  return sections
}
