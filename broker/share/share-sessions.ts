import type { Uuid } from '../../src/base/uuid.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'

const OPENING = 0
/** The epoch of a request that closes the session. */
export const CLOSING_EPOCH = -1
const FIRST_EPOCH = 1
const LAST_EPOCH = 0x7fff_ffff

export interface SessionPartition {
  readonly topicId: Uuid
  readonly partition: number
  /** The topic's name when it was added to the session; null if the ID was unknown. */
  readonly topic: string | null
}

interface Session {
  readonly groupId: string
  readonly memberId: string
  epoch: number
  readonly partitions: Map<string, SessionPartition>
  /** Partitions that the next response must include even if they have no records. */
  readonly awaited: Set<string>
}

export interface OpenShareSession {
  readonly groupId: string
  readonly memberId: string
  readonly epoch: number
  readonly wanted: readonly SessionPartition[]
  readonly forgotten: readonly Pick<SessionPartition, 'topicId' | 'partition'>[]
  readonly hasAcknowledgements: boolean
}

/** The partitions that one request reads. */
export interface ShareSessionView {
  readonly partitions: readonly SessionPartition[]
  /** Removes unchanged partitions from an incremental response. */
  select<Result extends PartitionSummary>(results: readonly Result[]): readonly Result[]
}

export interface PartitionSummary {
  readonly topicId: Uuid
  readonly partition: number
  readonly errorCode: number
  readonly hasRecords: boolean
}

/**
 * Tracks the partitions that each member fetches from this broker, so that requests list only
 * changes (KIP-932). The epoch counts requests, so a member that loses a response starts over.
 */
export class ShareSessions {
  readonly #maxSessions: () => number
  readonly #sessions = new Map<string, Session>()

  /** `maxSessions`: group.share.max.share.sessions. */
  constructor(maxSessions: () => number) {
    this.#maxSessions = maxSessions
  }

  /** Opens, continues or closes the session of a ShareFetch request. */
  open(request: OpenShareSession): ShareSessionView | ErrorCode {
    const { groupId, memberId, epoch, wanted } = request
    const key = keyOf(groupId, memberId)
    const session = this.#sessions.get(key)
    if (epoch === CLOSING_EPOCH) {
      return session === undefined ? ErrorCode.SHARE_SESSION_NOT_FOUND : NOTHING
    }
    if (epoch === OPENING) {
      if (request.hasAcknowledgements) return ErrorCode.INVALID_REQUEST
      this.#sessions.delete(key)
      if (this.#sessions.size >= this.#maxSessions()) return ErrorCode.SHARE_SESSION_LIMIT_REACHED
      const partitions = new Map(wanted.map((each) => [partitionKey(each), each]))
      const awaited = new Set<string>()
      this.#sessions.set(key, { groupId, memberId, epoch: FIRST_EPOCH, partitions, awaited })
      return { partitions: [...partitions.values()], select: (results) => results }
    }
    if (session === undefined) return ErrorCode.SHARE_SESSION_NOT_FOUND
    if (session.epoch !== epoch) return ErrorCode.INVALID_SHARE_SESSION_EPOCH
    update(session, request)
    session.epoch = nextEpoch(epoch)
    return {
      partitions: [...session.partitions.values()],
      select: (results) => results.filter((result) => mustInclude(session, result)),
    }
  }

  /** Advances the session epoch for a ShareAcknowledge request. */
  advance(groupId: string, memberId: string, epoch: number): ErrorCode {
    if (epoch === OPENING) return ErrorCode.INVALID_SHARE_SESSION_EPOCH
    const session = this.#sessions.get(keyOf(groupId, memberId))
    if (session === undefined) return ErrorCode.SHARE_SESSION_NOT_FOUND
    if (epoch === CLOSING_EPOCH) return ErrorCode.NONE
    if (session.epoch !== epoch) return ErrorCode.INVALID_SHARE_SESSION_EPOCH
    session.epoch = nextEpoch(epoch)
    return ErrorCode.NONE
  }

  /** Closes a session and returns its partitions. */
  close(groupId: string, memberId: string): readonly SessionPartition[] {
    const key = keyOf(groupId, memberId)
    const session = this.#sessions.get(key)
    this.#sessions.delete(key)
    return [...(session?.partitions.values() ?? [])]
  }

  hasGroup(groupId: string): boolean {
    return [...this.#sessions.values()].some((session) => session.groupId === groupId)
  }

  closeAll(): void {
    this.#sessions.clear()
  }
}

const NOTHING: ShareSessionView = { partitions: [], select: (results) => results }

function update(session: Session, { wanted, forgotten }: OpenShareSession): void {
  for (const each of wanted) {
    const key = partitionKey(each)
    if (session.partitions.has(key)) continue
    session.partitions.set(key, each)
    session.awaited.add(key)
  }
  for (const each of forgotten) session.partitions.delete(partitionKey(each))
}

/** Includes a partition that is new, has records or an error, or has just recovered. */
function mustInclude(session: Session, result: PartitionSummary): boolean {
  const key = partitionKey(result)
  const isAwaited = session.awaited.delete(key)
  const partition = session.partitions.get(key)
  if (result.errorCode !== ErrorCode.NONE) session.awaited.add(key)
  if (result.hasRecords && partition !== undefined) {
    // A partition that returned records moves to the end of the fetch order.
    session.partitions.delete(key)
    session.partitions.set(key, partition)
  }
  return result.hasRecords || isAwaited || result.errorCode !== ErrorCode.NONE
}

function nextEpoch(epoch: number): number {
  return epoch >= LAST_EPOCH ? FIRST_EPOCH : epoch + 1
}

function keyOf(groupId: string, memberId: string): string {
  return `${memberId} ${groupId}`
}

function partitionKey({ topicId, partition }: Pick<SessionPartition, 'topicId' | 'partition'>) {
  return `${topicId}-${partition}`
}
