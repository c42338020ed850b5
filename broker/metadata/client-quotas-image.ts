import type { ClientQuotaRecord } from '../../src/wire/records/metadata.ts'

/** Maps each entity type to a name, or to null for that type's default. */
export type QuotaEntity = ReadonlyMap<string, string | null>

/** The entity types, in canonical order. */
export const QUOTA_ENTITY_TYPES: readonly string[] = ['client-id', 'user', 'ip']

/** An entity and its quotas by key. Immutable. */
export interface ClientQuotas {
  readonly entity: QuotaEntity
  readonly values: ReadonlyMap<string, number>
}

const NO_VALUES: ReadonlyMap<string, number> = new Map()

/** The quotas of users, client ids and addresses (KIP-546). */
export class ClientQuotasImage {
  readonly #byKey = new Map<string, ClientQuotas>()
  #revision = 0

  /** The number of entities that have a quota. */
  get size(): number {
    return this.#byKey.size
  }

  /** Increases whenever this object changes. */
  get revision(): number {
    return this.#revision
  }

  /** Ordered by when each entity got its first quota. */
  all(): Iterable<ClientQuotas> {
    return this.#byKey.values()
  }

  of(entity: QuotaEntity): ReadonlyMap<string, number> {
    return this.#byKey.get(keyOf(entity))?.values ?? NO_VALUES
  }

  clone(): ClientQuotasImage {
    const copy = new ClientQuotasImage()
    for (const [key, quotas] of this.#byKey) copy.#byKey.set(key, quotas)
    return copy
  }

  apply(record: ClientQuotaRecord): void {
    const entity = orderedEntity(
      new Map(record.entity.map(({ entityType, entityName }) => [entityType, entityName])),
    )
    const values = new Map(this.of(entity))
    if (record.remove) values.delete(record.key)
    else values.set(record.key, record.value)
    const key = keyOf(entity)
    this.#revision += 1
    if (values.size === 0) this.#byKey.delete(key)
    else this.#byKey.set(key, { entity, values })
  }
}

/** Sorts the entity's types into canonical order, with unknown types last. */
export function orderedEntity(entity: QuotaEntity): QuotaEntity {
  const rank = (type: string): number => {
    const index = QUOTA_ENTITY_TYPES.indexOf(type)
    return index === -1 ? QUOTA_ENTITY_TYPES.length : index
  }
  return new Map([...entity].sort(([left], [right]) => rank(left) - rank(right)))
}

/** A string that uniquely identifies an entity. */
export function keyOf(entity: QuotaEntity): string {
  return JSON.stringify([...orderedEntity(entity)])
}
