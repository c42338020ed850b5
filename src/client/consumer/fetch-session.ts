import type { LeaderEpoch, Offset } from '../../base/ids.ts'
import { topicPartitionKey } from '../../base/topic-partition.ts'
import { ZERO_UUID, type Uuid } from '../../base/uuid.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import type { FetchRequest } from '../../wire/messages/01-fetch.ts'
import type { Input } from '../../wire/schema.ts'

export interface FetchTarget {
  readonly topic: string
  /** If any partition has `ZERO_UUID`, the session uses topic names. */
  readonly topicId: Uuid
  readonly partition: number
  readonly currentLeaderEpoch: LeaderEpoch
  readonly fetchOffset: Offset
  readonly lastFetchedEpoch: LeaderEpoch
  readonly logStartOffset: Offset
  readonly partitionMaxBytes: number
}

/** The Fetch request fields that the session determines. */
export type SessionFields = Required<
  Pick<Input<FetchRequest>, 'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'>
>

const NO_SESSION = 0
const INITIAL_EPOCH = 0
const EPOCH_MAX = 2_147_483_647

/**
 * The client side of an incremental fetch session with one broker (KIP-227). A request lists only
 * the changes since the previous one, and any error causes a full fetch. Every `next` must be
 * followed by one `onResponse` or `onLost`.
 */
export class FetchSessionClient {
  #sessionId = NO_SESSION
  #epoch = INITIAL_EPOCH
  #usesTopicIds = false
  /** The partitions in the broker's session, in the order of the last request. */
  #sessionPartitions: readonly FetchTarget[] = []
  /** The targets of `nextChanged` since the last `next`, which replace those in the list. */
  readonly #updates = new Map<string, FetchTarget>()

  /** Whether the next request is a full fetch. */
  get isFull(): boolean {
    return this.#epoch === INITIAL_EPOCH
  }

  /** Builds the next request from the complete list of partitions to fetch. */
  next(targets: readonly FetchTarget[]): SessionFields {
    const usesTopicIds = targets.every(({ topicId }) => topicId !== ZERO_UUID)
    if (usesTopicIds !== this.#usesTopicIds) this.restart()
    this.#usesTopicIds = usesTopicIds
    const { changed, forgotten } = changesOf(
      this.isFull ? [] : this.#currentPartitions(),
      targets,
      usesTopicIds,
    )
    this.#sessionPartitions = targets
    if (this.#updates.size > 0) this.#updates.clear()
    return this.#fields({ changed, forgotten })
  }

  /** Like `next`, for an open session that keeps its partitions, of which only these have changed. */
  nextChanged(changed: readonly FetchTarget[]): SessionFields {
    for (const target of changed) this.#updates.set(targetKey(target, this.#usesTopicIds), target)
    return this.#fields({ changed, forgotten: [] })
  }

  #currentPartitions(): readonly FetchTarget[] {
    if (this.#updates.size === 0) return this.#sessionPartitions

    return this.#sessionPartitions.map(
      (target) => this.#updates.get(targetKey(target, this.#usesTopicIds)) ?? target,
    )
  }

  #fields({ changed, forgotten }: Changes): SessionFields {
    return {
      sessionId: this.#sessionId,
      sessionEpoch: this.#epoch,
      topics: byTopic(changed, partitionFields),
      forgottenTopicsData: byTopic(forgotten, ({ partition }) => partition),
    }
  }

  /**
   * Updates the session from a response. Returns false on a top-level error, in which case the
   * response must be ignored. The next request then closes the session, unless the broker has
   * already lost it, and opens a new one.
   */
  onResponse(response: { readonly errorCode: number; readonly sessionId: number }): boolean {
    if (response.errorCode !== ErrorCode.NONE) {
      if (response.errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.#sessionId = NO_SESSION
      this.restart()
      return false
    }
    this.#sessionId = response.sessionId
    if (response.sessionId === NO_SESSION) this.#epoch = INITIAL_EPOCH
    else this.#epoch = this.#epoch === EPOCH_MAX ? 1 : this.#epoch + 1
    return true
  }

  /** After a lost response the broker's state is unknown, so the session must be replaced. */
  onLost(): void {
    this.restart()
  }

  /** Makes the next request a full fetch. */
  restart(): void {
    this.#epoch = INITIAL_EPOCH
  }
}

/** Whether a full fetch recovers from this error. */
export function isSessionError(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND ||
    errorCode === ErrorCode.INVALID_FETCH_SESSION_EPOCH ||
    errorCode === ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR
  )
}

interface Changes {
  readonly changed: readonly FetchTarget[]
  readonly forgotten: readonly FetchTarget[]
}

function changesOf(
  previous: readonly FetchTarget[],
  targets: readonly FetchTarget[],
  usesTopicIds: boolean,
): Changes {
  if (previous.length === 0) return { changed: targets, forgotten: [] }
  const areSame =
    previous.length === targets.length &&
    targets.every((target, index) => isSamePartition(previous[index], target, usesTopicIds))
  if (areSame) {
    const changed = targets.filter((target, index) => !isSame(previous[index], target))
    return { changed, forgotten: [] }
  }
  const before = new Map(previous.map((target) => [targetKey(target, usesTopicIds), target]))
  const changed: FetchTarget[] = []
  for (const target of targets) {
    const key = targetKey(target, usesTopicIds)
    if (!isSame(before.get(key), target)) changed.push(target)
    before.delete(key)
  }
  return { changed, forgotten: [...before.values()] }
}

function isSamePartition(
  a: FetchTarget | undefined,
  b: FetchTarget,
  usesTopicIds: boolean,
): boolean {
  if (a === undefined || a.partition !== b.partition) return false
  return usesTopicIds ? a.topicId === b.topicId : a.topic === b.topic
}

/** With topic IDs, a re-created topic is a different topic. */
function targetKey({ topic, topicId, partition }: FetchTarget, usesTopicIds: boolean): string {
  return topicPartitionKey(usesTopicIds ? topicId : topic, partition)
}

function isSame(a: FetchTarget | undefined, b: FetchTarget): boolean {
  return (
    a !== undefined &&
    a.fetchOffset === b.fetchOffset &&
    a.currentLeaderEpoch === b.currentLeaderEpoch &&
    a.lastFetchedEpoch === b.lastFetchedEpoch &&
    a.logStartOffset === b.logStartOffset &&
    a.partitionMaxBytes === b.partitionMaxBytes
  )
}

type WirePartition = Input<FetchRequest['topics'][number]['partitions'][number]>

function partitionFields(target: FetchTarget): WirePartition {
  return {
    partition: target.partition,
    currentLeaderEpoch: target.currentLeaderEpoch,
    fetchOffset: target.fetchOffset,
    lastFetchedEpoch: target.lastFetchedEpoch,
    logStartOffset: target.logStartOffset,
    partitionMaxBytes: target.partitionMaxBytes,
  }
}

function byTopic<T>(
  targets: readonly FetchTarget[],
  fieldsOf: (target: FetchTarget) => T,
): { readonly topic: string; readonly topicId: Uuid; readonly partitions: T[] }[] {
  if (targets.length === 0) return []
  const topics = new Map<string, { topic: string; topicId: Uuid; partitions: T[] }>()
  for (const target of targets) {
    const { topic, topicId } = target
    const key = topicId === ZERO_UUID ? topic : topicId
    const entry = topics.get(key)
    if (entry === undefined) topics.set(key, { topic, topicId, partitions: [fieldsOf(target)] })
    else entry.partitions.push(fieldsOf(target))
  }
  return [...topics.values()]
}
