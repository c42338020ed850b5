import type { BrokerId, LeaderEpoch } from '../../base/ids.ts'
import { keyOf, type TopicPartition } from '../../base/topic-partition.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import type { AdminChannel } from './admin-channel.ts'
import type { Call } from '../network/broker-channel.ts'
import { isRetriableError, KafkaError } from '../kafka-error.ts'
import { timedOut, withRetries } from '../retry.ts'

export type WithLeaderEpoch<Item extends TopicPartition> = Item & {
  readonly leaderEpoch: LeaderEpoch
}

export interface PartitionResult<Value> extends TopicPartition {
  readonly errorCode: number
  readonly value: Value
}

export interface LeaderCalls<Item extends TopicPartition, Req, Res, Value> {
  readonly channel: AdminChannel
  readonly what: string
  readonly items: readonly Item[]
  readonly call: (items: readonly WithLeaderEpoch<Item>[]) => Call<Req, Res>
  readonly read: (response: Res) => readonly PartitionResult<Value>[]
}

/**
 * Sends requests to the partition leaders and returns an outcome for each `topic-partition`: a
 * value, a non-retriable error, a `TimeoutError` after `default.api.timeout.ms`, or a
 * `ConnectionError` if the client is closed. A failed partition does not affect the others.
 */
export function requestFromLeaders<Item extends TopicPartition, Req, Res, Value>(
  calls: LeaderCalls<Item, Req, Res, Value>,
): Promise<ReadonlyMap<string, Value | Error>> {
  const { channel, items, what } = calls
  const { cluster, updater, timeoutMs } = channel
  const outcomes = new Map<string, Value | Error>()
  const lastErrors = new Map<string, Error>()
  updater.track(items.map(({ topic }) => topic))
  return new Promise((resolve) => {
    withRetries<true>({
      what,
      ...cluster.retryDefaults,
      timeoutMs,
      // An attempt fails only while some partition has no final outcome.
      isRetriable: () => true,
      attempt: (finishAttempt) => {
        updater.refresh((error) => {
          const remaining = items.filter((item) => !outcomes.has(keyOf(item)))
          if (error !== null) {
            for (const item of remaining) outcomes.set(keyOf(item), error)
            return finishAttempt(null, true)
          }
          sendToLeaders(calls, { remaining, outcomes, lastErrors }, (last) =>
            finishAttempt(last, last === null ? true : null),
          )
        })
      },
      done: (error) => {
        for (const key of items.map(keyOf).filter((each) => !outcomes.has(each))) {
          const closed = cluster.isClosed ? error : null
          const last = lastErrors.get(key) ?? null
          outcomes.set(key, closed ?? timedOut(`${what}, ${key}`, timeoutMs, last))
        }
        resolve(outcomes)
      },
    })
  })
}

interface Attempt<Item extends TopicPartition, Value> {
  readonly remaining: readonly Item[]
  /** Final results, keyed by `topic-partition`. */
  readonly outcomes: Map<string, Value | Error>
  /** The last retriable error of each unfinished partition. */
  readonly lastErrors: Map<string, Error>
}

/** `done` receives the error of an unfinished partition, or null if all have finished. */
function sendToLeaders<Item extends TopicPartition, Req, Res, Value>(
  calls: LeaderCalls<Item, Req, Res, Value>,
  attempt: Attempt<Item, Value>,
  done: (last: Error | null) => void,
): void {
  const { cluster } = calls.channel
  const { remaining, outcomes, lastErrors } = attempt
  const byLeader = new Map<BrokerId, WithLeaderEpoch<Item>[]>()
  for (const item of remaining) {
    const known = cluster.metadata.partition(item.topic, item.partition)
    const leader = known?.leader ?? -1
    const entries = { ...item, leaderEpoch: known?.leaderEpoch ?? -1 }
    if (leader >= 0) byLeader.set(leader, [...(byLeader.get(leader) ?? []), entries])
    else lastErrors.set(keyOf(item), new KafkaError(noLeaderErrorCode(calls.channel, item)))
  }
  let pending = byLeader.size
  const finishIfComplete = (): void => {
    if (pending > 0) return
    const unfinished = remaining.map(keyOf).find((key) => !outcomes.has(key))
    if (unfinished === undefined) return done(null)
    const error = lastErrors.get(unfinished) ?? new KafkaError(ErrorCode.NETWORK_EXCEPTION)
    cluster.emit('client.retrying', {
      what: `reach the leader of ${unfinished}`,
      why: error.message,
    })
    done(error)
  }
  if (pending === 0) return finishIfComplete()
  for (const [leader, entries] of byLeader) {
    cluster.request(leader, 'main', calls.call(entries), (error, response) => {
      pending -= 1
      if (error === null && response !== null) recordResults(calls.read(response), attempt)
      else recordFailure(entries, error ?? new KafkaError(ErrorCode.NETWORK_EXCEPTION), attempt)
      finishIfComplete()
    })
  }
}

function recordResults<Item extends TopicPartition, Value>(
  results: readonly PartitionResult<Value>[],
  { outcomes, lastErrors }: Attempt<Item, Value>,
): void {
  for (const result of results) {
    const error = result.errorCode === ErrorCode.NONE ? null : new KafkaError(result.errorCode)
    if (error === null) outcomes.set(keyOf(result), result.value)
    else if (error.isRetriable) lastErrors.set(keyOf(result), error)
    else outcomes.set(keyOf(result), error)
  }
}

/** Applies a request-level error to every partition of the request. */
function recordFailure<Item extends TopicPartition, Value>(
  entries: readonly TopicPartition[],
  error: Error,
  { outcomes, lastErrors }: Attempt<Item, Value>,
): void {
  const isRetriable = isRetriableError(error)
  for (const item of entries) {
    if (isRetriable) lastErrors.set(keyOf(item), error)
    else outcomes.set(keyOf(item), error)
  }
}

function noLeaderErrorCode({ cluster }: AdminChannel, { topic }: TopicPartition): number {
  const code = cluster.metadata.errorOf(topic)
  if (code !== ErrorCode.NONE) return code
  return cluster.metadata.topic(topic) === null
    ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    : ErrorCode.LEADER_NOT_AVAILABLE
}
