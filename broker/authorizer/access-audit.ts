import { AclOperation, type OperationName, type ResourceTypeName } from '../../src/base/acl.ts'
import type { EventSink } from '../../src/ports/events.ts'

/** At this many remembered resources the audit starts over, and so reports some of them again. */
const MAX_RESOURCES = 100_000

/** For each resource name, a bit per operation that has been reported. */
type Reported = Partial<Record<ResourceTypeName, Map<string, number>>>

/** Reports the first time that a principal needs an operation on a resource. */
export class AccessAudit {
  readonly #events: EventSink
  readonly #byPrincipal = new Map<string, Reported>()
  #resources = 0

  constructor(events: EventSink) {
    this.#events = events
  }

  record(
    principal: string,
    operation: OperationName,
    resourceType: ResourceTypeName,
    resource: string,
  ): void {
    const bit = 1 << AclOperation[operation]
    const known = this.#byPrincipal.get(principal)?.[resourceType]?.get(resource) ?? 0
    if ((known & bit) !== 0) return
    if (known === 0) this.#resources += 1
    const reported = this.#byPrincipal.get(principal) ?? {}
    this.#byPrincipal.set(principal, reported)
    reported[resourceType] ??= new Map()
    reported[resourceType].set(resource, known | bit)
    if (this.#resources >= MAX_RESOURCES) this.clear()
    this.#events.emit('authorization.needed', { principal, operation, resourceType, resource })
  }

  /** Reports every later need as new. */
  clear(): void {
    this.#byPrincipal.clear()
    this.#resources = 0
  }
}
