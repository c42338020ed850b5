import { KafketteError } from '../../base/errors.ts'
import type { LeaderEpoch, Offset } from '../../base/ids.ts'
import { resetTimestamp } from '../../base/offset-reset.ts'
import { keyOf, topicPartitionKey } from '../../base/topic-partition.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import type { Cluster } from '../network/cluster.ts'
import type { GroupOffsets, OffsetAndMetadata } from './group-offsets.ts'
import { isRetriableForMember, KafkaError } from '../kafka-error.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import { lookUpOffsets, type IsolationLevel } from './offset-lookup.ts'
import { withRetries, type Cancellable } from '../retry.ts'
import {
  setPosition,
  type AssignedPartition,
  type ResetPolicy,
  type SubscriptionState,
} from './subscription-state.ts'

export interface ConsumerPositionsOptions {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly subscription: SubscriptionState
  /** Null if the consumer has no group. */
  readonly offsets: GroupOffsets | null
  readonly resetPolicy: ResetPolicy
  readonly isolation: IsolationLevel
  readonly onProgress: () => void
  readonly onError: (error: Error) => void
}

/** Initializes fetch positions from the committed offsets, or else from `auto.offset.reset`. */
export class ConsumerPositions {
  readonly #options: ConsumerPositionsOptions
  #pending: Pick<Cancellable, 'abandon'> | null = null
  #pendingVersion = -1
  /** Incremented on cancellation, so that stale responses can be ignored. */
  #lookupId = 0

  constructor(options: ConsumerPositionsOptions) {
    this.#options = options
  }

  /** Starts looking up missing positions. Call it again after `onProgress`. */
  ensure(): void {
    const { subscription, offsets } = this.#options
    if (this.#pending !== null) {
      if (this.#pendingVersion === subscription.version) return
      this.cancel()
    }
    const missing = subscription.assigned.filter((state) => state.position === null)
    if (missing.length === 0) return
    const fresh = missing.filter((state) => state.resetTo === null)
    if (fresh.length > 0 && offsets !== null) return this.#fetchCommitted(offsets, fresh)
    for (const state of fresh) if (!this.#reset(state)) return
    this.#lookUp(missing)
  }

  /** Resets the position according to `auto.offset.reset`, or reports `error` if that is `none`. */
  onOutOfRange(state: AssignedPartition, error: KafkaError): void {
    const { resetPolicy, cluster } = this.#options
    if (resetPolicy === 'none') return this.#options.onError(error)
    cluster.emit('client.offset-out-of-range', {
      topic: state.topic,
      partition: state.partition,
      offset: state.position,
      resetTo: resetPolicy === 'earliest' || resetPolicy === 'latest' ? resetPolicy : 'by_duration',
    })
    setPosition(state, null)
    state.resetTo = resetPolicy
  }

  /** Continues at the first offset that differs, unless `auto.offset.reset` is `none` (KIP-320). */
  onTruncated(state: AssignedPartition, resumeAt: Offset, epoch: LeaderEpoch): void {
    const { resetPolicy, cluster, onError } = this.#options
    const { topic, partition, position: offset } = state
    if (resetPolicy === 'none') {
      const problem = `${keyOf(state)} was truncated to offset ${resumeAt}, and the position is ${offset}`
      return onError(new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, problem))
    }

    cluster.emit('client.log-truncated', { topic, partition, offset, resumeAt })
    setPosition(state, resumeAt, epoch)
  }

  /** Cancels the pending lookup, after a seek or on close. */
  cancel(): void {
    this.#lookupId += 1
    this.#pending?.abandon()
    this.#pending = null
  }

  #fetchCommitted(offsets: GroupOffsets, states: readonly AssignedPartition[]): void {
    const { cluster } = this.#options
    this.#pendingVersion = this.#options.subscription.version
    this.#pending = withRetries<ReadonlyMap<string, OffsetAndMetadata>>({
      what: 'fetch committed offsets',
      ...cluster.retryDefaults,
      timeoutMs: Infinity,
      isRetriable: isRetriableForMember,
      attempt: (done) => offsets.fetch(states, done),
      done: (error, committed) => {
        this.#pending = null
        if (error !== null) return this.#options.onError(error)
        if (committed === null) return
        for (const state of states) this.#onCommitted(state, committed)
        this.#options.onProgress()
      },
    })
  }

  #onCommitted(state: AssignedPartition, committed: ReadonlyMap<string, OffsetAndMetadata>): void {
    if (state.position !== null || state.resetTo !== null) return
    const found = committed.get(topicPartitionKey(state.topic, state.partition))
    if (found === undefined) {
      this.#reset(state)
      return
    }
    setPosition(state, found.offset, found.leaderEpoch ?? -1)
    const { cluster, updater } = this.#options
    const { topic, partition, positionEpoch } = state
    if (cluster.metadata.updateLastSeenEpoch(topic, partition, positionEpoch)) {
      updater.requestUpdate()
    }
  }

  #reset(state: AssignedPartition): boolean {
    const { resetPolicy, onError } = this.#options
    if (resetPolicy !== 'none') {
      state.resetTo = resetPolicy
      return true
    }
    const name = topicPartitionKey(state.topic, state.partition)
    onError(
      new KafketteError(
        'NO_OFFSET',
        `${name} has no committed offset and auto.offset.reset is none`,
      ),
    )
    return false
  }

  #lookUp(states: readonly AssignedPartition[]): void {
    const { cluster, updater, subscription, isolation } = this.#options
    this.#pendingVersion = subscription.version
    const lookupId = this.#lookupId
    const isStillNeeded = (state: AssignedPartition): boolean =>
      lookupId === this.#lookupId && subscription.isCurrent(state) && state.position === null
    const byKey = new Map(
      states.map((state) => [topicPartitionKey(state.topic, state.partition), state]),
    )
    this.#pending = lookUpOffsets({
      cluster,
      updater,
      isolation,
      timeoutMs: Infinity,
      queries: states.map(({ topic, partition, resetTo }) => ({
        topic,
        partition,
        timestampMs: resetTimestamp(resetTo ?? 'latest', cluster.ports.clock.wallMs()),
      })),
      onResults: (results) => {
        for (const result of results) {
          const state = byKey.get(topicPartitionKey(result.topic, result.partition))
          if (state === undefined || !isStillNeeded(state) || result.offset < 0) continue
          setPosition(state, result.offset, result.leaderEpoch)
          state.resetTo = null
        }
        this.#options.onProgress()
      },
      done: (error) => {
        this.#pending = null
        if (error !== null) this.#options.onError(error)
        else if (states.some(isStillNeeded)) this.#backOff()
        else this.#options.onProgress()
      },
    })
  }

  /** As in Java, `by_duration` repeats its lookup until a partition has a recent enough record. */
  #backOff(): void {
    const { ports, retryBackoff } = this.#options.cluster
    const timer = ports.clock.after(retryBackoff.baseMs, 'client.offsets.reset', () => {
      this.#pending = null
      this.#options.onProgress()
    })
    this.#pending = { abandon: () => ports.clock.cancel(timer) }
  }
}
