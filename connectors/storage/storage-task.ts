import {
  ConnectError,
  rejectDifference,
  RetriableConnectError,
  type Properties,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
  type TopicOffset,
} from '../../connect/api/index.ts'
import { assert } from '../../src/base/assert.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import { BadRecords } from '../common/bad-records.ts'
import type { FileLayout } from './file-layout.ts'
import { PartitionWriter, type WriterOptions } from './partition-writer.ts'
import type { Store } from './store.ts'

/** Above this, a task moves its open files to temporary files. */
const MAX_MEMORY_BYTES = 16 * 1024 * 1024
/** A commit waits for the uploads in progress, so a busy task requests one only this often. */
const BUSY_COMMIT_INTERVAL_MS = 1000
const MAX_TIMER_MS = 2 ** 31 - 1

export interface StorageDestination {
  readonly layout: FileLayout
  readonly store: Store
}

export type OpenDestination = (
  properties: Properties,
  context: SinkTaskContext,
) => Promise<StorageDestination>

/** The task of the S3 and HDFS sinks. */
export class StorageTask implements SinkTask {
  readonly #openDestination: OpenDestination
  readonly #writers = new Map<string, PartitionWriter>()
  readonly #abort = new AbortController()
  #options: WriterOptions | null = null
  #shutdownTimer: ReturnType<typeof setTimeout> | undefined
  #nowMs = 0
  #commitRequestedMs = 0

  constructor(openDestination: OpenDestination) {
    this.#openDestination = openDestination
  }

  async start(properties: Properties, context: SinkTaskContext): Promise<void> {
    const { layout, store } = await this.#openDestination(properties, context)
    const badRecords = new BadRecords(properties, context, layout.javaSink)
    this.#options = { layout, store, context, badRecords }
    const scheduleStop = (): void => {
      const timeoutMs = Math.min(layout.values['shutdown.timeout.ms'], MAX_TIMER_MS)
      this.#shutdownTimer = setTimeout(() => this.stop(), Math.max(0, timeoutMs)).unref()
    }
    if (context.signal.aborted) scheduleStop()
    else context.signal.addEventListener('abort', scheduleStop, { once: true })
    try {
      await store.check(this.#abort.signal)
    } catch (error) {
      if (this.#abort.signal.aborted) return
      if (!(error instanceof RetriableConnectError)) throw error
      rejectDifference(
        context,
        `${layout.javaSink.name} fails if its server is unavailable at the start. ${error.message}`,
      )
    }
  }

  open(partitions: readonly TopicPartition[]): void {
    assert(this.#options !== null, 'the task has started')
    if (this.#abort.signal.aborted) return
    for (const { topic, partition } of partitions) {
      const writer = new PartitionWriter({ topic, partition }, this.#options)
      this.#writers.set(topicPartitionKey(topic, partition), writer)
    }
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    assert(this.#options !== null, 'the task has started')
    if (this.#abort.signal.aborted) return
    const { context } = this.#options
    for (const record of records) {
      const key = topicPartitionKey(record.originalTopic, record.originalPartition)
      const writer = this.#writers.get(key)
      if (writer === undefined) throw new ConnectError(`${key} is not assigned to this task`)
      writer.enqueue(record)
    }
    // A clock that steps back must not return to the directory of an earlier time.
    this.#nowMs = Math.max(this.#nowMs, context.nowMs())
    const writers = [...this.#writers.values()]
    for (const writer of writers) await writer.advance(this.#nowMs)
    if (writers.reduce((sum, writer) => sum + writer.memoryBytes, 0) > MAX_MEMORY_BYTES) {
      for (const writer of writers) await writer.spill()
    }
    this.#scheduleNextCall(writers, context)
  }

  async preCommit(offsets: readonly TopicOffset[]): Promise<readonly TopicOffset[]> {
    const safe: TopicOffset[] = []
    for (const { topic, partition, offset: delivered } of offsets) {
      const writer = this.#writers.get(topicPartitionKey(topic, partition))
      const offset = (await writer?.offsetToCommit(delivered)) ?? null
      if (offset !== null) safe.push({ topic, partition, offset })
    }
    return safe
  }

  close(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      const key = topicPartitionKey(topic, partition)
      this.#writers.get(key)?.close()
      this.#writers.delete(key)
    }
  }

  onWorkerKill(): void {
    this.stop()
  }

  stop(): void {
    clearTimeout(this.#shutdownTimer)
    this.#abort.abort()
    for (const writer of this.#writers.values()) writer.close()
    this.#writers.clear()
    this.#options?.store.close()
  }

  #scheduleNextCall(writers: readonly PartitionWriter[], context: SinkTaskContext): void {
    const nowMs = context.nowMs()
    const wakeAtMs = writers.reduce((at, writer) => Math.min(at, writer.wakeAtMs(nowMs)), Infinity)
    if (wakeAtMs < Infinity) context.timeout(Math.max(1, wakeAtMs - nowMs))
    if (!writers.some((writer) => writer.hasProgress)) return
    const isBusy = writers.some((writer) => writer.isPublishing)
    if (isBusy && nowMs < this.#commitRequestedMs + BUSY_COMMIT_INTERVAL_MS) return
    this.#commitRequestedMs = nowMs
    context.requestCommit()
  }
}
