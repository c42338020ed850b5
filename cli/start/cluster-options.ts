import type { Acl, StartClusterOptions } from '../../fixture/index.ts'
import { HOST, toBindings } from '../../fixture/internal.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import type { HttpOptions } from '../../src/base/http-options.ts'
import { readInputFile } from '../input-file.ts'
import type { ClusterFlags } from './cluster-flags.ts'

interface AccessFlags {
  readonly advertisedHost?: string
  readonly containerHost?: string
  readonly allowedHost?: readonly string[]
}

export const ALL_INTERFACES = '0.0.0.0'

/** `flags.user` must be the result of `readUsers`. Throws `ConfigError` for an invalid ACL file. */
export function sharedClusterOptions(
  flags: ClusterFlags & AccessFlags,
): Pick<StartClusterOptions, 'brokers' | 'port' | 'advertisedHost' | 'registry' | 'security'> {
  const {
    brokers,
    port,
    advertisedHost,
    tls = false,
    user = {},
    acls,
    registryVersion: version,
  } = flags
  const registry = serverOptions(flags, flags.registry, flags.registryPort)
  return {
    brokers,
    port,
    advertisedHost,
    registry: registry && { ...registry, ...(version !== undefined && { version }) },
    security: {
      tls,
      ...(Object.keys(user).length > 0 && { users: user }),
      ...(acls !== undefined && { acls: readAclFile(acls) }),
    },
  }
}

/** A server stays on the loopback interface unless the user chose its port. */
export function serverOptions(
  flags: AccessFlags,
  isEnabled = false,
  port?: number,
): HttpOptions | false {
  if (port !== undefined) return { port, ...httpAccess(flags) }
  return isEnabled && { ...httpAccess(flags), host: HOST }
}

/** The HTTP servers accept remote connections if the brokers do. */
export function httpAccess({ advertisedHost, containerHost, allowedHost = [] }: AccessFlags): {
  readonly host: string
  readonly allowedHosts: readonly string[]
} {
  const names = [advertisedHost, containerHost].filter((name) => name !== undefined)
  return {
    host: names.length > 0 ? ALL_INTERFACES : HOST,
    allowedHosts: [...names, ...allowedHost],
  }
}

/** Reads a JSON array of ACLs. Throws `ConfigError`, which names the file. */
function readAclFile(path: string): readonly Acl[] {
  const text = readInputFile('--acls', path)
  try {
    const acls: unknown = JSON.parse(text)
    if (!Array.isArray(acls)) {
      throw new ConfigError(
        'expected an array: [{ "user": "shop", "allow": "READ", "topic": "orders" }]',
      )
    }
    toBindings(acls as Acl[])
    return acls as Acl[]
  } catch (error) {
    throw new ConfigError(`--acls ${path}: ${messageOf(error)}`)
  }
}
