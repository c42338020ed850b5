import type { Frame } from '../../../model/frame.ts'
import type {
  MessageEndpoint,
  MessagePartition,
  MessageState,
} from '../../../../failures/history/traffic.ts'
import { formatList } from '../../format.ts'
import { describeCell } from './cell-text.ts'

const STATUS = {
  'in-flight': '',
  arrived: '',
  blocked: ' (blocked by a network partition)',
  lost: ' (lost)',
} as const

export function nameOf(endpoint: MessageEndpoint, nodes: Frame['nodes']): string {
  if (typeof endpoint === 'string') return endpoint
  const isController = nodes.some(({ id, isBroker }) => id === endpoint && !isBroker)
  return `${isController ? 'controller' : 'broker'} ${endpoint}`
}

export function describeMessage(message: MessageState, nodes: Frame['nodes']): string {
  const { api, isResponse, from, to, status, partitions, error } = message
  const title = `${api} ${isResponse ? 'response' : 'request'}`
  const ends = `from ${nameOf(from, nodes)} to ${nameOf(to, nodes)}`
  const details = [
    ...(error === undefined ? [] : [error]),
    ...(partitions.length === 0 ? [] : [formatList(partitions.map(describePartition), 2)]),
  ]
  return `${title} ${ends}${STATUS[status]}${details.length > 0 ? ': ' : ''}${details.join(', ')}`
}

function describePartition({ id, records: [first], count }: MessagePartition): string {
  if (first === undefined) return id
  return `${id} (${describeCell(first)}${count > 1 ? `, and ${count - 1} more` : ''})`
}
