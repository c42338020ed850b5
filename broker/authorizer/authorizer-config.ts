import type { Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { isPrincipal } from '../../src/base/principal.ts'
import { releaseOf } from '../release/release.ts'

export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

export interface AuthorizerConfig {
  /** super.users */
  readonly superUsers: ReadonlySet<string>
  /** allow.everyone.if.no.acl.found */
  readonly allowsWithoutAcls: boolean
  /** Whether the host of an ACL may be a range of addresses. */
  readonly hasCidrAcls: boolean
}

/** Returns null if no authorizer is configured. Throws `ConfigError` for an invalid setting. */
export function authorizerConfigFrom(config: Config): AuthorizerConfig | null {
  const className = config.string('authorizer.class.name')
  if (className === '') return null
  if (className !== STANDARD_AUTHORIZER) {
    throw new ConfigError(
      `authorizer.class.name is "${className}", but only ${STANDARD_AUTHORIZER} is supported`,
    )
  }
  const { originals } = config
  const superUsers = (originals['super.users'] ?? '')
    .split(';')
    .map((each) => each.trim())
    .filter((each) => each !== '')
  const invalid = superUsers.find((each) => !isPrincipal(each))
  if (invalid !== undefined) {
    throw new ConfigError(
      `super.users contains "${invalid}"; expected principals such as User:alice, separated by semicolons`,
    )
  }
  // As in Kafka, any value other than "true" denies.
  const allows = originals['allow.everyone.if.no.acl.found']?.trim().toLowerCase() === 'true'
  const { hasCidrAcls } = releaseOf(config).rules
  return { superUsers: new Set(superUsers), allowsWithoutAcls: allows, hasCidrAcls }
}
