// Versions: 1-2.
// Behaviour: applies any piggybacked acknowledgements, then acquires records under a time-limited
//   lock and returns them with their delivery counts. Supports long polling and share sessions.
// Added: v2 strict record limit (KIP-1206), lock renewal (KIP-1222).
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  shareFetchApi,
  type ShareFetchRequest,
  type ShareFetchResponse,
} from '../../src/wire/messages/78-share-fetch.ts'
import type { Input } from '../../src/wire/schema.ts'
import { gather } from '../coordinator/gather.ts'
import { authorize, DENIED } from './authorization/access.ts'
import { allOf, checkedByHandler, onShareGroup } from './authorization/rules.ts'
import type { HandlerOf, RequestContext, Respond } from './request-context.ts'
import { responseBytesOf } from '../replica/fetch/fetch-result.ts'
import type { RequestedPartition, ShareFetchResult } from '../share/share-fetch.ts'
import {
  CLOSING_EPOCH,
  type SessionPartition,
  type ShareSessionView,
} from '../share/share-sessions.ts'
import {
  acknowledgeAll,
  isMemberId,
  type AcknowledgedPartition,
} from './shared/share-acknowledgements.ts'
import { areSharesEnabled, byTopic, leaderHints } from './shared/share-responses.ts'

/** Acquire modes: batch-optimized, and record limit (KIP-1206). */
const BATCH_MODE = 0
const STRICT_MODE = 1
const NO_RECORDS = Buffer.alloc(0)

type PartitionResponse = NonNullable<
  NonNullable<NonNullable<Input<ShareFetchResponse>['responses']>[number]['partitions']>[number]
>

/** The validated group ID and member ID of a request. */
interface Member {
  readonly groupId: string
  readonly memberId: string
}

export const shareFetchHandler: HandlerOf<typeof shareFetchApi> = {
  api: shareFetchApi,
  minVersion: 1,
  maxVersion: 2,
  listeners: ['broker'],
  authorization: allOf(onShareGroup(), checkedByHandler('READ on each topic')),
  handle(context, request, respond) {
    const { groupId, memberId } = request
    if (!areSharesEnabled(context)) return respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION })
    if (groupId === null || !isMemberId(memberId) || isInvalidRenewal(request)) {
      return respond({ errorCode: ErrorCode.INVALID_REQUEST })
    }
    const member = { groupId, memberId }
    const session = openSession(context, member, request)
    if (session === ErrorCode.SHARE_SESSION_LIMIT_REACHED) {
      // Delay the response, because the client would otherwise retry immediately.
      const reject = (): void => respond({ errorCode: session })
      context.services.clock.after(Math.max(0, request.maxWaitMs), 'share-fetch.refusal', reject)
    } else if (typeof session === 'number') respond({ errorCode: session })
    else if (request.shareAcquireMode !== BATCH_MODE && request.shareAcquireMode !== STRICT_MODE) {
      respond({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR })
    } else acknowledgeAndFetch(context, member, request, session, respond)
  },
}

/** A renewal must not fetch records, because the fetch could outlast the locks. */
function isInvalidRenewal(request: ShareFetchRequest): boolean {
  const { isRenewAck, maxBytes, minBytes, maxRecords, maxWaitMs } = request
  return isRenewAck && [maxBytes, minBytes, maxRecords, maxWaitMs].some((value) => value !== 0)
}

function openSession(
  { services, whenDisconnected }: RequestContext,
  member: Member,
  request: ShareFetchRequest,
): ShareSessionView | ErrorCode {
  const image = services.image()
  const wanted = request.topics.flatMap(({ topicId, partitions }) =>
    partitions.map(({ partitionIndex }) => ({
      topicId,
      partition: partitionIndex,
      topic: image.topicsById.get(topicId)?.name ?? null,
    })),
  )
  const forgotten = request.forgottenTopicsData.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, partition })),
  )
  const hasAcknowledgements = hasAnyAcknowledgement(request)
  const epoch = request.shareSessionEpoch
  return services.shareLeader.openSession(
    { ...member, epoch, wanted, forgotten, hasAcknowledgements },
    whenDisconnected,
  )
}

function hasAnyAcknowledgement({ topics }: ShareFetchRequest): boolean {
  return topics.some(({ partitions }) =>
    partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.length > 0),
  )
}

/** Acknowledges and fetches, then combines both results in one response. */
function acknowledgeAndFetch(
  context: RequestContext,
  member: Member,
  request: ShareFetchRequest,
  session: ShareSessionView,
  respond: Respond<ShareFetchResponse>,
): void {
  let acknowledged: readonly AcknowledgedPartition[] = []
  let fetched: readonly PartitionResult[] = []
  const complete = gather<null>(2, () => {
    if (request.shareSessionEpoch === CLOSING_EPOCH) {
      context.services.shareLeader.endSession(member.groupId, member.memberId)
    }
    respond(responseOf(context, member, session.select(fetched), acknowledged))
  })
  if (hasAnyAcknowledgement(request)) {
    acknowledgeAll(context, member, request, (results) => {
      acknowledged = results
      complete(0, null)
    })
  } else complete(0, null)
  fetch(context, member, request, session.partitions, (results) => {
    fetched = results
    complete(1, null)
  })
}

interface PartitionResult extends Pick<ShareFetchResult, 'topicId' | 'partition'> {
  readonly errorCode: ErrorCode
  readonly hasRecords: boolean
  readonly read: ShareFetchResult | null
}

function fetch(
  context: RequestContext,
  member: Member,
  request: ShareFetchRequest,
  partitions: readonly SessionPartition[],
  done: (results: readonly PartitionResult[]) => void,
): void {
  const { services, clientId, listenerName, quota } = context
  // The quota is checked first, because discarding acquired records would use up a delivery attempt.
  if (request.isRenewAck || quota?.admitFetch(0) === false) return done([])
  const maxQuotaBytes = quota?.maxFetchBytes ?? Infinity
  const image = services.image()
  const known: RequestedPartition[] = []
  const rejected: PartitionResult[] = []
  for (const { topic, topicId, partition } of partitions) {
    const isDenied = topic !== null && !authorize(context, 'READ', 'TOPIC', topic)
    if (
      topic !== null &&
      !isDenied &&
      image.topicsById.get(topicId)?.partitions.has(partition) === true
    ) {
      known.push({ topic, topicId, partition })
      continue
    }
    const missing =
      topic === null ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const errorCode = isDenied ? DENIED.TOPIC : missing
    rejected.push({ topicId, partition, errorCode, hasRecords: false, read: null })
  }
  // Each request starts with a different partition, so that none is starved.
  const first = known.length === 0 ? 0 : Math.max(0, request.shareSessionEpoch) % known.length
  // An expired request acquires records, so an early end would defeat a minimum size.
  const maxEmptyWaitMs = request.minBytes <= 1 ? context.maxEmptyWaitMs : undefined
  services.shareLeader.partitions.fetch(
    {
      ...member,
      clientId,
      listenerName,
      maxWaitMs: Math.min(request.maxWaitMs, maxEmptyWaitMs ?? Infinity),
      minBytes: Math.min(request.minBytes, maxQuotaBytes),
      maxBytes: Math.min(request.maxBytes, services.config.int('fetch.max.bytes'), maxQuotaBytes),
      maxRecords: request.maxRecords,
      batchSize: request.batchSize,
      isStrict: request.shareAcquireMode === STRICT_MODE,
      partitions: [...known.slice(first), ...known.slice(0, first)],
    },
    (results) => {
      for (const { topic, records } of results) {
        services.replicas.stats.countSent(topic, records.length, false)
      }
      quota?.chargeFetch(responseBytesOf(results))
      const read = results.map((result) => ({
        topicId: result.topicId,
        partition: result.partition,
        errorCode: result.problem?.error ?? ErrorCode.NONE,
        hasRecords: result.records.length > 0,
        read: result,
      }))
      done([...read, ...rejected])
    },
  )
}

function responseOf(
  context: RequestContext,
  { groupId }: Member,
  fetched: readonly PartitionResult[],
  acknowledged: readonly AcknowledgedPartition[],
): Input<ShareFetchResponse> {
  const { nodeEndpoints, currentLeaderOf } = leaderHints(context)
  const left = new Map(acknowledged.map((each) => [keyOf(each), each]))
  const results = fetched.map((result) => {
    const own = left.get(keyOf(result))
    left.delete(keyOf(result))
    const currentLeader = currentLeaderOf(result, result.errorCode)
    const { errorCode, partition: partitionIndex, read, topicId } = result
    const records = read?.records ?? NO_RECORDS
    const acquiredRecords = read?.acquired ?? []
    const fields = { partitionIndex, errorCode, records, acquiredRecords, ...currentLeader }
    return { topicId, partition: { ...fields, ...acknowledgementOf(own) } }
  })
  const others = [...left.values()].map((each) => ({
    topicId: each.topicId,
    partition: {
      partitionIndex: each.partition,
      records: NO_RECORDS,
      ...acknowledgementOf(each),
    },
  }))
  return {
    acquisitionLockTimeoutMs: context.services.shareLeader.settingsOf(groupId).recordLockMs(),
    responses: byTopic<PartitionResponse>([...results, ...others]),
    nodeEndpoints: nodeEndpoints(),
  }
}

function acknowledgementOf(acknowledged: AcknowledgedPartition | undefined): PartitionResponse {
  const problem = acknowledged?.problem ?? null
  if (problem === null) return {}
  return { acknowledgeErrorCode: problem.error, acknowledgeErrorMessage: problem.text }
}

function keyOf({ topicId, partition }: Pick<AcknowledgedPartition, 'topicId' | 'partition'>) {
  return `${topicId}-${partition}`
}
