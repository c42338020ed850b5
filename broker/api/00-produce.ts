// Versions: 3-13, and 0-2 before Kafka 4 (0 is always advertised, see 18-api-versions).
// Behaviour: appends each batch as received, with its offset and leader epoch filled in, for acks
//   0, 1 and all. The checks and their order follow Kafka's ReplicaManager and UnifiedLog.
// Added: v5 log start offset; v8 record errors; v10 current leader and its endpoint; v11
//   TRANSACTION_ABORTABLE; v12 implicit AddPartitionsToTxn (KIP-890); v13 topic IDs.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  produceApi,
  type ProduceRequest,
  type ProduceResponse,
} from '../../src/wire/messages/00-produce.ts'
import {
  BATCH_HEADER_BYTES,
  BATCH_MAGIC,
  CODEC_MASK,
  TRANSACTIONAL_BIT,
  batchAttributes,
  batchMagic,
} from '../../src/wire/record-batch.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { Policy } from '../config/policy/policy.ts'
import { rejectedAppend, type AppendResult } from '../log/append-result.ts'
import { isInternalTopic } from '../metadata/topic-name.ts'
import { NO_RECORDS, UNKNOWN_LEADER } from '../replica/fetch/fetch-result.ts'
import type { AppendEntry } from '../replica/produce/append-input.ts'
import type { TransactionSupport } from '../replica/produce/transaction-verifier.ts'
import { authorize, DENIED } from './authorization/access.ts'
import { checkedByHandler } from './authorization/rules.ts'
import { convertProduced } from './legacy/produce-conversion.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'
import { mergedTopics } from './shared/repeated-topics.ts'
import { leaderEndpoints, resolveTopic } from './shared/topic-lookup.ts'

type TopicResponse = NonNullable<Input<ProduceResponse>['responses']>[number]
type PartitionResponse = NonNullable<TopicResponse['partitionResponses']>[number]
type TopicData = ProduceRequest['topicData'][number]

/** First Produce version that requires record batches (KIP-98). */
const BATCH_VERSION = 3
const CURRENT_LEADER_VERSION = 10
/** First Produce version whose clients understand TRANSACTION_ABORTABLE (KIP-890). */
const ABORTABLE_VERSION = 11
const IMPLICIT_TRANSACTION_VERSION = 12
/** First Produce version that supports zstd (KIP-110). */
const ZSTD_VERSION = 7
const ZSTD = 4
/** First Produce version that identifies topics by ID (KIP-516). */
const TOPIC_ID_VERSION = 13
const ADMIN_CLIENT_ID = '__admin_client'

export const produceHandler: HandlerOf<typeof produceApi> = {
  api: produceApi,
  minVersion: 3,
  maxVersion: 13,
  listeners: ['broker'],
  authorization: checkedByHandler('WRITE on each topic, and on the transactional ID'),
  // A transactional append may wait for its verification.
  allowsPipelining: ({ transactionalId }) => transactionalId === null,
  handle(context, request, respond) {
    const { acks, timeoutMs, transactionalId } = request
    const topics = dedupePartitions(request.topicData)
    const requestError = validateRequest(context, request, topics)
    const entries = convertEntries(context, toEntries(context, topics, requestError))

    const { policy, replicas } = context.services
    replicas.append({
      requiredAcks: acks,
      timeoutMs,
      origin: 'client',
      entries: policy === null ? entries : entries.map((entry) => applyPolicy(policy, entry)),
      transaction:
        transactionalId === null
          ? undefined
          : { transactionalId, support: supportOf(context.apiVersion) },
      onDeferred: context.onDeferred,
      onAppend: context.onAppend,
      respond: (results) => {
        context.onAppended?.(results)
        context.counter?.onAppended(context.clientId ?? '', request, results)
        if (acks !== 0) return respond(toResponse(context, topics, results))
        // With acks=0 there is no response, so closing the connection signals an error.
        respond(results.some(({ error }) => error !== ErrorCode.NONE) ? 'close' : null)
      },
    })
  },
}

/** If a request lists a partition twice, the last entry wins, as in Kafka. */
function dedupePartitions(topics: readonly TopicData[]): readonly TopicData[] {
  if (topics.length === 1 && topics[0]?.partitionData.length === 1) return topics
  return mergedTopics(topics, {
    key: ({ name, topicId }) => (name === '' ? topicId : name),
    partitions: ({ partitionData }) => partitionData,
    with: (topic, partitions) => {
      const last = new Map(partitions.map((each) => [each.index, each]))
      return { ...topic, partitionData: [...last.values()] }
    },
  })
}

function validateRequest(
  context: RequestContext,
  request: ProduceRequest,
  topics: readonly TopicData[],
): ErrorCode {
  if (request.acks !== -1 && request.acks !== 0 && request.acks !== 1) {
    return ErrorCode.INVALID_REQUIRED_ACKS
  }
  const { transactionalId } = request
  if (!hasTransactionalRecords(topics)) return ErrorCode.NONE
  const isAllowed =
    transactionalId !== null && authorize(context, 'WRITE', 'TRANSACTIONAL_ID', transactionalId)
  return isAllowed ? ErrorCode.NONE : DENIED.TRANSACTIONAL_ID
}

function supportOf(version: number): TransactionSupport {
  if (version >= IMPLICIT_TRANSACTION_VERSION) return 'implicit'
  return version >= ABORTABLE_VERSION ? 'abortable' : 'old'
}

function hasTransactionalRecords(topics: readonly TopicData[]): boolean {
  return topics.some(({ partitionData }) =>
    partitionData.some(({ records }) => (attributesOf(records) & TRANSACTIONAL_BIT) !== 0),
  )
}

/** Attributes of the first batch, or 0 if there is no batch with magic 2. */
function attributesOf(records: Buffer | null): number {
  if (records === null || records.length < BATCH_HEADER_BYTES) return 0
  return batchMagic(records, 0) === BATCH_MAGIC ? batchAttributes(records, 0) : 0
}

/** Returns one entry per partition, including the partitions that fail validation. */
function toEntries(
  context: RequestContext,
  topics: readonly TopicData[],
  requestError: ErrorCode,
): AppendEntry[] {
  const entries: AppendEntry[] = []
  for (const data of topics) {
    const { name, id, isKnown } = resolveTopic(context, { name: data.name, id: data.topicId })
    const topicError = validateTopic(context, name, isKnown, requestError)
    for (const { index, records } of data.partitionData) {
      const entry = { topic: name, topicId: id, partition: index, records: records ?? NO_RECORDS }
      const error =
        topicError === ErrorCode.NONE
          ? validatePartition(context, name, index, records)
          : topicError
      entries.push(
        error === ErrorCode.NONE ? entry : { ...entry, rejection: rejectedAppend(entry, error) },
      )
    }
  }
  return entries
}

function convertEntries(
  { services, apiVersion }: RequestContext,
  entries: readonly AppendEntry[],
): readonly AppendEntry[] {
  const allowsMessageSets = apiVersion < BATCH_VERSION
  if (!allowsMessageSets && services.release.rules.ignoresMessageFormatVersion) return entries

  const count = { records: 0 }
  return entries.map((entry) =>
    entry.rejection === undefined
      ? convertProduced(services, entry, allowsMessageSets, count)
      : entry,
  )
}

function applyPolicy(policy: Policy, entry: AppendEntry): AppendEntry {
  const message = policy.validateCodec(attributesOf(entry.records) & CODEC_MASK)
  if (message === null || entry.rejection !== undefined) return entry

  const rejection = rejectedAppend(entry, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, { message })
  return { ...entry, rejection }
}

function validateTopic(
  context: RequestContext,
  topic: string,
  isKnown: boolean,
  requestError: ErrorCode,
): ErrorCode {
  if (requestError === DENIED.TRANSACTIONAL_ID) return requestError
  if (!isKnown && context.apiVersion >= TOPIC_ID_VERSION) return ErrorCode.UNKNOWN_TOPIC_ID
  if (!authorize(context, 'WRITE', 'TOPIC', topic)) return DENIED.TOPIC
  if (requestError !== ErrorCode.NONE) return requestError
  if (!isKnown) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const isForbidden = isInternalTopic(topic) && context.clientId !== ADMIN_CLIENT_ID
  return isForbidden ? ErrorCode.INVALID_TOPIC_EXCEPTION : ErrorCode.NONE
}

function validatePartition(
  { services, apiVersion }: RequestContext,
  topic: string,
  index: number,
  records: Buffer | null,
): ErrorCode {
  if (services.image().partition(topic, index) === null) {
    return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  }
  if (records === null) return ErrorCode.INVALID_RECORD
  const isZstd = (attributesOf(records) & CODEC_MASK) === ZSTD
  return isZstd && apiVersion < ZSTD_VERSION
    ? ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
    : ErrorCode.NONE
}

/** `results` holds one result per partition of `topics`, in the same order. */
function toResponse(
  context: RequestContext,
  topics: readonly TopicData[],
  results: readonly AppendResult[],
): Input<ProduceResponse> {
  const leaderIds: number[] = []
  const partitions = results.map((result) => {
    const response = toPartitionResponse(result, context.apiVersion)
    const { error, currentLeader = UNKNOWN_LEADER } = result
    const hasNewLeader = error === ErrorCode.NOT_LEADER_OR_FOLLOWER && currentLeader.leaderId !== -1
    if (!hasNewLeader || context.apiVersion < CURRENT_LEADER_VERSION) return response
    leaderIds.push(currentLeader.leaderId)
    return { ...response, currentLeader }
  })
  let end = 0
  const responses = topics.map(({ name, topicId, partitionData }) => {
    const start = end
    end += partitionData.length
    return { name, topicId, partitionResponses: partitions.slice(start, end) }
  })
  const nodeEndpoints = leaderIds.length === 0 ? [] : leaderEndpoints(context, new Set(leaderIds))
  return { responses, nodeEndpoints }
}

function toPartitionResponse(result: AppendResult, version: number): PartitionResponse {
  // The topic can be deleted while an append waits.
  const isUnknownName = result.error === ErrorCode.UNKNOWN_TOPIC_ID && version < TOPIC_ID_VERSION
  return {
    index: result.partition,
    errorCode: isUnknownName ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : result.error,
    baseOffset: result.baseOffset,
    logAppendTimeMs: result.logAppendTimeMs,
    logStartOffset: result.logStartOffset,
    recordErrors: result.recordErrors.map(({ batchIndex, message }) => ({
      batchIndex,
      batchIndexErrorMessage: message,
    })),
    errorMessage: result.message,
  }
}
