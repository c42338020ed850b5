import { assert } from '../../base/assert.ts'
import type { Config } from '../../base/config-def.ts'
import { ConfigError, ConnectionError, KafketteError, messageOf } from '../../base/errors.ts'
import type { Offset } from '../../base/ids.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import type { Timer } from '../../ports/clock.ts'
import { assignorsOf } from './assignors.ts'
import { FetchMetrics } from '../client-metrics.ts'
import type { ClientPorts } from '../client-ports.ts'
import { Cluster } from '../network/cluster.ts'
import { ClassicConsumerGroup } from './classic-consumer-group.ts'
import type { ConsumerGroup, ConsumerGroupOptions } from './consumer-group.ts'
import { ConsumerPositions } from './consumer-positions.ts'
import type { ConsumerRecord } from './consumer-record.ts'
import { Fetcher, fetcherSettingsOf } from './fetcher.ts'
import type { OffsetAndMetadata } from './group-offsets.ts'
import { MetadataUpdater } from '../network/metadata-updater.ts'
import {
  lookUpOffsets,
  type IsolationLevel,
  type ListOffsetsResult,
  type OffsetQuery,
} from './offset-lookup.ts'
import { isOfDeletedTopic } from './position-validation.ts'
import type { RebalanceHooks } from './rebalance-steps.ts'
import { ReconcilingConsumerGroup } from './reconciling-consumer-group.ts'
import { closeDeadline, withRetries } from '../retry.ts'
import {
  setPosition,
  SubscriptionState,
  type AssignedPartition,
  type ResetPolicy,
  type SubscriptionMode,
} from './subscription-state.ts'

/** A loop guard, far above the number of iterations that synchronous rebalance hooks can cause. */
const MAX_STEP_ITERATIONS = 1000

export type PollDone = (error: Error | null, records: readonly ConsumerRecord[] | null) => void

interface Poll {
  readonly done: PollDone
  readonly timer: Timer
  isOverdue: boolean
}

/**
 * The callback-based consumer. The assignment and the positions advance only during a poll, while
 * heartbeats and prefetching continue between polls.
 */
export class ConsumerCore {
  readonly config: Config
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly subscription = new SubscriptionState()
  readonly metrics = new FetchMetrics()
  readonly group: ConsumerGroup | null
  readonly #ports: ClientPorts
  readonly #positions: ConsumerPositions
  readonly #fetcher: Fetcher
  #poll: Poll | null = null
  #isStepping = false
  #isStepDue = false
  #isWoken = false
  #hasUndeliveredRecords = false
  #isClosed = false
  #error: Error | null = null
  #autoCommitAtMs: number
  #pollIntervalTimer: Timer | null = null

  constructor(config: Config, ports: ClientPorts) {
    this.config = config
    this.cluster = new Cluster(config, ports)
    this.#ports = this.cluster.ports
    const allowAutoTopicCreation = config.boolean('allow.auto.create.topics')
    this.updater = new MetadataUpdater(this.cluster, {
      allowAutoTopicCreation,
      onAuthenticationError: (error) => this.#onError(error),
    })
    this.#autoCommitAtMs = this.#ports.clock.monoMs() + config.int('auto.commit.interval.ms')
    this.group = this.#createGroup()
    this.#positions = this.#createPositions()
    this.#fetcher = this.#createFetcher()
    this.updater.onUpdate(() => {
      if (this.subscription.isGroup) this.group?.onMetadata()
      this.#step()
    })
  }

  /** Joins the group at the next poll. Throws without `group.id` or after `assign`. */
  subscribe(mode: SubscriptionMode, hooks: RebalanceHooks): void {
    this.#requireOpen()
    if (this.group === null) throw new KafketteError('NO_GROUP', 'subscribe() requires group.id')
    if (mode.kind === 'regex' && isClassic(this.config)) {
      throw new ConfigError('a broker-side subscription pattern requires group.protocol=consumer')
    }
    this.subscription.changeMode(mode)
    this.group.useHooks(hooks)
    this.group.resubscribe()
  }

  assign(partitions: readonly TopicPartition[]): void {
    this.#requireOpen()
    this.subscription.changeMode({ kind: 'manual' })
    this.subscription.assign(partitions)
    this.updater.track(partitions.map(({ topic }) => topic))
    this.#fetcher.discardUnassigned()
    this.#step()
  }

  /** Leaves the group, or clears a manual assignment. */
  unsubscribe(done: (error: Error | null) => void): void {
    const leave = (): void => {
      this.subscription.changeMode({ kind: 'none' })
      this.subscription.assign([])
      this.#fetcher.discardUnassigned()
      this.updater.trackAll(false)
      this.#cancelPollInterval()
      done(null)
    }
    if (this.group !== null && this.subscription.isGroup) this.group.leave(leave)
    else leave()
  }

  /** Completes asynchronously with the first available records, or none after `maxWaitMs`. */
  poll(maxWaitMs: number, done: PollDone): void {
    const error = this.#validatePoll()
    if (error !== null) {
      this.#later(() => done(error, null))
      return
    }
    this.#cancelPollInterval()
    const timer = this.#ports.clock.after(maxWaitMs, 'client.poll.timeout', () => {
      if (this.#poll !== null) this.#poll.isOverdue = true
      this.#step()
    })
    this.#poll = { done, timer, isOverdue: false }
    this.#autoCommit()
    this.#step()
  }

  get hasUndeliveredRecords(): boolean {
    return this.#hasUndeliveredRecords
  }

  /** Makes the current poll, or else the next one, return no records. */
  wakeup(): void {
    this.#isWoken = true
    this.#step()
  }

  /** Throws NOT_ASSIGNED if the partition is not assigned. */
  seek(partition: TopicPartition, offset: Offset): void {
    const state = this.subscription.require(partition)
    setPosition(state, offset)
    state.resetTo = null
    this.#afterSeek(state)
  }

  /** Seeks lazily: the offset is looked up when the position is next needed. */
  seekTo(where: Exclude<ResetPolicy, 'none'>, partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) {
      const state = this.subscription.require(partition)
      setPosition(state, null)
      state.resetTo = where
      this.#afterSeek(state)
    }
  }

  setPaused(partitions: readonly TopicPartition[], isPaused: boolean): void {
    for (const partition of partitions) this.subscription.require(partition).isPaused = isPaused
    this.#step()
  }

  /** Returns the next offset to consume, looking it up if necessary. */
  position(
    partition: TopicPartition,
    timeoutMs: number,
    done: (error: Error | null, offset: Offset | null) => void,
  ): void {
    const state = this.subscription.require(partition)
    withRetries<Offset>({
      what: `find the position of ${partition.topic}-${partition.partition}`,
      ...this.cluster.retryDefaults,
      backoff: { baseMs: 5, maxMs: this.cluster.retryBackoff.baseMs },
      timeoutMs,
      done,
      attempt: (finishAttempt) => {
        this.#positions.ensure()
        const error = this.#error
        this.#error = null
        if (error !== null) finishAttempt(error, null)
        else if (state.position === null)
          finishAttempt(new ConnectionError('the position is not known yet'), null)
        else finishAttempt(null, state.position)
      },
    })
  }

  /** Returns the current positions as offsets to commit. */
  consumed(): readonly OffsetAndMetadata[] {
    const { metadata } = this.cluster
    const current = this.subscription.assigned.filter((each) => !isOfDeletedTopic(metadata, each))

    return current.flatMap(({ topic, partition, position, positionEpoch }) =>
      position === null ? [] : [{ topic, partition, offset: position, leaderEpoch: positionEpoch }],
    )
  }

  lookUp(
    queries: readonly OffsetQuery[],
    timeoutMs: number,
    done: (error: Error | null, results: ReadonlyMap<string, ListOffsetsResult> | null) => void,
  ): void {
    const { cluster, updater } = this
    const isolation = this.#isolation()
    lookUpOffsets({ cluster, updater, isolation, queries, timeoutMs, done })
  }

  /** Auto-commits if enabled, revokes the partitions, leaves the group and disconnects. */
  close(timeoutMs: number, done: () => void): void {
    if (this.#isClosed) return this.#later(done)
    this.#isClosed = true
    this.#cancelPollInterval()
    const end = closeDeadline(this.#ports.clock, timeoutMs, () => {
      this.#releaseResources()
      done()
    })
    const poll = this.#takePoll()
    poll?.done(new ConnectionError('the consumer was closed'), null)
    const { group } = this
    if (group !== null && this.subscription.isGroup) group.leave(end)
    else if (group !== null && this.#isAutoCommitEnabled()) {
      group.commit(this.consumed(), timeoutMs, end)
    } else this.#later(end)
  }

  #releaseResources(): void {
    this.group?.close()
    this.#positions.cancel()
    this.#fetcher.close()
    this.updater.close()
    this.cluster.close()
  }

  /** Advances the current poll as far as possible. Reentrant calls become another iteration. */
  #step(): void {
    this.#isStepDue = true
    if (this.#isStepping) return
    this.#isStepping = true
    try {
      for (let iteration = 0; this.#isStepDue && this.#poll !== null; iteration += 1) {
        assert(iteration < MAX_STEP_ITERATIONS, 'a poll must not loop indefinitely')
        this.#isStepDue = false
        this.#advance(this.#poll)
      }
    } catch (error) {
      this.#finish(
        error instanceof Error ? error : new KafketteError('POLL', messageOf(error)),
        null,
      )
    } finally {
      this.#isStepping = false
    }
  }

  #advance(poll: Poll): void {
    const isReady = !this.subscription.isGroup || this.group?.step() === true
    if (this.group?.isInHook === true) return
    if (this.#error !== null) {
      const error = this.#error
      this.#error = null
      return this.#finish(error, null)
    }
    if (this.#isWoken) {
      this.#isWoken = false
      return this.#finish(null, [])
    }
    if (isReady) {
      this.#fetcher.discardUnassigned()
      this.#positions.ensure()
      const records = this.#fetcher.take(this.config.int('max.poll.records'))
      this.#fetcher.send()
      if (records.length > 0) return this.#finish(null, records)
    }
    if (poll.isOverdue) this.#finish(null, [])
  }

  #finish(error: Error | null, records: readonly ConsumerRecord[] | null): void {
    const poll = this.#takePoll()
    if (poll === null) return
    if (this.group !== null && this.subscription.isGroup) {
      const maxMs = this.config.int('max.poll.interval.ms')
      this.#pollIntervalTimer = this.#ports.clock.after(maxMs, 'client.poll.interval', () =>
        this.group?.onPollTimeout(
          new KafketteError(
            'POLL_INTERVAL',
            `the time between polls exceeded max.poll.interval.ms (${maxMs} ms)`,
          ),
        ),
      )
    }

    this.#hasUndeliveredRecords = records !== null && records.length > 0
    this.#later(() => {
      this.#hasUndeliveredRecords = false
      poll.done(error, records)
    })
  }

  #takePoll(): Poll | null {
    const poll = this.#poll
    this.#poll = null
    if (poll !== null) this.#ports.clock.cancel(poll.timer)
    return poll
  }

  #validatePoll(): Error | null {
    if (this.#isClosed) return new ConnectionError('the consumer is closed')
    if (this.#poll !== null) return new KafketteError('BUSY', 'another poll is in progress')
    if (this.subscription.mode.kind !== 'none') return null
    return new KafketteError('NOT_SUBSCRIBED', 'call subscribe() or assign() before poll()')
  }

  #autoCommit(): void {
    const { group } = this
    const nowMs = this.#ports.clock.monoMs()
    if (group === null || !this.#isAutoCommitEnabled() || nowMs < this.#autoCommitAtMs) return
    this.#autoCommitAtMs = nowMs + this.config.int('auto.commit.interval.ms')
    if (this.subscription.isGroup && !group.isStable) return
    const offsets = this.consumed()
    if (offsets.length === 0) return
    group.commitOnce(offsets, (error) => {
      if (error !== null) this.cluster.emit('client.auto-commit-failed', { why: error.message })
    })
  }

  #isAutoCommitEnabled(): boolean {
    return this.group !== null && this.config.boolean('enable.auto.commit')
  }

  #afterSeek(state: AssignedPartition): void {
    this.#fetcher.discard(state.topic, state.partition)
    this.#positions.cancel()
    this.#step()
  }

  #onError(error: Error): void {
    this.#error ??= error
    this.#step()
  }

  #createGroup(): ConsumerGroup | null {
    const { config, cluster, updater, subscription } = this
    const groupId = config.nullableString('group.id')
    if (groupId === null || groupId === '') return null
    const commitTimeoutMs = config.int('default.api.timeout.ms')
    const options: ConsumerGroupOptions = {
      cluster,
      updater,
      subscription,
      groupId,
      groupInstanceId: config.nullableString('group.instance.id'),
      maxPollIntervalMs: config.int('max.poll.interval.ms'),
      excludesInternalTopics: config.boolean('exclude.internal.topics'),
      autoCommit: config.boolean('enable.auto.commit')
        ? (done) => group.commit(this.consumed(), commitTimeoutMs, done)
        : null,
      onProgress: () => this.#step(),
      onError: (error) => this.#onError(error),
    }
    const group: ConsumerGroup = isClassic(config)
      ? new ClassicConsumerGroup({
          ...options,
          sessionTimeoutMs: config.int('session.timeout.ms'),
          heartbeatIntervalMs: config.int('heartbeat.interval.ms'),
          assignors: assignorsOf(config.list('partition.assignment.strategy')),
        })
      : new ReconcilingConsumerGroup({
          ...options,
          rackId: config.string('client.rack') || null,
          serverAssignor: config.nullableString('group.remote.assignor'),
        })
    return group
  }

  #createPositions(): ConsumerPositions {
    const { cluster, updater, subscription, config } = this
    return new ConsumerPositions({
      cluster,
      updater,
      subscription,
      offsets: this.group?.offsets ?? null,
      resetPolicy: config.string('auto.offset.reset') as ResetPolicy,
      isolation: this.#isolation(),
      onProgress: () => this.#step(),
      onError: (error) => this.#onError(error),
    })
  }

  #createFetcher(): Fetcher {
    const { cluster, updater, subscription, config } = this
    return new Fetcher({
      cluster,
      updater,
      subscription,
      metrics: this.metrics,
      settings: fetcherSettingsOf(config),
      onProgress: () => this.#step(),
      onOutOfRange: (state, error) => this.#positions.onOutOfRange(state, error),
      onTruncated: (state, offset, epoch) => this.#positions.onTruncated(state, offset, epoch),
      onError: (error) => this.#onError(error),
    })
  }

  #isolation(): IsolationLevel {
    return this.config.string('isolation.level') as IsolationLevel
  }

  #cancelPollInterval(): void {
    if (this.#pollIntervalTimer !== null) this.#ports.clock.cancel(this.#pollIntervalTimer)
    this.#pollIntervalTimer = null
  }

  #requireOpen(): void {
    if (this.#isClosed) throw new ConnectionError('the consumer is closed')
  }

  #later(fn: () => void): void {
    this.#ports.clock.after(0, 'client.later', fn)
  }
}

function isClassic(config: Config): boolean {
  return config.string('group.protocol').toLowerCase() === 'classic'
}
