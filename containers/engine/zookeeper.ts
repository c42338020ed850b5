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
  /** The brokers that have joined, by the ID of their container. */
  readonly #brokers = new Map<string, { readonly id: string; readonly member: ClusterMember }>()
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
    return this.#brokers.size > 0
  }

  get members(): ClusterMember[] {
    return [...this.#brokers.values()].map(({ member }) => member)
  }

  /** Returns the member as a KRaft broker. Throws `ConfigError`. */
  join(containerId: string, member: ClusterMember, chroot: string): BrokerService {
    this.#chroot ??= chroot
    if (chroot !== this.#chroot) {
      throw new ConfigError('Clusters with different chroot paths need a ZooKeeper container each')
    }

    const taken = [...this.#brokers.values()].map(({ id }) => id)
    const id =
      member.properties['node.id']?.trim() ??
      this.#brokers.get(containerId)?.id ??
      nextBrokerId(taken, 'zookeeper')
    this.#brokers.set(containerId, { id, member })

    const { broker, controller } = splitRoles(member, id, this.#shared)
    this.#controller.resolve(controller)
    return broker
  }
}
