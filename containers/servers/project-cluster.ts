// Starts one cluster of a project as a `Cluster` of the fixture.
import { dirname } from 'node:path'
import { present } from '../../src/base/assert.ts'
import { ConfigError, KafketteError, messageOf } from '../../src/base/errors.ts'
import type { LogLevel } from '../../src/base/log-options.ts'
import type { TopicDescription } from '../../src/client/index.ts'
import type { NodeEvent } from '../../src/ports/events.ts'
import type { Broker, Cluster, StartClusterOptions } from '../../fixture/index.ts'
import {
  clusterOptions,
  compareReleases,
  INTERNAL_USER,
  internalLogin,
  newTopic,
  parseServerProperties,
  selectedRelease,
  startProjectCluster,
  type ClusterOptions,
} from '../../fixture/internal.ts'
import { hasAuthorizer, rejectionFinder } from './cluster-services.ts'
import { NODE_USER } from '../images/clusters.ts'
import type { KafkaCluster } from './kafka-clusters.ts'
import { prepareNode, type ProjectNode } from './project-nodes.ts'
import { restHandles, type HandleContext } from './rest-handles.ts'
import type { Server } from './servers.ts'

const SLOW_START_MS = 10_000
/** A killed broker starts again only when its session has expired. */
const MIN_START_TIMEOUT_MS = 60_000

export interface ClusterContext extends HandleContext, Pick<StartClusterOptions, 'trace'> {
  readonly logLevel: LogLevel
  readonly timeoutMs: number
  readonly signal: AbortSignal
  readonly log: (service: string, line: string) => void
  readonly onReady: (server: Server, node: Broker) => void
  readonly onDied: (server: Server, reason: string) => void
}

/** Resolves when every node is ready. Leaves nothing running if it fails. */
export async function startNodes(context: ClusterContext): Promise<Cluster> {
  const { plan, cluster, log } = context
  const nodes = cluster.nodes.map((server) => {
    try {
      return prepareNode(server, context)
    } catch (error) {
      throw startError(server, error)
    }
  })
  const first = present(nodes[0], 'a node')
  const nodeNamed = (name: string): ProjectNode =>
    nodes.find(({ id }) => name === `broker-${id}`) ?? first

  const rejections = new Map<ProjectNode, string>()
  const onEvent = ({ kind, node, fields }: NodeEvent): void => {
    if (kind === 'broker.refused') rejections.set(nodeNamed(node), String(fields['error']))
    if (kind === 'broker.died') context.onDied(nodeNamed(node).server, String(fields['reason']))
  }
  const startNode = async (handle: Broker): Promise<void> => {
    const node = nodeNamed(`broker-${handle.id}`)
    const warn = (): void => log(node.server.service.name, describeWait(node, rejections.get(node)))
    const timer = setTimeout(warn, SLOW_START_MS)
    try {
      await handle.start()
      context.onReady(node.server, handle)
    } catch (error) {
      throw startError(node.server, (error as Error).cause ?? error)
    } finally {
      clearTimeout(timer)
    }
  }

  return startProjectCluster(
    { ...optionsOf(nodes, context), onEvent },
    {
      clusterId: first.service.clusterId,
      directory: dirname(dirname(present(first.directories?.[0], 'a log directory'))),
      plans: nodes,
      ownLogin: internalLogin(context.password),
      hasAuthorizer: cluster.brokers.some(hasAuthorizer),
      startNode,
      createServers: (parts) => restHandles(context, parts),
      writeLog: (text, node) => log(nodeNamed(node).server.service.name, text.trimEnd()),
      findRejection: rejectionFinder(plan, cluster),
    },
  )
}

/**
 * Creates the topics that the images' variables list, and returns those that are new. As in Docker,
 * a failure stops no container.
 */
export async function createImageTopics(
  k: Cluster,
  { topics, brokers: [broker] }: KafkaCluster,
  log: ClusterContext['log'],
): Promise<TopicDescription[]> {
  if (broker === undefined) return []

  const all: TopicDescription[] = []
  for (const [name, options] of topics) {
    try {
      const created = await k.admin.createTopics([newTopic(name, options, -1)], {
        ifNotExists: true,
      })
      await k.admin.topics.untilBrokersKnow(created)
      if (created.length > 0) all.push(...(await k.admin.topics.describeByMetadata([name])))
    } catch (error) {
      log(broker.service.name, `warning: Cannot create topic "${name}": ${messageOf(error)}`)
    }
  }
  return all
}

export function startError(
  { service }: Server,
  error: unknown,
  isSkippable = false,
): KafketteError {
  const hint = isSkippable ? `\n  To run without it, add --skip ${service.name}` : ''
  const message = `${service.name}: ${messageOf(error)}${hint}`
  const isConfig = (error as Partial<KafketteError>).code === 'CONFIG'
  return isConfig ? new ConfigError(message) : new KafketteError('PROCESS', message)
}

/** Kafka reads `super.users` at start-up, so this is a rolling restart. */
export async function setSuperUsers(k: Cluster, names: readonly string[]): Promise<void> {
  const { nodes, plans } = k.components.fleet
  const own = new Set([NODE_USER, INTERNAL_USER].map((name) => `User:${name}`))

  for (const node of nodes) {
    const service = present(
      plans.find(({ id }) => id === node.id)?.service,
      'the node of a service',
    )
    const current = service.properties['super.users'] ?? ''
    const kept = current.split(';').filter((each) => own.has(each))
    const wanted = [...names.map((name) => `User:${name}`), ...kept].join(';')
    if (wanted === current) continue

    service.properties = { ...service.properties, 'super.users': wanted }
    await node.restart()
  }
}

/** The nodes have their own properties. These options describe them to the fixture's client. */
function optionsOf(nodes: readonly ProjectNode[], context: ClusterContext): ClusterOptions {
  const { logLevel, signal, trace, recording, timeoutMs } = context
  const brokers = nodes.filter(({ service }) => service.roles !== 'controller')
  const { properties } = present(brokers[0] ?? nodes[0], 'a node').service
  const autoCreates = parseServerProperties(properties).boolean('auto.create.topics.enable')
  const [protocol] = nodes
    .map(({ service }) => selectedRelease(service.properties).name)
    .sort(compareReleases)

  return {
    ...clusterOptions({
      isolation: 'process',
      keepAlive: true,
      leaks: 'ignore',
      trace: recording !== 'none' && trace,
      protocol,
      logLevel,
      signal,
    }),
    recording,
    brokers: brokers.length,
    logDirs: Math.max(...nodes.map(({ directories }) => directories?.length ?? 1)),
    properties: { ...properties, 'auto.create.topics.enable': String(autoCreates) },
    startTimeoutMs: Math.max(timeoutMs, MIN_START_TIMEOUT_MS),
  }
}

function describeWait({ service }: ProjectNode, rejection: string | undefined): string {
  const reason =
    rejection === undefined
      ? `waiting for a majority of the controllers ${service.properties['controller.quorum.voters']}`
      : `the controller responded with ${rejection}`
  return `warning: not ready yet: ${reason}`
}
