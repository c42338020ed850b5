// HTTP basic authentication, with users from the password file of a JAAS login configuration.
import { ConfigError } from '../base/errors.ts'
import { loginFileOf } from '../base/jaas-file.ts'
import { readLimitedText } from './input-file.ts'
import { readPropertiesFile } from './properties-file.ts'

const STRING_OR_COMMENT = /("[^"\n]*")|\/\/.*|\/\*[^]*?(?:\*\/|$)/g
const ENTRY = /([\w.$-]+)\s*\{([^}]*)\}/g
const MODULE = /\bPropertyFileLoginModule\s+\w+([^;]*);/
const FILE_OPTION = /\bfile\s*=\s*"([^"]*)"/

/**
 * Reads the JAAS config that the JVM options in `variable` name, and then the password file of the
 * `PropertyFileLoginModule` in its `entry`. Throws a `ConfigError` that names `feature`.
 */
export function readPasswordFile(
  env: Readonly<Record<string, string | undefined>>,
  { variable, entry }: { readonly variable: string; readonly entry: string },
  feature: string,
): Readonly<Record<string, string>> {
  const path = loginFileOf(env[variable] ?? '')
  if (path === null) {
    throw new ConfigError(
      `${feature} needs a login configuration: set ${variable} to -Djava.security.auth.login.config=FILE`,
    )
  }
  const entries = [...readLimitedText(path).replaceAll(STRING_OR_COMMENT, '$1').matchAll(ENTRY)]
  const [, , body = ''] = entries.find(([, name]) => name === entry) ?? []
  const [, options = ''] = MODULE.exec(body) ?? []
  const [, file] = FILE_OPTION.exec(options) ?? []
  if (file === undefined) {
    throw new ConfigError(
      `${path} has no ${entry} entry with a PropertyFileLoginModule and a file="..." option`,
    )
  }
  return readPropertiesFile(file)
}

/** Returns null unless the `Authorization` header has basic credentials. */
export function parseBasicCredentials(
  authorization: string | null | undefined,
): { readonly user: string; readonly password: string } | null {
  const [, encoded = ''] = /^Basic\s+(\S+)$/i.exec(authorization ?? '') ?? []
  const credentials = Buffer.from(encoded, 'base64').toString()
  const colon = credentials.indexOf(':')
  if (colon < 0) return null
  return { user: credentials.slice(0, colon), password: credentials.slice(colon + 1) }
}
