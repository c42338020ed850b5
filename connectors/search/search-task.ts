import {
  ConnectError,
  isPromise,
  RetriableConnectError,
  type Properties,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
  type TopicOffset,
} from '../../connect/api/index.ts'
import { messageOf } from '../../src/base/errors.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import { BadRecords } from '../common/bad-records.ts'
import { BulkQueue } from './bulk-queue.ts'
import { BulkSender } from './bulk-sender.ts'
import { IndexAdmin } from './indices.ts'
import { RecordPlanner } from './record-planner.ts'
import { RejectedRecords } from './rejected-records.ts'
import { SearchClient } from './search-client.ts'
import type { SearchSinkOptions } from './sink-options.ts'

/** How long a stopping task waits for responses. The worker's default limit is five seconds. */
const STOP_GRACE_MS = 3000
/** The poll timeout while requests are in flight, so that `put` soon reports their failure. */
const FAILURE_CHECK_MS = 100

/** Creates a task for the connector whose settings `readOptions` understands. */
export function createSearchTask(
  readOptions: (properties: Properties) => SearchSinkOptions,
): SinkTask {
  let sink: SearchSink | undefined
  return {
    start: async (properties, context) => {
      sink = new SearchSink(readOptions(properties), properties, context)
      await sink.start()
    },
    put: (records) => sink?.put(records),
    preCommit: (offsets) => sink?.preCommit(offsets) ?? [],
    close: (partitions) => sink?.revoke(partitions),
    stop: () => sink?.close(),
    onWorkerKill: () => sink?.close(),
  }
}

class SearchSink {
  readonly #context: SinkTaskContext
  readonly #client: SearchClient
  readonly #admin: IndexAdmin
  readonly #planner: RecordPlanner
  readonly #queue: BulkQueue
  #stopTimer: NodeJS.Timeout | undefined

  constructor(options: SearchSinkOptions, properties: Properties, context: SinkTaskContext) {
    this.#context = context
    this.#client = new SearchClient(options, context)
    this.#admin = new IndexAdmin(this.#client, options, context)

    const javaSink = { name: options.javaName, tolerance: 'skips' } as const
    const rejected = new RejectedRecords(new BadRecords(properties, context, javaSink), context)
    const sender = new BulkSender(this.#client, options, rejected, context)
    this.#planner = new RecordPlanner(options, this.#admin, rejected, context)
    this.#queue = new BulkQueue(sender, options, context)
  }

  async start(): Promise<void> {
    const { signal } = this.#context
    if (signal.aborted) return
    signal.addEventListener('abort', () => {
      this.#stopTimer = setTimeout(() => this.close(), STOP_GRACE_MS).unref()
    })
    try {
      await this.#admin.checkCluster()
    } catch (error) {
      if (!this.#context.signal.aborted) throw error
    }
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    try {
      await this.#enqueue(records)
    } catch (error) {
      // This leaves the records uncommitted without marking the stopping task as failed.
      if (this.#context.signal.aborted) throw new RetriableConnectError(messageOf(error))
      throw error
    }
    if (!this.#queue.isEmpty) this.#context.timeout(FAILURE_CHECK_MS)
  }

  /** Holds each partition back at its first record that the server has not acknowledged. */
  async preCommit(offsets: readonly TopicOffset[]): Promise<readonly TopicOffset[]> {
    await this.#queue.flush()
    const limits = new Map<string, number>()
    for (const { record } of this.#queue.unacknowledged()) {
      const key = partitionOf(record)
      limits.set(key, Math.min(record.offset, limits.get(key) ?? Infinity))
    }
    if (!this.#queue.isEmpty) this.#context.timeout(FAILURE_CHECK_MS)
    return offsets.map(({ topic, partition, offset }) => {
      const limit = limits.get(topicPartitionKey(topic, partition)) ?? Infinity
      return { topic, partition, offset: Math.min(offset, limit) }
    })
  }

  /** Drops pending operations, which could otherwise overwrite those of the next owner. */
  revoke(partitions: readonly TopicPartition[]): void {
    const keys = new Set(partitions.map((each) => topicPartitionKey(each.topic, each.partition)))
    for (const operation of this.#queue.unacknowledged()) {
      if (keys.has(partitionOf(operation.record))) operation.isDone = true
    }
  }

  close(): void {
    clearTimeout(this.#stopTimer)
    this.#queue.fail(new ConnectError('The task is stopping'))
    this.#client.close()
  }

  async #enqueue(records: readonly SinkRecord[]): Promise<void> {
    this.#queue.throwIfFailed()
    for (const record of records) {
      const planned = this.#planner.plan(record)
      const operation = isPromise(planned) ? await planned : planned
      if (operation === null) continue

      if (this.#queue.isFull) await this.#queue.waitForSpace()
      this.#queue.add(operation)
    }
  }
}

function partitionOf({ originalTopic, originalPartition }: SinkRecord): string {
  return topicPartitionKey(originalTopic, originalPartition)
}
