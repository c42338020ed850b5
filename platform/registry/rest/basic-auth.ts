import { createHash } from 'node:crypto'
import { ConfigError } from '../../../src/base/errors.ts'
import { parseBasicCredentials, readPasswordFile } from '../../../src/real/basic-login.ts'
import { isSameSecret } from '../../../src/real/same-secret.ts'
import { RegistryError } from '../client/registry-types.ts'
import type { RegistryConfig } from '../registry-config.ts'

const MD5 = 'MD5:'

interface Account {
  /** The MD5 of the password in hex, which is the strongest form that Jetty's file shares. */
  readonly digest: string
  readonly isAllowed: boolean
}

export class BasicAuth {
  readonly realm: string
  readonly #accounts: ReadonlyMap<string, Account>

  constructor(realm: string, accounts: ReadonlyMap<string, Account>) {
    this.realm = realm
    this.#accounts = accounts
  }

  /** Allows all of these users. */
  static ofPasswords(passwords: Readonly<Record<string, string>>): BasicAuth {
    const accounts = Object.entries(passwords).map(
      ([user, password]) => [user, { digest: md5(password), isAllowed: true }] as const,
    )
    return new BasicAuth('SchemaRegistry', new Map(accounts))
  }

  /** Reads Jetty's password file, with lines such as `user: password,role`. Throws `ConfigError`. */
  static ofLoginConfig(
    { realm, roles }: NonNullable<RegistryConfig['login']>,
    env: Readonly<Record<string, string | undefined>>,
  ): BasicAuth {
    const feature = 'authentication.method=BASIC'
    if (realm === '') throw new ConfigError(`${feature} requires authentication.realm`)
    const file = readPasswordFile(env, { variable: 'SCHEMA_REGISTRY_OPTS', entry: realm }, feature)
    const accounts = Object.entries(file).flatMap(([user, text]) => {
      const [password = '', ...ownRoles] = text.split(',').map((part) => part.trim())
      if (password === '') return []
      const isAllowed = roles.some((role) => /^\*\*?$/.test(role) || ownRoles.includes(role))
      return [[user, { digest: digestOf(user, password), isAllowed }] as const]
    })
    return new BasicAuth(realm, new Map(accounts))
  }

  /** Throws `RegistryError` 401 or 403. */
  check(authorization: string | undefined): void {
    const given = parseBasicCredentials(authorization)
    const account = given === null ? undefined : this.#accounts.get(given.user)
    const isRight = isSameSecret(md5(given?.password ?? ''), account?.digest ?? '')
    if (account === undefined || !isRight) throw new RegistryError(401, 'Unauthorized')
    if (!account.isAllowed) throw new RegistryError(403, 'Forbidden')
  }
}

function digestOf(user: string, password: string): string {
  if (password.startsWith(MD5)) return password.slice(MD5.length).toLowerCase()
  if (!/^(?:OBF|CRYPT|MD):/.test(password)) return md5(password)
  throw new ConfigError(`The password of user "${user}" must be plain text or start with ${MD5}`)
}

function md5(text: string): string {
  return createHash('md5').update(text).digest('hex')
}
