import { TimeoutError } from '../../base/errors.ts'
import { ZERO_UUID } from '../../base/uuid.ts'
import type { Timer } from '../../ports/clock.ts'
import { ErrorCode, errorName, isRetriable } from '../../wire/error-codes.ts'
import { metadataApi, type MetadataResponse } from '../../wire/messages/03-metadata.ts'
import type { Cluster } from './cluster.ts'
import { firstError, isAuthenticationError, KafkaError } from '../kafka-error.ts'
import type { TopicMetadata } from './metadata.ts'
import { backoffMs, withHint } from '../retry.ts'

export interface MetadataUpdaterOptions {
  /** Whether brokers with `auto.create.topics.enable` may create missing topics. */
  readonly allowAutoTopicCreation: boolean
  /** Called when a refresh fails because the client cannot authenticate. */
  readonly onAuthenticationError?: (error: Error) => void
}

interface TopicWaiter {
  readonly topic: string
  readonly partitionCount: number
  readonly done: (error: Error | null, topic: TopicMetadata | null) => void
  readonly timer: Timer
}

interface RefreshWaiter {
  /** The number of requests sent before the refresh was requested. */
  readonly after: number
  readonly done: (error: Error | null) => void
}

/**
 * Refreshes metadata immediately for a new topic, after the retry backoff when an error shows that
 * it is stale, and otherwise every `metadata.max.age.ms`.
 */
export class MetadataUpdater {
  readonly #cluster: Cluster
  readonly #options: MetadataUpdaterOptions
  readonly #tracked = new Set<string>()
  readonly #listeners = new Set<() => void>()
  #waiters: TopicWaiter[] = []
  #refreshWaiters: RefreshWaiter[] = []
  #sentCount = 0
  #tracksAllTopics = false
  #isInFlight = false
  #isStale = false
  /** Whether to skip the backoff, because a refresh was requested while a request was in flight. */
  #isUrgent = false
  /** The number of consecutive failed requests and incomplete responses. */
  #failures = 0
  #failingSinceMs: number | null = null
  #lastError: Error | null = null
  #authenticationError: Error | null = null
  #timer: Timer | null = null
  #isClosed = false

  constructor(cluster: Cluster, options: MetadataUpdaterOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  /** Set if the latest refresh failed because the client could not authenticate. */
  get authenticationError(): Error | null {
    return this.#authenticationError
  }

  get trackedTopics(): ReadonlySet<string> {
    return this.#tracked
  }

  /** Calls `listener` after every update. Returns a function that removes it. */
  onUpdate(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Adds topics to every refresh, and refreshes immediately if one is not cached. */
  track(topics: Iterable<string>): void {
    let isNew = false
    for (const topic of topics) {
      if (this.#tracked.has(topic)) continue
      this.#tracked.add(topic)
      isNew ||= this.#cluster.metadata.topic(topic) === null
    }
    if (isNew) this.#refreshNow()
  }

  untrack(topics: Iterable<string>): void {
    for (const topic of topics) this.#tracked.delete(topic)
  }

  /** Makes every refresh request all topics, for pattern subscriptions. */
  trackAll(isEnabled: boolean): void {
    if (this.#tracksAllTopics === isEnabled) return
    this.#tracksAllTopics = isEnabled
    if (isEnabled) this.#refreshNow()
  }

  /**
   * Refreshes now, and calls `done` once a request sent after this call has updated the cache or
   * failed to authenticate. That may never happen, so the caller must have its own timeout and end
   * on close.
   */
  refresh(done: RefreshWaiter['done']): void {
    this.#refreshWaiters.push({ after: this.#sentCount, done })
    this.#refreshNow()
  }

  /** Marks the metadata stale and refreshes it after the backoff. */
  requestUpdate(): void {
    this.#isStale = true
    this.#schedule()
  }

  /**
   * Waits for at least `partitionCount` partitions, a non-retriable error or the timeout. A caller
   * that has already used part of `timeoutMs` passes the rest as `remainingMs`.
   */
  whenTopic(
    topic: string,
    partitionCount: number,
    timeoutMs: number,
    done: (error: Error | null, topic: TopicMetadata | null) => void,
    remainingMs: number = timeoutMs,
  ): void {
    const { clock } = this.#cluster.ports
    const waiter: TopicWaiter = {
      topic,
      partitionCount,
      done,
      timer: clock.after(remainingMs, 'client.topic.timeout', () => {
        this.#waiters = this.#waiters.filter((each) => each !== waiter)
        done(withHint(this.#timedOut(waiter, timeoutMs), this.#cluster), null)
      }),
    }
    this.#waiters.push(waiter)
    if (this.#topicFor(waiter) !== null) {
      clock.after(0, 'client.topic.known', () => this.#completeWaiters())
    } else if (this.#tracked.has(topic)) this.requestUpdate()
    else this.track([topic])
  }

  close(): void {
    this.#isClosed = true
    this.#cancelTimer()
    const waiters = this.#waiters
    this.#waiters = []
    this.#refreshWaiters = []
    this.#listeners.clear()
    for (const waiter of waiters) {
      this.#cluster.ports.clock.cancel(waiter.timer)
      waiter.done(new KafkaError(ErrorCode.NETWORK_EXCEPTION, 'the client was closed'), null)
    }
  }

  #refreshNow(): void {
    this.#isStale = true
    this.#isUrgent = true
    if (this.#isClosed || this.#isInFlight) return
    this.#send()
  }

  #schedule(): void {
    if (this.#isClosed || this.#isInFlight || !this.#isStale) return
    if (this.#timer !== null) {
      if (this.#timer.tag === 'client.metadata.backoff') return
      this.#cancelTimer()
    }
    const { clock, random } = this.#cluster.ports
    const delayMs = backoffMs(Math.max(1, this.#failures), this.#cluster.retryBackoff, random)
    this.#timer = clock.after(delayMs, 'client.metadata.backoff', () => {
      this.#timer = null
      this.#send()
    })
  }

  #send(): void {
    this.#cancelTimer()
    this.#isInFlight = true
    this.#isStale = false
    this.#isUrgent = false
    this.#sentCount += 1
    const isFull = this.#tracksAllTopics
    const topics = [...this.#tracked].map((name) => ({ name, topicId: ZERO_UUID }))
    const { allowAutoTopicCreation } = this.#options
    this.#cluster.request(
      'any',
      'main',
      {
        api: metadataApi,
        limits: { min: 1 },
        body: (version) => ({
          topics: isFull ? null : topics,
          ...(version >= 4 ? { allowAutoTopicCreation: allowAutoTopicCreation && !isFull } : {}),
        }),
      },
      (error, response) => this.#onResponse(error, response, isFull),
    )
  }

  #onResponse(error: Error | null, response: MetadataResponse | null, isFull: boolean): void {
    this.#isInFlight = false
    if (this.#isClosed) return
    const failure = error ?? (response && firstError([response]))
    this.#authenticationError = error !== null && isAuthenticationError(error) ? error : null
    if (failure !== null || response === null) {
      this.#onFailure(failure)
      if (this.#authenticationError !== null) this.#failWaiters(this.#authenticationError)
    } else {
      this.#failingSinceMs = null
      this.#cluster.metadata.apply(response, isFull)
      this.#cluster.dropUnknownPeers()
      this.#emitTopicErrors(response)
      this.#completeWaiters()
      this.#completeRefreshes()
      const isIncomplete = this.#waiters.length > 0 || this.#hasLeaderlessTopic()
      this.#failures = isIncomplete ? this.#failures + 1 : 0
      this.#isStale ||= isIncomplete
      for (const listener of [...this.#listeners]) listener()
    }
    if (this.#isInFlight || this.#isClosed) return
    if (this.#isUrgent && failure === null) this.#send()
    else if (this.#isStale) this.#schedule()
    else this.#scheduleMaxAge()
  }

  #emitTopicErrors({ topics }: MetadataResponse): void {
    const failed = topics.filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    if (failed.length === 0) return
    const each = failed.map(({ name, errorCode }) => `${name}=${errorName(errorCode)}`)
    this.#cluster.emit('client.metadata-problem', { topics: `{${each.join(', ')}}` })
  }

  #onFailure(error: Error | null): void {
    const nowMs = this.#cluster.ports.clock.monoMs()
    this.#failures += 1
    this.#lastError = error
    this.#isStale = true
    this.#failingSinceMs ??= nowMs
    const triggerMs = this.#cluster.config.long('metadata.recovery.rebootstrap.trigger.ms')
    const isRequired =
      error instanceof KafkaError && error.errorCode === ErrorCode.REBOOTSTRAP_REQUIRED
    if (isRequired || nowMs - this.#failingSinceMs > triggerMs) {
      this.#failingSinceMs = null
      this.#cluster.rebootstrap(
        isRequired
          ? 'the broker returned REBOOTSTRAP_REQUIRED'
          : 'metadata.recovery.rebootstrap.trigger.ms expired',
      )
    }
  }

  #failWaiters(error: Error): void {
    for (const waiter of this.#waiters.splice(0)) {
      this.#cluster.ports.clock.cancel(waiter.timer)
      waiter.done(error, null)
    }
    for (const waiter of this.#refreshWaiters.splice(0)) waiter.done(error)
    this.#options.onAuthenticationError?.(error)
  }

  #scheduleMaxAge(): void {
    this.#cancelTimer()
    const { clock } = this.#cluster.ports
    const maxAgeMs = this.#cluster.config.long('metadata.max.age.ms')
    if (maxAgeMs === Infinity || this.#isClosed || this.#isInFlight) return
    this.#timer = clock.after(maxAgeMs, 'client.metadata.max-age', () => {
      this.#timer = null
      this.#send()
    })
  }

  #completeWaiters(): void {
    const { metadata, ports } = this.#cluster
    const waiters = this.#waiters
    this.#waiters = []
    for (const waiter of waiters) {
      const topic = this.#topicFor(waiter)
      const code = metadata.errorOf(waiter.topic)
      const isFatal = code !== ErrorCode.NONE && !isRetriable(code)
      if (topic === null && !isFatal) {
        this.#waiters.push(waiter)
        continue
      }
      ports.clock.cancel(waiter.timer)
      if (topic !== null) waiter.done(null, topic)
      else waiter.done(new KafkaError(code, `topic "${waiter.topic}"`), null)
    }
  }

  #completeRefreshes(): void {
    const isComplete = (waiter: RefreshWaiter): boolean => waiter.after < this.#sentCount
    const completed = this.#refreshWaiters.filter(isComplete)
    this.#refreshWaiters = this.#refreshWaiters.filter((waiter) => !isComplete(waiter))
    if (this.#refreshWaiters.length > 0) this.#isStale = true
    for (const waiter of completed) waiter.done(null)
  }

  #topicFor(waiter: TopicWaiter): TopicMetadata | null {
    const topic = this.#cluster.metadata.topic(waiter.topic)
    return topic !== null && topic.partitions.length >= waiter.partitionCount ? topic : null
  }

  /** Whether a tracked topic has a retriable error or a partition without a leader. */
  #hasLeaderlessTopic(): boolean {
    const { metadata } = this.#cluster
    for (const name of this.#tracked) {
      if (isRetriable(metadata.errorOf(name))) return true
      if (metadata.topic(name)?.partitions.some((each) => each.leader < 0) === true) return true
    }
    return false
  }

  /** The message matches Java's KafkaProducer. */
  #timedOut({ topic, partitionCount }: TopicWaiter, timeoutMs: number): TimeoutError {
    const { metadata } = this.#cluster
    const known = metadata.topic(topic)?.partitions.length
    const what =
      known === undefined
        ? `Topic ${topic} not`
        : `Partition ${partitionCount - 1} of topic ${topic} with partition count ${known} is not`
    const error = new TimeoutError(`${what} present in metadata after ${Math.round(timeoutMs)} ms.`)
    const code = metadata.errorOf(topic)
    const cause = code === ErrorCode.NONE ? this.#lastError : new KafkaError(code)
    if (cause !== null) error.cause = cause
    return error
  }

  #cancelTimer(): void {
    if (this.#timer !== null) this.#cluster.ports.clock.cancel(this.#timer)
    this.#timer = null
  }
}
