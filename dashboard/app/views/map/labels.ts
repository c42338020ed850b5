import type { GrowingLag } from '../../../model/application.ts'
import { formatCount, formatNumber } from '../../format.ts'
import type { Edge, MapNode, ServiceNode, TopicNode } from './graph.ts'

export interface Status {
  readonly text: string
  readonly tone: 'normal' | 'idle' | 'warn' | 'bad'
}

const KIND_NAMES: Readonly<Record<MapNode['kind'], string>> = {
  topic: 'Topic',
  service: 'Service',
  streams: 'Streams application',
  connector: 'Connector',
  unnamed: 'Unidentified',
  own: 'Client',
}

const EDGE_VERBS: Readonly<Record<Edge['kind'], string>> = {
  produce: 'writes',
  fetch: 'reads',
  'dead-letter': 'writes dead letters to',
  lookup: 'asks for',
}

export function kindNameOf(node: MapNode): string {
  return 'stackedEdges' in node ? 'Stack' : KIND_NAMES[node.kind]
}

export function formatRate(rate: number): string {
  return `${rate < 10 ? Number(rate.toFixed(1)) : abbreviate(rate)}/s`
}

export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000))
  if (seconds < 2) return 'now'
  if (seconds < 120) return `${seconds} s ago`
  return seconds < 7200
    ? `${Math.floor(seconds / 60)} min ago`
    : `${Math.floor(seconds / 3600)} h ago`
}

export function statusOf(node: MapNode): Status {
  return node.kind === 'topic' ? topicStatus(node) : serviceStatus(node)
}

/** The latest error of a service that belongs to none of its edges. */
export function ownErrorOf(node: MapNode): string | undefined {
  return node.errors.findLast(({ topic }) => topic === null)?.error
}

export function edgeLabel(edge: Edge): readonly Status[] {
  const { rate, lag, records, uncommitted } = edge
  const lines: Status[] = []

  if (edge.kind === 'dead-letter' && records !== null && records > 0) {
    lines.push({ text: `${abbreviate(records)} dead`, tone: 'warn' })
    lines.push({ text: records === 1 ? 'letter' : 'letters', tone: 'warn' })
  }
  if (rate !== null) {
    lines.push(
      edge.isActive ? { text: formatRate(rate), tone: 'normal' } : { text: 'idle', tone: 'idle' },
    )
  }
  if (edge.isRateShared && edge.isActive) lines.push({ text: 'shared', tone: 'idle' })
  if (lag !== null) {
    const isBehind = hasNoMembers(edge.service) || edge.service.growingLags.length > 0
    lines.push({
      text: `lag ${abbreviate(lag)}${edge.isLagPartial ? '+' : ''}`,
      tone: lag > 0 && isBehind ? 'warn' : 'idle',
    })
  }

  const tone = edge.isCommitOverdue ? 'warn' : 'idle'
  if (uncommitted !== null && uncommitted > 0) {
    lines.push({ text: `${abbreviate(uncommitted)} read,`, tone }, { text: 'no commit', tone })
  } else if (uncommitted === null && lag === null) {
    lines.push({ text: 'no commit', tone })
  }

  const [error, ...others] = [...new Set(edge.errors.map((each) => each.error))].sort()
  if (error !== undefined) {
    lines.push({ text: others.length > 0 ? `${error} +${others.length}` : error, tone: 'bad' })
  }
  return lines
}

export function edgeTone({ errors, kind, isActive, isCommitOverdue }: Edge): Status['tone'] {
  if (errors.length > 0) return 'bad'
  if (kind === 'dead-letter' || isCommitOverdue) return 'warn'
  return isActive ? 'normal' : 'idle'
}

/** Such as "billing reads orders: 12/s, lag 3". */
export function describeEdge(edge: Edge): string {
  const figures = edgeLabel(edge).map(({ text }) => text)
  const sentence = `${edge.service.name} ${EDGE_VERBS[edge.kind]} ${edge.topic.name}`
  return figures.length === 0 ? sentence : `${sentence}: ${figures.join(' ')}`
}

export function describeGrowth({ group, from, to, durationMs }: GrowingLag): string {
  const change = `from ${formatNumber(from)} to ${formatNumber(to)}`
  return `The lag of group "${group}" has grown ${change} in the last ${Math.round(durationMs / 1000)} s.`
}

function topicStatus({ partitions }: TopicNode): Status {
  if (partitions.length === 0) return { text: 'does not exist', tone: 'bad' }

  const stalled = partitions.filter(({ stall, leader }) => stall !== undefined || leader < 0)
  if (stalled.length > 0)
    return { text: `${stalled.length} of ${partitions.length} stalled`, tone: 'bad' }
  if (partitions.some(({ isr, replicas }) => isr.length < replicas.length)) {
    return { text: 'under-replicated', tone: 'warn' }
  }
  return { text: formatCount(partitions.length, 'partition'), tone: 'normal' }
}

function serviceStatus(service: ServiceNode): Status {
  const { connector, errors, edges } = service

  if (connector !== undefined && connector.failures.length > 0) {
    const tasks = formatCount(connector.failures.length, 'task')
    return { text: connector.state === 'FAILED' ? 'failed' : `${tasks} failed`, tone: 'bad' }
  }
  if (connector !== undefined && connector.state !== 'RUNNING') {
    const text = connector.state === 'UNKNOWN' ? 'state unknown' : connector.state.toLowerCase()
    return { text, tone: connector.state === 'DELETED' ? 'idle' : 'warn' }
  }
  if (errors.length > 0) {
    const count = errors.reduce((sum, error) => sum + error.count, 0)
    return { text: formatCount(count, 'error'), tone: 'bad' }
  }
  if (edges.some((edge) => edge.isCommitOverdue)) return { text: 'never committed', tone: 'warn' }
  if (hasNoMembers(service)) {
    return { text: 'no members', tone: edges.some(({ lag }) => (lag ?? 0) > 0) ? 'warn' : 'idle' }
  }
  if (service.growingLags.length > 0) return { text: 'lag keeps growing', tone: 'warn' }

  const isActive = edges.some((edge) => edge.isActive)
  return isActive ? { text: roleOf(service), tone: 'normal' } : { text: 'idle', tone: 'idle' }
}

function roleOf({ kind, connector, groupStates, edges }: ServiceNode): string {
  if (connector !== undefined) return `${connector.type} connector`
  if (kind === 'unnamed') return 'default client ID'
  if (kind === 'own') return 'dashboard or test'
  if (kind === 'streams') return 'Kafka Streams'

  const members = groupStates.reduce((sum, group) => sum + group.members, 0)
  if (members > 0) return formatCount(members, 'member')
  return edges.some((edge) => edge.kind === 'fetch') ? 'no group' : 'producer'
}

function hasNoMembers({ groupStates }: ServiceNode): boolean {
  return groupStates.length > 0 && groupStates.every(({ members }) => members === 0)
}

function abbreviate(value: number): string {
  if (value < 10_000) return formatNumber(Math.round(value))
  return value < 999_500 ? `${Math.round(value / 1000)}k` : `${(value / 1_000_000).toFixed(1)}M`
}
