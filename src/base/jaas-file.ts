// Finds the JAAS file of a JVM, and turns its entries into `sasl.jaas.config` values.
import { ConfigError } from './errors.ts'

/** The login modules of each section, in the syntax of `sasl.jaas.config`. */
type JaasSections = ReadonlyMap<string, readonly string[]>

export const KRB5_CONF_PROPERTY = 'java.security.krb5.conf'
const SYSTEM_PROPERTY = /-D([\w.]+)==?(?:"([^"]*)"|'([^']*)'|([^\s"']+))/g
/** A string, a comment, punctuation or a word. The last choice matches an unclosed string. */
const TOKEN =
  /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\/\/.*|\/\*[^]*?(?:\*\/|$)|[{};=]|[^\s{};="']+|\S/g

/** The value of `-DNAME=VALUE` in a JVM's options. As in Java, the last one wins. */
export function systemProperty(options: string, name: string): string | null {
  const match = [...options.matchAll(SYSTEM_PROPERTY)].findLast(([, each]) => each === name)
  return match?.slice(2).find((value) => value !== undefined) ?? null
}

/** The path of the JAAS file in a JVM's options. */
export function loginFileOf(options: string): string | null {
  const location = systemProperty(options, 'java.security.auth.login.config')
  return location?.replace(/^file:(\/\/)?/, '') ?? null
}

/** The `sasl.jaas.config` of a JAAS file, whose text is null if it is missing. Throws `ConfigError`. */
export function clientLogin(path: string, text: string | null, mechanism = 'GSSAPI'): string {
  const config = moduleFor(parseJaasSections(path, text).get('KafkaClient') ?? [], mechanism)
  if (config === undefined) throw new ConfigError(`${path} has no KafkaClient section`)
  return config
}

/** Falls back to the first module, which the server or client then accepts or rejects. */
export function moduleFor(modules: readonly string[], mechanism: string): string | undefined {
  const family = mechanism === 'GSSAPI' ? 'Krb5' : mechanism.replace(/-.*/, '')
  const className = `.${family}LoginModule `.toLowerCase()
  return modules.find((text) => text.toLowerCase().includes(className)) ?? modules[0]
}

/**
 * Removes comments and splits the file into entries, which the server or client reads with
 * `parseJaasEntry`. The error omits the file's text, which contains passwords.
 */
export function parseJaasSections(path: string, text: string | null): JaasSections {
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
