import { join } from 'node:path'
import { resolveTarget } from '../../../failures/faults/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { rackOf } from '../../simulator/plan/cluster-nodes.ts'
import { CONSUMER_GROUP_SETTINGS } from '../../simulator/plan/consumer-group-settings.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import {
  HOST,
  serverProperties,
  type Properties,
} from '../../../fixture/launch/process/properties.ts'
import type { ClusterSnapshot } from './cluster-watch.ts'
import type { NodeLayout } from './process-node.ts'

/** Overrides of Apache Kafka's defaults that suit a short run. A plan can override them in turn. */
const SERVER_DEFAULTS: Properties = {
  'auto.create.topics.enable': 'false',
  'broker.heartbeat.interval.ms': '200',
  'broker.session.timeout.ms': '1500',
  'controller.quorum.election.timeout.ms': '300',
  'controller.quorum.election.backoff.max.ms': '200',
  'controller.quorum.fetch.timeout.ms': '800',
  'controller.quorum.request.timeout.ms': '800',
  'controller.socket.timeout.ms': '1500',
  'group.min.session.timeout.ms': '100',
  ...CONSUMER_GROUP_SETTINGS,
  'replica.lag.time.max.ms': '3000',
  'replica.fetch.backoff.ms': '100',
  'replica.socket.timeout.ms': '1500',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
}

/**
 * Assigns ports and directories to one node per broker: `n1`, `n2` and so on. The first nodes are
 * also the controllers, because real clusters always use combined mode.
 */
export async function layOut(plan: Plan, directory: string): Promise<readonly NodeLayout[]> {
  const { brokers, controllers, properties } = plan.cluster
  const [, ...otherDirs] = (properties['log.dirs'] ?? '').split(',')
  const nodes: NodeLayout[] = []
  for (let id = 1; id <= brokers; id += 1) {
    const isVoter = id <= controllers
    const first = join(directory, `node-${id}`)
    nodes.push({
      id,
      name: `n${id}`,
      isVoter,

      directories: [first, ...otherDirs.map((_, index) => `${first}-disk-${index + 2}`)],
      addresses: {
        host: HOST,
        client: await portPair(),
        controller: isVoter ? await portPair() : null,
      },
    })
  }
  return nodes
}

/** Builds a node's `server.properties`. Clients and other nodes connect through its proxies. */
export function propertiesOf(plan: Plan, node: NodeLayout, all: readonly NodeLayout[]): Properties {
  const { host, client, controller } = node.addresses
  const voters = all.flatMap(({ id, addresses }) =>
    addresses.controller === null ? [] : [{ id, port: addresses.controller.proxyPort }],
  )
  const properties = {
    ...SERVER_DEFAULTS,
    ...rackOf(node.id, plan.cluster),
    ...plan.cluster.properties,
    'advertised.listeners': `PLAINTEXT://${host}:${client.proxyPort}`,
  }
  const ports = { port: client.port, controllerPort: controller?.port ?? null }
  return serverProperties(
    { id: node.id, ...ports, logDirs: node.directories },
    { brokers: all.length, voters, properties },
  )
}

/**
 * Maps a client ID to its host. Nodes identify themselves as `raft-client-1`, `broker-1-...` or, on
 * Apache Kafka's controller channel, just `1`.
 */
export function hostOf(clientId: string): string {
  const [, id] = /^(?:raft-client-|broker-)?(\d+)(?:-.*)?$/.exec(clientId) ?? []
  return id === undefined ? clientId : `n${id}`
}

/** Maps a plan's node name to its process: `b2`, `c2` and `n2` are all `n2`. */
export function nodeNameOf(literal: string): string | null {
  const [, id] = /^[bcn](\d+)$/.exec(literal) ?? []
  return id === undefined ? null : `n${id}`
}

/** Resolves a fault's target for a cluster of processes, in which every node is a broker. */
export function resolveOnProcesses(
  target: string,
  layouts: readonly NodeLayout[],
  { controller, partitions }: ClusterSnapshot,
  clients: readonly string[],
): readonly string[] {
  const nodes = layouts.map(({ id, name, isVoter }) => ({
    nodeId: id,
    name,
    isBroker: true,
    isController: isVoter,
  }))
  const partitionsOf = (name: string) =>
    [...partitions.values()].filter(({ topic }) => topic === name)
  return resolveTarget(nodeNameOf(target) ?? target, { nodes, controller, partitionsOf }, clients)
}

async function portPair(): Promise<{ readonly port: number; readonly proxyPort: number }> {
  return { port: await findFreePort(HOST), proxyPort: await findFreePort(HOST) }
}
