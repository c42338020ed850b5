import type { BrokerId } from '../../base/ids.ts'
import { describeClusterApi } from '../../wire/messages/60-describe-cluster.ts'
import { unregisterBrokerApi } from '../../wire/messages/64-unregister-broker.ts'
import { unregisterControllerApi } from '../../wire/messages/94-unregister-controller.ts'
import { AdminOperations, EndpointType } from './admin-channel.ts'
import { firstError, isUnsupportedVersion } from '../kafka-error.ts'
import { metadataCall } from '../network/metadata-call.ts'
import type { ClusterNode } from '../network/metadata.ts'

const FIRST_VERSION_WITH_ENDPOINT_TYPE = 1
const FIRST_VERSION_WITH_FENCED_BROKERS = 2

export interface EndpointDescription extends ClusterNode {
  readonly isFenced: boolean
}

export interface EndpointsDescription {
  readonly clusterId: string
  readonly controllerId: BrokerId
  /** Sorted by node ID. */
  readonly endpoints: readonly EndpointDescription[]
}

/** Describes and unregisters nodes, and supports connecting directly to controllers (KIP-919). */
export class AdminCluster extends AdminOperations {
  /** DescribeCluster requires Kafka 2.8, so this falls back to Metadata, as Java does. */
  async brokers(options: { readonly includeFenced?: boolean } = {}): Promise<EndpointsDescription> {
    const { includeFenced = false } = options
    try {
      return await this.#describe(EndpointType.BROKER, includeFenced)
    } catch (error) {
      if (includeFenced || !isUnsupportedVersion(error)) throw error
      return this.#describeByMetadata()
    }
  }

  /** Lists the brokers, or the controllers after `useControllers`, as Java's `describeCluster`. */
  nodes(options: { readonly includeFenced?: boolean } = {}): Promise<EndpointsDescription> {
    return this.channel.usesControllers ? this.controllers() : this.brokers(options)
  }

  /** Lists the controllers. Only a controller listener serves this request (KIP-919). */
  controllers(): Promise<EndpointsDescription> {
    return this.#describe(EndpointType.CONTROLLER, false)
  }

  /**
   * Call this when `bootstrap.servers` lists controllers. Afterwards, a request to a node ID goes to
   * the controller with that ID, and any other request to the active controller. An API that only
   * brokers serve rejects with UNSUPPORTED_ENDPOINT_TYPE.
   */
  useControllers(): Promise<void> {
    return this.channel.useControllers()
  }

  /** Removes the registration of a decommissioned broker. */
  async unregister(broker: BrokerId): Promise<void> {
    await this.channel.request({
      what: `unregister broker ${broker}`,
      to: 'controller',
      api: unregisterBrokerApi,
      body: () => ({ brokerId: broker }),
      check: (response) => firstError([response]),
    })
  }

  /** Removes the registration of a controller that has left the quorum. Needs Kafka 4.4. */
  async unregisterController(controller: BrokerId): Promise<void> {
    await this.channel.request({
      what: `unregister controller ${controller}`,
      to: 'controller',
      api: unregisterControllerApi,
      body: () => ({ controllerId: controller }),
      check: (response) => firstError([response]),
    })
  }

  async #describeByMetadata(): Promise<EndpointsDescription> {
    const { body } = await this.channel.request({
      what: 'describe the cluster',
      to: 'any',
      ...metadataCall([]),
    })
    return {
      clusterId: body.clusterId ?? '',
      controllerId: body.controllerId,
      endpoints: body.brokers
        .map(({ nodeId, host, port, rack }) => ({ id: nodeId, host, port, rack, isFenced: false }))
        .sort((a, b) => a.id - b.id),
    }
  }

  async #describe(endpointType: number, includeFenced: boolean): Promise<EndpointsDescription> {
    const isPlain = endpointType === EndpointType.BROKER && !includeFenced
    const min = includeFenced ? FIRST_VERSION_WITH_FENCED_BROKERS : FIRST_VERSION_WITH_ENDPOINT_TYPE
    const { body } = await this.channel.request({
      what: 'describe the cluster',
      to: 'any',
      api: describeClusterApi,
      ...(isPlain ? {} : { limits: { min } }),
      body: () => ({
        ...(isPlain ? {} : { endpointType }),
        ...(includeFenced ? { includeFencedBrokers: true } : {}),
      }),
      check: (response) => firstError([response]),
    })
    return {
      clusterId: body.clusterId,
      controllerId: body.controllerId,
      endpoints: body.brokers
        .map(({ brokerId, host, port, rack, isFenced }) => ({
          id: brokerId,
          host,
          port,
          rack,
          isFenced,
        }))
        .sort((a, b) => a.id - b.id),
    }
  }
}
