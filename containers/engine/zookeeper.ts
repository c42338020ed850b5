// A KRaft controller replaces a ZooKeeper container, and the brokers that name it form one cluster.
import { ConfigError } from '../../src/base/errors.ts'
import {
  nextBrokerId,
  splitRoles,
  type ClusterMember,
  type SharedController,
} from '../images/clusters.ts'
import type { BrokerService } from '../images/index.ts'

export class ZooKeeper {
  readonly port: number
  readonly #shared: SharedController
  readonly #controller = Promise.withResolvers<BrokerService>()
  /** The ID of each broker that has joined, by the ID of its container. */
  readonly #brokerIds = new Map<string, string>()
  #chroot: string | null = null

  constructor(port: number, shared: SharedController) {
    this.port = port
    this.#shared = shared
  }

  /** Resolves when the first broker joins, because the controller needs its release and settings. */
  get controller(): Promise<BrokerService> {
    return this.#controller.promise
  }

  get hasBrokers(): boolean {
    return this.#brokerIds.size > 0
  }

  /** Returns the member as a KRaft broker. Throws `ConfigError`. */
  join(containerId: string, member: ClusterMember, chroot: string): BrokerService {
    this.#chroot ??= chroot
    if (chroot !== this.#chroot) {
      throw new ConfigError('Clusters with different chroot paths need a ZooKeeper container each')
    }

    const id =
      member.properties['node.id']?.trim() ??
      this.#brokerIds.get(containerId) ??
      nextBrokerId([...this.#brokerIds.values()], 'zookeeper')
    this.#brokerIds.set(containerId, id)

    const { broker, controller } = splitRoles(member, id, this.#shared)
    this.#controller.resolve(controller)
    return broker
  }
}
