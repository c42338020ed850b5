// The servers of a project that is starting. A server starts when a script first connects to it.
import { present } from '../../src/base/assert.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import type { ProgramAddress, Destination, SuperUser } from '../model/program.ts'
import type { KafkaCluster } from '../servers/kafka-clusters.ts'
import type { Server } from '../servers/servers.ts'
import { listenerDestination } from './listener-destination.ts'
import type { InitialUsers, ProgramLookup, ServerAccess } from './program-calls.ts'
import type { InitSchedule } from './schedule.ts'
import { findTarget, isWrongLocalhost } from './targets.ts'

export class ScriptServers implements ServerAccess {
  readonly mayStartLater = false
  readonly #service: ContainerSpec
  readonly #schedule: InitSchedule
  readonly #start: (server: Server) => Promise<void>
  readonly #superUsers = new Map<Server, SuperUser>()

  constructor(
    service: ContainerSpec,
    schedule: InitSchedule,
    start: (server: Server) => Promise<void>,
  ) {
    this.#service = service
    this.#schedule = schedule
    this.#start = start
  }

  resolve(address: ProgramAddress, { warn, repeatAfter }: ProgramLookup): Destination {
    const { plan, options, started } = this.#schedule
    const target = findTarget(plan, this.#service, address)
    if (!('server' in target)) return target

    const { server } = target
    const need = (): void => repeatAfter(() => this.#prepare(server))
    if (target.kind === 'listener') {
      if (started.has(server)) return listenerDestination(plan, target, warn)

      need()
      return { kind: 'closed' }
    }

    // A script that only waits for ZooKeeper must not start the brokers.
    const superUser = this.#superUsers.get(server)
    return {
      kind: target.kind,
      setSuperUsers: (names) => options.setSuperUsers(this.#clusterOf(server), names),
      get superUser(): SuperUser {
        if (superUser === undefined) need()
        return present(superUser, 'a running cluster')
      },
    }
  }

  isWrongLocalhost(address: ProgramAddress): boolean {
    return isWrongLocalhost(this.#schedule.plan, this.#service, address)
  }

  initialUsers(zookeeper: ProgramAddress | null): InitialUsers | null {
    const node = zookeeper === null ? this.#ownNode() : this.#memberOf(zookeeper)
    if (node === undefined) return null

    return { users: this.#clusterOf(node).users, hasStarted: this.#schedule.started.has(node) }
  }

  awaitMetadata(): Promise<unknown> {
    return this.#schedule.options.awaitMetadata()
  }

  /** Another service may format a volume that it shares with the broker. */
  #ownNode(): Server | undefined {
    const own = this.#service
    const { clusters } = this.#schedule.plan
    const nodes = clusters.flatMap((cluster) => cluster.nodes)

    return (
      nodes.find(({ service }) => service === own) ??
      nodes.find(({ service }) => service.dependencies.has(own.name) || clusters.length === 1)
    )
  }

  #memberOf(zookeeper: ProgramAddress): Server | undefined {
    const target = findTarget(this.#schedule.plan, this.#service, zookeeper)
    return target.kind === 'zookeeper' ? target.server : undefined
  }

  async #prepare(server: Server): Promise<void> {
    const { options, started } = this.#schedule
    if (!started.has(server)) await this.#start(server)
    else this.#superUsers.set(server, await options.superUser(this.#clusterOf(server)))
  }

  #clusterOf(node: Server): KafkaCluster {
    return present(this.#schedule.clusterOf(node), 'a cluster')
  }
}
