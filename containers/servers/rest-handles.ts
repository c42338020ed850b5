// Makes the processes of a project the Connect workers and the schema registry of a `Cluster`.
import { present } from '../../src/base/assert.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import type { ConnectWorkers, SchemaRegistry } from '../../fixture/index.ts'
import {
  describeRebalances,
  INTERNAL_USER,
  lazy,
  type ClusterOptions,
  type ClusterProject,
  type ServerParts,
} from '../../fixture/internal.ts'
import { restServersOf } from './cluster-services.ts'
import type { KafkaCluster } from './kafka-clusters.ts'
import type { ProjectPlan } from './plan.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'
import type { RestProcess } from './rest-process.ts'
import type { Server } from './servers.ts'

export interface HandleContext {
  readonly plan: ProjectPlan
  readonly cluster: KafkaCluster
  /** The password of the fixture's own clients. */
  readonly password: string
  /** With `none`, the cluster also gets no handles for its Connect workers and registries. */
  readonly recording: ClusterOptions['recording']
  /** Returns the server's process once it is ready, and starts a new one if the last has ended. */
  readonly launch: (server: Server, signal: AbortSignal) => Promise<RestProcess>
}

export async function restHandles(
  context: HandleContext,
  parts: ServerParts,
): ReturnType<ClusterProject['createServers']> {
  if (context.recording === 'none') return { connect: null, registry: null }

  return { connect: await connectOf(context, parts), registry: await registryOf(context, parts) }
}

async function connectOf(
  { plan, cluster, launch }: HandleContext,
  { hold, brokers }: ServerParts,
): Promise<ConnectWorkers | null> {
  const servers = restServersOf(plan, cluster, 'connect')
  const properties = servers[0]?.properties
  if (properties === undefined) return null

  const { ConnectWorkers: Workers } = await lazy.connectWorkers()
  return new Workers({ workers: servers.length, properties }, {}, 1, {
    clock: new NodeClock(),
    unref: false,
    hold,
    describeRebalance: (group) => describeRebalances(brokers, group),
    launch: async ({ number, onAnyEvent }, signal) => {
      const server = present(servers[number - 1], 'a worker')
      const running = await launch(server, signal)
      await running.watch({ onEvent: (event) => onAnyEvent?.(event, number) })

      return Object.assign(running, {
        url: urlOf(plan, server),
        host: LOOPBACK,
        metrics: rejectMetrics,
      })
    },
  })
}

async function registryOf(
  { plan, cluster, password, launch }: HandleContext,
  { hold, history }: ServerParts,
): Promise<SchemaRegistry | null> {
  const servers = restServersOf(plan, cluster, 'registry')
  const properties = servers[0]?.properties
  if (properties === undefined) return null

  const { createRegistryHandle } = await lazy.registryHandle()
  return createRegistryHandle({
    instances: servers.map((server) => ({
      url: urlOf(plan, server),
      launch: async (intercept, signal) => {
        const running = await launch(server, signal)
        await running.watch({ intercept })
        return running
      },
    })),
    own: {
      urls: servers.map((server) => `http://${LOOPBACK}:${plan.network.ownPortOf(server)}`),
      login: `${INTERNAL_USER}:${password}`,
    },
    history,
    access: {},
    subjects: {},
    topic: properties['kafkastore.topic'] ?? '_schemas',
    groupId: properties['schema.registry.group.id'] ?? 'schema-registry',
    host: LOOPBACK,
    hold,
  })
}

function rejectMetrics(): never {
  throw new KafketteError('UNSUPPORTED', 'A Connect worker of a Compose project reports no metrics')
}

function urlOf({ network }: ProjectPlan, server: Server): string {
  const { protocol, host, port } = present(network.endpoints.get(server)?.[0], 'an endpoint')
  return `${protocol}://${host}:${port}`
}
