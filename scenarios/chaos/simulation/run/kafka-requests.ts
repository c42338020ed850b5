// Recognizes the Kafka requests in the bytes that the service writes.
import { WireError } from '../../../../src/base/errors.ts'
import { FrameDecoder } from '../../../../src/wire/frame.ts'
import { apiByKey } from '../../../../src/wire/messages/lookup.ts'
import { decodeRequestHeader, type ApiName, type RequestOf } from '../../../../src/wire/request.ts'
import { decodeMessage } from '../../../../src/wire/schema.ts'
import type { Message, Splitter } from './tapped-connection.ts'

const MAX_FRAME_BYTES = 2 ** 31 - 1
const SIZE_BYTES = 4
const WRITES = new Set<string>(['Produce', 'OffsetCommit', 'TxnOffsetCommit', 'EndTxn'])

type TopicNames = (id: string) => string

export function createKafkaSplitter(broker: number, nameOf: TopicNames): Splitter {
  const messages: Message[] = []
  const decoder = new FrameDecoder(MAX_FRAME_BYTES, (frame) => {
    const bytes = Buffer.allocUnsafe(SIZE_BYTES + frame.length)
    bytes.writeInt32BE(frame.length)
    frame.copy(bytes, SIZE_BYTES)

    try {
      messages.push({ bytes, ...recognize(frame, broker, nameOf) })
    } catch (error) {
      // The broker rejects a malformed request.
      if (!(error instanceof WireError)) throw error
      messages.push({ bytes, action: null })
    }
  })

  return (bytes) => {
    decoder.push(bytes)
    return messages.splice(0)
  }
}

function recognize(frame: Buffer, broker: number, nameOf: TopicNames): Omit<Message, 'bytes'> {
  const { apiKey, apiVersion, correlationId, reader } = decodeRequestHeader(frame)
  const schemas = apiByKey(apiKey)
  if (schemas === undefined) return { action: null }

  const api = schemas.name as ApiName
  const isWrite = WRITES.has(api)
  const body = isWrite ? decodeMessage(schemas.request, apiVersion, reader) : null
  const { summary, text } = describe(api, body, nameOf)
  return {
    correlationId,
    action: { effect: { kind: 'request', summary, isWrite, api, broker }, data: '', text },
  }
}

function describe(
  api: ApiName,
  body: unknown,
  nameOf: TopicNames,
): { summary: string; text?: string } {
  switch (api) {
    case 'Produce': {
      const topics = (body as RequestOf<'Produce'>).topicData
        .map(({ name, topicId }) => `"${name || nameOf(topicId)}"`)
        .join(', ')
      return { summary: `Produce to ${topics}`, text: `produced to ${topics}` }
    }
    case 'OffsetCommit':
    case 'TxnOffsetCommit': {
      const offsets = (body as RequestOf<'OffsetCommit'>).topics.flatMap(
        ({ name, topicId, partitions }) =>
          partitions.map(
            ({ partitionIndex, committedOffset }) =>
              `offset ${committedOffset} of ${name || nameOf(topicId)}-${partitionIndex}`,
          ),
      )
      const list = offsets.join(' and ') || 'no offset'
      return {
        summary: api,
        text: api === 'OffsetCommit' ? `committed ${list}` : `added ${list} to its transaction`,
      }
    }
    case 'EndTxn': {
      const verb = (body as RequestOf<'EndTxn'>).committed ? 'committed' : 'aborted'
      return { summary: `EndTxn (${verb})`, text: `${verb} its transaction` }
    }
    default:
      return { summary: api }
  }
}
