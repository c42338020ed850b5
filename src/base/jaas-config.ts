import { ConfigError } from './errors.ts'

const ENTRY = /^\s*([\w.$]+)\s+(required|requisite|sufficient|optional)\b(.*);\s*$/is
const OPTION = /\s*([\w.@-]+)\s*=\s*(?:(["'])((?:(?!\2)[^\\]|\\.)*)\2|([^\s;"']+))/gsy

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
    found.set(match[1] ?? '', match[4] ?? (match[3] ?? '').replace(/\\(.)/gs, '$1'))
    end = match.index + match[0].length
  }
  if (options !== undefined && options.slice(end).trim() === '')
    return { loginModule, options: found }
  throw new ConfigError(
    `${setting} cannot be parsed. Expected: LOGIN_MODULE required NAME="VALUE" ...;`,
  )
}
