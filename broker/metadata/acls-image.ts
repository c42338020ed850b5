import { ACL_WILDCARD, AclPatternType, type AclBinding } from '../../src/base/acl.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { AccessControlEntryRecord } from '../../src/wire/records/metadata.ts'

/** The ACLs of one resource pattern, by principal. */
export type PatternAcls = ReadonlyMap<string, readonly AclBinding[]>

/** Clients choose resource names, so the cache of lookups is cleared at this size. */
const MAX_CACHED_NAMES = 10_000

/** The ACLs of the cluster (KIP-801). */
export class AclsImage {
  readonly #byId = new Map<Uuid, AccessControlEntryRecord>()
  /** By resource type. Built on first use after a change. */
  #indexes: (TypeIndex | undefined)[] = []

  /** In the order of their creation. */
  all(): Iterable<AccessControlEntryRecord> {
    return this.#byId.values()
  }

  /** The ACLs of each pattern that covers the resource. Empty if the resource has no ACLs. */
  covering(resourceType: number, name: string): readonly PatternAcls[] {
    const index = (this.#indexes[resourceType] ??= new TypeIndex(
      [...this.all()].filter((acl) => acl.resourceType === resourceType),
    ))
    return index.covering(name)
  }

  clone(): AclsImage {
    const copy = new AclsImage()
    for (const acl of this.all()) copy.add(acl)
    return copy
  }

  add(acl: AccessControlEntryRecord): void {
    this.#byId.set(acl.id, acl)
    this.#indexes = []
  }

  /** The ID may be unknown, because snapshots of format version 1 omitted ACLs. */
  remove(id: Uuid): void {
    this.#byId.delete(id)
    this.#indexes = []
  }
}

/** The ACLs of one resource type. A repeated lookup costs the same for any number of ACLs. */
class TypeIndex {
  readonly #literal: ReadonlyMap<string, PatternAcls>
  readonly #prefixed: ReadonlyMap<string, PatternAcls>
  readonly #prefixLengths: readonly number[]
  readonly #cache = new Map<string, readonly PatternAcls[]>()

  constructor(acls: readonly AclBinding[]) {
    this.#literal = byName(acls, AclPatternType.LITERAL)
    this.#prefixed = byName(acls, AclPatternType.PREFIXED)
    const lengths = new Set([...this.#prefixed.keys()].map(({ length }) => length))
    this.#prefixLengths = [...lengths].sort((a, b) => b - a)
  }

  /** The most specific pattern comes first. */
  covering(name: string): readonly PatternAcls[] {
    const cached = this.#cache.get(name)
    if (cached !== undefined) return cached
    const found = [
      this.#literal.get(name),
      ...this.#prefixLengths.map((length) =>
        length > name.length ? undefined : this.#prefixed.get(name.slice(0, length)),
      ),
      this.#literal.get(ACL_WILDCARD),
    ].filter((acls) => acls !== undefined)
    if (this.#cache.size >= MAX_CACHED_NAMES) this.#cache.clear()
    this.#cache.set(name, found)
    return found
  }
}

function byName(acls: readonly AclBinding[], patternType: number): Map<string, PatternAcls> {
  const ofType = acls.filter((acl) => acl.patternType === patternType)
  return new Map(
    [...Map.groupBy(ofType, ({ resourceName }) => resourceName)].map(([name, same]) => [
      name,
      Map.groupBy(same, ({ principal }) => principal),
    ]),
  )
}
