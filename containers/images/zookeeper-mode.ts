// Replaces the settings that Kafka 4 removed together with ZooKeeper mode.
import { parseJaasEntry } from '../../src/base/jaas-config.ts'
import { selectedRelease, ZOOKEEPER_MODE_SETTING } from '../../fixture/internal.ts'
import type { Draft } from './draft.ts'
import {
  controllerNames,
  interBrokerListener,
  parseListeners,
  saslListeners,
  settingPrefix,
} from './listeners.ts'
import { releaseHas } from './select-release.ts'
import type { Environment, Membership, Properties, ScramUser } from './service.ts'
import { splitList } from './variables.ts'

export const ZOOKEEPER_PORT = 2181
export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
const ZOOKEEPER_AUTHORIZER = /^kafka\.security\.(authorizer\.|auth\.Simple)AclAuthorizer$/
/** These describe connections that no node opens, under any release. */
const CONNECTION = /^(zookeeper\..*|control\.plane\.listener\.name)$/
const REMOVED =
  /^(broker\.id\.generation\.enable|reserved\.broker\.max\.id|inter\.broker\.protocol\.version|log\.message\.format\.version)$/

export function zooKeeperPortOf(env: Environment): number {
  return Number(env['ZOOKEEPER_CLIENT_PORT'] ?? env['ZOO_PORT_NUMBER'] ?? ZOOKEEPER_PORT)
}

/** Returns null for a node that has its KRaft settings. */
export function leaveZooKeeperMode(draft: Draft): Membership | null {
  const { properties, service } = draft
  const zookeeper = draft.get('zookeeper.connect')
  const id = draft.get('broker.id')
  if (id !== undefined && id !== '-1') draft.setDefaults({ 'node.id': id })
  if (zookeeper === undefined) assumeRoles(draft)
  if (draft.get('process.roles') !== undefined) return null
  delete properties['broker.id']
  const removed = Object.keys(properties).filter(
    (name) => CONNECTION.test(name) || (REMOVED.test(name) && !releaseHas(properties, name)),
  )
  for (const name of removed) delete properties[name]
  const ignored = removed.filter((name) => name !== 'zookeeper.connect')
  draft.ignore(ignored, 'only ZooKeeper mode has these settings')
  if (ZOOKEEPER_AUTHORIZER.test(draft.get('authorizer.class.name') ?? '')) {
    properties['authorizer.class.name'] = STANDARD_AUTHORIZER
    draft.inform("KRaft's StandardAuthorizer replaces the ZooKeeper authorizer")
  }
  replaceAddressSettings(draft)
  const { hostname } = service
  if (zookeeper === undefined) return { style: 'single', addresses: [], hostname }

  if (!selectedRelease(properties).rules.requiresKRaft) {
    draft.setDefaults({ [ZOOKEEPER_MODE_SETTING]: 'true' })
  }
  return { style: 'zookeeper', addresses: zookeeperAddresses(zookeeper), hostname }
}

/** Each server of a connection string, with the chroot path that selects the cluster. */
export function zookeeperAddresses(connect: string): readonly string[] {
  const [, servers = '', chroot = ''] =
    /^([^/]*)(.*?)\/?$/s.exec(connect.replaceAll(/["']/g, '')) ?? []
  return splitList(servers).map((server) => `${server.replace(/:2181$/, '')}${chroot}`)
}

/** In ZooKeeper mode, another container creates the brokers' SCRAM user before they start. */
export function interBrokerUsers(properties: Properties): readonly ScramUser[] {
  const listener = interBrokerListener(properties)
  const mechanism = properties['sasl.mechanism.inter.broker.protocol']?.trim() ?? ''
  const setting = `${settingPrefix(listener, mechanism)}sasl.jaas.config`
  const text = properties[setting]
  if (!mechanism.startsWith('SCRAM') || !saslListeners(properties).has(listener) || !text) return []
  const { options } = parseJaasEntry(setting, text)
  const [name, password] = [options.get('username'), options.get('password')]
  return name && password ? [{ mechanism, name, password }] : []
}

/** Some releases of Bitnami's image start from Kafka's sample file, which has the roles. */
function assumeRoles(draft: Draft): void {
  if (draft.get('process.roles') !== undefined) return
  const voters = splitList(draft.get('controller.quorum.voters'))
  if (voters.length === 0) return
  draft.setDefaults({ 'node.id': '1', 'controller.listener.names': 'CONTROLLER' })
  const own = voters.find((voter) => voter.startsWith(`${draft.get('node.id')}@`))
  const roles = own === undefined ? 'broker' : 'broker,controller'
  draft.properties['process.roles'] = roles
  draft.inform(`process.roles is not set; using ${roles}`)
  const [name] = controllerNames(draft.properties)
  const listeners = draft.get('listeners') ?? 'PLAINTEXT://:9092'
  if (own === undefined || parseListeners(listeners).some((each) => each.name === name)) return
  draft.properties['listeners'] = `${listeners},${name}://:${own.replace(/.*:/, '')}`
}

/** Kafka before 3.0 built its listeners from these settings, unless listeners were given. */
function replaceAddressSettings(draft: Draft): void {
  const [host, port = '9092'] = draft.takeAddress(['host.name', 'port'], 'listeners')
  const [advertisedHost, advertisedPort] = draft.takeAddress(
    ['advertised.host.name', 'advertised.port'],
    'advertised.listeners',
  )
  draft.setDefaults({ listeners: `PLAINTEXT://${host ?? ''}:${port}` })
  if (advertisedHost === undefined && advertisedPort === undefined) return
  const address = `${advertisedHost ?? host ?? ''}:${advertisedPort ?? port}`
  draft.setDefaults({ 'advertised.listeners': `PLAINTEXT://${address}` })
}
