import { toBindings } from '../../fixture/internal.ts'
import type { Acl } from '../../fixture/index.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { readInputFile } from '../input-file.ts'

/** Reads a JSON array of ACLs. Throws `ConfigError`, which names the file. */
export function readAclFile(path: string): readonly Acl[] {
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
