import type { Config } from '../../src/base/config-def.ts'
import { splitPrincipal, type Principal } from '../../src/base/principal.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { ExemptibleRequest, QuotaExemptions } from './quota-exemptions.ts'
import type { ClientQuotaName, QuotaLimits } from './quota-limits.ts'
import { RequestQuota, type ChargedRequest, type QuotaSensors } from './request-quota.ts'
import { quotaWindowOf, SampledRate } from './sampled-rate.ts'
import { SensorCache } from './sensor-cache.ts'
import { TokenBucket } from './token-bucket.ts'

export interface ClientQuotasOptions {
  readonly config: Config
  /** Not the steady clock, so that a test can advance through a throttle. */
  readonly clock: Clock
  readonly events: EventSink
  readonly limits: QuotaLimits
  readonly exemptions: QuotaExemptions
}

export interface MeteredRequest extends ExemptibleRequest, ChargedRequest {
  readonly principal: Principal
}

/** The quota that applies to an API in addition to request_percentage. */
const API_QUOTAS: ReadonlyMap<string, ClientQuotaName> = new Map([
  ['Produce', 'producer_byte_rate'],
  ['Fetch', 'consumer_byte_rate'],
  ['ShareFetch', 'consumer_byte_rate'],
  ['CreateTopics', 'controller_mutation_rate'],
  ['DeleteTopics', 'controller_mutation_rate'],
  ['CreatePartitions', 'controller_mutation_rate'],
])

/** The client quotas of a node and their usage (KIP-13, KIP-55, KIP-124, KIP-599). */
export class ClientQuotas {
  readonly #options: ClientQuotasOptions
  #sensors: QuotaSensors | null = null

  constructor(options: ClientQuotasOptions) {
    this.#options = options
  }

  /** False if the cluster has no quotas, in which case a request needs no other check. */
  get isEnabled(): boolean {
    return !this.#options.limits.isEmpty
  }

  /** Returns undefined if no quota applies to the request. */
  open(request: MeteredRequest): RequestQuota | undefined {
    const { limits, exemptions, clock, events } = this.#options
    if (exemptions.coversRequest(request)) return undefined
    const { api, clientId, isForwarded } = request
    const user = splitPrincipal(request.principal).name
    const name = API_QUOTAS.get(api.name)
    const apiLimit = name === undefined ? null : limits.ofClient(name, user, clientId)
    // The broker that forwards a request charges its request time.
    const timeLimit = isForwarded ? null : limits.ofClient('request_percentage', user, clientId)
    if (apiLimit === null && timeLimit === null) return undefined
    const sensors = (this.#sensors ??= createSensors(this.#options.config))
    return new RequestQuota({ request, user, apiLimit, timeLimit, sensors, clock, events })
  }
}

function createSensors(config: Config): QuotaSensors {
  const window = quotaWindowOf(config, 'quota')
  return {
    produce: new SensorCache(SampledRate, window),
    fetch: new SensorCache(SampledRate, window),
    request: new SensorCache(SampledRate, window),
    mutation: new SensorCache(TokenBucket, quotaWindowOf(config, 'controller.quota')),
  }
}
