import { messageOf } from '../../../src/base/errors.ts'
import { isRetriableError } from '../../../src/client/index.ts'
import type { SourceRecord, SourceTask } from '../../api/plugin-types.ts'
import { RetriableConnectError } from '../../api/errors.ts'
import type { ErrorOperator } from '../errors/error-operator.ts'
import type { SourceTaskMetrics } from '../metrics/task-metrics.ts'
import type { OffsetStore } from '../../store/offset-store.ts'
import type { SourceDelivery } from './source-delivery.ts'
import type { SourceOutput } from './source-output.ts'
import { sourceStages, sourceSubject, sourceWork } from './source-pipeline.ts'
import type { RunningTask, TaskOptions } from '../task-options.ts'
import type { TopicCreator } from './topic-creation.ts'
import { sleep, turn } from '../waiting.ts'

export interface SourceTaskOptions extends TaskOptions {
  readonly task: SourceTask
  readonly offsets: OffsetStore
  readonly output: SourceOutput
  readonly delivery: SourceDelivery
  readonly operator: ErrorOperator
  readonly metrics: SourceTaskMetrics
  /** Null unless topic creation is configured for the connector. */
  readonly topics: TopicCreator | null
}

/**
 * Runs a source task (Java's AbstractWorkerSourceTask). It polls, transforms, converts and sends;
 * `delivery` provides the at-least-once or exactly-once guarantee.
 */
export class RunningSourceTask implements RunningTask {
  readonly #options: SourceTaskOptions
  readonly #stages: ReturnType<typeof sourceStages>
  #isStarted = false

  constructor(options: SourceTaskOptions) {
    this.#options = options
    this.#stages = sourceStages(options)
    const { life, delivery, output } = options
    life.cancelSignal.addEventListener('abort', () => {
      delivery.cancel()
      void output.close(0)
    })
  }

  async run(): Promise<void> {
    const { life, delivery, onState } = this.#options
    let hasFailed = true
    try {
      if (life.isPaused) onState('PAUSED')
      if (await life.whenWanted()) await this.#start()
      if (!life.isStopping) await this.#copy()
      hasFailed = false
    } finally {
      await this.#end(hasFailed)
    }
    if (delivery.failure !== null) throw delivery.failure
  }

  async #start(): Promise<void> {
    const { delivery, offsets, task, properties, onState, life } = this.#options
    await delivery.prepare()
    if (life.isStopping) return
    await offsets.refresh()
    this.#isStarted = true
    await task.start(properties, this.#context())
    onState('RUNNING')
    delivery.enter()
  }

  async #copy(): Promise<void> {
    const { clock, life, delivery } = this.#options
    while (!life.isStopping) {
      await turn(clock)
      if (delivery.failure !== null) throw delivery.failure
      if (life.isPaused) {
        await this.#pause()
        continue
      }
      const records = await this.#poll()
      if (life.isCancelled) return
      if (records !== null && !(await this.#send(records))) return
      const ended = delivery.endBatch()
      if (ended !== null) await ended
    }
  }

  async #pause(): Promise<void> {
    const { life, delivery, onState } = this.#options
    await delivery.pause()
    onState('PAUSED')
    if (!(await life.whenWanted())) return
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
      this.#warn(`poll failed, it is tried again: ${messageOf(error)}`)
      return null
    }
  }

  /** Returns false if the task was stopped while waiting to send the rest of the batch. */
  async #send(records: readonly SourceRecord[]): Promise<boolean> {
    const { operator, output, delivery, topics } = this.#options
    output.beginBatch()
    for (const record of records) {
      const work = sourceWork(record)
      const outcome = operator.run(this.#stages, work, sourceSubject)
      const isKept = typeof outcome === 'boolean' ? outcome : await outcome
      const isThere = isKept ? (topics?.ensure(work.record.topic) ?? null) : null
      if (isThere !== null && !(await isThere)) return false
      if (isKept && output.isFull && !(await output.waitForRoom())) return false
      if (delivery.failure !== null) throw delivery.failure
      const sent = isKept ? delivery.send(record, work) : delivery.drop(record)
      if (sent !== null) await sent
    }
    return true
  }

  async #end(hasFailed: boolean): Promise<void> {
    const { task, output, delivery, transforms, topics, life } = this.#options
    life.stop()
    try {
      if (this.#isStarted) await delivery.end(hasFailed)
    } finally {
      try {
        if (this.#isStarted) await task.stop()
      } catch (error) {
        this.#warn(`stopping the task failed: ${messageOf(error)}`)
      }
      for (const { it } of transforms) it.close?.()
      await output.close(0)
      await topics?.close()
    }
  }

  #context(): Parameters<SourceTask['start']>[1] {
    const { id, clock, offsets, life, delivery } = this.#options
    const { signal } = life
    return {
      connector: id.connector,
      task: id.task,
      signal,
      nowMs: () => clock.wallMs(),
      sleep: (ms) => sleep(clock, ms, signal),
      warn: (message) => this.#warn(message),
      offset: (partition) => {
        const own = delivery.offset(partition)
        return own === undefined ? offsets.read(id.connector, partition) : own
      },
      transactions: delivery.transactions,
    }
  }

  #warn(message: string): void {
    this.#options.voice.tell('warning', 'warn', message)
  }
}
