import type { Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Address } from '../../src/ports/network.ts'
import type { Endpoint, StaticVoter } from '../controller/quorum/voter-set.ts'

/** One entry of `listeners`: `NAME://host:port`. */
export interface NamedListener {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly protocol: SecurityProtocol
}

/** Kafka's security protocols and their ids. */
export const SECURITY_PROTOCOLS = { PLAINTEXT: 0, SSL: 1, SASL_PLAINTEXT: 2, SASL_SSL: 3 } as const
export type SecurityProtocol = keyof typeof SECURITY_PROTOCOLS

/** A node's validated listener configuration. */
export interface ListenerPlan {
  readonly roles: NodeRoles
  /** Listeners for clients and other brokers. */
  readonly brokers: readonly NamedListener[]
  /** Listeners of the controller quorum. */
  readonly controllers: readonly NamedListener[]
  /** The advertised addresses, by listener name. */
  readonly advertised: ReadonlyMap<string, Address>
  /** Null on a controller-only node. */
  readonly interBrokerName: string | null
  /** The addresses at which other nodes reach `controllers`. The host is empty if none is given. */
  readonly controllerEndpoints: readonly Endpoint[]
  /** The entries of controller.quorum.voters. Empty for a dynamic quorum. */
  readonly voters: readonly StaticVoter[]
}

const LISTENER = /^([\w-]+):\/\/(\[[^\]]+\]|[^:]*):(\d+)$/
const VOTER = /^(\d+)@(\[[^\]]+\]|[^:]+):(\d+)$/
const MAX_PORT = 65_535
const PLAINTEXT = 'PLAINTEXT'
const WILDCARD_HOSTS: ReadonlySet<string> = new Set(['0.0.0.0', '::'])

export interface NodeRoles {
  readonly isBroker: boolean
  readonly isController: boolean
}

/** Parses a node's roles and listeners. Throws `ConfigError` with Kafka's messages. */
export function listenerPlan(config: Config): ListenerPlan {
  const roles = nodeRoles(config)
  const voters = parseVoters(config)
  const all = parseListeners(config, 'listeners')
  validateNoDuplicates(config, all)
  const controllerNames = config.list('controller.listener.names')
  const endpoints = {
    brokers: all.filter(({ name }) => !controllerNames.includes(name)),
    controllers: all.filter(({ name }) => controllerNames.includes(name)),
  }
  validateVoters(config, roles, voters)
  validateRoleListeners(config, roles, endpoints)
  const protocols = securityProtocols(config)
  const listeners = all.map((each) => ({ ...each, protocol: protocolOf(config, each, protocols) }))
  const advertised = advertisedListeners(config, roles, endpoints)
  const interBrokerName = roles.isBroker ? interBrokerListener(config, endpoints.brokers) : null
  return {
    roles,
    brokers: listeners.filter(({ name }) => !controllerNames.includes(name)),
    controllers: listeners.filter(({ name }) => controllerNames.includes(name)),
    advertised,
    interBrokerName,
    controllerEndpoints: controllerEndpoints(config, endpoints.controllers, voters),
    voters,
  }
}

/** The listener through which a node reaches the controllers. Throws `ConfigError`. */
export function controllerListener(config: Config): Pick<NamedListener, 'name' | 'protocol'> {
  const name = config.list('controller.listener.names')[0]?.toUpperCase() ?? ''
  return { name, protocol: securityProtocols(config).get(name) ?? PLAINTEXT }
}

/** The endpoints that the broker registers with the controller. */
export function advertisedEndpoints({ brokers, advertised }: ListenerPlan): readonly {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: number
}[] {
  return brokers.map(({ name, protocol }) => ({
    name,
    host: advertised.get(name)?.host ?? '',
    port: advertised.get(name)?.port ?? 0,
    securityProtocol: SECURITY_PROTOCOLS[protocol],
  }))
}

interface Listeners {
  readonly brokers: readonly Endpoint[]
  readonly controllers: readonly Endpoint[]
}

/** Enforces Kafka's rules for the listeners that each role requires or forbids. */
function validateRoleListeners(
  config: Config,
  { isBroker, isController }: NodeRoles,
  { brokers, controllers }: Listeners,
): void {
  const names = config.list('controller.listener.names')
  if (names.length === 0) {
    throw new ConfigError(
      'controller.listener.names must contain at least one value when running KRaft',
    )
  }
  if (isController) {
    if (controllers.length === 0) {
      throw new ConfigError(
        "controller.listener.names must contain at least one value appearing in the 'listeners' " +
          'configuration when running the KRaft controller role',
      )
    }
  } else if (controllers.length > 0) {
    throw new ConfigError(
      "controller.listener.names must not contain a value appearing in the 'listeners' " +
        'configuration when running KRaft with just the broker role',
    )
  }
  if (isBroker) return
  if (brokers.length > 0) {
    throw new ConfigError(
      'The listeners config must only contain KRaft controller listeners from ' +
        'controller.listener.names when process.roles=controller',
    )
  }
}

function advertisedListeners(
  config: Config,
  { isController }: NodeRoles,
  { brokers, controllers }: Listeners,
): ReadonlyMap<string, Address> {
  const advertised = new Map<string, Address>()
  for (const { name, host, port } of brokers) advertised.set(name, { host, port })
  const controllerNames = config.list('controller.listener.names')
  for (const { name, host, port } of parseListeners(config, 'advertised.listeners')) {
    if (host === '0.0.0.0') {
      throw new ConfigError(
        'advertised.listeners cannot use the nonroutable meta-address 0.0.0.0. Use a routable IP address.',
      )
    }
    const isQuorum = controllerNames.includes(name)
    if (isQuorum && !isController) {
      throw new ConfigError(
        'The advertised.listeners config must not contain KRaft controller listeners from ' +
          'controller.listener.names when process.roles=broker',
      )
    }
    const own = isQuorum ? controllers : brokers
    if (!own.some((listener) => listener.name === name)) {
      throw new ConfigError(
        `advertised.listeners: "${name}" must be one of the configured listeners: ${config.list('listeners').join(', ')}`,
      )
    }
    if (!isQuorum) advertised.set(name, { host, port })
  }
  return advertised
}

/** A static voter's first listener has the address that the other nodes are configured with. */
function controllerEndpoints(
  config: Config,
  controllers: readonly Endpoint[],
  voters: readonly StaticVoter[],
): readonly Endpoint[] {
  const advertised = parseListeners(config, 'advertised.listeners')
  const voter = voters.find(({ nodeId }) => nodeId === config.int('node.id'))

  return controllers.map((listener) => {
    const { name } = listener
    const configured = name === controllerListener(config).name ? voter : undefined
    const { host, port } = configured ?? advertised.find((each) => each.name === name) ?? listener
    return { name, host: WILDCARD_HOSTS.has(host) ? '' : host, port }
  })
}

function interBrokerListener(config: Config, brokers: readonly Endpoint[]): string {
  const configured = configuredInterBrokerName(config)
  const first = brokers.find(({ name }) => name === PLAINTEXT) ?? brokers[0]
  if (first === undefined) {
    throw new ConfigError(
      'There must be at least one broker advertised listener. Perhaps all listeners appear in ' +
        'controller.listener.names?',
    )
  }
  if (configured === null) return first.name
  if (brokers.some(({ name }) => name === configured)) return configured
  const setting = config.isSet('inter.broker.listener.name')
    ? 'inter.broker.listener.name'
    : 'security.inter.broker.protocol'
  throw new ConfigError(
    `${setting} must be a listener name defined in advertised.listeners. The valid ` +
      `options based on currently configured listeners are ${brokers.map(({ name }) => name).join(',')}`,
  )
}

/** `security.inter.broker.protocol` selects the listener that is named after the protocol. */
function configuredInterBrokerName(config: Config): string | null {
  const name = config.nullableString('inter.broker.listener.name')?.toUpperCase() ?? null
  if (!config.isSet('security.inter.broker.protocol')) return name
  const protocol = config.string('security.inter.broker.protocol')
  if (name === null) return protocol === PLAINTEXT ? null : protocol
  // Kafka rejects any combination. One without a conflict is harmless.
  if (securityProtocols(config).get(name) === protocol) return name
  throw new ConfigError(
    'Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.',
  )
}

/** In controller.quorum.voters, a node is listed exactly if it is a controller. */
function validateVoters(
  config: Config,
  { isController }: NodeRoles,
  voters: ListenerPlan['voters'],
): void {
  if (voters.length === 0) {
    if (config.list('controller.quorum.bootstrap.servers').length > 0) return
    throw new ConfigError(
      'If using process.roles, either controller.quorum.bootstrap.servers must contain the set of bootstrap ' +
        'controllers or controller.quorum.voters must contain a parseable set of controllers.',
    )
  }
  const id = config.int('node.id')
  const isVoter = voters.some(({ nodeId }) => nodeId === id)
  if (isVoter === isController) return
  const set = `controller.quorum.voters=Set(${voters.map(({ nodeId }) => nodeId).join(', ')})`
  throw new ConfigError(
    isController
      ? `If process.roles contains the 'controller' role, the node id ${id} must be included in the set of voters ${set}`
      : `If process.roles contains just the 'broker' role, the node id ${id} must not be included in the set of voters ${set}`,
  )
}

/**
 * Every listener needs an entry in listener.security.protocol.map. As in Kafka, controller
 * listeners default to PLAINTEXT if the map is not set.
 */
function protocolOf(
  config: Config,
  { name }: Endpoint,
  protocols: ReadonlyMap<string, SecurityProtocol>,
): SecurityProtocol {
  const isController = config.list('controller.listener.names').includes(name)
  const protocol = protocols.get(name)
  if (protocol !== undefined) return protocol
  if (isController && !config.isSet('listener.security.protocol.map')) return PLAINTEXT
  throw listenerError(config, 'listeners', `No security protocol defined for listener ${name}`)
}

function securityProtocols(config: Config): ReadonlyMap<string, SecurityProtocol> {
  const protocols = new Map<string, SecurityProtocol>()
  for (const entry of config.string('listener.security.protocol.map').split(',')) {
    if (entry.trim() === '') continue
    const at = entry.lastIndexOf(':')
    const name = entry.slice(0, at).trim().toUpperCase()
    const protocol = entry
      .slice(at + 1)
      .trim()
      .toUpperCase()
    if (at <= 0) {
      throw new ConfigError(
        `Error parsing configuration property 'listener.security.protocol.map': expected NAME:PROTOCOL, not "${entry}"`,
      )
    }
    if (!isProtocol(protocol)) {
      throw new ConfigError(
        `Invalid security protocol \`${protocol}\` defined in listener.security.protocol.map`,
      )
    }
    protocols.set(name, protocol)
  }
  const interBroker = config.nullableString('inter.broker.listener.name')?.toUpperCase() ?? null
  if (interBroker !== null && !protocols.has(interBroker)) {
    throw new ConfigError(
      `Listener with name ${interBroker} defined in inter.broker.listener.name not found in listener.security.protocol.map.`,
    )
  }
  return protocols
}

function isProtocol(name: string): name is SecurityProtocol {
  return Object.hasOwn(SECURITY_PROTOCOLS, name)
}

function listenerError(config: Config, setting: string, problem: string): ConfigError {
  const configured = config.list(setting).join(', ')
  return new ConfigError(`Error creating broker listeners from '[${configured}]': ${problem}`)
}

function parseListeners(config: Config, setting: string): readonly Endpoint[] {
  return config.list(setting).map((text) => {
    const found = LISTENER.exec(text)
    const port = Number(found?.[3])
    if (found === null || port > MAX_PORT) {
      throw listenerError(config, setting, `Unable to parse ${text} to a broker endpoint`)
    }
    return { name: (found[1] ?? '').toUpperCase(), host: unbracketed(found[2] ?? ''), port }
  })
}

function validateNoDuplicates(config: Config, all: readonly Endpoint[]): void {
  const names = new Set<string>()
  const addresses = new Set<string>()
  const list = `listeners: [${config.list('listeners').join(', ')}]`
  for (const { name, host, port } of all) {
    const address = `${host}:${port}`
    if (names.has(name)) {
      throw listenerError(config, 'listeners', `Each listener must have a different name, ${list}`)
    }
    // Port 0 means any free port, so it may appear twice.
    if (port !== 0 && addresses.has(address)) {
      throw listenerError(config, 'listeners', `Each listener must have a different port, ${list}`)
    }
    names.add(name)
    addresses.add(address)
  }
}

function parseVoters(config: Config): ListenerPlan['voters'] {
  const ids = new Set<number>()
  return config.list('controller.quorum.voters').map((text) => {
    const found = VOTER.exec(text)
    const port = Number(found?.[3])
    if (found === null || port > MAX_PORT) {
      throw new ConfigError(
        'Invalid configuration value for controller.quorum.voters. Each entry should be in the form ' +
          `\`{id}@{host}:{port}\`, not "${text}"`,
      )
    }
    const nodeId = Number(found[1])
    if (ids.has(nodeId)) {
      throw new ConfigError(`controller.quorum.voters: node ${nodeId} is listed twice`)
    }
    ids.add(nodeId)
    return { nodeId, host: unbracketed(found[2] ?? ''), port }
  })
}

function unbracketed(host: string): string {
  return host.startsWith('[') ? host.slice(1, -1) : host
}

/** Reads `process.roles`, whose values the config parser has checked. Throws `ConfigError`. */
function nodeRoles(config: Config): NodeRoles {
  const names = config.list('process.roles')
  if (names.length === 0) {
    throw new ConfigError(
      "Configuration 'process.roles' must not be empty. Valid values include: [broker, controller]",
    )
  }
  if (new Set(names).size < names.length) {
    throw new ConfigError(`process.roles: a role is listed twice in "${names.join(',')}"`)
  }
  return { isBroker: names.includes('broker'), isController: names.includes('controller') }
}
