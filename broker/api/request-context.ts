import type { Config } from '../../src/base/config-def.ts'
import type { Principal } from '../../src/base/principal.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { Address } from '../../src/ports/network.ts'
import type { ProduceRequest } from '../../src/wire/messages/00-produce.ts'
import type { Api, Input } from '../../src/wire/schema.ts'
import type { Authorizer } from '../authorizer/authorizer.ts'
import type { BrokerConfigSources } from '../config/config.ts'
import type { Controller } from '../controller/controller.ts'
import type { Raft } from '../controller/quorum/raft.ts'
import type { GroupCoordinator } from '../group/group-coordinator.ts'
import type { TopologyTopic } from '../group/streams/topology.ts'
import type { AppendResult } from '../log/append-result.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { NodeQuotas } from '../quota/node-quotas.ts'
import type { RequestQuota } from '../quota/request-quota.ts'
import type { Release } from '../release/release.ts'
import type { ZeroCopy } from '../replica/fetch/fetch-result.ts'
import type { FetchSessions } from '../replica/fetch/fetch-sessions.ts'
import type { AppendInput } from '../replica/produce/append-input.ts'
import type { ReplicaManager } from '../replica/replica-manager.ts'
import type { SaslSession } from '../security/sasl-session.ts'
import type { ShareCoordinator } from '../share-coordinator/share-coordinator.ts'
import type { ShareLeader } from '../share/share-leader.ts'
import type { TransactionCoordinator } from '../transaction/transaction-coordinator.ts'
import type { BrokerLoggers } from '../telemetry/broker-loggers.ts'
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts'
import type { RequestStats } from '../telemetry/request-stats.ts'
import type { Policy } from '../config/policy/policy.ts'

/** `broker` listeners serve clients and followers; `controller` listeners serve the quorum. */
export type ListenerKind = 'broker' | 'controller'

/** The components of a node that request handlers use. */
export interface NodeServices {
  readonly nodeId: number
  readonly clusterId: string
  readonly release: Release
  readonly policy: Policy | null
  /** The live configuration, including dynamic changes. */
  readonly config: Config
  readonly brokerConfigs: BrokerSettings
  readonly brokerLoggers: BrokerLoggers
  /** Null unless authorizer.class.name is set. */
  readonly authorizer: Authorizer | null
  readonly clock: Clock
  readonly events: EventSink
  /** The committed metadata. */
  readonly image: () => MetadataImage
  readonly replicas: ReplicaManager
  readonly fetchSessions: FetchSessions
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly shareCoordinator: ShareCoordinator
  readonly shareLeader: ShareLeader
  readonly raft: Raft
  readonly controller: Controller
  readonly controllerChannel: ControllerSender
  readonly producerIds: ProducerIdSource
  readonly topicCreation: TopicCreation
  readonly telemetry: ClientTelemetry
  readonly requestStats: RequestStats
  readonly quotas: NodeQuotas
  /** Every API of this listener with the versions served. */
  readonly apiVersions: (listener: ListenerKind) => readonly ServedApi[]
  /** Handles a request that another node forwarded (Envelope). */
  readonly handleForwarded: (
    frame: Buffer,
    origin: Pick<RequestContext, 'listenerName' | 'client' | 'principal'>,
    done: (frame: Buffer | null) => void,
  ) => void
}

export interface ServedApi {
  readonly apiKey: number
  readonly minVersion: number
  readonly maxVersion: number
}

/** The sources of a broker's configuration, and validation of dynamic changes. */
export interface BrokerSettings extends BrokerConfigSources {
  /** Validates a full set of per-broker or cluster-wide dynamic configs. Null means valid. */
  validate(values: ReadonlyMap<string, string>, isPerBroker: boolean): string | null
}

/** Sends a request to the active controller, waiting up to the timeout for one to be elected. */
export interface ControllerSender {
  send<Req, Res>(
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    timeoutMs: number,
    done: (error: Error | null, response: Res | null) => void,
  ): void
}

/** Allocates producer IDs from the blocks that the controller assigns (KIP-730). */
export interface ProducerIdSource {
  next(done: (errorCode: number, producerId: number) => void): void
}

/** Creates missing topics in the background while the client retries. */
export interface TopicCreation {
  /** Creates a topic with the broker's defaults, or an internal topic with its own settings. */
  requestTopic(name: string): void
  /**
   * Creates the internal topics of a streams group with the client's principal. Returns the error
   * messages of the topics whose creation failed in the last `backoffMs`, which are not retried.
   */
  requestStreamsTopics(
    context: RequestContext,
    topics: readonly TopologyTopic[],
    backoffMs: number,
  ): ReadonlyMap<string, string>
}

export interface RequestContext {
  readonly apiName: string
  readonly apiVersion: number
  readonly clientId: string | null
  readonly client: Address
  /** For a forwarded request, `client` and `principal` are those of the original client. */
  readonly principal: Principal
  /** Absent unless the listener uses SASL. */
  readonly sasl?: SaslSession
  readonly listenerName: string
  readonly listener: ListenerKind
  readonly services: NodeServices
  /** Absent unless a client quota applies to this request. */
  readonly quota?: RequestQuota
  /** Absent if the response must contain its records. */
  readonly zeroCopy?: ZeroCopy
  /** Call if the request takes effect in a later turn, so that later requests wait for it. */
  readonly onDeferred?: () => void
  /** Set by an interceptor that needs to know when the batches of a Produce request are appended. */
  readonly onAppend?: AppendInput['onAppend']
  /** Set by the upgrade audit, to see the results of a Produce request even with acks=0. */
  readonly onAppended?: (results: readonly AppendResult[]) => void
  /** Set by an interceptor that counts the traffic of clients. */
  counter?: RecordCounter
  /** Set by an interceptor that shortens the wait of a fetch that has no records. */
  maxEmptyWaitMs?: number
  /** Registers a callback for when the connection closes, replacing any earlier callback. */
  readonly whenDisconnected: (end: () => void) => void
  /** Absent for forwarded requests, which have no connection. */
  readonly isDisconnected?: () => boolean
  readonly isForwarded?: boolean
}

/** Sees the records that clients write and read. It must not keep their bytes. */
export interface RecordCounter {
  onAppended(clientId: string, request: ProduceRequest, results: readonly AppendResult[]): void
  /** Called for each partition that a consumer has read without an error. */
  onFetched?(
    clientId: string,
    result: { readonly topic: string; readonly partition: number; readonly records: Buffer },
    fetchOffset: number,
  ): void
}

/** Call once. Null sends no response (acks=0), and `close` closes the connection instead. */
export type Respond<Res> = (response: Input<Res> | null | 'close') => void

/** A request on its way to its handler. */
export interface GuardedCall<Req, Res> {
  readonly api: Api<Req, Res>
  readonly context: RequestContext
  readonly request: Req
  readonly respond: Respond<Res>
  /** Passes the allowed part of the request on. */
  readonly next: (request: Req, respond: Respond<Res>) => void
}

/** How an API is authorized. `authorization/rules.ts` has the building blocks. */
export interface Authorization<Req, Res> {
  /** The ACLs that a request needs, for the reference page. */
  readonly needs: string
  /** Calls either `respond` or `next`. Null if there is nothing to check before the handler. */
  readonly guard: ((call: GuardedCall<Req, Res>) => void) | null
}

/** What a router dispatches to. */
export interface RequestHandler<Req, Res> {
  readonly api: Api<Req, Res>
  readonly minVersion: number
  readonly maxVersion: number
  readonly listeners: readonly ListenerKind[]
  /** If true, the API is served but omitted from ApiVersions. */
  readonly isHidden?: boolean
  /** Whether the request takes effect in order even if the next one starts before its response. */
  allowsPipelining?(request: Req): boolean
  handle(context: RequestContext, request: Req, respond: Respond<Res>): void
}

/** What a node needs to advertise an API without loading its handler. */
export interface ApiRoute extends ServedApi {
  readonly listeners: readonly ListenerKind[]
  readonly isHidden?: boolean
  /** A router calls it once, on the first request. */
  readonly load: () => RequestHandler<unknown, unknown>
}

/** The handler of an API. `withAuthorization` turns it into a `RequestHandler` for the router. */
export interface ApiHandler<Req, Res> extends RequestHandler<Req, Res> {
  readonly authorization: Authorization<Req, Res>
}

/** The handler type for an API descriptor, as in `HandlerOf<typeof fetchApi>`. */
export type HandlerOf<A> = A extends Api<infer Req, infer Res> ? ApiHandler<Req, Res> : never

/** A topic as a request identifies it, by name or by ID. */
export interface TopicRef {
  readonly name: string
  readonly id: Uuid
}
