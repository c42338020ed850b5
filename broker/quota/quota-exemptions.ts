import type { Config } from '../../src/base/config-def.ts'
import type { FetchRequest } from '../../src/wire/messages/01-fetch.ts'
import type { Api, ListenerKind } from '../../src/wire/schema.ts'

export const EXEMPT_LISTENERS = 'kafkette.quota.exempt.listeners'
const EXEMPT_CLIENT_IDS = 'kafkette.quota.exempt.client.ids'

/**
 * The correlation ID of a request inside an Envelope is otherwise unused. This value tells the
 * controller that the request arrived on an exempt listener.
 */
export const EXEMPT_CORRELATION_ID = -1

/** The protocol marks these APIs as cluster actions, but admin clients send them. */
const ADMIN_APIS: ReadonlySet<string> = new Set(['DescribeQuorum', 'UpdateFeatures'])
/** The client APIs that brokers also send to each other. */
const SHARED_APIS: ReadonlySet<string> = new Set([
  'AddPartitionsToTxn',
  'ApiVersions',
  'ListOffsets',
  'OffsetForLeaderEpoch',
])

/** The sender of a request, as far as exemptions depend on it. */
export interface QuotaSender {
  readonly listener: ListenerKind
  readonly listenerName: string
  readonly clientId: string
  /** Whether the client ID has the form that nodes use. */
  readonly hasNodeClientId: boolean
}

export interface ExemptibleRequest extends QuotaSender {
  readonly api: Api<unknown, unknown>
  readonly body: unknown
  readonly correlationId: number
  readonly isForwarded: boolean
}

export function isExemptListener(config: Config, listenerName: string): boolean {
  return config.list(EXEMPT_LISTENERS).some((name) => name.toUpperCase() === listenerName)
}

/** Decides which requests and connections no quota applies to. */
export class QuotaExemptions {
  readonly #config: Config
  readonly #interBrokerName: string | null

  constructor(config: Config, interBrokerName: string | null) {
    this.#config = config
    this.#interBrokerName = interBrokerName
  }

  coversRequest(request: ExemptibleRequest): boolean {
    const { api, listener } = request
    if (this.#config.list(EXEMPT_CLIENT_IDS).includes(request.clientId)) return true
    if (request.isForwarded) return request.correlationId === EXEMPT_CORRELATION_ID
    if (isExemptListener(this.#config, request.listenerName)) return true
    if (api.isClusterAction && !ADMIN_APIS.has(api.name)) return true
    if (api.name === 'Fetch' && isFromReplica(request.body as FetchRequest)) return true
    // Any client can claim a node's client ID, so on a broker listener it lifts only request time.
    return this.#isNode(request) && (listener === 'controller' || SHARED_APIS.has(api.name))
  }

  /** Whether the sender of its first request exempts a connection from connection_creation_rate. */
  coversConnection(sender: QuotaSender): boolean {
    return this.#isNode(sender) || this.#config.list(EXEMPT_CLIENT_IDS).includes(sender.clientId)
  }

  #isNode({ hasNodeClientId, listener, listenerName }: QuotaSender): boolean {
    return hasNodeClientId && (listener === 'controller' || listenerName === this.#interBrokerName)
  }
}

function isFromReplica({ replicaId, replicaState }: FetchRequest): boolean {
  return Math.max(replicaId, replicaState.replicaId) >= 0
}
