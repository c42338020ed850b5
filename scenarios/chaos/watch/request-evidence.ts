// Turns the application's requests and the brokers' responses into evidence.
import type { ArrivedRequest, RecordedEvent } from '../../../fixture/index.ts'
import { WireError } from '../../../src/base/errors.ts'
import { errorName } from '../../../src/wire/error-codes.ts'
import type { ProduceRequest, ProduceResponse } from '../../../src/wire/messages/00-produce.ts'
import type { FetchRequest, FetchResponse } from '../../../src/wire/messages/01-fetch.ts'
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../src/wire/messages/08-offset-commit.ts'
import type { EndTxnRequest, EndTxnResponse } from '../../../src/wire/messages/26-end-txn.ts'
import type { TxnOffsetCommitRequest } from '../../../src/wire/messages/28-txn-offset-commit.ts'
import type { ShareFetchResponse } from '../../../src/wire/messages/78-share-fetch.ts'
import type { ShareAcknowledgeRequest } from '../../../src/wire/messages/79-share-acknowledge.ts'
import { isMessageSet } from '../../../src/wire/batch-header.ts'
import { upConvert } from '../../../src/wire/message-conversion.ts'
import { offsetRangeOf } from '../../../platform/history/response-results.ts'
import { readBatchHeader, readRecords } from '../../../src/wire/record-batch.ts'
import type { Evidence } from '../history/evidence.ts'
import type {
  CommitEntry,
  FetchEntry,
  ProduceEntry,
  RequestEntry,
} from '../../../platform/history/entries.ts'
import { headerTexts } from '../record-id.ts'

export const EVIDENCE_APIS = [
  'Produce',
  'Fetch',
  'OffsetCommit',
  'TxnOffsetCommit',
  'EndTxn',
  'ShareFetch',
  'ShareAcknowledge',
] as const

const READ_COMMITTED = 1
/** The acknowledgements after which a share group does not deliver a record again. */
const ACCEPT_AND_REJECT = new Set([1, 3])
const PENDING = { error: null, isDelivered: false }

/** The entries for a request that has just arrived. */
export function requestEntries(info: ArrivedRequest, body: unknown, atMs: number): RequestEntry[] {
  switch (info.api) {
    case 'Produce':
      return produceEntries(info, body as ProduceRequest, atMs)
    case 'OffsetCommit':
    case 'TxnOffsetCommit':
      return (body as OffsetCommitRequest).topics.flatMap(({ name, topicId, partitions }) =>
        partitions.map(({ partitionIndex, committedOffset }) => ({
          ...PENDING,
          kind: 'commit',
          group: (body as OffsetCommitRequest).groupId,
          atMs,
          topic: topicName(info, name, topicId),
          partition: partitionIndex,
          offset: Number(committedOffset),
          isTransactional: info.api === 'TxnOffsetCommit',
          ...(info.api === 'TxnOffsetCommit' && fencingOf(body as TxnOffsetCommitRequest)),
        })),
      )
    case 'ShareFetch':
    case 'ShareAcknowledge':
      return acknowledgementEntries(info, body as ShareAcknowledgeRequest, atMs)
    case 'EndTxn': {
      const { producerId, committed } = body as EndTxnRequest
      return [{ ...PENDING, kind: 'end-txn', atMs, producerId, isCommit: committed }]
    }
    default:
      return []
  }
}

/** Copies the results of a response into the entries of its request. */
export function noteResults(
  entries: readonly RequestEntry[],
  info: ArrivedRequest,
  response: unknown,
  atMs: number,
): void {
  for (const entry of entries) {
    if (entry.kind === 'fetch') continue
    entry.respondedMs = atMs
    if (entry.kind === 'end-txn') {
      entry.error = errorName((response as EndTxnResponse).errorCode)
      continue
    }
    const isTopic = ({ name, topicId }: { name: string; topicId: string }): boolean =>
      topicName(info, name, topicId) === entry.topic
    if (entry.kind === 'commit' && entry.from !== undefined) {
      const { errorCode, responses } = response as ShareFetchResponse
      const results = responses.find(({ topicId }) => isTopic({ name: '', topicId }))?.partitions
      const result = results?.find(({ partitionIndex }) => partitionIndex === entry.partition)
      const own = info.api === 'ShareFetch' ? result?.acknowledgeErrorCode : result?.errorCode
      entry.error = errorName(errorCode || (own ?? 0))
      continue
    }
    if (entry.kind === 'commit') {
      const results = (response as OffsetCommitResponse).topics.find(isTopic)?.partitions
      const result = results?.find(({ partitionIndex }) => partitionIndex === entry.partition)
      if (result !== undefined) entry.error = errorName(result.errorCode)
      continue
    }
    const results = (response as ProduceResponse).responses.find(isTopic)?.partitionResponses
    const result = results?.find(({ index }) => index === entry.partition)
    if (result === undefined) continue
    entry.error = errorName(result.errorCode)
    entry.baseOffset = result.baseOffset
  }
}

/** The records that a Fetch response delivers. */
export function fetchEntries(
  info: ArrivedRequest,
  request: FetchRequest,
  response: FetchResponse,
  atMs: number,
): FetchEntry[] {
  const isReadCommitted = request.isolationLevel === READ_COMMITTED
  return response.responses.flatMap(({ topic: name, topicId, partitions }) => {
    const topic = topicName(info, name, topicId)
    const asked = request.topics.find((each) => topicName(info, each.topic, each.topicId) === topic)
    return partitions.flatMap(({ partitionIndex: partition, records }) => {
      const from = asked?.partitions.find((each) => each.partition === partition)?.fetchOffset
      const to = (records && offsetRangeOf(records))?.last ?? -1
      if (from === undefined || to < from) return []
      return {
        kind: 'fetch',
        atMs,
        topic,
        partition,
        from,
        to,
        isReadCommitted,
        clientId: info.clientId,
      }
    })
  })
}

/** An incremental ShareFetch names no topics, so `names` has those of the earlier requests, by ID. */
export function shareFetchEntries(
  names: ReadonlyMap<string, string>,
  { responses }: ShareFetchResponse,
  atMs: number,
): FetchEntry[] {
  return responses.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition, acquiredRecords }) =>
      acquiredRecords.map(({ firstOffset: from, lastOffset: to }) => {
        const place = { atMs, topic: names.get(topicId) ?? '', partition }
        return { kind: 'fetch', ...place, from, to, isReadCommitted: true, isShare: true } as const
      }),
    ),
  )
}

function fencingOf(request: TxnOffsetCommitRequest): Partial<CommitEntry> {
  return { producerId: request.producerId, isUnfenced: request.generationIdOrMemberEpoch < 0 }
}

function acknowledgementEntries(
  info: ArrivedRequest,
  { topics, groupId }: ShareAcknowledgeRequest,
  atMs: number,
): CommitEntry[] {
  return topics.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition, acknowledgementBatches }) =>
      // A batch has one type for all of its records, or one for each.
      acknowledgementBatches.flatMap(({ firstOffset, lastOffset, acknowledgeTypes: types }) =>
        types.flatMap((type, index) => {
          if (!ACCEPT_AND_REJECT.has(type)) return []
          const from = firstOffset + index
          const offset = (types.length === 1 ? lastOffset : from) + 1
          const place = {
            atMs,
            topic: topicName(info, '', topicId),
            partition,
            group: groupId ?? '',
          }
          return { ...PENDING, ...place, kind: 'commit', from, offset, isTransactional: false }
        }),
      ),
    ),
  )
}

/** Returns null for an event that cannot explain a lost or duplicated record. */
export function eventEntry(event: RecordedEvent, atMs: number): Evidence | null {
  if (event.kind === 'controller.leader-elected') {
    const { topic, partition, leader } = event.fields
    const name = `${topic}-${partition}`
    const text =
      leader < 0 ? `${name} has no leader` : `Broker ${leader} is elected leader of ${name}`
    return { kind: 'log', atMs, topic, partition, text, leader }
  }
  if (event.kind !== 'replica.truncated' || event.fields.to >= event.fields.from) return null
  const { topic, partition, from, to } = event.fields
  const broker = Number(event.node.replace('broker-', ''))
  const text = `Broker ${broker} truncates ${topic}-${partition} from offset ${from} to ${to}`
  return { kind: 'log', atMs, topic, partition, text, truncated: { broker, records: from - to } }
}

function produceEntries(
  info: ArrivedRequest,
  { acks, topicData }: ProduceRequest,
  atMs: number,
): ProduceEntry[] {
  return topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.flatMap(({ index: partition, records: bytes }) => {
      const batch = bytes === null ? null : decodeBatch(Buffer.from(bytes))
      if (batch === null) return []
      const place = { atMs, topic: topicName(info, name, topicId), partition, broker: info.broker }
      const client = { clientId: info.clientId }
      return { ...PENDING, ...place, ...client, ...batch, kind: 'produce', acks, baseOffset: -1 }
    }),
  )
}

/** Returns null for a malformed batch, which the broker rejects. */
function decodeBatch(
  sent: Buffer,
): Pick<ProduceEntry, 'producerId' | 'isTransactional' | 'records'> | null {
  try {
    const bytes = isMessageSet(sent) ? upConvert(sent) : sent
    const { producerId, isTransactional } = readBatchHeader(bytes, 0)
    const records = readRecords(bytes, 0).map(({ key, value, headers }) => ({
      keyBytes: key,
      bytes: value,
      headers: headerTexts(headers),
    }))
    return { producerId, isTransactional, records }
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}

/** Newer request versions identify a topic only by its ID. */
export function topicName({ topics }: ArrivedRequest, name: string, id: string): string {
  return name === '' ? (topics.find((topic) => topic.id === id)?.name ?? '') : name
}
