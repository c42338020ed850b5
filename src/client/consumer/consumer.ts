import type { Config, UnknownName } from '../../base/config-def.ts'
import { KafketteError, messageOf } from '../../base/errors.ts'
import type { Offset, TimestampMs } from '../../base/ids.ts'
import { OffsetSpec } from '../../base/offset-reset.ts'
import { catchPatternError } from '../../base/patterns/pattern-error.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import { parseClientConfig, type Properties } from '../client-config.ts'
import type { FetchMetrics } from '../client-metrics.ts'
import type { ClientPorts } from '../client-ports.ts'
import { ConsumerCore } from './consumer-core.ts'
import type { RebalanceHooks } from './rebalance-steps.ts'
import type { ConsumerRecord } from './consumer-record.ts'
import type { ConsumerGroupMetadata, OffsetAndMetadata } from './group-offsets.ts'
import { isRetriableForMember } from '../kafka-error.ts'
import type { TopicMetadata } from '../network/metadata.ts'
import type { ListOffsetsResult } from './offset-lookup.ts'
import { asPromise, asVoidPromise, withRetries } from '../retry.ts'

const DEFAULT_CLOSE_TIMEOUT_MS = 30_000

/** Callbacks that run inside `poll`, which awaits them and rejects if they throw. */
export interface RebalanceListener {
  /** Called after partitions are assigned. It may read positions or seek. */
  readonly onAssigned?: (partitions: readonly TopicPartition[]) => void | Promise<void>
  /** Called while the consumer still owns the partitions, so it may commit offsets. */
  readonly onRevoked?: (partitions: readonly TopicPartition[]) => void | Promise<void>
  /** Called when another member may already own the partitions. Default: `onRevoked`. */
  readonly onLost?: (partitions: readonly TopicPartition[]) => void | Promise<void>
}

/** An RE2 pattern that the broker matches against topic names (KIP-848). */
export interface SubscriptionPattern {
  readonly pattern: string
}

/** Topic names, a pattern that the client matches, or a pattern that the broker matches. */
export type SubscribeTo = readonly string[] | Pick<RegExp, 'test'> | SubscriptionPattern

/** A consumer with the Java consumer's configs. Rebalances take effect only during `poll`. */
export class Consumer {
  readonly config: Config
  /** The supplied properties that are not consumer configs. */
  readonly unknownProperties: readonly UnknownName[]
  readonly #core: ConsumerCore
  readonly #ports: ClientPorts
  #closing: Promise<void> | null = null
  #patternError: Error | null = null

  /** Throws `ConfigError` if a config is invalid. */
  constructor(properties: Properties, ports: ClientPorts) {
    const { config, unknownNames } = parseClientConfig('consumer', properties)
    this.config = config
    this.unknownProperties = unknownNames
    this.#core = new ConsumerCore(config, ports)
    this.#ports = this.#core.cluster.ports
  }

  get metrics(): FetchMetrics {
    return this.#core.metrics
  }

  /** Joins the group at the next poll. Throws without `group.id` or after `assign`. */
  subscribe(to: SubscribeTo, listener: RebalanceListener = {}): void {
    const hooks = hooksOf(listener)
    if ('test' in to) this.#core.subscribe({ kind: 'pattern', pattern: this.#guarded(to) }, hooks)
    else if ('pattern' in to) this.#core.subscribe({ kind: 'regex', regex: to.pattern }, hooks)
    else this.#core.subscribe({ kind: 'topics', topics: [...to] }, hooks)
  }

  /** Assigns partitions manually. Partitions that were already assigned keep their positions. */
  assign(partitions: readonly TopicPartition[]): void {
    this.#core.assign(partitions)
  }

  unsubscribe(): Promise<void> {
    return asVoidPromise((done) => this.#core.unsubscribe(done))
  }

  assignment(): readonly TopicPartition[] {
    return this.#core.subscription.assigned.map(({ topic, partition }) => ({ topic, partition }))
  }

  /**
   * Resolves with up to `max.poll.records` records as soon as there are any, or with none after
   * `maxWaitMs`. It also rejects with background errors, after which polling may continue.
   */
  poll(maxWaitMs: number): Promise<readonly ConsumerRecord[]> {
    const error = this.#patternError
    this.#patternError = null
    if (error !== null) return Promise.reject(error)
    return asPromise((done) => this.#core.poll(maxWaitMs, done))
  }

  /** Makes the current poll, or else the next one, return no records. */
  wakeup(): void {
    this.#core.wakeup()
  }

  seek(partition: TopicPartition, offset: Offset): void {
    this.#core.seek(partition, offset)
  }

  seekToBeginning(partitions: readonly TopicPartition[]): void {
    this.#core.seekTo('earliest', partitions)
  }

  seekToEnd(partitions: readonly TopicPartition[]): void {
    this.#core.seekTo('latest', partitions)
  }

  pause(partitions: readonly TopicPartition[]): void {
    this.#core.setPaused(partitions, true)
  }

  resume(partitions: readonly TopicPartition[]): void {
    this.#core.setPaused(partitions, false)
  }

  paused(): readonly TopicPartition[] {
    return this.#core.subscription.assigned
      .filter((state) => state.isPaused)
      .map(({ topic, partition }) => ({ topic, partition }))
  }

  /** Returns the next offset to consume, looking it up if necessary. */
  position(partition: TopicPartition): Promise<Offset> {
    return asPromise((done) => this.#core.position(partition, this.#timeoutMs(), done))
  }

  /** Returns the position without sending a request, or null if it is not known yet. */
  knownPosition(partition: TopicPartition): Offset | null {
    return this.#core.subscription.require(partition).position
  }

  /** @internal Whether the positions are past records that the pending poll has not returned yet. */
  get hasUndeliveredRecords(): boolean {
    return this.#core.hasUndeliveredRecords
  }

  /** Returns the topic's ID from the cached metadata, or null if the topic is not there. */
  knownTopicId(topic: string): string | null {
    return this.#core.cluster.metadata.topic(topic)?.id ?? null
  }

  /** Returns the last fetched high watermark minus the position, or null if either is unknown. */
  currentLag(partition: TopicPartition): number | null {
    const { position, highWatermark } = this.#core.subscription.require(partition)
    return position === null || highWatermark < 0 ? null : Math.max(0, highWatermark - position)
  }

  /** Commits `offsets` (default: the current positions). Retries for `default.api.timeout.ms`. */
  commitSync(offsets?: readonly OffsetAndMetadata[]): Promise<void> {
    return asVoidPromise((done) => {
      const { group } = this.#core
      if (group === null) done(noGroup())
      else group.commit(offsets ?? this.#core.consumed(), this.#timeoutMs(), done)
    })
  }

  /** Commits in the background without retries, and passes the outcome to `done`. */
  commitAsync(
    offsets?: readonly OffsetAndMetadata[],
    done: (error: Error | null) => void = () => undefined,
  ): void {
    const { group } = this.#core
    if (group === null) this.#ports.clock.after(0, 'client.refused', () => done(noGroup()))
    else group.commitOnce(offsets ?? this.#core.consumed(), done)
  }

  /** Returns committed offsets keyed by `topic-partition`, omitting partitions that have none. */
  committed(
    partitions: readonly TopicPartition[],
  ): Promise<ReadonlyMap<string, OffsetAndMetadata>> {
    return asPromise((done) => {
      const { group, cluster } = this.#core
      if (group === null) return done(noGroup(), null)
      withRetries<ReadonlyMap<string, OffsetAndMetadata>>({
        what: 'fetch committed offsets',
        ...cluster.retryDefaults,
        timeoutMs: this.#timeoutMs(),
        isRetriable: isRetriableForMember,
        attempt: (finishAttempt) => group.offsets.fetch(partitions, finishAttempt),
        done,
      })
    })
  }

  /** Returns log start offsets keyed by `topic-partition`. */
  beginningOffsets(partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, Offset>> {
    return this.#offsets(partitions, OffsetSpec.EARLIEST)
  }

  /** Returns high watermarks (last stable offsets for `read_committed`) by `topic-partition`. */
  endOffsets(partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, Offset>> {
    return this.#offsets(partitions, OffsetSpec.LATEST)
  }

  /** Returns the first offset at or after each timestamp, or -1, keyed by `topic-partition`. */
  offsetsForTimes(
    times: readonly (TopicPartition & { readonly timestampMs: TimestampMs })[],
  ): Promise<ReadonlyMap<string, ListOffsetsResult>> {
    return asPromise((done) => this.#core.lookUp(times, this.#timeoutMs(), done))
  }

  /** Returns a topic's metadata, fetching it if it is not cached. */
  partitionsFor(topic: string): Promise<TopicMetadata> {
    return asPromise((done) => this.#core.updater.whenTopic(topic, 1, this.#timeoutMs(), done))
  }

  /**
   * With the classic protocol, the ID from the coordinator, or '' if not a member. With the
   * consumer protocol, a UUID that the client generates once.
   */
  memberId(): string {
    return this.#core.group?.memberId ?? ''
  }

  /** The generation ID (classic) or member epoch (consumer protocol), or -1 if not a member. */
  generation(): number {
    return this.#core.group?.generation ?? -1
  }

  /** Returns the argument for `Producer.sendOffsetsToTransaction`. Throws without `group.id`. */
  groupMetadata(): ConsumerGroupMetadata {
    const groupId = this.config.nullableString('group.id')
    if (groupId === null) throw new KafketteError('NO_GROUP', 'groupMetadata() requires group.id')
    const groupInstanceId = this.config.nullableString('group.instance.id')
    return { groupId, generation: this.generation(), memberId: this.memberId(), groupInstanceId }
  }

  /**
   * Commits if `enable.auto.commit` is set, leaves the group and disconnects. `timeoutMs` defaults
   * to 30 s. Safe to call twice.
   */
  close(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    const timeoutMs = options.timeoutMs ?? DEFAULT_CLOSE_TIMEOUT_MS
    this.#closing ??= asVoidPromise((done) => this.#core.close(timeoutMs, () => done(null)))
    return this.#closing
  }

  async #offsets(
    partitions: readonly TopicPartition[],
    timestampMs: TimestampMs,
  ): Promise<ReadonlyMap<string, Offset>> {
    const queries = partitions.map(({ topic, partition }) => ({ topic, partition, timestampMs }))
    const results = await asPromise<ReadonlyMap<string, ListOffsetsResult>>((done) =>
      this.#core.lookUp(queries, this.#timeoutMs(), done),
    )
    return new Map(
      [...results.values()].map((each) => [
        topicPartitionKey(each.topic, each.partition),
        each.offset,
      ]),
    )
  }

  /** Patterns are matched when metadata arrives, so an error is kept for the next poll. */
  #guarded(pattern: Pick<RegExp, 'test'>): Pick<RegExp, 'test'> {
    const test = (topic: string): boolean => {
      const result = catchPatternError(() => pattern.test(topic))
      if (typeof result === 'boolean') return result
      this.#patternError = result
      this.#ports.clock.after(0, 'consumer.pattern-error', () => this.wakeup())
      return false
    }
    return { test: (topic) => this.#patternError === null && test(topic) }
  }

  #timeoutMs(): number {
    return this.config.int('default.api.timeout.ms')
  }
}

type Done = (error: Error | null) => void

function noGroup(): Error {
  return new KafketteError('NO_GROUP', 'this consumer has no group.id')
}

function hooksOf(listener: RebalanceListener): RebalanceHooks {
  const { onAssigned, onRevoked } = listener
  const onLost = listener.onLost ?? onRevoked
  return {
    onAssigned: (partitions, done) => run(() => onAssigned?.(partitions), done),
    onRevoked: (partitions, done) => run(() => onRevoked?.(partitions), done),
    onLost: (partitions, done) => run(() => onLost?.(partitions), done),
  }
}

function run(hook: () => void | Promise<void>, done: Done): void {
  let result: void | Promise<void>
  try {
    result = hook()
  } catch (error) {
    return done(asError(error))
  }
  if (typeof result === 'object') void awaitHook(result, done)
  else done(null)
}

async function awaitHook(result: Promise<void>, done: Done): Promise<void> {
  let failure: Error | null = null
  try {
    await result
  } catch (error) {
    failure = asError(error)
  }
  done(failure)
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new KafketteError('LISTENER', messageOf(error))
}
