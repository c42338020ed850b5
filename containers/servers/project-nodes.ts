// Turns the brokers and controllers of a project into nodes of the fixture.
import {
  initialLoggerLevels,
  LOG_LEVELS_SETTING,
  type LogLevel,
} from '../../src/base/log-options.ts'
import { LOCAL_SOURCES } from '../../src/real/config-providers.ts'
import {
  formatIfNew,
  INTERNAL_PRINCIPAL,
  OWN_CLIENT_ID,
  parseServerProperties,
  privateListenerSettings,
  resolveBrokerSettings,
  settingWarnings,
  storedClusterId,
  type NodePlan,
  type ServiceNode,
} from '../../fixture/internal.ts'
import type { Properties } from '../images/index.ts'
import { controllerNames, parseListeners, protocolMap, settingPrefix } from '../images/listeners.ts'
import { hasRole, type KafkaCluster } from './kafka-clusters.ts'
import type { ReachableEndpoint } from '../network/network-plan.ts'
import { bootstrapServersOf, type ProjectPlan } from './plan.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'
import { processOptionsOf } from './rest-process.ts'
import type { Server } from './servers.ts'

/** The fixture's own client has a listener, because it has no credentials for those of the file. */
const OWN_LISTENER = 'KAFKETTE_FIXTURE'

export interface ProjectNode extends NodePlan {
  readonly server: Server
  readonly service: ServiceNode
}

interface NodeContext {
  readonly plan: ProjectPlan
  readonly cluster: KafkaCluster
  readonly password: string
  readonly logLevel: LogLevel
  readonly log: (service: string, line: string) => void
}

/** Also formats a node that has no data yet. Throws `KafketteError`. */
export function prepareNode(server: Server, context: NodeContext): ProjectNode {
  const { plan, cluster, password, logLevel } = context
  const routes = plan.network.routesOf(server)
  const ownPort = plan.network.ownPortOf(server)
  const launch = processOptionsOf(plan.network, server)
  const env = { ...launch.env, ...server.environment }

  const given = resolveProperties(server, env, context)
  const config = parseServerProperties(given)
  const id = config.int('node.id')
  formatIfNew(config, cluster.id, cluster.users)

  const isBroker = hasRole(server, 'broker')
  const properties: Properties = {
    ...given,
    ...ownPrivileges(given),
    ...(isBroker && ownListener(given, ownPort, password)),
    [LOG_LEVELS_SETTING]: initialLoggerLevels(logLevel, given),
    'node.id': String(id),
  }
  const ports = parseListeners(properties['listeners']).map(({ port }) => Number(port))
  const { host = LOOPBACK, port = ports[0] ?? 0 } = clientEndpointOf(plan, cluster, server) ?? {}
  const routed = Object.entries(routes).flatMap(([address, route]) =>
    route.port === undefined ? [] : [[address, route.port] as const],
  )
  const brokerRoles = hasRole(server, 'controller') ? 'broker,controller' : 'broker'

  return {
    id,
    server,
    clientPort: port,
    ownPort,
    // The properties already have the quorum's addresses.
    controllerHost: LOOPBACK,
    controllerPort: 0,
    directories: config.list('log.dirs'),
    service: {
      roles: isBroker ? brokerRoles : 'controller',
      clusterId: storedClusterId(config, 'FILE'),
      properties,
      host,
      ports,
      routedPorts: Object.fromEntries(routed),
      process: launch,
    },
  }
}

/** The broker's address in the cluster's bootstrap servers, or else its first. */
export function clientEndpointOf(
  plan: ProjectPlan,
  cluster: KafkaCluster,
  broker: Server,
): ReachableEndpoint | undefined {
  const bootstrap = bootstrapServersOf(plan, cluster).split(',')
  const own = plan.network.endpoints.get(broker) ?? []
  return own.find(({ host, port }) => bootstrap.includes(`${host}:${port}`)) ?? own[0]
}

/** The plan has already checked the settings of a broker without config providers. */
function resolveProperties(
  { properties, service, broker }: Server,
  env: NodeJS.ProcessEnv,
  { log }: NodeContext,
): Properties {
  if (!('config.providers' in properties)) return resolveBrokerSettings(properties, () => undefined)

  const warn = (text: string): void => log(service.name, `warning: ${text}`)
  const resolved = resolveBrokerSettings(properties, warn, { ...LOCAL_SOURCES, env })
  for (const warning of settingWarnings(resolved, resolved, broker?.variables)) warn(warning)
  return resolved
}

/** Controllers need these too, because they authorize forwarded requests. */
function ownPrivileges(given: Properties): Properties {
  return {
    ...append(given, 'kafkette.quota.exempt.client.ids', OWN_CLIENT_ID),
    ...(given['authorizer.class.name'] && append(given, 'super.users', INTERNAL_PRINCIPAL, ';')),
  }
}

function ownListener(given: Properties, port: number, password: string): Properties {
  // The broker must still report that the file gives it no listener.
  if (!given['advertised.listeners']) return {}

  const url = `${OWN_LISTENER}://${LOOPBACK}:${port}`
  const prefix = settingPrefix(OWN_LISTENER)
  const implied = new Map(protocolMap(given))
  for (const name of controllerNames(given)) if (!implied.has(name)) implied.set(name, 'PLAINTEXT')
  const protocols =
    given['listener.security.protocol.map'] ??
    [...implied].map((entry) => entry.join(':')).join(',')

  return {
    ...append(given, 'listeners', url),
    ...append(given, 'advertised.listeners', url),
    ...append(given, 'kafkette.quota.exempt.listeners', OWN_LISTENER),
    'listener.security.protocol.map': `${protocols},${OWN_LISTENER}:SASL_PLAINTEXT`,
    ...privateListenerSettings(OWN_LISTENER, password),
    // The classes that the file sets for all listeners are not meant for this one.
    ...('principal.builder.class' in given && { [`${prefix}principal.builder.class`]: '' }),
    ...('sasl.server.callback.handler.class' in given && {
      [`${prefix}plain.sasl.server.callback.handler.class`]: '',
    }),
  }
}

function append(given: Properties, name: string, item: string, separator = ','): Properties {
  return { [name]: given[name] ? `${given[name]}${separator}${item}` : item }
}
