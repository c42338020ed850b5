import { ConfigError } from '../../src/base/errors.ts'
import { isSameSecret } from '../../src/real/same-secret.ts'
import { readConfigText, readPropertiesFile } from '../../src/real/properties-file.ts'

const ENTRY = /KafkaConnect\s*\{([^}]*)\}/
const MODULE = /\bPropertyFileLoginModule\s+\w+([^;]*);/
const FILE_OPTION = /\bfile\s*=\s*"([^"]*)"/
const SYSTEM_PROPERTY = /-Djava\.security\.auth\.login\.config=(?:"([^"]*)"|(\S+))/

/** Requests between workers, which are signed instead. */
const INTERNAL = [
  ['POST', /^\/?connectors\/[^/]+\/tasks\/?$/],
  ['PUT', /^\/?connectors\/[^/]+\/fence\/?$/],
] as const

/** Basic authentication against a properties file (Kafka's BasicAuthSecurityRestExtension). */
export class BasicAuth {
  readonly #users: ReadonlyMap<string, string>

  constructor(users: Readonly<Record<string, string>>) {
    this.#users = new Map(Object.entries(users))
  }

  /**
   * Reads the JAAS config named in `KAFKA_OPTS`, as a Java worker does, and then the password file
   * of the `PropertyFileLoginModule` in its `KafkaConnect` entry. Throws `ConfigError`.
   */
  static fromEnvironment(env: Readonly<Record<string, string | undefined>>): BasicAuth {
    const [, quoted, plain] = SYSTEM_PROPERTY.exec(env['KAFKA_OPTS'] ?? '') ?? []
    const path = quoted ?? plain
    if (path === undefined) {
      throw new ConfigError(
        'BasicAuthSecurityRestExtension needs a login configuration: set KAFKA_OPTS to -Djava.security.auth.login.config=FILE',
      )
    }
    const [, entry = ''] = ENTRY.exec(readConfigText(path)) ?? []
    const [, options = ''] = MODULE.exec(entry) ?? []
    const [, file] = FILE_OPTION.exec(options) ?? []
    if (file === undefined) {
      throw new ConfigError(
        `${path} has no KafkaConnect entry with a PropertyFileLoginModule and a file="..." option`,
      )
    }
    return new BasicAuth(readPropertiesFile(file))
  }

  /** An empty password file allows every request, as in Kafka. */
  allows(method: string, path: string, authorization: string | null): boolean {
    if (INTERNAL.some(([verb, pattern]) => verb === method && pattern.test(path))) return true
    if (this.#users.size === 0) return true
    const [, encoded] = /^Basic\s+(\S+)$/i.exec(authorization ?? '') ?? []
    if (encoded === undefined) return false
    const credentials = Buffer.from(encoded, 'base64').toString()
    const colon = credentials.indexOf(':')
    const expected = this.#users.get(credentials.slice(0, colon))
    if (colon < 0 || expected === undefined) return false
    return isSameSecret(credentials.slice(colon + 1), expected)
  }
}
