import { ConfigError } from './errors.ts'

const ENTRY = /^\s*([\w.$]+)\s+(required|requisite|sufficient|optional)\b(.*);\s*$/is
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'`
const WORD = String.raw`(?:(?!\s)[\w.$@\u00a1-\uffff-])+`
/** Kafka accepts a quoted name too, so a PLAIN user can have any name. */
const OPTION = new RegExp(String.raw`\s*(${QUOTED}|${WORD})\s*=\s*(${QUOTED}|[^\s;"']+)`, 'gsy')
/** The escape sequences of Java's `StreamTokenizer`, which Kafka parses the setting with. */
const ESCAPE = /\\(?:([0-3][0-7]{2}|[0-7]{1,2})|(.))/gs
const CONTROLS: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
}

export const KRB5_MODULE = 'com.sun.security.auth.module.Krb5LoginModule'

/** The one login module of a `sasl.jaas.config`. */
export interface JaasEntry {
  readonly loginModule: string
  readonly options: ReadonlyMap<string, string>
}

/**
 * Parses `LoginModule required name="value" ...;` in `sasl.jaas.config`. Throws a
 * `ConfigError` that omits the value, because the value contains passwords.
 */
export function parseJaasEntry(setting: string, text: string): JaasEntry {
  const [, loginModule = '', , options] = ENTRY.exec(text) ?? []
  const found = new Map<string, string>()
  let end = 0
  for (const match of options?.matchAll(OPTION) ?? []) {
    found.set(unquote(match[1] ?? ''), unquote(match[2] ?? ''))
    end = match.index + match[0].length
  }
  if (options !== undefined && options.slice(end).trim() === '')
    return { loginModule, options: found }
  throw new ConfigError(
    `${setting} cannot be parsed. Expected: LOGIN_MODULE required NAME="VALUE" ...;`,
  )
}

/** The inverse of `parseJaasEntry`, in a form that Apache Kafka reads too. */
export function formatJaasEntry(
  loginModule: string,
  options: Readonly<Record<string, string>>,
): string {
  const pairs = Object.entries(options).map(
    ([name, value]) => ` ${/^[\w.$-]+$/.test(name) ? name : quote(name)}=${quote(value)}`,
  )
  return `${loginModule} required${pairs.join('')};`
}

function quote(text: string): string {
  return `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`
}

function unquote(token: string): string {
  if (!/^["']/.test(token)) return token

  return token
    .slice(1, -1)
    .replaceAll(ESCAPE, (_, octal: string | undefined, char: string) =>
      octal === undefined
        ? (CONTROLS[char] ?? char)
        : String.fromCharCode(Number.parseInt(octal, 8)),
    )
}
