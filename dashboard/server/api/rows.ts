// Requests as the page's table shows them.
import { shorten } from '../../../platform/history/shorten.ts'
import type { RequestRow } from '../../model/responses.ts'
import type { RecordedRequest, RecordedTopic } from '../../../platform/history/logs/request-log.ts'

export function requestRowOf({ topics, clientId, ...request }: RecordedRequest): RequestRow {
  return {
    ...request,
    clientId: clientId === null ? null : shorten(clientId),
    topics: shorten(topics.map(formatTopic).join(', ')),
  }
}

function formatTopic({ name, partitions }: RecordedTopic): string {
  return partitions.length === 0 ? name : `${name} [${partitions.join(', ')}]`
}
