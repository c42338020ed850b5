// Finds the services that belong to a cluster, and the control API routes that they rule out.
import { KafketteError } from '../../src/base/errors.ts'
import { usedProtocols } from '../images/listeners.ts'
import type { KafkaCluster } from './kafka-clusters.ts'
import type { ProjectPlan } from './plan.ts'
import { clientEndpointOf } from './project-nodes.ts'
import type { Server } from './servers.ts'

/** The first group of Connect workers, or of registry instances, that uses the cluster. */
export function restServersOf(
  { servers, network }: ProjectPlan,
  { brokers }: KafkaCluster,
  kind: 'connect' | 'registry',
): readonly Server[] {
  const setting = kind === 'connect' ? 'group.id' : 'kafkastore.topic'
  const all = servers.filter(
    (server) =>
      server.kind === kind &&
      network.bootstrapBrokersOf(server).some((each) => brokers.includes(each)),
  )
  return all.filter(({ properties }) => properties[setting] === all[0]?.properties[setting])
}

export function hasAuthorizer({ properties }: Server): boolean {
  return Boolean(properties['authorizer.class.name']?.trim())
}

/** A server with TLS, a login or ACLs, all of which the control API and the dashboard bypass. */
export function findSecuredServer(plan: ProjectPlan, cluster: KafkaCluster): Server | undefined {
  const rest = (['connect', 'registry'] as const).flatMap((kind) =>
    restServersOf(plan, cluster, kind),
  )
  return [...cluster.nodes, ...rest].find(isSecured)
}

function isSecured(server: Server): boolean {
  const { kind, properties } = server
  if (kind === 'broker') {
    return (
      hasAuthorizer(server) ||
      [...usedProtocols(properties).values()].some((each) => each !== 'PLAINTEXT')
    )
  }

  const login = properties[kind === 'connect' ? 'rest.extension.classes' : 'authentication.method']
  return !/^\s*(none)?\s*$/i.test(login ?? '') || /https:/i.test(properties['listeners'] ?? '')
}

type Rejection = readonly [applies: boolean, calls: RegExp, code: string, reason: string]

/** Implements `ClusterProject.findRejection`. */
export function rejectionFinder(
  plan: ProjectPlan,
  cluster: KafkaCluster,
): (call: string) => Error | null {
  const workers = restServersOf(plan, cluster, 'connect')
  const hasRegistry = restServersOf(plan, cluster, 'registry').length > 0
  const protocols = cluster.brokers.map(
    (broker) => clientEndpointOf(plan, cluster, broker)?.protocol,
  )
  const protocol = protocols.find((each) => each !== undefined) ?? 'PLAINTEXT'
  const isBareBroker = plan.servers.length === 1 && plan.scripts.length + cluster.topics.size === 0

  const rejections: readonly Rejection[] = [
    [
      !isBareBroker,
      /^POST \/reset$/,
      'UNSUPPORTED',
      'a reset would delete what its services have set up. Restart kafkette compose instead',
    ],
    [
      true,
      /^POST \/forks$/,
      'UNSUPPORTED',
      'its data is on disk, and only data in memory can be forked',
    ],
    [
      true,
      /^POST \/brokers(\/:broker\/remove)?$/,
      'UNSUPPORTED',
      'the Compose file defines its brokers. You can stop and start them',
    ],
    [true, /^POST \/clock\/advance$/, 'UNSUPPORTED', 'its servers use the system clock'],
    [
      protocol !== 'PLAINTEXT',
      /^GET \/clients\//,
      'UNSUPPORTED',
      `its clients use ${protocol}, with credentials that only the project has`,
    ],
    [
      !cluster.brokers.some(hasAuthorizer),
      / \/acls/,
      'NO_AUTHORIZER',
      'its brokers do not set authorizer.class.name',
    ],
    [workers.length === 0, /\/connect/, 'NO_CONNECT', 'no Connect worker uses this cluster'],
    [
      workers.some(isSecured),
      /\/connector/,
      'UNSUPPORTED',
      "its Connect REST API has a login or TLS. Call that API with the project's credentials",
    ],
    [!hasRegistry, / \/registry/, 'NO_REGISTRY', 'no schema registry uses this cluster'],
  ]

  return (call) => {
    const found = rejections.find(([applies, calls]) => applies && calls.test(call))
    if (found === undefined) return null

    const [, , code, reason] = found
    return new KafketteError(code, `${call} is not available for this Compose project: ${reason}`)
  }
}
