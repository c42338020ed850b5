// Makes KRaft clusters of the brokers that find each other through ZooKeeper or Redpanda's seeds.
import { randomUUID } from 'node:crypto'
import { loginConfig } from './jaas.ts'
import { linkedGroups } from './linked-groups.ts'
import {
  controllerNames,
  parseListeners,
  protocolMap,
  settingPrefix,
  usedProtocols,
} from './listeners.ts'
import { defaultsFor } from './select-release.ts'
import type { BrokerService, Membership, Properties, ScramUser, ImageService } from './service.ts'
import { splitList } from './variables.ts'
import { interBrokerUsers, zookeeperAddresses } from './zookeeper-mode.ts'

export type ClusterMember = BrokerService & { readonly membership: Membership }

/** Chooses the address of a listener that is added to a broker, apart from the ports in use. */
export type ChooseAddress = (
  hostname: string,
  usedPorts: readonly string[],
) => { readonly host: string; readonly port: number }

/** The first ID that each kind of cluster assigns to a broker without one. */
const FIRST_ID = { zookeeper: 1001, redpanda: 0, single: 1 }
const FIRST_ADDED_PORT = 39_093
/** The principal with which the nodes use the added listeners of a secured cluster. */
export const NODE_USER = 'kafkette-node'
/** Redpanda replicates through its RPC port instead of a Kafka listener. */
const RPC_LISTENER = 'KAFKETTE_RPC'
/** Above the IDs that ZooKeeper assigns, and those that users choose. */
const CONTROLLER_ID = '1000000'
/** The settings of a broker's own listeners and directories. */
const BROKER_ONLY =
  /^(advertised\.listeners$|listener\.name\.|ssl\.|sasl\.(?!mechanism\.controller)|(security\.)?inter\.broker\.(listener|protocol$)|log\.dirs?$|broker\.rack$)/

/**
 * Returns the services in the same order, with every broker a complete KRaft node. A registry that
 * finds its brokers through ZooKeeper gets their addresses.
 */
export function formClusters(
  services: readonly ImageService[],
  chooseAddress: ChooseAddress = firstUnusedPort,
): readonly ImageService[] {
  const members = services.filter(isMember)
  const formed = new Map<ImageService, ImageService>(
    linkedGroups(members, ({ membership }) => membership.addresses).flatMap((group) => [
      ...formCluster(group, chooseAddress),
    ]),
  )
  return services.map((service) => formed.get(service) ?? withBrokersOf(members, service))
}

/** The KRaft controller that replaces a ZooKeeper container. */
export interface SharedController {
  readonly host: string
  /** Protects its listener, because a later broker may have TLS, a login or ACLs. */
  readonly password: string
  readonly users: readonly ScramUser[]
}

/** The first ID from `FIRST_ID` that is not taken, as ZooKeeper would assign it. */
export function nextBrokerId(taken: readonly string[], style: Membership['style']): string {
  let next = FIRST_ID[style]
  while (taken.includes(String(next))) next += 1
  return String(next)
}

/**
 * Splits a ZooKeeper-mode broker into a KRaft broker and a controller with the same settings. Brokers
 * that start one by one cannot be voters, because the quorum is static.
 */
export function splitRoles(
  member: ClusterMember,
  id: string,
  { host, password, users }: SharedController,
): { readonly broker: BrokerService; readonly controller: BrokerService } {
  const address = { host, port: FIRST_ADDED_PORT }
  const { properties, controller } = addListeners(member, password, () => address)
  const name = properties['controller.listener.names'] ?? ''
  const shared = { ...properties, 'controller.quorum.voters': `${CONTROLLER_ID}@${controller}` }
  const controllerSettings = Object.entries(shared).filter(
    ([setting]) => setting.startsWith(settingPrefix(name)) || !BROKER_ONLY.test(setting),
  )
  const text = `ZooKeeper mode runs as KRaft node ${id}; the ZooKeeper container is its controller`

  return {
    broker: {
      ...member,
      properties: {
        ...shared,
        listeners: member.properties['listeners'] ?? '',
        'node.id': id,
        'process.roles': 'broker',
      },
      users: [],
      clusterId: null,
      membership: null,
      notes: [...member.notes, { level: 'info', text }],
    },
    controller: {
      ...member,
      properties: {
        ...Object.fromEntries(controllerSettings),
        listeners: `${name}://${controller}`,
        'node.id': CONTROLLER_ID,
        'process.roles': 'controller',
      },
      users: [...interBrokerUsers(member.properties), ...member.users, ...users],
      topics: {},
      clusterId: null,
      membership: null,
      notes: [],
    },
  }
}

export function isMember(service: ImageService): service is ClusterMember {
  return service.kind === 'broker' && service.membership !== null
}

function sharesAddress({ membership }: ClusterMember, addresses: readonly string[]): boolean {
  return membership.addresses.some((address) => addresses.includes(address))
}

function formCluster(
  group: readonly ClusterMember[],
  chooseAddress: ChooseAddress,
): ReadonlyMap<ClusterMember, BrokerService> {
  const isSecured = group.some(
    ({ properties }) =>
      Boolean(properties['authorizer.class.name']) ||
      [...usedProtocols(properties).values()].some((protocol) => protocol !== 'PLAINTEXT'),
  )
  // An open controller port would bypass the security of the other listeners.
  const password = isSecured ? randomUUID() : null
  const ids = assignIds(group)
  const nodes = group.map((member, index) => ({
    member,
    id: ids[index] ?? '',
    ...addListeners(member, password, chooseAddress),
  }))
  const voters = nodes.map(({ id, controller }) => `${id}@${controller}`).join(',')
  const users = group.flatMap((each) => [...interBrokerUsers(each.properties), ...each.users])
  const clusterId = group.find((member) => member.clusterId !== null)?.clusterId ?? null
  return new Map(
    nodes.map(({ member, id, properties, registry }) => {
      const { style } = member.membership
      const origin = { zookeeper: 'ZooKeeper mode', redpanda: 'Redpanda', single: 'the broker' }
      const text = `${origin[style]} runs as KRaft node ${id} in a cluster of ${group.length}`
      const service: BrokerService = {
        ...member,
        properties: {
          ...(style === 'redpanda' && defaultsFor(properties, redpandaReplication(group.length))),
          ...properties,
          'node.id': id,
          'process.roles': 'broker,controller',
          'controller.quorum.voters': voters,
        },
        registry,
        users,
        clusterId,
        membership: null,
        notes: [...member.notes, { level: 'info', text }],
      }
      return [member, service]
    }),
  )
}

function assignIds(group: readonly ClusterMember[]): readonly string[] {
  const given = group.map(({ properties }) => properties['node.id']?.trim())
  const taken = given.filter((id) => id !== undefined)
  return given.map((id) => {
    if (id !== undefined) return id

    const next = nextBrokerId(taken, group[0]?.membership.style ?? 'single')
    taken.push(next)
    return next
  })
}

/** Adds the controller listener, and for Redpanda the listener of replicas and the registry. */
function addListeners(
  { properties: given, membership, registry }: ClusterMember,
  password: string | null,
  chooseAddress: ChooseAddress,
): { properties: Properties; registry: Properties | null; controller: string } {
  const properties = { ...given }
  const add = (name: string): string => {
    const ports = parseListeners(properties['listeners']).map(({ port }) => port)
    const { host, port } = chooseAddress(membership.hostname, ports)
    addListener(properties, name, `${host}:${port}`, password)
    return `${host}:${port}`
  }
  const listeners = parseListeners(given['listeners'])
  // A node that only lacks its roles has a controller listener, but a ZooKeeper-mode broker does not.
  const [ownName = 'CONTROLLER'] = controllerNames(given)
  const taken = listeners.find(({ name }) => name === ownName)
  const own = membership.style === 'single' ? taken : undefined
  const name = taken === own ? ownName : 'KAFKETTE_CONTROLLER'
  properties['controller.listener.names'] = name
  const controller = own === undefined ? add(name) : `localhost:${own.port}`
  if (password !== null && own === undefined) {
    properties['sasl.mechanism.controller.protocol'] = 'PLAIN'
    if (given['authorizer.class.name']) {
      const users = [...splitList(given['super.users'], ';'), `User:${NODE_USER}`]
      properties['super.users'] = users.join(';')
    }
  }
  if (membership.style !== 'redpanda') return { properties, registry, controller }
  const address = add(RPC_LISTENER)
  properties['advertised.listeners'] += `,${RPC_LISTENER}://${address}`
  properties['inter.broker.listener.name'] = RPC_LISTENER
  if (password !== null) properties['sasl.mechanism.inter.broker.protocol'] = 'PLAIN'
  const client = {
    'kafkastore.bootstrap.servers': address,
    ...(password !== null && {
      'kafkastore.security.protocol': 'SASL_PLAINTEXT',
      'kafkastore.sasl.mechanism': 'PLAIN',
      'kafkastore.sasl.jaas.config': loginConfig('PLAIN', { username: NODE_USER, password }),
    }),
  }
  return { properties, registry: registry && { ...registry, ...client }, controller }
}

function addListener(
  properties: Record<string, string>,
  name: string,
  address: string,
  password: string | null,
): void {
  const protocols = new Map(protocolMap(properties))
  protocols.set(name, password === null ? 'PLAINTEXT' : 'SASL_PLAINTEXT')
  const entries = [...protocols].map((entry) => entry.join(':'))
  properties['listener.security.protocol.map'] = entries.join(',')
  properties['listeners'] = [...splitList(properties['listeners']), `${name}://${address}`].join(
    ',',
  )
  if (password === null) return
  const login = { username: NODE_USER, password, [`user_${NODE_USER}`]: password }
  properties[`${settingPrefix(name)}sasl.enabled.mechanisms`] = 'PLAIN'
  properties[`${settingPrefix(name, 'PLAIN')}sasl.jaas.config`] = loginConfig('PLAIN', login)
}

/** Redpanda gives its internal topics three replicas if it has enough brokers, and otherwise one. */
function redpandaReplication(brokers: number): Properties {
  const [replicas, minIsr] = brokers >= 3 ? ['3', '2'] : ['1', '1']
  return {
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': minIsr,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': minIsr,
  }
}

/** Registries before release 7 read the brokers' addresses from ZooKeeper. The URL remains if it leads to none. */
export function withBrokersOf(
  members: readonly ClusterMember[],
  service: ImageService,
): ImageService {
  if (service.kind !== 'registry') return service
  const { 'kafkastore.connection.url': url, ...properties } = service.properties
  if (url === undefined) return service

  const protocol = properties['kafkastore.security.protocol']?.toUpperCase() ?? 'PLAINTEXT'
  const servers = members
    .filter((member) => sharesAddress(member, zookeeperAddresses(url)))
    .flatMap(({ properties: broker, membership }) => {
      const advertised = parseListeners(broker['advertised.listeners'] ?? broker['listeners'])
      const found = advertised.find(({ name }) => protocolMap(broker).get(name) === protocol)
      return found === undefined ? [] : `${found.host || membership.hostname}:${found.port}`
    })
    .join(',')
  if (servers === '') return service

  return {
    ...service,
    properties: { ...properties, 'kafkastore.bootstrap.servers': servers },
    notes: [
      ...service.notes,
      { level: 'info', text: `the brokers at ${servers} replace ZooKeeper` },
    ],
  }
}

function firstUnusedPort(host: string, usedPorts: readonly string[]): ReturnType<ChooseAddress> {
  let port = FIRST_ADDED_PORT
  while (usedPorts.includes(String(port))) port += 1
  return { host, port }
}
