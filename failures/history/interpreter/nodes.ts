// Turns what a node reports about itself into facts.
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import type { RecordedEvent } from '../../../src/ports/events.ts'
import { errorName } from '../../../src/wire/error-codes.ts'
import type { NodeFact, Rejected, WrittenBatch } from '../facts.ts'

interface Append extends TopicPartition {
  readonly error: number
  readonly isDuplicate: boolean
  readonly baseOffset: number
  readonly lastOffset: number
}

/** Null for an event that does not concern records or clients. */
export function interpretEvent(event: RecordedEvent): NodeFact | null {
  const broker = Number(event.node.replace('broker-', ''))

  switch (event.kind) {
    case 'controller.leader-elected':
      return { ...event.fields, kind: 'elected', broker }
    case 'replica.truncated': {
      const { topic, partition, from, to } = event.fields
      return to < from ? { kind: 'truncated', broker, topic, partition, from, to } : null
    }
    case 'broker.died':
      return { kind: 'stopped', broker, reason: event.fields.reason }
    case 'connection.refused': {
      const { api, version, clientId = null, principal = '', reason } = event.fields
      if (api === undefined || version === undefined) return null
      return { kind: 'unsupported', broker, api, version, clientId, principal, reason }
    }
    default:
      return null
  }
}

/** Unlike a response, a leader's own result exists with acks=0, and shows a retry. */
export function interpretAppend(append: Append): WrittenBatch | Rejected {
  const { topic, partition, baseOffset: offset } = append
  if (append.error !== 0) {
    const error = errorName(append.error)
    return { kind: 'rejected', settles: -1, error, group: null, topic, partition, offset }
  }

  const kind = append.isDuplicate ? 'retried' : 'written'
  const records = offset < 0 ? 0 : append.lastOffset - offset + 1
  return { kind, settles: -1, topic, partition, records, offset }
}
