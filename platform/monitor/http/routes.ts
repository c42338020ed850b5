// Burrow's /v3/kafka API. Clients may match the messages, so they are the same as Burrow's.
import { currentLagOf, type PartitionWindow } from '../evaluator.ts'
import type { LagMonitor } from '../lag-monitor.ts'

export interface ApiResponse {
  readonly statusCode: number
  readonly error: boolean
  readonly message: string
  readonly fields?: object
}

export interface RouteParams {
  readonly cluster?: string
  readonly group?: string
  readonly topic?: string
}

export interface MonitorRoute {
  readonly method: 'GET' | 'DELETE'
  readonly url: string
  readonly handle: (monitor: LagMonitor, params: RouteParams) => ApiResponse
}

const CLUSTER = '/v3/kafka/:cluster'
const GROUP = `${CLUSTER}/consumer/:group`

export const ROUTES: readonly MonitorRoute[] = [
  { method: 'GET', url: '/v3/kafka', handle: listClusters },
  { method: 'GET', url: CLUSTER, handle: describeCluster },
  { method: 'GET', url: `${CLUSTER}/topic`, handle: listTopics },
  { method: 'GET', url: `${CLUSTER}/topic/:topic`, handle: describeTopic },
  { method: 'GET', url: `${CLUSTER}/topic/:topic/consumers`, handle: listGroups },
  { method: 'GET', url: `${CLUSTER}/consumer`, handle: listGroups },
  { method: 'GET', url: GROUP, handle: describeGroup },
  { method: 'GET', url: `${GROUP}/status`, handle: (...args) => groupStatus(...args, 'not-ok') },
  { method: 'GET', url: `${GROUP}/lag`, handle: (...args) => groupStatus(...args, 'all') },
  { method: 'DELETE', url: GROUP, handle: forgetGroup },
  { method: 'DELETE', url: `${GROUP}/topic/:topic`, handle: forgetGroup },
]

export function failure(statusCode: number, message: string): ApiResponse {
  return { statusCode, error: true, message }
}

function success(message: string, fields: object = {}): ApiResponse {
  return { statusCode: 200, error: false, message, fields }
}

function hasCluster(monitor: LagMonitor, { cluster }: RouteParams): boolean {
  return cluster === monitor.settings.clusterName
}

function listClusters(monitor: LagMonitor): ApiResponse {
  return success('cluster list returned', { clusters: [monitor.settings.clusterName] })
}

function describeCluster(monitor: LagMonitor, params: RouteParams): ApiResponse {
  if (!hasCluster(monitor, params)) return failure(404, 'cluster module not found')
  const { clientConfig, settings } = monitor
  const module = {
    'class-name': 'kafka',
    servers: clientConfig.list('bootstrap.servers'),
    'client-profile': {
      name: '',
      'client-id': clientConfig.string('client.id'),
      'kafka-version': '',
      tls: null,
      sasl: null,
    },
    // Typed clients expect whole seconds.
    'topic-refresh': Math.ceil(settings.topicRefreshMs / 1000),
    'offset-refresh': Math.ceil(settings.offsetRefreshMs / 1000),
  }
  return success('cluster module detail returned', { module })
}

function listTopics(monitor: LagMonitor, params: RouteParams): ApiResponse {
  if (!hasCluster(monitor, params)) return failure(404, 'cluster not found')
  return success('topic list returned', { topics: monitor.store.topics() })
}

function describeTopic(monitor: LagMonitor, params: RouteParams): ApiResponse {
  const offsets = hasCluster(monitor, params) ? monitor.store.endOffsets(params.topic ?? '') : null
  if (offsets === null) return failure(404, 'cluster or topic not found')
  return success('topic offsets returned', { offsets })
}

function listGroups(monitor: LagMonitor, params: RouteParams): ApiResponse {
  if (!hasCluster(monitor, params)) return failure(404, 'cluster not found')
  const { topic } = params
  const message = topic === undefined ? 'consumer list returned' : 'consumers of topic returned'
  return success(message, { consumers: monitor.store.groups(topic) })
}

function describeGroup(monitor: LagMonitor, params: RouteParams): ApiResponse {
  const windows = hasCluster(monitor, params) ? monitor.store.windows(params.group ?? '') : []
  if (windows.length === 0) return failure(404, 'cluster or consumer not found')
  const describe = (window: PartitionWindow): object => {
    const unfilled =
      window.commits.length === 0 ? 0 : monitor.settings.intervals - window.commits.length
    return {
      offsets: [...Array.from({ length: unfilled }, () => null), ...window.commits],
      owner: window.owner,
      client_id: window.clientId,
      'current-lag': currentLagOf(window),
    }
  }
  const byTopic = [...Map.groupBy(windows, ({ topic }) => topic)]
  const topics = Object.fromEntries(byTopic.map(([topic, each]) => [topic, each.map(describe)]))
  return success('consumer detail returned', { topics })
}

function groupStatus(
  monitor: LagMonitor,
  params: RouteParams,
  shown: 'all' | 'not-ok',
): ApiResponse {
  const { cluster, group = '' } = params
  const message = 'consumer status returned'
  const found = hasCluster(monitor, params) ? monitor.status(group) : null
  if (found === null) {
    const empty = { complete: 1, partitions: [], partition_count: 0, maxlag: null, totallag: 0 }
    const status = { cluster, group, status: 'NOTFOUND', ...empty }
    return { ...success(message, { status }), statusCode: 404 }
  }
  const partitions = found.partitions.filter(({ status }) => shown === 'all' || status !== 'OK')
  return success(message, { status: { ...found, partitions } })
}

/** Affects only the monitor. The group reappears with its next commit. */
function forgetGroup(monitor: LagMonitor, params: RouteParams): ApiResponse {
  if (!hasCluster(monitor, params)) return failure(404, 'cluster not found')
  monitor.store.removeCommits(params.group ?? '', params.topic)
  return success('consumer group removed')
}
