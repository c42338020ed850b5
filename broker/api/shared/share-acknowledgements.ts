import type { Uuid } from '../../../src/base/uuid.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { gather } from '../../coordinator/gather.ts'
import type { Acknowledgement, ShareProblem } from '../../share/acknowledgement.ts'
import { authorize, DENIED } from '../authorization/access.ts'
import type { RequestContext } from '../request-context.ts'

const RENEW = 4
const RENEW_VERSION = 2
const MAX_MEMBER_ID_LENGTH = 36

/** The fields that ShareFetch and ShareAcknowledge have in common. */
export interface AcknowledgingRequest {
  readonly isRenewAck: boolean
  readonly topics: readonly {
    readonly topicId: Uuid
    readonly partitions: readonly {
      readonly partitionIndex: number
      readonly acknowledgementBatches: readonly Acknowledgement[]
    }[]
  }[]
}

export interface AcknowledgedPartition {
  readonly topicId: Uuid
  readonly partition: number
  readonly problem: ShareProblem | null
}

/** A client-generated member ID must be non-empty and no longer than a UUID. */
export function isMemberId(memberId: string | null): memberId is string {
  return memberId !== null && memberId !== '' && memberId.length <= MAX_MEMBER_ID_LENGTH
}

/** Validates and applies acknowledgements, then calls `done` once with the partition results. */
export function acknowledgeAll(
  context: RequestContext,
  member: { readonly groupId: string; readonly memberId: string },
  request: AcknowledgingRequest,
  done: (results: readonly AcknowledgedPartition[]) => void,
): void {
  const { services, apiVersion } = context
  const image = services.image()
  const requested = requestedPartitions(request)
  const isRenewAllowed = apiVersion >= RENEW_VERSION && request.isRenewAck
  let isAnyApplied = false
  const put = gather<AcknowledgedPartition>(requested.length, (results) => {
    // If no acknowledgement reached a share partition, Kafka returns only the errors.
    done(isAnyApplied ? results : results.filter(({ problem }) => problem !== null))
  })
  for (const [index, { topicId, partition, batches }] of requested.entries()) {
    const complete = (problem: ShareProblem | null): void =>
      put(index, { topicId, partition, problem })
    const topic = image.topicsById.get(topicId)
    if (topic === undefined) complete(validationError(ErrorCode.UNKNOWN_TOPIC_ID))
    else if (!areValid(batches, isRenewAllowed))
      complete(validationError(ErrorCode.INVALID_REQUEST))
    else if (!authorize(context, 'READ', 'TOPIC', topic.name)) {
      complete(validationError(DENIED.TOPIC))
    } else if (!topic.partitions.has(partition)) {
      complete(validationError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
    } else if (batches.length === 0) complete(null)
    else {
      isAnyApplied = true
      const id = { groupId: member.groupId, topicId, partition }
      services.shareLeader.partitions.acknowledge(id, member.memberId, batches, complete)
    }
  }
}

interface RequestedPartition {
  readonly topicId: Uuid
  readonly partition: number
  readonly batches: readonly Acknowledgement[]
}

/** If a request lists a partition twice, the last entry wins. */
function requestedPartitions({ topics }: AcknowledgingRequest): readonly RequestedPartition[] {
  const requested = new Map<string, RequestedPartition>()
  for (const { topicId, partitions } of topics) {
    for (const { partitionIndex: partition, acknowledgementBatches: batches } of partitions) {
      requested.set(`${topicId}-${partition}`, { topicId, partition, batches })
    }
  }
  return [...requested.values()]
}

/** Kafka sends no message with these validation errors. */
function validationError(error: ErrorCode): ShareProblem {
  return { error, text: null }
}

/** Batches must be in offset order, with either a single type or one type per offset. */
function areValid(batches: readonly Acknowledgement[], isRenewAllowed: boolean): boolean {
  const highestType = isRenewAllowed ? RENEW : RENEW - 1
  let previousEnd = -1
  return batches.every(({ firstOffset, lastOffset, acknowledgeTypes }) => {
    const count = acknowledgeTypes.length
    const isOrdered = firstOffset <= lastOffset && firstOffset >= previousEnd
    previousEnd = lastOffset
    return (
      isOrdered &&
      (count === 1 || count === lastOffset - firstOffset + 1) &&
      acknowledgeTypes.every((type) => type >= 0 && type <= highestType)
    )
  })
}
