import type { BrokerId, LeaderEpoch } from '../../base/ids.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import type { AdminChannel } from './admin-channel.ts'
import type { Call } from '../network/broker-channel.ts'
import { isRetriableError, KafkaError } from '../kafka-error.ts'
import { timedOut, withRetries } from '../retry.ts'

export type Asked<Item extends TopicPartition> = Item & { readonly leaderEpoch: LeaderEpoch }

export interface LeaderAnswer<Value> extends TopicPartition {
  readonly errorCode: number
  readonly value: Value
}

export interface LeaderCalls<Item extends TopicPartition, Req, Res, Value> {
  readonly channel: AdminChannel
  readonly what: string
  readonly items: readonly Item[]
  readonly call: (items: readonly Asked<Item>[]) => Call<Req, Res>
  readonly read: (response: Res) => readonly LeaderAnswer<Value>[]
}

/**
 * Sends requests to the partition leaders and returns an outcome for each `topic-partition`: a
 * value, a non-retriable error, or a `TimeoutError` after `default.api.timeout.ms`. A failed
 * partition does not affect the others.
 */
export function askLeaders<Item extends TopicPartition, Req, Res, Value>(
  calls: LeaderCalls<Item, Req, Res, Value>,
): Promise<ReadonlyMap<string, Value | Error>> {
  const { channel, items, what } = calls
  const { cluster, updater, timeoutMs } = channel
  const outcomes = new Map<string, Value | Error>()
  const passing = new Map<string, Error>()
  updater.track(items.map(({ topic }) => topic))
  return new Promise((resolve) => {
    withRetries<true>({
      what,
      clock: cluster.ports.clock,
      random: cluster.ports.random,
      backoff: cluster.retryBackoff,
      timeoutMs,
      isRetriable: () => true,
      attempt: (_remainingMs, tried) => {
        updater.refresh(() => {
          const open = items.filter((item) => !outcomes.has(keyOf(item)))
          askAll(calls, { open, outcomes, passing }, (last) =>
            tried(last, last === null ? true : null),
          )
        })
      },
      done: () => {
        for (const key of items.map(keyOf).filter((each) => !outcomes.has(each))) {
          outcomes.set(key, timedOut(`${what}, ${key}`, timeoutMs, passing.get(key) ?? null))
        }
        resolve(outcomes)
      },
    })
  })
}

interface Round<Item extends TopicPartition, Value> {
  readonly open: readonly Item[]
  /** Final results, keyed by `topic-partition`. */
  readonly outcomes: Map<string, Value | Error>
  /** The last retriable error of each unfinished partition. */
  readonly passing: Map<string, Error>
}

/** `done` receives the error of an unfinished partition, or null if all have finished. */
function askAll<Item extends TopicPartition, Req, Res, Value>(
  calls: LeaderCalls<Item, Req, Res, Value>,
  round: Round<Item, Value>,
  done: (last: Error | null) => void,
): void {
  const { cluster } = calls.channel
  const { open, outcomes, passing } = round
  const byLeader = new Map<BrokerId, Asked<Item>[]>()
  for (const item of open) {
    const known = cluster.metadata.partition(item.topic, item.partition)
    const leader = known?.leader ?? -1
    const asked = { ...item, leaderEpoch: known?.leaderEpoch ?? -1 }
    if (leader >= 0) byLeader.set(leader, [...(byLeader.get(leader) ?? []), asked])
    else passing.set(keyOf(item), new KafkaError(whyNoLeader(calls.channel, item)))
  }
  let pending = byLeader.size
  const landed = (): void => {
    if (pending > 0) return
    const late = open.map(keyOf).find((key) => !outcomes.has(key))
    if (late === undefined) return done(null)
    const error = passing.get(late) ?? new KafkaError(ErrorCode.NETWORK_EXCEPTION)
    cluster.emit('client.retrying', { what: `reach the leader of ${late}`, why: error.message })
    done(error)
  }
  if (pending === 0) return landed()
  for (const [leader, asked] of byLeader) {
    cluster.request(leader, 'main', calls.call(asked), (error, response) => {
      pending -= 1
      if (error === null && response !== null) settle(calls.read(response), round)
      else fail(asked, error ?? new KafkaError(ErrorCode.NETWORK_EXCEPTION), round)
      landed()
    })
  }
}

function settle<Item extends TopicPartition, Value>(
  answers: readonly LeaderAnswer<Value>[],
  { outcomes, passing }: Round<Item, Value>,
): void {
  for (const answer of answers) {
    const error = answer.errorCode === ErrorCode.NONE ? null : new KafkaError(answer.errorCode)
    if (error === null) outcomes.set(keyOf(answer), answer.value)
    else if (error.isRetriable) passing.set(keyOf(answer), error)
    else outcomes.set(keyOf(answer), error)
  }
}

/** Applies a request-level error to every partition of the request. */
function fail<Item extends TopicPartition, Value>(
  asked: readonly TopicPartition[],
  error: Error,
  { outcomes, passing }: Round<Item, Value>,
): void {
  const isPassing = isRetriableError(error)
  for (const item of asked) {
    if (isPassing) passing.set(keyOf(item), error)
    else outcomes.set(keyOf(item), error)
  }
}

function whyNoLeader({ cluster }: AdminChannel, { topic }: TopicPartition): number {
  const code = cluster.metadata.errorOf(topic)
  if (code !== ErrorCode.NONE) return code
  return cluster.metadata.topic(topic) === null
    ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    : ErrorCode.LEADER_NOT_AVAILABLE
}

function keyOf({ topic, partition }: TopicPartition): string {
  return topicPartitionKey(topic, partition)
}
