import type { BrokerId, LeaderEpoch, Offset, TimestampMs } from '../../base/ids.ts'
import { OffsetSpec } from '../../base/offset-reset.ts'
import { keyOf, topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { listOffsetsApi, type ListOffsetsResponse } from '../../wire/messages/02-list-offsets.ts'
import { requestTopics } from '../by-topic.ts'
import type { Cluster } from '../network/cluster.ts'
import { isRetriableError, KafkaError } from '../kafka-error.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import { withRetries, type Cancellable } from '../retry.ts'

const CONSUMER_REPLICA_ID = -1
/** ListOffsets v0 returns the offsets of segments. */
export const FIRST_VERSION_WITH_ONE_OFFSET = 1
const FIRST_VERSION_WITH_ISOLATION = 2
const FIRST_VERSION_WITH_MAX_TIMESTAMP = 7

export type IsolationLevel = 'read_uncommitted' | 'read_committed'

/** `timestampMs` is an `OffsetSpec`, or a time to find the first record at or after. */
export interface OffsetQuery extends TopicPartition {
  readonly timestampMs: TimestampMs
}

export interface ListOffsetsResult extends TopicPartition {
  /** -1 if there is no record at or after the timestamp. */
  readonly offset: Offset
  readonly timestampMs: TimestampMs
  readonly leaderEpoch: LeaderEpoch
}

export interface OffsetLookup {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly queries: readonly OffsetQuery[]
  readonly isolation: IsolationLevel
  /** `Infinity` for no limit. */
  readonly timeoutMs: number
  /** Receives each leader's results as they arrive, so a slow leader does not delay the others. */
  readonly onResults?: (results: readonly ListOffsetsResult[]) => void
  /** Receives all results, keyed by `topic-partition`. */
  readonly done: (
    error: Error | null,
    results: ReadonlyMap<string, ListOffsetsResult> | null,
  ) => void
}

/** Retries ListOffsets until every partition has a result or a non-retriable error occurs. */
export function lookUpOffsets(lookup: OffsetLookup): Cancellable {
  const { cluster, updater, queries } = lookup
  const results = new Map<string, ListOffsetsResult>()
  updater.track(queries.map((query) => query.topic))
  return withRetries<ReadonlyMap<string, ListOffsetsResult>>({
    what: `look up offsets of ${queries.length} partitions`,
    ...cluster.retryDefaults,
    timeoutMs: lookup.timeoutMs,
    done: lookup.done,
    attempt: (done) => {
      const remaining = queries.filter((query) => !results.has(keyOf(query)))
      const send = (): void =>
        sendToLeaders(lookup, remaining, results, (error) => {
          const isComplete = queries.every((query) => results.has(keyOf(query)))
          const failure = error ?? (isComplete ? null : new KafkaError(ErrorCode.NETWORK_EXCEPTION))
          done(failure, failure === null ? results : null)
        })
      awaitMetadata(lookup, remaining, send)
    },
  })
}

/** Waits briefly for a new topic's first metadata, to avoid failing an attempt and backing off. */
function awaitMetadata(
  { cluster, updater }: OffsetLookup,
  remaining: readonly OffsetQuery[],
  send: () => void,
): void {
  const { metadata, ports, retryBackoff } = cluster
  const hasMetadata = (): boolean =>
    remaining.every(
      ({ topic }) => metadata.topic(topic) !== null || metadata.errorOf(topic) !== ErrorCode.NONE,
    )
  if (hasMetadata()) return send()
  const end = (): void => {
    stop()
    removeCloseListener()
    ports.clock.cancel(timer)
    send()
  }
  const stop = updater.onUpdate(() => {
    if (hasMetadata()) end()
  })
  const timer = ports.clock.after(retryBackoff.baseMs, 'client.offsets.first-answer', end)
  const removeCloseListener = cluster.onClose(() => ports.clock.cancel(timer))
}

function sendToLeaders(
  lookup: OffsetLookup,
  remaining: readonly OffsetQuery[],
  results: Map<string, ListOffsetsResult>,
  done: (error: Error | null) => void,
): void {
  const { metadata } = lookup.cluster
  const byLeader = new Map<BrokerId, OffsetQuery[]>()
  let failure: Error | null = null
  for (const query of remaining) {
    const leader = metadata.partition(query.topic, query.partition)?.leader ?? -1
    if (leader < 0) failure = lookup.updater.authenticationError ?? unknownLeader(lookup, query)
    else byLeader.set(leader, [...(byLeader.get(leader) ?? []), query])
  }
  let pending = byLeader.size
  const onResponse = (error: Error | null): void => {
    pending -= 1
    const takesPrecedence = error !== null && !isRetriableError(error)
    if (error !== null && (failure === null || takesPrecedence)) failure = error
    if (pending > 0) return
    if (failure !== null) lookup.updater.requestUpdate()
    done(failure)
  }
  if (pending === 0) {
    if (failure !== null) lookup.updater.requestUpdate()
    lookup.cluster.ports.clock.after(0, 'client.offsets.open', () => done(failure))
    return
  }
  for (const [leader, queries] of byLeader)
    sendToLeader(lookup, leader, queries, results, onResponse)
}

function unknownLeader(lookup: OffsetLookup, query: OffsetQuery): KafkaError {
  const code = lookup.cluster.metadata.errorOf(query.topic)
  const known = lookup.cluster.metadata.topic(query.topic)
  if (code !== ErrorCode.NONE) return new KafkaError(code, `topic "${query.topic}"`)
  const which =
    known === null ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.LEADER_NOT_AVAILABLE
  return new KafkaError(which, `leader of ${keyOf(query)}`)
}

function sendToLeader(
  lookup: OffsetLookup,
  leader: BrokerId,
  queries: readonly OffsetQuery[],
  results: Map<string, ListOffsetsResult>,
  done: (error: Error | null) => void,
): void {
  const { cluster } = lookup
  const isMaxTimestamp = queries.some((query) => query.timestampMs === OffsetSpec.MAX_TIMESTAMP)
  const isCommitted = lookup.isolation === 'read_committed'
  const call = {
    api: listOffsetsApi,
    limits: {
      min: isMaxTimestamp ? FIRST_VERSION_WITH_MAX_TIMESTAMP : FIRST_VERSION_WITH_ONE_OFFSET,
    },
    body: (version: number) => ({
      replicaId: CONSUMER_REPLICA_ID,
      // A broker without isolation levels has no transactions either.
      isolationLevel: isCommitted && version >= FIRST_VERSION_WITH_ISOLATION ? 1 : 0,
      topics: topicsOf(lookup, queries),
      timeoutMs: cluster.requestTimeoutMs,
    }),
  }
  cluster.request(leader, 'main', call, (error, response) => {
    done(error ?? readResults(lookup, response, results))
  })
}

function topicsOf(
  lookup: OffsetLookup,
  queries: readonly OffsetQuery[],
): readonly { readonly name: string; readonly partitions: readonly object[] }[] {
  const { metadata } = lookup.cluster
  return requestTopics(queries, ({ topic, partition, timestampMs }) => ({
    partitionIndex: partition,
    currentLeaderEpoch: metadata.partition(topic, partition)?.leaderEpoch ?? -1,
    timestamp: timestampMs,
  }))
}

/** Stores the results and returns a partition error, preferring a non-retriable one. */
function readResults(
  lookup: OffsetLookup,
  response: ListOffsetsResponse | null,
  results: Map<string, ListOffsetsResult>,
): KafkaError | null {
  let failure: KafkaError | null = null
  const received: ListOffsetsResult[] = []
  for (const { name, partitions } of response?.topics ?? []) {
    for (const each of partitions) {
      const key = topicPartitionKey(name, each.partitionIndex)
      if (each.errorCode !== ErrorCode.NONE) {
        const error = new KafkaError(each.errorCode, `offset of ${key}`)
        const takesPrecedence = failure === null || (failure.isRetriable && !error.isRetriable)
        if (takesPrecedence) failure = error
        continue
      }
      const result = {
        topic: name,
        partition: each.partitionIndex,
        offset: each.offset,
        timestampMs: Number(each.timestamp),
        leaderEpoch: each.leaderEpoch,
      }
      results.set(key, result)
      received.push(result)
    }
  }
  if (received.length > 0) lookup.onResults?.(received)
  return failure
}
