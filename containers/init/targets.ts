// Resolves an address as a service's container would.
import { ZOOKEEPER_PORT } from '../images/zookeeper-mode.ts'
import { namedBrokerImage } from '../images/identify.ts'
import { DOCKER_HOSTS, isLocalHost } from '../network/local-hosts.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import type { ProjectPlan } from '../servers/plan.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'
import { findRoute } from '../network/routes.ts'
import type { Server } from '../servers/servers.ts'
import type { ProgramAddress, Destination } from '../model/program.ts'

const REDPANDA_ADMIN_PORT = 9644
/** The REST proxies of Redpanda and Confluent, and Confluent's metadata service. */
const UNSERVED_PORTS = new Set([8082, 18_082, 8090])

export type InitTarget =
  | { readonly kind: 'listener'; readonly server: Server; readonly address: ProgramAddress }
  | { readonly kind: 'zookeeper' | 'redpanda-admin' | 'redpanda-proxy'; readonly server: Server }
  | Extract<Destination, { kind: 'skipped' | 'closed' | 'external' }>

export function findTarget(
  plan: ProjectPlan,
  service: ContainerSpec,
  given: ProgramAddress,
): InitTarget {
  const { network, project, servers } = plan
  const host = given.host.toLowerCase()
  const { port } = given
  const hosts = isLocalHost(host) ? [...service.names, host] : [host]

  // A broker may advertise `localhost`, even with its real port, although the file names its container.
  const routes = network.routesOf({ service })
  for (const each of hosts) {
    const address =
      findRoute(routes, { host: each, port }) ??
      (isLocalHost(each) ? { host: LOOPBACK, port } : null)
    const server = address && network.serverAt(address)
    if (server) return { kind: 'listener', server, address }
  }

  const named = project.services.filter(({ names }) => hosts.some((each) => names.includes(each)))
  const names = [...hosts, ...named.flatMap((each) => each.names)]
  const addresses = new Set(
    names.map((name) => (port === ZOOKEEPER_PORT ? name : `${name}:${port}`)),
  )
  const member = servers.find(
    (each) =>
      !isRedpanda(each) && each.zookeeper.some((entry) => addresses.has(entry.replace(/\/.*/, ''))),
  )
  if (member !== undefined) return { kind: 'zookeeper', server: member }

  const server = servers.find((each) => named.includes(each.service))
  if (server !== undefined && isRedpanda(server) && port === REDPANDA_ADMIN_PORT) {
    return { kind: 'redpanda-admin', server }
  }
  if (server?.kind === 'broker' && UNSERVED_PORTS.has(port)) {
    if (isRedpanda(server)) return { kind: 'redpanda-proxy', server }
    return { kind: 'skipped', service: `the REST API of ${server.service.name}` }
  }
  if (server !== undefined) return { kind: 'closed' }

  const isHost = DOCKER_HOSTS.includes(host) || (isLocalHost(host) && service.usesHostNetwork)
  const other = isHost
    ? project.services.find(({ ports }) => ports.some(({ published }) => published === port))
    : named.find((each) => each !== service)
  if (other !== undefined) return { kind: 'skipped', service: other.name }
  return { kind: named.length > 0 && !isHost ? 'closed' : 'external' }
}

/** Whether the address reaches a server only because all services share this machine's network. */
export function isWrongLocalhost(
  plan: ProjectPlan,
  service: ContainerSpec,
  address: ProgramAddress,
): boolean {
  if (!isLocalHost(address.host) || service.usesHostNetwork) return false

  const target = findTarget(plan, service, address)
  return (
    target.kind === 'listener' &&
    !target.server.service.names.some((name) => service.names.includes(name))
  )
}

function isRedpanda({ service }: Server): boolean {
  return namedBrokerImage(service.image) === 'redpanda'
}
