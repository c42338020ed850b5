import { present } from '../../../src/base/assert.ts'
import { monotonicMs } from '../../../src/real/system-timers.ts'
import { StreamsError, TopologyError } from '../api/errors.ts'
import { StreamTask } from '../task/stream-task.ts'
import type { TaskEnvironment } from '../task/task-environment.ts'
import type { Subtopology } from '../topology/topology-plan.ts'
import { prepareSerdes } from './active-task.ts'
import type { InstanceContext } from './instance-context.ts'
import { LocalState, lookUpStoreLogs, type StoreLog } from './local-state.ts'
import { PartitionReader } from './partition-reader.ts'
import { GLOBAL_TASK_ID } from './state-directory.ts'
import { nextOffsetOf, TaskFeed, type TaskInput } from './task-feed.ts'
import type { ApplicationTopics } from './topic-admin.ts'

interface GlobalInput {
  readonly log: StoreLog
  readonly input: TaskInput
  readonly startOffset: number
}

interface OpenTask {
  readonly task: StreamTask
  readonly feed: TaskFeed
  readonly state: LocalState
  readonly inputs: readonly GlobalInput[]
}

/** Fills the global stores from all partitions of their topics, and keeps them up to date. */
export class GlobalTask {
  /** Whether the stores have everything that their topics had when the instance started. */
  isRestored = false
  readonly #context: InstanceContext
  readonly #subtopology: Subtopology
  readonly #environment: TaskEnvironment
  readonly #reader: PartitionReader
  #open: OpenTask | null = null
  #isInitialized = false
  #isClosed = false

  constructor(context: InstanceContext, subtopology: Subtopology, environment: TaskEnvironment) {
    this.#context = context
    this.#subtopology = subtopology
    // Nothing is downstream of a global store, so a cache would only delay its writes.
    this.#environment = { ...environment, cache: null }
    this.#reader = new PartitionReader(context, 'global.consumer.', ({ topic, partition }, at) => {
      const message = `Offset ${at} of the global topic ${topic}-${partition} is out of range; restart the instance to rebuild the global stores`
      context.fail(new StreamsError('OFFSET_OUT_OF_RANGE', message))
    })
  }

  /** The next monotonic time at which `run` has something to do without new records. */
  get nextDueMs(): number {
    if (this.#open === null || !this.#isInitialized) return Infinity
    const { task, state } = this.#open
    const { clock } = this.#context
    const punctuationMs = clock.monoMs() + task.nextWallClockPunctuationMs - clock.wallMs()
    return Math.min(punctuationMs, task.hasUnfinishedWork ? Infinity : state.checkpointDueMs)
  }

  store(name: string): unknown {
    return this.#open?.task.stores.get(name)?.api
  }

  async open(topics: ApplicationTopics): Promise<void> {
    const stores = this.#subtopology.stores.flatMap((store) => {
      const { partitionCount } = present(topics.topics.get(store.changelogTopic), 'a global topic')
      return Array.from({ length: partitionCount }, (_, partition) => ({ store, partition }))
    })
    const logs = await lookUpStoreLogs(this.#reader, topics, stores, this.#reader.isolation)
    if (this.#isClosed) return
    const state = new LocalState(this.#context, GLOBAL_TASK_ID, topics.clusterId, logs)
    const task = this.#createTask(state)
    const feed = new TaskFeed(this.#context, task, this.#reader, -1)
    const inputs = logs.map((log) => ({
      log,
      input: feed.add(log, log.offset),
      startOffset: log.offset,
    }))
    this.#open = { task, feed, state, inputs }
    await prepareSerdes(task)
    if (this.#isClosed) return
    task.initialize()
    this.#isInitialized = true
  }

  /** Processes records until the monotonic time `deadlineMs`. Returns whether there are more. */
  run(deadlineMs: number): boolean {
    if (this.#open === null || !this.#isInitialized) return false
    const { task, feed, state, inputs } = this.#open
    task.advance()
    let hasMore = feed.poll()
    for (; hasMore && monotonicMs() < deadlineMs; hasMore = feed.poll()) {
      const count = feed.process(deadlineMs)
      if (!this.isRestored) this.#context.reporter.metrics.restoredRecords += count
      if (task.isCommitRequested) task.flush()
      state.onChange()
    }
    if (task.punctuateWallClock()) state.onChange()
    this.#reader.fetch()
    if (monotonicMs() >= state.checkpointDueMs) this.checkpoint()
    if (
      !this.isRestored &&
      !task.hasUnfinishedWork &&
      inputs.every(({ log, input }) => nextOffsetOf(input) >= log.endOffset)
    ) {
      this.isRestored = true
      for (const each of inputs) this.#reportRestored(each)
    }
    return hasMore
  }

  /** Call it only while no record has failed. */
  checkpoint(): void {
    if (this.#open === null) return
    const { task, state, inputs } = this.#open
    if (!task.flush()) return
    for (const { log, input } of inputs) log.offset = nextOffsetOf(input)
    state.checkpoint()
  }

  close(): void {
    const open = this.#open
    this.#open = null
    this.#isClosed = true
    try {
      open?.task.close()
    } finally {
      open?.state.storage.close()
    }
  }

  #createTask({ storage }: LocalState): StreamTask {
    try {
      return new StreamTask({
        subtopology: this.#subtopology,
        partition: 0,
        environment: this.#environment,
        storage,
        send: ({ topic }) => {
          throw new TopologyError(`The processor of a global store cannot write to topic ${topic}`)
        },
      })
    } catch (error) {
      storage.close()
      throw error
    }
  }

  #reportRestored({ log, input, startOffset }: GlobalInput): void {
    const { topic, partition, endOffset, store } = log
    const where = { taskId: GLOBAL_TASK_ID, storeName: store.builder.name, topic, partition }
    const records = input.takenRecords - input.queue.size
    this.#context.reporter.notify('restored', { ...where, startOffset, endOffset, records })
  }
}
