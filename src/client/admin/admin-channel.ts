import { hasErrorCode, KafketteError } from '../../base/errors.ts'
import type { Config, UnknownName } from '../../base/config-def.ts'
import type { BrokerId } from '../../base/ids.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import {
  describeClusterApi,
  type DescribeClusterResponse,
} from '../../wire/messages/60-describe-cluster.ts'
import type { Api, Input } from '../../wire/schema.ts'
import type { VersionLimits } from '../network/api-versions.ts'
import type { Call } from '../network/broker-channel.ts'
import { parseClientConfig, type Properties } from '../client-config.ts'
import type { ClientPorts } from '../client-ports.ts'
import { firstError, KafkaError, type ErrorResult } from '../kafka-error.ts'
import { Cluster } from '../network/cluster.ts'
import { Coordinator, CoordinatorType } from '../network/coordinator.ts'
import { metadataCall } from '../network/metadata-call.ts'
import { MetadataUpdater } from '../network/metadata-updater.ts'
import { asPromise, withRetries } from '../retry.ts'
import type { ClusterNode } from '../network/metadata.ts'

export const EndpointType = { BROKER: 1, CONTROLLER: 2 } as const

const CONTROLLERS_CALL = {
  limits: { min: 1 },
  body: () => ({ endpointType: EndpointType.CONTROLLER }),
} as const
const NEEDS_BROKERS =
  'This Admin API is not yet supported when communicating directly with the controller quorum.'

/** A broker ID, any broker, the controller, or a group's or transactional ID's coordinator. */
export type AdminTarget =
  | BrokerId
  | 'any'
  | 'controller'
  | { readonly group: string }
  | { readonly transactionalId: string }

export interface AdminRequest<Req, Res> {
  readonly what: string
  readonly to: AdminTarget
  readonly api: Api<Req, Res>
  readonly body: (version: number) => Input<Req>
  readonly limits?: VersionLimits
  /** Extracts an error from the response. Retriable errors are retried. Default: no check. */
  readonly check?: (response: Res, coordinator: Coordinator | null) => Error | null
  /** The timeout for all attempts together. Default: `default.api.timeout.ms`. */
  readonly timeoutMs?: number
  /** Rejects with BROKER_GONE, instead of waiting for a broker that has left the metadata. */
  readonly needsLiveBroker?: boolean
}

export interface AdminResponse<Res> {
  readonly body: Res
  readonly version: number
  /** The ID of the broker that responded, if the target was a coordinator. */
  readonly coordinator: BrokerId | null
}

/** A group of related admin operations, such as `admin.acls`. */
export abstract class AdminOperations {
  readonly #channel: AdminChannel

  constructor(channel: AdminChannel) {
    this.#channel = channel
  }

  protected get channel(): AdminChannel {
    return this.#channel
  }
}

/** Routes admin requests to a broker and retries them. */
export class AdminChannel {
  readonly config: Config
  readonly unknownProperties: readonly UnknownName[]
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly #includeBroker: (broker: BrokerId) => boolean
  #usesControllers = false

  /** `includeBroker` filters the recipients of requests that go to every broker. */
  constructor(
    properties: Properties,
    ports: ClientPorts,
    includeBroker: (broker: BrokerId) => boolean = () => true,
  ) {
    this.#includeBroker = includeBroker
    const { config, unknownNames } = parseClientConfig('admin', properties)
    this.config = config
    this.unknownProperties = unknownNames
    this.cluster = new Cluster(config, ports)
    this.updater = new MetadataUpdater(this.cluster, { allowAutoTopicCreation: false })
  }

  get timeoutMs(): number {
    return this.config.int('default.api.timeout.ms')
  }

  /** Whether the nodes are controllers (KIP-919). */
  get usesControllers(): boolean {
    return this.#usesControllers
  }

  /** Finds the controllers, and from then on sends every request to one of them. */
  async useControllers(): Promise<void> {
    this.#usesControllers = true
    const { body } = await this.request({
      what: 'find the controllers',
      to: 'any',
      api: describeClusterApi,
      ...CONTROLLERS_CALL,
      check: (response) => firstError([response]),
    })
    this.#setControllers(body)
  }

  async request<Req, Res>(request: AdminRequest<Req, Res>): Promise<AdminResponse<Res>> {
    const { api, body, limits, what } = request
    if (this.#usesControllers && !api.listeners.includes('controller')) {
      throw new KafkaError(ErrorCode.UNSUPPORTED_ENDPOINT_TYPE, NEEDS_BROKERS)
    }

    // A standby controller may not have replayed the latest changes.
    const to = this.#usesControllers && request.to === 'any' ? 'controller' : request.to
    if (typeof to === 'number') await this.#ensureNodeKnown(to)
    const coordinator = typeof to === 'object' ? this.#coordinator(to) : null
    const call: Call<Req, Res> = { api, body, limits }
    return asPromise((done) =>
      withRetries<AdminResponse<Res>>({
        what,
        ...this.cluster.retryDefaults,
        timeoutMs: request.timeoutMs ?? this.timeoutMs,
        done,
        attempt: (finishAttempt) => {
          if (typeof to === 'number' && !this.cluster.metadata.nodes.has(to)) {
            const why = this.#usesControllers
              ? `node ${to} is not a registered controller`
              : `broker ${to} is not in the cluster's metadata`
            if (request.needsLiveBroker === true)
              return finishAttempt(new KafketteError('BROKER_GONE', why), null)
            this.cluster.emit('client.retrying', { what, why })
            this.#updateNodes()
          }
          const onResponse = (error: Error | null, response: Res | null, version: number): void => {
            // The broker may have left the cluster, or moved to another address.
            if (error !== null && typeof to === 'number') this.#updateNodes()
            if (error !== null || response === null) return finishAttempt(error, null)
            const responseError = request.check?.(response, coordinator) ?? null
            if (this.#isWrongController(responseError)) this.#updateNodes()
            const result = { body: response, version, coordinator: coordinator?.nodeId ?? null }
            finishAttempt(responseError, responseError === null ? result : null)
          }
          if (coordinator !== null) coordinator.request(call, onResponse)
          else if (typeof to !== 'object') this.cluster.request(to, 'main', call, onResponse)
        },
      }),
    )
  }

  /** The coordinator's ID in the result is -1 if the metadata no longer lists it. */
  async describeGroup<Req, Group extends ErrorResult>(
    groupId: string,
    request: Omit<AdminRequest<Req, { readonly groups: readonly Group[] }>, 'to'>,
  ): Promise<{ readonly group: Group; readonly coordinator: ClusterNode }> {
    const response = await this.request({
      to: { group: groupId },
      check: ({ groups: [first] }, coordinator) =>
        coordinator?.check(first?.errorCode ?? ErrorCode.NONE, first?.errorMessage) ?? null,
      ...request,
    })
    const [group] = response.body.groups
    if (group === undefined) throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND)
    const node = this.cluster.metadata.nodes.get(response.coordinator ?? -1)
    return { group, coordinator: node ?? { id: -1, host: '', port: -1, rack: null } }
  }

  /** Sends a request to every live broker, and starts again if one of them leaves the cluster. */
  async requestAll<Req, Res>(
    request: Omit<AdminRequest<Req, Res>, 'to'>,
  ): Promise<readonly { readonly broker: BrokerId; readonly body: Res }[]> {
    for (;;) {
      const brokers = await this.findBrokers()
      try {
        return await Promise.all(
          brokers.map(async (broker) => {
            const { body } = await this.request({ ...request, to: broker, needsLiveBroker: true })
            return { broker, body }
          }),
        )
      } catch (error) {
        if (!hasErrorCode(error, 'BROKER_GONE')) throw error
      }
    }
  }

  close(): void {
    this.updater.close()
    this.cluster.close()
  }

  /** With ZooKeeper, brokers do not forward requests. The quorum's own APIs have another code. */
  #isWrongController(error: Error | null): boolean {
    if (hasErrorCode(error, 'NOT_CONTROLLER')) return true
    return this.#usesControllers && hasErrorCode(error, 'NOT_LEADER_OR_FOLLOWER')
  }

  /** Updates the nodes in the background. The caller's retries repeat an update that fails. */
  #updateNodes(): void {
    if (!this.#usesControllers) return this.updater.requestUpdate()

    const call = { api: describeClusterApi, ...CONTROLLERS_CALL }
    this.cluster.request('any', 'main', call, (_error, response) => {
      if (response?.errorCode === ErrorCode.NONE) this.#setControllers(response)
    })
  }

  #setControllers({ brokers, controllerId }: DescribeClusterResponse): void {
    const { metadata } = this.cluster
    metadata.addNodes(
      brokers.map(({ brokerId: id, host, port, rack }) => ({ id, host, port, rack })),
    )
    metadata.controllerId = controllerId
  }

  #coordinator(target: AdminTarget & object): Coordinator {
    return 'group' in target
      ? new Coordinator(this.cluster, CoordinatorType.GROUP, target.group)
      : new Coordinator(this.cluster, CoordinatorType.TRANSACTION, target.transactionalId)
  }

  /** Lists the live brokers that pass `includeBroker`. Times out if no broker responds. */
  async findBrokers(): Promise<readonly BrokerId[]> {
    const { body } = await this.request({
      what: 'find the brokers',
      to: 'any',
      ...metadataCall([]),
    })
    const nodes = body.brokers.map(({ nodeId, host, port, rack }) => ({
      id: nodeId,
      host,
      port,
      rack,
    }))
    this.cluster.metadata.addNodes(nodes)
    return nodes.map(({ id }) => id).filter(this.#includeBroker)
  }

  async #ensureNodeKnown(id: BrokerId): Promise<void> {
    if (!this.#usesControllers && !this.cluster.metadata.nodes.has(id)) await this.findBrokers()
  }
}

/** Responses use a negative number for a value that is not set. */
export function nullIfNegative(value = -1): number | null {
  return value < 0 ? null : value
}
