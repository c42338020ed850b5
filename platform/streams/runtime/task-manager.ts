import { present } from '../../../src/base/assert.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { OffsetAndMetadata } from '../../../src/client/consumer/group-offsets.ts'
import { monotonicMs, nextTurn } from '../../../src/real/system-timers.ts'
import type { TaskEnvironment } from '../task/task-environment.ts'
import { ActiveTask, fingerprintOf, prepareSerdes } from './active-task.ts'
import { TransactionBudget } from './async-limits.ts'
import { IdleDirectories } from './idle-directories.ts'
import type { InstanceContext } from './instance-context.ts'
import { lookUpStoreLogs } from './local-state.ts'
import type { PartitionReader } from './partition-reader.ts'
import { RecordCollector } from './record-collector.ts'
import { findStartOffsets } from './source-offsets.ts'
import { StateRestorer } from './state-restorer.ts'
import type { StreamsGroup, TaskClaims } from './streams-group.ts'
import type { TaskSpec } from './task-specs.ts'
import type { ApplicationTopics } from './topic-admin.ts'

/** Opening a large store verifies its file, and heartbeats must continue meanwhile. */
const MAX_OPENING_MS = 250
/** How long an instance computes before it lets heartbeats, responses and other code run. */
export const SLICE_MS = 10

/** Opens, restores, runs, commits and closes the tasks of an instance. */
export class TaskManager {
  readonly restorer: StateRestorer
  readonly idleDirectories: IdleDirectories
  collector: RecordCollector
  readonly #budget: TransactionBudget
  readonly #context: InstanceContext
  readonly #environment: TaskEnvironment
  readonly #reader: PartitionReader
  readonly #group: StreamsGroup
  #tasks: ActiveTask[] = []
  /** The assigned tasks whose offsets are being looked up. */
  #opening: readonly TaskSpec[] = []
  #nextTurn = 0

  constructor(
    context: InstanceContext,
    environment: TaskEnvironment,
    reader: PartitionReader,
    group: StreamsGroup,
  ) {
    this.#context = context
    this.#environment = environment
    this.#reader = reader
    this.#group = group
    this.idleDirectories = new IdleDirectories(context)
    this.restorer = new StateRestorer(context)
    this.collector = new RecordCollector(context, environment)
    this.#budget = new TransactionBudget(context)
  }

  get tasks(): readonly ActiveTask[] {
    return this.#tasks
  }

  get isOpening(): boolean {
    return this.#opening.length > 0
  }

  get isAllRunning(): boolean {
    return !this.isOpening && this.#tasks.every(({ isRunning }) => isRunning)
  }

  /** Whether a call or an exception handler may be running, or may start in the next commit. */
  get hasAsyncWork(): boolean {
    return this.#tasks.some(
      ({ task, needsCommit }) => task.hasUnfinishedWork || (task.hasAsyncOperators && needsCommit),
    )
  }

  get isCommitRequested(): boolean {
    return this.#budget.remaining <= 0 || this.#tasks.some(({ task }) => task.isCommitRequested)
  }

  /** The next monotonic time at which `process` has something to do without new records. */
  get nextDueMs(): number {
    const { clock } = this.#context
    const wallToMonoMs = clock.monoMs() - clock.wallMs()
    let dueMs = Infinity
    if (this.collector.isFull) return dueMs
    for (const { task, feed } of this.#tasks) {
      dueMs = Math.min(dueMs, feed.idleUntilMs, task.nextWallClockPunctuationMs + wallToMonoMs)
    }
    return dueMs
  }

  /** Abandons the tasks that are being opened, and describes the others to the assignor. */
  prepareRebalance(): TaskClaims {
    const owned = [...this.#tasks.map(({ spec }) => spec), ...this.#opening].map(({ id }) => id)
    this.#opening = []
    return { owned, localState: this.idleDirectories.offsetSums() }
  }

  /** Closes the tasks that were not assigned again, and opens the new ones in the background. */
  assign(specs: readonly TaskSpec[], topics: ApplicationTopics, isContinuous: boolean): void {
    const fingerprints = new Map(specs.map((spec) => [spec.id, fingerprintOf(spec, topics)]))
    for (const task of this.#tasks) {
      const isKept = isContinuous && fingerprints.get(task.spec.id) === task.fingerprint
      if (!isKept) this.#close(task, true)
    }
    const opening = specs.filter(({ id }) => !this.#tasks.some(({ spec }) => spec.id === id))
    this.#opening = opening
    if (opening.length === 0) return
    this.#open(opening, topics).catch((error: unknown) => {
      if (this.#opening === opening) this.#context.fail(error)
    })
  }

  startRestored(): void {
    if (!this.collector.isReady) return
    for (const task of this.#tasks) {
      if (!task.isRunning && task.isPrepared && !this.restorer.isRestoring(task)) task.start()
    }
  }

  /** Gives the tasks turns until the monotonic time `deadlineMs`. Returns whether there is more. */
  process(deadlineMs: number): boolean {
    const tasks = this.#tasks.filter(({ isRunning }) => isRunning)
    const { reporter, clock } = this.#context
    const hasMoreResults = this.#advance(deadlineMs)
    if (this.collector.isFull) return false
    for (const task of tasks) task.punctuate(clock.wallMs())
    for (let idleTurns = 0; idleTurns < tasks.length && this.#context.isAlive;) {
      if (this.collector.isFull) return false
      this.#nextTurn = (this.#nextTurn + 1) % tasks.length
      const task = present(tasks[this.#nextTurn], 'the next task')
      if (!task.feed.poll()) {
        idleTurns += 1
        continue
      }
      idleTurns = 0
      const { hasAsyncOperators } = task.task
      const count = task.process(deadlineMs, hasAsyncOperators ? this.#budget.remaining : Infinity)
      if (hasAsyncOperators) this.#budget.onProcessed(count)
      reporter.metrics.processedRecords += count
      if (this.#budget.remaining <= 0) return true
      if (task.task.isCommitRequested || monotonicMs() >= deadlineMs) return true
    }
    // Records that needed no call are ready at once, and nothing would wake the loop for them.
    return hasMoreResults || this.#advance(deadlineMs)
  }

  /** Finishes the work that has begun, and commits the offsets. No task may take input meanwhile. */
  async commit(): Promise<void> {
    const { config, reporter } = this.#context
    const tasks = this.#tasks.filter(({ needsCommit }) => needsCommit)
    if (tasks.length === 0) return
    const unfinished = tasks.filter(({ task }) => !task.flush())
    if (unfinished.length > 0) await this.#drain(unfinished)
    const offsetsByTask = new Map(tasks.map((task) => [task, task.offsetsToCommit()]))
    const all = [...offsetsByTask.values()].flat()
    const { collector } = this
    await this.#context.unlessFailed(collector.flush())
    await this.#context.unlessFailed(
      config.isExactlyOnce
        ? collector.commitTransaction(all, this.#group.metadata)
        : this.#group.commit(all),
    )
    for (const [task, offsets] of offsetsByTask) task.onCommitted(offsets)
    this.#budget.onCommitted()
    this.checkpoint()
    reporter.metrics.commits += 1
    const offsets = all.map(({ topic, partition, offset }) => ({ topic, partition, offset }))
    reporter.notify('commit', { offsets })
  }

  /** Writes the checkpoints that are due, and returns when the next one is. */
  checkpoint(): number {
    let nextMs = Infinity
    for (const task of this.#tasks) {
      if (monotonicMs() >= task.checkpointDueMs) task.state.checkpoint()
      nextMs = Math.min(nextMs, task.checkpointDueMs)
    }
    return nextMs
  }

  purgeableOffsets(): readonly OffsetAndMetadata[] {
    const { repartitionTopics } = this.#context.plan
    return this.#tasks
      .flatMap((task) => task.committedOffsets())
      .filter(({ topic, offset }) => repartitionTopics.has(topic) && offset > 0)
  }

  /** Discards all uncommitted work. The new producer aborts the transaction of the old one. */
  discard(): void {
    void this.collector.close(0)
    this.closeAll(true)
    this.collector = new RecordCollector(this.#context, this.#environment)
    this.#budget.onAborted()
  }

  /** Call it after the collector is closed. */
  closeAll(mayCheckpoint: boolean): void {
    this.#opening = []
    for (const task of this.#tasks) this.#close(task, mayCheckpoint)
  }

  /** Forwards finished work until the monotonic time `deadlineMs`. Returns whether there was any. */
  #advance(deadlineMs: number): boolean {
    let hasAdvanced = false
    for (const { task } of this.#tasks) {
      while (!this.collector.isFull && this.#context.isAlive && task.advance()) {
        hasAdvanced = true
        if (monotonicMs() >= deadlineMs) break
      }
    }
    return hasAdvanced
  }

  /** Waits until the tasks are flushed. A cache flush can start calls, whose results fill caches. */
  async #drain(tasks: readonly ActiveTask[]): Promise<void> {
    const context = this.#context
    const startedAtMs = monotonicMs()
    try {
      for (let rest = tasks; rest.length > 0;) {
        const hasAdvanced = this.#advance(monotonicMs() + SLICE_MS)
        const canFlush = rest.some(({ task }) => !task.hasUnfinishedWork)
        await context.sleep(hasAdvanced || canFlush ? 0 : Infinity)
        context.throwIfFailed()
        rest = rest.filter(({ task }) => !task.flush())
      }
    } finally {
      this.#budget.onWaited(monotonicMs() - startedAtMs)
      // The sleeps have used up wake-ups that were meant for the main loop.
      context.wake()
    }
  }

  #close(task: ActiveTask, mayCheckpoint: boolean): void {
    const { id } = task.spec
    this.#tasks = this.#tasks.filter((each) => each !== task)
    this.restorer.remove(task)
    try {
      task.close(mayCheckpoint)
    } catch (error) {
      this.#context.reporter.error(`Failed to close task ${id}: ${messageOf(error)}`)
    }
    if (task.spec.subtopology.stores.some(({ builder }) => builder.isPersistent)) {
      this.idleDirectories.onClosed(id, task.state.storage.checkpointed)
    }
  }

  async #open(specs: readonly TaskSpec[], topics: ApplicationTopics): Promise<void> {
    const context = this.#context
    const reader = this.#reader
    const partitions = specs.flatMap((spec) => spec.partitions)
    const stores = specs.flatMap(({ subtopology, partition }) =>
      subtopology.stores.filter(({ isLogged }) => isLogged).map((store) => ({ store, partition })),
    )
    // Once the offsets are stable, the changelogs hold every record that they account for.
    const committed = await this.#group.committed(partitions)
    const [starts, logs] = await Promise.all([
      findStartOffsets(context, reader, partitions, committed),
      lookUpStoreLogs(reader, topics, stores, 'read_uncommitted'),
    ])
    let yieldAtMs = monotonicMs() + MAX_OPENING_MS
    for (const spec of specs) {
      if (monotonicMs() >= yieldAtMs) {
        await nextTurn()
        yieldAtMs = monotonicMs() + MAX_OPENING_MS
      }
      if (this.#opening !== specs) return
      this.idleDirectories.onOpened(spec.id)
      const task = new ActiveTask({
        context,
        environment: this.#environment,
        reader,
        collector: this.collector,
        spec,
        topics,
        offsets: spec.partitions.map(({ topic, partition }) =>
          present(starts.get(topicPartitionKey(topic, partition)), 'a start offset'),
        ),
        changelogs: logs.filter(
          (log) => log.partition === spec.partition && spec.subtopology.stores.includes(log.store),
        ),
      })
      this.#tasks.push(task)
      this.restorer.add(task)
      void this.#prepareSerdes(task)
    }
    this.#opening = []
  }

  async #prepareSerdes(task: ActiveTask): Promise<void> {
    try {
      await prepareSerdes(task.task)
      task.isPrepared = true
      this.#context.wake()
    } catch (error) {
      if (this.#tasks.includes(task)) this.#context.fail(error)
    }
  }
}
