import { ROUNDED_TIMESTAMP } from '../../../src/base/data-loss.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { topicPartitionKey, type TopicPartition } from '../../../src/base/topic-partition.ts'
import { isRetriableError, type ConsumerRecord } from '../../../src/client/index.ts'
import type { SinkRecord, SinkTask, SinkTaskContext, TopicOffset } from '../../api/plugin-types.ts'
import { RetriableConnectError } from '../../api/errors.ts'
import { ErrantRecords } from '../errors/errant-records.ts'
import type { ErrorOperator } from '../errors/error-operator.ts'
import type { ConnectConsumer } from '../kafka-clients.ts'
import type { SinkTaskMetrics } from '../metrics/task-metrics.ts'
import { SinkCommitter } from './sink-committer.ts'
import { SinkOffsets } from './sink-offsets.ts'
import { sinkStages, sinkDescriber, sinkWork } from './sink-pipeline.ts'
import type { RunningTask, TaskOptions } from '../task-options.ts'
import { closeConverters } from '../task-plugins.ts'
import { sleep, timeContext } from '../waiting.ts'

/** The backoff after a retriable poll error. */
const POLL_BACKOFF_MS = 100
/** The minimum poll timeout during a commit, so that an overdue next commit does not busy-loop. */
const COMMIT_WAIT_MS = 100

export interface SinkTaskOptions extends TaskOptions {
  readonly task: SinkTask
  readonly consumer: ConnectConsumer
  readonly subscription: readonly string[] | Pick<RegExp, 'test'>
  /** The timeout for closing the consumer, which includes leaving the group. */
  readonly closeTimeoutMs: number
  readonly operator: ErrorOperator
  readonly metrics: SinkTaskMetrics
}

/** Runs a sink task and commits only the offsets delivered to `put` (Java's WorkerSinkTask). */
export class RunningSinkTask implements RunningTask {
  readonly #options: SinkTaskOptions
  readonly #stages: ReturnType<typeof sinkStages>
  readonly #offsets = new SinkOffsets()
  readonly #committer: SinkCommitter
  readonly #errant: ErrantRecords | null
  /** Whether all partitions are paused because the connector is. */
  #isPaused = false
  #isStarted = false
  readonly #pausedByTask = new Set<string>()
  #batch: readonly SinkRecord[] = []
  /** Whether all partitions are paused until a retried `put` succeeds. */
  #isRedelivering = false
  #isCommitRequested = false
  #nextCommitMs: number
  /** The timeout that the task requested for the next poll, if any. */
  #timeoutMs: number | null = null
  #rewinds: readonly TopicOffset[] = []

  constructor(options: SinkTaskOptions) {
    this.#options = options
    const { errors, clock, log, task, consumer, operator, metrics, lifecycle } = options
    const isReporting = options.deadLetters !== null || errors.isLogged
    this.#errant = isReporting ? new ErrantRecords(operator, options) : null
    this.#stages = sinkStages(options, true)
    this.#nextCommitMs = clock.monoMs() + options.commitIntervalMs
    this.#committer = new SinkCommitter({
      task,
      consumer,
      clock,
      log,
      metrics,
      offsets: this.#offsets,
      operator,
      errant: this.#errant,
      timeoutMs: options.commitTimeoutMs,
    })
    lifecycle.onChange(() => consumer.wakeup())
    lifecycle.cancelSignal.addEventListener('abort', () => {
      // Leave the group, so that the partitions move to the remaining tasks.
      void consumer.close({ timeoutMs: 0 })
      void options.deadLetters?.close(true)
    })
  }

  async run(): Promise<void> {
    const { lifecycle, onState } = this.#options
    try {
      if (lifecycle.isPaused) onState('PAUSED')
      if (await lifecycle.awaitUnpause()) await this.#start()
      while (!lifecycle.isStopping) await this.#iterate()
    } finally {
      await this.#shutDown()
    }
  }

  onWorkerKill(): void {
    // A stopping task closes its converters itself.
    if (!this.#options.lifecycle.isStopping) closeConverters(this.#options)
  }

  async #start(): Promise<void> {
    const { task, consumer, properties, subscription, onState, deadLetters, lifecycle } =
      this.#options
    await deadLetters?.open()
    if (lifecycle.isStopping) return
    consumer.subscribe(subscription, {
      onAssigned: (partitions) => this.#onAssigned(partitions),
      onRevoked: (partitions) => this.#closePartitions(partitions, true),
      onLost: (partitions) => this.#closePartitions(partitions, false),
    })
    this.#isStarted = true
    await task.start(properties, this.#context())
    onState('RUNNING')
  }

  async #iterate(): Promise<void> {
    const { clock, commitIntervalMs, lifecycle } = this.#options
    if (lifecycle.isPaused !== this.#isPaused) this.#togglePause()
    const nowMs = clock.monoMs()
    this.#committer.abandonIfTimedOut()
    const isDue = this.#isCommitRequested || nowMs >= this.#nextCommitMs
    if (isDue && !this.#committer.isRunning) {
      this.#nextCommitMs = nowMs + commitIntervalMs
      this.#isCommitRequested = false
      await this.#committer.commit()
    }
    const records = await this.#poll()
    if (!this.#isRedelivering) this.#batch = await this.#convert(records)
    await this.#put()
  }

  /** As in Java, a paused task stays in its group and receives empty `put` calls. */
  #togglePause(): void {
    const { consumer, onState } = this.#options
    this.#isPaused = !this.#isPaused
    if (this.#isPaused) {
      consumer.pause(this.#offsets.partitions)
      this.#isCommitRequested = true
    } else if (!this.#isRedelivering) this.#resumeAll()
    onState(this.#isPaused ? 'PAUSED' : 'RUNNING')
  }

  async #poll(): Promise<readonly ConsumerRecord[]> {
    const { clock, consumer, lifecycle } = this.#options
    this.#rewind()
    const leastMs = this.#committer.isRunning ? COMMIT_WAIT_MS : 0
    const untilCommitMs = Math.max(leastMs, this.#nextCommitMs - clock.monoMs())
    const waitMs = Math.min(untilCommitMs, this.#timeoutMs ?? Infinity)
    this.#timeoutMs = null
    try {
      return await consumer.poll(waitMs)
    } catch (error) {
      if (!(error instanceof Error) || !isRetriableError(error)) throw error
      await sleep(clock, POLL_BACKOFF_MS, lifecycle.signal)
      return []
    }
  }

  async #convert(records: readonly ConsumerRecord[]): Promise<readonly SinkRecord[]> {
    const { operator, onTopicUsed, metrics, reportLoss } = this.#options
    const batch: SinkRecord[] = []
    const topics = new Set<string>()
    let lastTopic: string | null = null
    /** The last record that was converted, whose offset is not yet marked as pending. */
    let last: ConsumerRecord | null = null
    for (const raw of records) {
      if (raw.timestampMs > Number.MAX_SAFE_INTEGER)
        reportLoss(`In topic "${raw.topic}", ${ROUNDED_TIMESTAMP}`)
      const work = sinkWork(raw)
      const outcome = operator.run(this.#stages, work, sinkDescriber)
      const isKept = typeof outcome === 'boolean' ? outcome : await outcome
      // The task is stopping. Its successor consumes the rest of the batch again.
      if (isKept === null) break
      if (work.isConverted && raw.topic !== lastTopic) {
        lastTopic = raw.topic
        topics.add(lastTopic)
      }
      if (isKept && work.record !== null) {
        batch.push(work.record)
        this.#errant?.track(work.record, raw)
      }
      if (last !== null && (last.partition !== raw.partition || last.topic !== raw.topic))
        this.#markPending(last)
      last = raw
    }
    if (last !== null) this.#markPending(last)
    for (const topic of topics) onTopicUsed(topic)
    if (records.length > 0) metrics.consumed(records.length, batch.length)
    return batch
  }

  #markPending({ topic, partition, offset }: ConsumerRecord): void {
    this.#offsets.markPending(topic, partition, offset + 1)
  }

  async #put(): Promise<void> {
    const { task, consumer, log, clock, metrics } = this.#options
    const sinceMs = clock.monoMs()
    try {
      await task.put([...this.#batch])
    } catch (error) {
      if (!(error instanceof RetriableConnectError)) throw error
      log.emit('warning', 'warn', `put() failed, retrying the batch: ${error.message}`)
      this.#isRedelivering = true
      consumer.pause(this.#offsets.partitions)
      return
    }
    if (this.#errant?.failure) throw this.#errant.failure
    if (this.#batch.length > 0) metrics.put(sinceMs)
    this.#batch = []
    this.#offsets.markDelivered()
    if (this.#isRedelivering) this.#resumeAll()
  }

  #resumeAll(): void {
    this.#isRedelivering = false
    if (this.#isPaused) return
    const isFree = ({ topic, partition }: TopicPartition): boolean =>
      !this.#pausedByTask.has(topicPartitionKey(topic, partition))
    this.#options.consumer.resume(this.#offsets.partitions.filter(isFree))
  }

  async #onAssigned(partitions: readonly TopicPartition[]): Promise<void> {
    const { consumer, task, metrics } = this.#options
    for (const { topic, partition } of partitions) {
      const offset = await consumer.position({ topic, partition })
      this.#offsets.setPosition({ topic, partition, offset })
    }
    if (this.#isRedelivering) {
      if (this.#batch.length === 0) this.#resumeAll()
      else consumer.pause(partitions)
    }
    if (this.#isPaused) consumer.pause(partitions)
    metrics.assigned(this.#offsets.partitions.length)
    if (partitions.length > 0) await task.open?.(partitions)
    this.#rewind()
  }

  /** Closes partitions that are being revoked or have been lost. */
  async #closePartitions(partitions: readonly TopicPartition[], commits: boolean): Promise<void> {
    const { task, log, lifecycle, metrics } = this.#options
    const owned = partitions.filter((each) => this.#offsets.has(each))
    // A cancelled task is still stuck in one of its methods.
    if (owned.length === 0 || lifecycle.isCancelled) return
    if (commits) await this.#committer.commitFinal(owned)
    try {
      await task.close?.(owned)
    } catch (error) {
      log.emit('warning', 'warn', `Failed to close partitions: ${messageOf(error)}`)
    }
    for (const each of owned) {
      this.#offsets.drop(each)
      this.#pausedByTask.delete(topicPartitionKey(each.topic, each.partition))
    }
    metrics.assigned(this.#offsets.partitions.length)
    this.#batch = this.#batch.filter((record) =>
      this.#offsets.has({ topic: record.originalTopic, partition: record.originalPartition }),
    )
  }

  async #shutDown(): Promise<void> {
    const { task, consumer, log, transforms, closeTimeoutMs, lifecycle, deadLetters } =
      this.#options
    lifecycle.stop()
    await this.#closePartitions(this.#offsets.partitions, true)
    try {
      if (this.#isStarted) await task.stop()
    } catch (error) {
      log.emit('warning', 'warn', `Failed to stop the task: ${messageOf(error)}`)
    }
    for (const { instance: it } of transforms) it.close?.()
    closeConverters(this.#options)
    await consumer.close({ timeoutMs: closeTimeoutMs })
    await deadLetters?.close(lifecycle.isCancelled)
  }

  #rewind(): void {
    const rewinds = this.#rewinds.filter((each) => this.#offsets.has(each))
    this.#rewinds = []
    for (const each of rewinds) {
      this.#options.consumer.seek(each, each.offset)
      this.#offsets.setPosition(each)
    }
  }

  #context(): SinkTaskContext {
    const { id, clock, consumer, lifecycle } = this.#options
    const { signal } = lifecycle
    const keys = (partitions: readonly TopicPartition[]): readonly string[] =>
      partitions.map(({ topic, partition }) => topicPartitionKey(topic, partition))
    return {
      connector: id.connector,
      task: id.task,
      ...timeContext(clock, signal),
      ...this.#options.context,
      reportLoss: this.#options.reportLoss,
      assignment: () => this.#offsets.partitions,
      rewind: (offsets) => {
        this.#rewinds = [...this.#rewinds, ...offsets]
      },
      timeout: (ms) => {
        this.#timeoutMs = ms
      },
      pause: (partitions) => {
        for (const key of keys(partitions)) this.#pausedByTask.add(key)
        consumer.pause(partitions)
      },
      resume: (partitions) => {
        for (const key of keys(partitions)) this.#pausedByTask.delete(key)
        if (!this.#isRedelivering && !this.#isPaused) consumer.resume(partitions)
      },
      requestCommit: () => {
        this.#isCommitRequested = true
      },
      errantRecords: this.#errant,
    }
  }
}
