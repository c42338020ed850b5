import type { ClientQuotasImage } from '../metadata/client-quotas-image.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { canonicalAddress } from './ip-address.ts'

export type ClientQuotaName =
  | 'producer_byte_rate'
  | 'consumer_byte_rate'
  | 'request_percentage'
  | 'controller_mutation_rate'

/** The quota that applies to a client. */
export interface QuotaLimit {
  readonly name: ClientQuotaName
  readonly value: number
  /** Clients with the same key share the quota. */
  readonly sensorKey: string
}

/** A name, null for the default entity, or undefined if the entity lacks this type. */
type EntityName = string | null | undefined
type Values = ReadonlyMap<string, number>

/** Finds the quota of a client or an address in the metadata, with Kafka's precedence. */
export class QuotaLimits {
  readonly #image: () => MetadataImage
  readonly #byUser = new Map<EntityName, Map<EntityName, Values>>()
  readonly #byAddress = new Map<string | null, Values>()
  #indexed: ClientQuotasImage | null = null
  #indexedRevision = 0

  constructor(image: () => MetadataImage) {
    this.#image = image
  }

  get isEmpty(): boolean {
    return this.#image().clientQuotas.size === 0
  }

  /**
   * The user takes precedence over the client ID, and for each a name over the default over an
   * entity without that type. A default gives every name a quota of its own. As in Kafka, an empty
   * client ID matches no client-id entity, not even the default.
   */
  ofClient(name: ClientQuotaName, user: string, clientId: string): QuotaLimit | null {
    this.#index()
    const clientNames = clientId === '' ? [undefined] : [clientId, null, undefined]
    for (const userName of [user, null, undefined]) {
      const byClient = this.#byUser.get(userName)
      if (byClient === undefined) continue
      for (const clientName of clientNames) {
        const value = byClient.get(clientName)?.get(name)
        if (value === undefined) continue
        const userKey = userName === undefined ? '' : user
        const clientKey = clientName === undefined ? '' : clientId
        return { name, value, sensorKey: `${userKey.length}:${userKey}${clientKey}` }
      }
    }
    return null
  }

  /** The connection_creation_rate of a canonical address, or null. */
  ofAddress(address: string): number | null {
    this.#index()
    const values = this.#byAddress.get(address) ?? this.#byAddress.get(null)
    return values?.get('connection_creation_rate') ?? null
  }

  #index(): void {
    const quotas = this.#image().clientQuotas
    if (quotas === this.#indexed && quotas.revision === this.#indexedRevision) return
    this.#indexed = quotas
    this.#indexedRevision = quotas.revision
    this.#byUser.clear()
    this.#byAddress.clear()
    for (const { entity, values } of quotas.all()) {
      const ip = entity.get('ip')
      if (ip !== undefined) {
        this.#byAddress.set(ip === null ? null : canonicalAddress(ip), values)
        continue
      }
      const byClient = this.#byUser.get(entity.get('user')) ?? new Map<EntityName, Values>()
      this.#byUser.set(entity.get('user'), byClient.set(entity.get('client-id'), values))
    }
  }
}
