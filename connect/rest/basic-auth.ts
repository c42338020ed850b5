import { ConfigError } from '../../src/base/errors.ts'
import { parseBasicCredentials, readPasswordFile } from '../../src/real/basic-login.ts'
import { isSameSecret } from '../../src/real/same-secret.ts'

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
    const source = { variable: 'KAFKA_OPTS', entry: 'KafkaConnect' }
    const feature = 'BasicAuthSecurityRestExtension'
    const users = readPasswordFile(env, source, feature)
    if (Object.keys(users).length > 0) return new BasicAuth(users)
    // Kafka would allow every request.
    throw new ConfigError(`The password file of ${feature} has no users; expected name=password`)
  }

  allows(method: string, path: string, authorization: string | null): boolean {
    if (INTERNAL.some(([verb, pattern]) => verb === method && pattern.test(path))) return true
    const given = parseBasicCredentials(authorization)
    const expected = given === null ? undefined : this.#users.get(given.user)
    return given !== null && expected !== undefined && isSameSecret(given.password, expected)
  }
}
