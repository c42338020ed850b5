import { messageOf } from '../../../src/base/errors.ts'
import { isRetriableError, type ClientPorts } from '../../../src/client/index.ts'
import type { SourceRecord, SourceTask } from '../../api/plugin-types.ts'
import { RetriableConnectError } from '../../api/errors.ts'
import type { ErrorOperator } from '../errors/error-operator.ts'
import type { SourceTaskMetrics } from '../metrics/task-metrics.ts'
import type { OffsetStore } from '../../store/offset-store.ts'
import type { SourceDelivery } from './source-delivery.ts'
import type { SourceOutput } from './source-output.ts'
import {
  keepsBytes,
  sourceStages,
  sourceDescriber,
  sourceWork,
  takeBytes,
} from './source-pipeline.ts'
import type { RunningTask, TaskOptions } from '../task-options.ts'
import type { TopicCreator } from './topic-creation.ts'
import { closeConverters } from '../task-plugins.ts'
import { timeContext, yieldTurn } from '../waiting.ts'

/**
 * The producer shares this thread. Yielding within a large poll lets it send batches and handle
 * responses while the rest is converted, so the worker and the broker work at the same time.
 */
const RECORDS_PER_TURN = 128

export interface SourceTaskOptions extends TaskOptions {
  readonly task: SourceTask
  readonly ports?: ClientPorts
  /** The connector's view of the offset stores, which the task closes on shutdown. */
  readonly offsets: OffsetStore
  readonly output: SourceOutput
  readonly delivery: SourceDelivery
  readonly operator: ErrorOperator
  readonly metrics: SourceTaskMetrics
  /** Null unless topic creation is configured for the connector. */
  readonly topics: TopicCreator | null
}

/** Polls, transforms, converts and sends a task's records (Java's AbstractWorkerSourceTask). */
export class RunningSourceTask implements RunningTask {
  readonly #options: SourceTaskOptions
  readonly #stages: ReturnType<typeof sourceStages>
  readonly #keepsBytes: boolean
  #isStarted = false
  #isMidBatch = false

  constructor(options: SourceTaskOptions) {
    this.#options = options
    this.#stages = sourceStages(options)
    this.#keepsBytes = keepsBytes(options)
    const { lifecycle, delivery, output } = options
    lifecycle.cancelSignal.addEventListener('abort', () => {
      delivery.cancel()
      void output.close(0)
    })
  }

  async run(): Promise<void> {
    const { lifecycle, delivery, onState } = this.#options
    let hasFailed = true
    try {
      if (lifecycle.isPaused) onState('PAUSED')
      if (await lifecycle.awaitUnpause()) await this.#start()
      if (!lifecycle.isStopping) await this.#pollLoop()
      hasFailed = false
    } finally {
      await this.#shutDown(hasFailed)
    }
    if (delivery.failure !== null) throw delivery.failure
  }

  onWorkerKill(): void {
    // A stopping task closes its converters itself.
    if (!this.#options.lifecycle.isStopping) closeConverters(this.#options)
  }

  async #start(): Promise<void> {
    const { delivery, offsets, task, properties, onState, lifecycle } = this.#options
    await delivery.prepare()
    if (lifecycle.isStopping) return
    await offsets.refresh()
    this.#isStarted = true
    await task.start(properties, this.#context())
    onState('RUNNING')
    delivery.enter()
  }

  async #pollLoop(): Promise<void> {
    const { clock, lifecycle, delivery } = this.#options
    while (!lifecycle.isStopping) {
      await yieldTurn(clock)
      if (delivery.failure !== null) throw delivery.failure
      if (lifecycle.isPaused) {
        await this.#pause()
        continue
      }
      const records = await this.#poll()
      if (lifecycle.isCancelled) return
      this.#isMidBatch = records !== null && !(await this.#send(records))
      if (this.#isMidBatch) return
      const ended = delivery.endBatch()
      if (ended !== null) await ended
    }
  }

  async #pause(): Promise<void> {
    const { lifecycle, delivery, onState } = this.#options
    await delivery.pause()
    onState('PAUSED')
    if (!(await lifecycle.awaitUnpause())) return
    onState('RUNNING')
    delivery.enter()
  }

  async #poll(): Promise<readonly SourceRecord[] | null> {
    const { task, metrics, clock } = this.#options
    const sinceMs = clock.monoMs()
    try {
      const records = await task.poll()
      if (records !== null) metrics.polled(records.length, sinceMs)
      return records
    } catch (error) {
      const isRetriable =
        error instanceof RetriableConnectError ||
        (error instanceof Error && isRetriableError(error))
      if (!isRetriable) throw error
      this.#warn(`poll() failed, retrying: ${messageOf(error)}`)
      return null
    }
  }

  /** Returns false if the task was stopped while waiting to send the rest of the batch. */
  async #send(records: readonly SourceRecord[]): Promise<boolean> {
    const { operator, output, delivery, topics, clock, lifecycle } = this.#options
    output.beginBatch()
    let count = 0
    for (const record of records) {
      const work = sourceWork(record)
      const needsStages = !(this.#keepsBytes && takeBytes(work))
      if (needsStages && ++count % RECORDS_PER_TURN === 0) {
        await yieldTurn(clock)
        if (lifecycle.isCancelled) return false
      }
      const outcome = !needsStages || operator.run(this.#stages, work, sourceDescriber)
      const isKept = typeof outcome === 'boolean' ? outcome : await outcome
      if (isKept === null) return false
      const topicReady = isKept ? (topics?.ensure(work.record.topic) ?? null) : null
      if (topicReady !== null && !(await topicReady)) return false
      if (isKept && output.isFull && !(await output.waitForRoom())) return false
      if (delivery.failure !== null) throw delivery.failure
      const sent = isKept ? delivery.send(record, work) : delivery.drop(record)
      if (sent !== null) await sent
    }
    return true
  }

  async #shutDown(hasFailed: boolean): Promise<void> {
    const { task, output, delivery, transforms, topics, offsets, lifecycle } = this.#options
    lifecycle.stop()
    try {
      if (this.#isStarted) await delivery.end(hasFailed, this.#isMidBatch)
    } finally {
      try {
        if (this.#isStarted) await task.stop()
      } catch (error) {
        this.#warn(`Failed to stop the task: ${messageOf(error)}`)
      }
      for (const { instance: it } of transforms) it.close?.()
      closeConverters(this.#options)
      await output.close(0)
      await topics?.close()
      await offsets.close()
    }
  }

  #context(): Parameters<SourceTask['start']>[1] {
    const { id, clock, offsets, lifecycle, delivery } = this.#options
    const { signal } = lifecycle
    return {
      connector: id.connector,
      task: id.task,
      ports: this.#options.ports,
      ...timeContext(clock, signal),
      ...this.#options.context,
      reportLoss: this.#options.reportLoss,
      offset: (partition) => {
        const own = delivery.offset(partition)
        return own === undefined ? offsets.read(id.connector, partition) : own
      },
      transactions: delivery.transactions,
    }
  }

  #warn(message: string): void {
    this.#options.log.emit('warning', 'warn', message)
  }
}
