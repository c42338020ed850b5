// Groups the brokers and controllers of a project into clusters.
import { compareReleases, OLDEST_RELEASE_SETTING, POLICY_SETTING } from '../../fixture/internal.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { TopicOptions } from '../../fixture/index.ts'
import type { ScramUser } from '../images/index.ts'
import { linkedGroups } from '../images/linked-groups.ts'
import { controllerNames, parseListeners } from '../images/listeners.ts'
import { splitList } from '../images/variables.ts'
import { isLocalHost } from '../network/local-hosts.ts'
import type { Server } from './servers.ts'
import type { ServiceErrors } from './service-errors.ts'

const VOTERS = 'controller.quorum.voters'

export interface KafkaCluster {
  readonly id: string | null
  readonly nodes: readonly Server[]
  /** The nodes that have the broker role. */
  readonly brokers: readonly Server[]
  readonly topics: Map<string, TopicOptions>
  readonly users: ScramUser[]
}

export function hasRole({ properties }: Server, role: 'broker' | 'controller'): boolean {
  return splitList(properties['process.roles']).includes(role)
}

/**
 * Nodes with a common controller form a cluster. With `isPartial`, a cluster may have nodes that are
 * not among the servers.
 */
export function findClusters(
  servers: readonly Server[],
  isPartial: boolean,
  errors: ServiceErrors,
): KafkaCluster[] {
  const nodes = servers.filter(({ kind }) => kind === 'broker')
  const groups = linkedGroups(nodes, (node) => [
    node,
    ...(errors.attempt(node.service, () => findControllers(node, nodes, isPartial)) ?? []),
  ])

  for (const group of groups) {
    const services = group.map(({ service }) => service)
    const names = services.map(({ name }) => name).join(', ')
    for (const conflict of findConflicts(group))
      errors.addConflict(`${names} form one cluster, ${conflict}`, services)
  }
  return groups.map(toCluster)
}

function findControllers(node: Server, nodes: readonly Server[], isPartial: boolean): Server[] {
  const { properties } = node
  const setting = properties[VOTERS]?.trim() ? VOTERS : 'controller.quorum.bootstrap.servers'
  const entries = splitList(properties[setting])
  const found = entries.flatMap((entry) => {
    const [, id, host = ''] = /^(?:(\d+)@)?(.*):\d+$/.exec(entry) ?? []
    const isMatch = (each: Server): boolean =>
      each.service.names.includes(host.toLowerCase()) ||
      (isLocalHost(host) && (each === node || each.service.usesHostNetwork))
    const controllers = nodes.filter(
      (each) => hasRole(each, 'controller') && (id ?? idOf(each)) === idOf(each),
    )
    return controllers.find(isMatch) ?? []
  })

  if (isPartial) {
    // Each of several controllers would otherwise form a quorum of its own.
    if (setting === VOTERS || !hasRole(node, 'controller') || found.length === entries.length)
      return found
    throw new ConfigError(`Several controllers need ${VOTERS} instead of ${setting}`)
  }

  const needed = setting === VOTERS ? Math.floor(entries.length / 2) + 1 : 1
  if (entries.length === 0 || found.length >= needed) return found
  throw new ConfigError(
    `${setting} is ${entries.join(',')}, but ${found.length} of these controllers would run. ` +
      'Check their host names and node IDs, and that their services are selected',
  )
}

function findConflicts(nodes: readonly Server[]): string[] {
  const [id, otherId] = clusterIdsOf(nodes)
  const ids = nodes.map(idOf)
  const repeated = ids.find((each, index) => ids.indexOf(each) < index)
  // Controllers enforce the topic rules of a policy, and brokers its codecs.
  const policies = new Set(nodes.map(({ properties }) => properties[POLICY_SETTING]?.trim()))

  return [
    otherId !== undefined && `but have the cluster IDs ${id} and ${otherId}`,
    repeated !== undefined && `but two of them have the same node ID, ${repeated}`,
    policies.size > 1 && 'so they need the same kafkette.policy',
  ].filter((conflict) => conflict !== false)
}

function clusterIdsOf(nodes: readonly Server[]): Set<string> {
  return new Set(nodes.flatMap(({ broker }) => broker?.clusterId ?? []))
}

function toCluster(nodes: readonly Server[]): KafkaCluster {
  useStaticQuorum(nodes)
  limitToOldestRelease(nodes)

  const [id = null] = clusterIdsOf(nodes)
  const brokers = nodes.filter((node) => hasRole(node, 'broker'))
  const topics = new Map(nodes.flatMap(({ broker }) => Object.entries(broker?.topics ?? {})))
  return { id, nodes, brokers, topics, users: nodes.flatMap(({ broker }) => broker?.users ?? []) }
}

/** A static quorum needs no initial voter and no joining, and its ports may change between runs. */
function useStaticQuorum(nodes: readonly Server[]): void {
  const voters = nodes.flatMap((node) => {
    const [name] = controllerNames(node.properties)
    const own = parseListeners(node.properties['listeners']).find((each) => each.name === name)
    return own === undefined ? [] : [`${idOf(node)}@${node.service.hostname}:${own.port}`]
  })
  for (const { properties, notes } of nodes) {
    if (properties[VOTERS]?.trim() || voters.length === 0) continue
    properties[VOTERS] = voters.join(',')
    delete properties['controller.quorum.bootstrap.servers']
    notes.push({ level: 'info', text: `using the static quorum ${voters.join(',')}` })
  }
}

/** As in a rolling upgrade, a feature is available only when every node supports it. */
function limitToOldestRelease(nodes: readonly Server[]): void {
  const releases = new Set(nodes.flatMap(({ broker }) => broker?.release.name ?? []))
  const [oldest] = [...releases].sort(compareReleases)
  if (oldest === undefined || releases.size === 1) return

  const text = `the cluster has the feature levels of its oldest release, Kafka ${oldest}`
  for (const { properties, notes } of nodes) {
    if (OLDEST_RELEASE_SETTING in properties) continue
    properties[OLDEST_RELEASE_SETTING] = oldest
    notes.push({ level: 'info', text })
  }
}

export function idOf({ properties }: Server): string {
  return (properties['node.id'] ?? properties['broker.id'] ?? '').trim()
}
