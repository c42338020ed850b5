import { javaHostAddress } from '../../src/base/ip-address.ts'
import type { ClientQuotasImage } from '../metadata/client-quotas-image.ts'
import type { MetadataImage } from '../metadata/image.ts'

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

/**
 * One spelling for each address, so that a setting matches the address of a socket. The core does
 * not use DNS, so the only host name that it resolves is localhost.
 */
export function canonicalAddress(host: string): string {
  const address = host.toLowerCase().replace(/^\[(.*)\]$/, '$1')
  return address === 'localhost' ? '127.0.0.1' : javaHostAddress(address)
}

/** The entry of a canonical address in max.connections.per.ip.overrides (`address:count,...`). */
export function connectionOverrideOf(address: string, overrides: string): number | null {
  for (const entry of overrides.split(',')) {
    const at = entry.lastIndexOf(':')
    if (at > 0 && canonicalAddress(entry.slice(0, at).trim()) === address) {
      return Number(entry.slice(at + 1))
    }
  }
  return null
}
