import { join } from 'node:path'
import { findFreePort } from '../../src/real/free-port.ts'
import { rackOf } from '../../checker/plan/cluster-nodes.ts'
import { CONSUMER_GROUP_SETTINGS } from '../../checker/plan/consumer-group-settings.ts'
import type { Plan } from '../../checker/plan/plan.ts'
import { HOST, serverProperties, type Properties } from '../process/properties.ts'
import type { NodeAddresses } from './stage-node.ts'

/**
 * What differs from Apache Kafka's defaults because a run is short; names and values that Apache Kafka takes too.
 * The plan's own properties go over it.
 */
const STAGE_DEFAULTS: Properties = {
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

/** Where one node of a stage is, and what it is called. */
export interface NodeLayout {
  readonly id: number
  readonly name: string
  readonly isVoter: boolean
  /** The first of its log directories, which has the metadata. */
  readonly directory: string
  readonly directories: readonly string[]
  readonly addresses: NodeAddresses
}

/**
 * Over processes every layout is combined: as many nodes as brokers, `n1`.., of which the first ones are the voters.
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
      directory: first,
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
    ...STAGE_DEFAULTS,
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
 * The host behind a client id. Between nodes both programs say who they are: `raft-client-1`, `broker-1-...`, and
 * Apache Kafka's channel to the controller the bare id.
 */
export function hostOf(clientId: string): string {
  const [, id] = /^(?:raft-client-|broker-)?(\d+)(?:-.*)?$/.exec(clientId) ?? []
  return id === undefined ? clientId : `n${id}`
}

/** The name over processes of a node that a plan names: `b2`, `c2` and `n2` are one process. */
export function nodeNameOf(literal: string): string | null {
  const [, id] = /^[bcn](\d+)$/.exec(literal) ?? []
  return id === undefined ? null : `n${id}`
}

async function portPair(): Promise<{ readonly port: number; readonly proxyPort: number }> {
  return { port: await findFreePort(HOST), proxyPort: await findFreePort(HOST) }
}
