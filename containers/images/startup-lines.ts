// The table of lines that each image logs while its server starts, in the image's order. Tests wait
// for them, so they are printed once the server is ready, and only if they are true of it. A message
// ends before any value that Kafkette does not have. The image of Kafkette's own commands is null.
import type { ReleaseName } from '../../fixture/internal.ts'
import {
  controllerNames,
  interBrokerListener,
  parseListeners,
  type ImageListener,
} from './listeners.ts'
import { ENTRY_POINT, formatLine, REDPANDA, vendorOf, type LogLine } from './log-layouts.ts'
import type { Membership, Properties } from './service.ts'
import { splitList } from './variables.ts'

/** A list of messages gives a line for each. The default level is INFO. */
type Row = readonly [isLogged: boolean, logger: string, text: string | string[], level?: 'TRACE']

type Since = (first: ReleaseName) => boolean

export interface StartedServer {
  readonly image: string | null
  readonly hostname: string
  /** Null for the latest. */
  readonly release: ReleaseName | null
  /** With the container's addresses. */
  readonly properties: Properties
}

export interface StartedNode extends StartedServer {
  readonly release: ReleaseName
  readonly origin: Membership['style'] | null
  /** In ZooKeeper mode, the broker that is the controller. Default: this one. */
  readonly controller?: StartedServer | undefined
  /** The topics that the image's entry point has created. */
  readonly topics?: readonly string[]
  /** The partitions of such topics that this broker hosts, as `orders-0`. */
  readonly newReplicas?: readonly string[]
  /** Whether Redpanda serves its own registry. */
  readonly hasRegistry?: boolean
}

const SOCKETS = 'kafka.network.SocketServer'
const BROKER = 'kafka.server.BrokerServer'
const ZK_CONTROLLER = 'kafka.controller.KafkaController'
const CONNECT = 'org.apache.kafka.connect.runtime'
const HERDER = `${CONNECT}.distributed.DistributedHerder`

export function nodeLines(node: StartedNode): LogLine[] {
  const { image, release, properties, origin, topics = [], newReplicas = [] } = node
  const isZk = origin === 'zookeeper'
  // ZooKeeper mode ended with Kafka 3.9, but the tag of an image may name no release.
  const since = isAtLeast(isZk && isAtLeast(release)('4.0') ? '3.9' : release)
  const id = idOf(node)
  const roles = splitList(properties['process.roles'])
  const advertised = advertisedBy(node).map(({ name, host, port }) => `${name}://${host}:${port}`)

  const isKafka = origin !== 'redpanda'
  const isKRaft = isKafka && !isZk
  const isBroker = isKafka && roles.includes('broker')
  const isController = isKRaft && roles.includes('controller')
  const isZkController = isZk && idOf(node.controller ?? node) === id
  const isConfluent = vendorOf(image) === 'confluent'
  const balancesLeaders = !/false/i.test(properties['auto.leader.rebalance.enable'] ?? '')

  const serverPackage = since('4.3') ? 'org.apache.kafka.server' : 'kafka.server'
  const lifecycle = `${serverPackage}.BrokerLifecycleManager`
  const channel = `${serverPackage}.${since('3.7') ? 'Node' : 'Broker'}ToControllerRequestThread`
  const acceptor = `kafka.network.${since('3.2') ? 'DataPlane' : ''}Acceptor`
  const appInfo = `org.apache.kafka.common.utils${since('4.4') ? '.internals' : ''}.AppInfoParser`
  const sockets = since('2.8')
    ? `[SocketServer listenerType=${isZk ? 'ZK_' : ''}BROKER, nodeId=${id}]`
    : `[SocketServer brokerId=${id}]`

  // prettier-ignore
  const rows: Row[] = [
    ...entryPointRows(image, 'kafka', 'Kafka'),
    [isController, 'kafka.server.ControllerServer', `[ControllerServer id=${id}] Starting controller`],
    [isController && since('3.3'), SOCKETS, `[SocketServer listenerType=CONTROLLER, nodeId=${id}] Enabling request processing.`],
    [isController, acceptor, awaiting(node, 'controller')],
    [isKRaft && isBroker, BROKER, `[BrokerServer id=${id}] Starting broker`],
    [isKRaft && (isBroker || since('3.7')), channel, recordedController(node, since)],
    [isBroker && !since('3.5'), acceptor, awaiting(node, 'broker')],
    [isZk, 'kafka.zk.KafkaZkClient', `Registered broker ${id} at path /brokers/ids/${id} with addresses: ${advertised.join()}`],
    [isKRaft && isBroker, lifecycle, `[BrokerLifecycleManager id=${id}] Successfully registered broker ${id}`],
    [isKRaft && isBroker, lifecycle, `[BrokerLifecycleManager id=${id}] The broker has caught up. Transitioning from STARTING to RECOVERY.`],
    [isBroker && !since('4.0'), 'kafka.coordinator.group.GroupCoordinator', `[GroupCoordinator ${id}]: Startup complete.`],
    [isBroker && since('4.0'), 'org.apache.kafka.coordinator.group.GroupCoordinatorService', `[GroupCoordinator id=${id}] Startup complete.`],
    [isBroker && since('1.0'), 'kafka.coordinator.transaction.TransactionCoordinator', `[TransactionCoordinator id=${id}] Startup complete.`],
    // Every broker runs as a KRaft node, so it has this line and "Kafka Server started" in any mode.
    [roles.includes('broker'), lifecycle, `[BrokerLifecycleManager id=${id}] The broker has been unfenced. Transitioning from RECOVERY to RUNNING.`],
    [isBroker && since('2.6') && !since('3.3'), SOCKETS, `${sockets} Started socket server acceptors and processors`],
    [isBroker && since('3.3'), SOCKETS, `${sockets} Enabling request processing.`],
    [isBroker && since('3.5'), acceptor, awaiting(node, 'broker')],
    [isKRaft && isBroker && since('3.1'), BROKER, `[BrokerServer id=${id}] Transition from STARTING to STARTED`],
    [isKafka, appInfo, `Kafka version${since('2.2') ? '' : ' '}: ${release}`],
    [isKafka && since('2.3'), appInfo, `Kafka startTimeMs: ${Date.now()}`],
    [true, 'kafka.server.KafkaRaftServer', `[KafkaRaftServer nodeId=${id}] Kafka Server started`],
    [isZk, 'kafka.server.KafkaServer', since('1.0') ? `[KafkaServer id=${id}] started` : `[Kafka Server ${id}], started`],
    [isZkController, ZK_CONTROLLER, `[Controller id=${id}] Ready to serve as the new controller`],
    [isZk && since('2.8'), channel, recordedController(node, since)],
    [isZkController && isConfluent && balancesLeaders, ZK_CONTROLLER, `[Controller id=${id}] Checking need to trigger auto leader balancing`, 'TRACE'],
    [vendorOf(image) === 'wurstmeister', ENTRY_POINT, topics.map((name) => `creating topics: ${name}`)],
    [since('2.4'), 'kafka.cluster.Partition', newReplicas.map((name) => `[Partition ${name} broker=${id}] Log loaded for partition ${name} with initial high watermark 0`)],
    [true, ENTRY_POINT, topics.map((name) => `Created topic ${name}.`)],
    [node.hasRegistry === true, REDPANDA, 'Started Schema Registry listening at'],
    [!isKafka, REDPANDA, 'Started Kafka API server listening at'],
    [!isKafka, REDPANDA, 'Successfully started Redpanda!'],
  ]

  // Confluent Platform 8 gives the logger "kafka" its own appender, in addition to that of the root.
  const isDoubled = isConfluent && since('4.0')
  const copies = (row: Row): Row[] =>
    isDoubled && row[1].startsWith('kafka.') ? [row, row] : [row]
  return format(image, rows.flatMap(copies))
}

/** For a worker that has completed its first rebalance. */
export function workerLines({ image, hostname, release, properties }: StartedServer): LogLine[] {
  const since = isAtLeast(release)
  const [first] = parseListeners(properties['listeners']?.replaceAll(/\/(?=,|$)/g, ''))
  const { name = 'http', host = '', port = '8083' } = first ?? {}
  const scheme = name.toLowerCase()
  const advertisedHost = properties['rest.advertised.host.name'] || host || hostname
  const workerId = `${advertisedHost}:${properties['rest.advertised.port'] || port}`
  const clientId = properties['client.id'] || `connect-${since('3.7') ? workerId : 1}`
  const worker = since('2.3')
    ? `[Worker clientId=${clientId}, groupId=${properties['group.id']}] `
    : ''
  const hasSessionKey = /sessioned/i.test(properties['connect.protocol'] ?? 'sessioned')

  // prettier-ignore
  return format(image, [
    ...entryPointRows(image, 'kafka-connect'),
    [true, `${CONNECT}.rest.RestServer`, `REST server listening at ${scheme}://${host || hostname}:${port}/, advertising URL ${scheme}://${workerId}/`],
    [true, `${CONNECT}.Worker`, 'Worker started'],
    [since('2.3'), `${CONNECT}.rest.RestServer`, 'REST resources initialized; server is started and ready to handle requests'],
    [true, `${CONNECT}.Connect`, 'Kafka Connect started'],
    [since('2.3'), HERDER, `${worker}Joined group at generation`],
    [true, HERDER, `${worker}Herder started`],
    [true, HERDER, `${worker}Starting connectors and tasks`],
    [true, HERDER, `${worker}Finished starting connectors and tasks`],
    [since('2.4') && hasSessionKey, HERDER, `${worker}Session key updated`],
  ])
}

export function registryLines(image: string | null): LogLine[] {
  // prettier-ignore
  return format(image, [
    ...entryPointRows(image, 'schema-registry'),
    [true, 'io.confluent.kafka.schemaregistry.rest.SchemaRegistryMain', 'Server started, listening for requests...'],
  ])
}

/** ZooKeeper starts its transaction log when a broker first writes to it. */
export function zooKeeperLines(
  image: string | null,
  port: number,
  when: 'started' | 'used',
): LogLine[] {
  const isStarted = when === 'started'

  // prettier-ignore
  return format(image, [
    ...(isStarted && /zookeeper/.test(image ?? '') ? entryPointRows(image, 'zookeeper', 'ZooKeeper') : []),
    [isStarted, 'org.apache.zookeeper.server.NIOServerCnxnFactory', `binding to port 0.0.0.0/0.0.0.0:${port}`],
    [isStarted, 'org.apache.zookeeper.server.PrepRequestProcessor', 'PrepRequestProcessor (sid:0) started, reconfigEnabled=false'],
    [isStarted, 'org.apache.zookeeper.audit.ZKAuditProvider', 'ZooKeeper audit is disabled.'],
    [!isStarted, 'org.apache.zookeeper.server.persistence.FileTxnLog', 'Creating new log file'],
  ])
}

/** `component` is Confluent's name for the server, and `title` is Bitnami's. */
function entryPointRows(image: string | null, component: string, title?: string): Row[] {
  const vendor = vendorOf(image)

  // prettier-ignore
  return [
    [vendor === 'apache' || vendor === 'confluent', ENTRY_POINT, '===> Launching ... '],
    [vendor === 'confluent', ENTRY_POINT, `===> Launching ${component} ... `],
    [vendor === 'bitnami' && title !== undefined, ENTRY_POINT, [`** ${title} setup finished! **`, `** Starting ${title} **`]],
  ]
}

/** Leaves out the listeners that Kafkette has added. */
function awaiting({ properties }: StartedServer, role: 'broker' | 'controller'): string[] {
  return parseListeners(properties['listeners'])
    .filter(({ name }) => !name.startsWith('KAFKETTE_'))
    .filter(({ name }) => controllerNames(properties).includes(name) === (role === 'controller'))
    .map(({ host, port }) => `Awaiting socket connections on ${host || '0.0.0.0'}:${port}.`)
}

function advertisedBy({ properties, hostname }: StartedServer): ImageListener[] {
  return parseListeners(properties['advertised.listeners'] ?? properties['listeners'])
    .filter(({ name }) => !controllerNames(properties).includes(name))
    .map((listener) => ({ ...listener, host: listener.host || hostname }))
}

/** Names no node for a quorum of several voters, because any of them may be the leader. */
function recordedController(node: StartedNode, since: Since): string {
  const isZk = node.origin === 'zookeeper'
  const { controller = node } = node
  const voters = isZk
    ? advertisedBy(controller)
        .filter(({ name }) => name === interBrokerListener(controller.properties))
        .map(({ host, port }) => `${idOf(controller)}@${host}:${port}`)
    : splitList(node.properties['controller.quorum.voters'])

  const mode = since('3.8') ? `${isZk ? 'ZK' : 'KRaft'} ` : ''
  const text = `Recorded new ${mode}controller, from now on will use ${since('3.4') ? 'node' : 'broker'}`
  if (voters.length !== 1) return text

  const [id, address] = voters.join().split('@')
  const rack = (isZk && controller.properties['broker.rack']) || 'null'
  return `${text} ${address} (id: ${id} rack: ${rack}${since('4.0') ? ' isFenced: false' : ''})`
}

function idOf({ properties }: StartedServer): string {
  return (properties['node.id'] ?? properties['broker.id'] ?? '').trim()
}

/** Compares the names, because importing the list of releases would load the broker into a worker. */
function isAtLeast(release: ReleaseName | null): Since {
  return (first) => release === null || release.localeCompare(first, 'en', { numeric: true }) >= 0
}

function format(image: string | null, rows: readonly Row[]): LogLine[] {
  return rows.flatMap(([isLogged, logger, text, level = 'INFO']) =>
    isLogged ? [text].flat().map((each) => formatLine(image ?? '', logger, level, each)) : [],
  )
}
