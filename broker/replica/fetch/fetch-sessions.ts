import type { Clock } from '../../../src/ports/clock.ts'
import type { Random } from '../../../src/ports/random.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { FetchEntry, FetchPartitionResult } from './fetch-result.ts'
import {
  FetchSession,
  newSessionPartition,
  nextSessionEpoch,
  updateCachedOffsets,
  type PartitionRef,
  type SessionPartition,
} from './fetch-session.ts'

/** Kafka's min.incremental.fetch.session.eviction.ms, which is not configurable there either. */
export const SESSION_EVICTION_MS = 120_000
const NO_SESSION = 0
/** INITIAL_EPOCH requests a new session. FINAL_EPOCH requests none and closes the named one. */
const INITIAL_EPOCH = 0
const FINAL_EPOCH = -1

export interface FetchSessionRequest {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly isFollower: boolean
  /** From Fetch version 13, entries have topic IDs instead of names. */
  readonly usesTopicIds: boolean
  readonly wanted: readonly FetchEntry[]
  readonly forgotten: readonly PartitionRef[]
}

export interface FetchSessionResponse {
  readonly error: ErrorCode
  readonly sessionId: number
  readonly results: readonly FetchPartitionResult[]
}

/** How an incremental request has changed its session. */
export interface SessionChanges {
  readonly session: FetchSession
  readonly updated: readonly SessionPartition[]
  readonly hasRemovals: boolean
}

/** The partitions to read for one request, and the way to build its response. */
export interface FetchContext {
  /** Lists the whole session, in read order. */
  partitions(): readonly SessionPartition[]
  /** Only for an incremental request. */
  readonly changes?: SessionChanges
  /** Call once. `results` is parallel to the first argument: `partitions` in any order. */
  buildResponse(
    requested: readonly SessionPartition[],
    results: readonly FetchPartitionResult[],
  ): FetchSessionResponse
  /** Call instead of `buildResponse`. It has no partitions, creates no session and caches nothing. */
  buildThrottledResponse(): FetchSessionResponse
}

export interface FetchSessionsOptions {
  readonly clock: Clock
  readonly random: Random
  /** max.incremental.fetch.session.cache.slots. */
  readonly maxSessions: () => number
}

/**
 * The broker's fetch session cache (KIP-227). When it is full, a session idle for two minutes is
 * evicted, or else the least valuable session that is at least two minutes old. Follower sessions
 * rank above consumer sessions, then larger above smaller. A follower may evict a consumer session
 * of any age. A fetcher that gets no session receives full responses with session ID 0.
 */
export class FetchSessions {
  readonly #options: FetchSessionsOptions
  /** Ordered from least to most recently used. */
  readonly #sessions = new Map<number, FetchSession>()

  constructor(options: FetchSessionsOptions) {
    this.#options = options
  }

  get size(): number {
    return this.#sessions.size
  }

  /** Returns the request's fetch context, or a top-level error code. */
  open(request: FetchSessionRequest): FetchContext | ErrorCode {
    const { sessionId, sessionEpoch } = request
    if (sessionEpoch !== INITIAL_EPOCH && sessionEpoch !== FINAL_EPOCH) {
      return this.#openIncremental(request)
    }
    if (sessionId !== NO_SESSION) this.#sessions.delete(sessionId)
    const isSessionWanted = sessionEpoch === INITIAL_EPOCH
    return isSessionWanted ? this.#fullContext(request) : sessionlessContext(request.wanted)
  }

  #openIncremental(request: FetchSessionRequest): FetchContext | ErrorCode {
    const session = this.#sessions.get(request.sessionId)
    if (session === undefined) return ErrorCode.FETCH_SESSION_ID_NOT_FOUND
    if (session.epoch !== request.sessionEpoch) return ErrorCode.INVALID_FETCH_SESSION_EPOCH
    if (session.usesTopicIds !== request.usesTopicIds) return ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR
    const updated = session.update(request.wanted, request.forgotten)
    this.#sessions.delete(session.id)
    if (session.size === 0) return sessionlessContext(request.wanted)
    this.#sessions.set(session.id, session)
    session.lastUsedMs = this.#nowMs()
    const epoch = nextSessionEpoch(session.epoch)
    session.epoch = epoch
    return {
      partitions: () => session.partitions,
      changes: { session, updated, hasRemovals: request.forgotten.length > 0 },
      buildResponse: (requested, results) =>
        // If a newer request has arrived, this response must not change the cached offsets.
        session.epoch === epoch
          ? {
              error: ErrorCode.NONE,
              sessionId: session.id,
              results: session.filterChanged(requested, results),
            }
          : {
              error: ErrorCode.INVALID_FETCH_SESSION_EPOCH,
              sessionId: session.id,
              results: [],
            },
      buildThrottledResponse: () => ({
        error: session.epoch === epoch ? ErrorCode.NONE : ErrorCode.INVALID_FETCH_SESSION_EPOCH,
        sessionId: session.id,
        results: [],
      }),
    }
  }

  #fullContext({ wanted, isFollower, usesTopicIds }: FetchSessionRequest): FetchContext {
    return {
      partitions: () => partitionsOf(wanted),
      buildResponse: (requested, results) => {
        const sessionId = this.#create(requested, isFollower, usesTopicIds)
        if (sessionId !== NO_SESSION) {
          results.forEach((result, index) => {
            const partition = requested[index]
            if (partition !== undefined) updateCachedOffsets(partition, result)
          })
        }
        return { error: ErrorCode.NONE, sessionId, results }
      },
      buildThrottledResponse: emptyResponse,
    }
  }

  #create(
    partitions: readonly SessionPartition[],
    isPrivileged: boolean,
    usesTopicIds: boolean,
  ): number {
    if (!this.#makeRoom(isPrivileged, partitions.length)) return NO_SESSION
    const id = this.#newId()
    const options = { id, isPrivileged, usesTopicIds, createdAtMs: this.#nowMs() }
    this.#sessions.set(id, new FetchSession(options, partitions))
    return id
  }

  #makeRoom(isPrivileged: boolean, size: number): boolean {
    if (this.#sessions.size < this.#options.maxSessions()) return true
    const [oldest] = this.#sessions.values()
    if (oldest === undefined) return false
    if (this.#nowMs() - oldest.lastUsedMs > SESSION_EVICTION_MS) {
      return this.#sessions.delete(oldest.id)
    }
    let least: FetchSession | null = null
    for (const session of this.#sessions.values()) {
      const isOldEnough = session.lastUsedMs - session.createdAtMs > SESSION_EVICTION_MS
      const isEvictable = isOldEnough || (isPrivileged && !session.isPrivileged)
      if (isEvictable && (least === null || compareEvictionKeys(session, least) < 0))
        least = session
    }
    if (least === null) return false
    const isWorthMore = compareEvictionKeys({ isPrivileged, size, id: NO_SESSION }, least) > 0
    return isWorthMore && this.#sessions.delete(least.id)
  }

  #newId(): number {
    for (;;) {
      // Ids are positive int32.
      const id = this.#options.random.u32() >>> 1
      if (id !== NO_SESSION && !this.#sessions.has(id)) return id
    }
  }

  #nowMs(): number {
    return this.#options.clock.monoMs()
  }
}

type EvictionKey = Pick<FetchSession, 'isPrivileged' | 'size' | 'id'>

function compareEvictionKeys(a: EvictionKey, b: EvictionKey): number {
  if (a.isPrivileged !== b.isPrivileged) return a.isPrivileged ? 1 : -1
  return a.size === b.size ? a.id - b.id : a.size - b.size
}

function sessionlessContext(wanted: readonly FetchEntry[]): FetchContext {
  return {
    partitions: () => partitionsOf(wanted),
    buildResponse: (_, results) => ({ error: ErrorCode.NONE, sessionId: NO_SESSION, results }),
    buildThrottledResponse: emptyResponse,
  }
}

function emptyResponse(): FetchSessionResponse {
  return { error: ErrorCode.NONE, sessionId: NO_SESSION, results: [] }
}

/** If a partition is listed twice, the last entry wins. */
function partitionsOf(wanted: readonly FetchEntry[]): readonly SessionPartition[] {
  const partitions = new Map<string, SessionPartition>()
  for (const entry of wanted) {
    const partition = newSessionPartition(entry)
    partitions.set(partition.key, partition)
  }
  return [...partitions.values()]
}
