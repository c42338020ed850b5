import { ConfigError } from '../../src/base/errors.ts'

const ENTRY = /^\s*([\w.$]+)\s+(required|requisite|sufficient|optional)\b(.*);\s*$/is
const OPTION = /\s*([\w.@-]+)\s*=\s*(?:(["'])((?:(?!\2)[^\\]|\\.)*)\2|([^\s;"']+))/gsy

/**
 * Parses the options of `LoginModule required name="value" ...;` in `sasl.jaas.config`. Throws a
 * `ConfigError` that omits the value, because the value contains passwords.
 */
export function jaasOptions(setting: string, text: string): ReadonlyMap<string, string> {
  const options = ENTRY.exec(text)?.[3]
  const found = new Map<string, string>()
  let end = 0
  for (const match of options?.matchAll(OPTION) ?? []) {
    found.set(match[1] ?? '', match[4] ?? (match[3] ?? '').replace(/\\(.)/gs, '$1'))
    end = match.index + match[0].length
  }
  if (options !== undefined && options.slice(end).trim() === '') return found
  throw new ConfigError(
    `${setting} cannot be parsed. Expected: org.apache.kafka.common.security.plain.PlainLoginModule required ` +
      'user_NAME="PASSWORD";',
  )
}
