import { present } from '../../../src/base/assert.ts'
import { messageOf } from '../../../src/base/errors.ts'
import type { OffsetAndMetadata } from '../../../src/client/consumer/group-offsets.ts'
import { StreamsError, TopologyError } from '../api/errors.ts'
import { StreamTask } from '../task/stream-task.ts'
import type { TaskEnvironment } from '../task/task-environment.ts'
import type { InstanceContext } from './instance-context.ts'
import { LocalState, type StoreLog } from './local-state.ts'
import type { PartitionReader } from './partition-reader.ts'
import type { RecordCollector } from './record-collector.ts'
import { nextOffsetOf, TaskFeed, type TaskInput } from './task-feed.ts'
import type { TaskSpec } from './task-specs.ts'
import type { ApplicationTopics } from './topic-admin.ts'

export interface ActiveTaskOptions {
  readonly context: InstanceContext
  readonly environment: TaskEnvironment
  readonly reader: PartitionReader
  readonly collector: RecordCollector
  readonly spec: TaskSpec
  readonly topics: ApplicationTopics
  /** Where to start each input partition. */
  readonly offsets: readonly OffsetAndMetadata[]
  readonly changelogs: readonly StoreLog[]
}

/** Changes if the task's inputs do, or if one of its topics is recreated. */
export function fingerprintOf(spec: TaskSpec, { topics }: ApplicationTopics): string {
  const names = [
    ...spec.partitions.map(({ topic }) => topic),
    ...spec.subtopology.stores.map(({ changelogTopic }) => changelogTopic),
  ]
  return names
    .map((name) => `${name} ${topics.get(name)?.id}`)
    .sort()
    .join()
}

/** Rejects with `SERDE`, which is fatal even if the cause is a timeout. */
export async function prepareSerdes(task: StreamTask): Promise<void> {
  try {
    await task.prepareSerdes()
  } catch (cause) {
    const message = `Failed to prepare the serdes of task ${task.id}: ${messageOf(cause)}`
    throw new StreamsError('SERDE', message, { cause })
  }
}

/** A task that is assigned to this instance, with its inputs, changelogs and local state. */
export class ActiveTask {
  readonly spec: TaskSpec
  readonly fingerprint: string
  readonly task: StreamTask
  readonly feed: TaskFeed
  readonly state: LocalState
  readonly changelogs: readonly StoreLog[]
  isRunning = false
  /** Whether the serdes are prepared. */
  isPrepared = false
  /** Whether the stores may hold updates that are not committed. */
  #isDirty = false
  #isClosed = false
  /** Gives the input a turn between punctuations, whose calls could otherwise keep the task full. */
  #isInputDue = false
  readonly #committed = new Map<TaskInput, number>()

  constructor(options: ActiveTaskOptions) {
    const { context, environment, reader, collector, spec, topics, changelogs } = options
    const byStore = new Map(changelogs.map((log) => [log.store.builder.name, log]))
    this.spec = spec
    this.fingerprint = fingerprintOf(spec, topics)
    this.changelogs = changelogs
    this.state = new LocalState(context, spec.id, topics.clusterId, changelogs)
    try {
      this.task = new StreamTask({
        subtopology: spec.subtopology,
        partition: spec.partition,
        environment,
        storage: this.state.storage,
        send: (record) => {
          const { storeName, topic } = record
          // The next owner may already be restoring, and no commit would follow.
          if (this.#isClosed) throw new TopologyError(`A closed processor cannot write to ${topic}`)
          collector.send(record, storeName === null ? undefined : byStore.get(storeName))
        },
      })
    } catch (error) {
      this.state.storage.close()
      throw error
    }
    this.feed = new TaskFeed(context, this.task, reader, context.config.maxTaskIdleMs)
    for (const start of options.offsets) {
      const input = this.feed.add(start, start.offset)
      this.#committed.set(input, start.offset)
      this.task.restoreCommitMetadata(input.queue, start.metadata ?? '')
    }
  }

  get needsCommit(): boolean {
    if (this.#isDirty || !this.isRunning) return this.#isDirty
    return this.feed.inputs.some((input) => nextOffsetOf(input) !== this.#committed.get(input))
  }

  /** When `state.checkpoint` should be called next. */
  get checkpointDueMs(): number {
    return this.#isDirty ? Infinity : this.state.checkpointDueMs
  }

  /** Processors may write to stores and forward records from `init`. */
  start(): void {
    this.#touch()
    this.task.initialize()
    this.isRunning = true
  }

  process(deadlineMs: number, maxRecords: number): number {
    this.#touch()
    this.#isInputDue = false
    return this.feed.process(deadlineMs, maxRecords)
  }

  punctuate(wallMs: number): void {
    if (wallMs < this.task.nextWallClockPunctuationMs) return
    if (this.#isInputDue && this.feed.poll()) return
    this.#isInputDue = this.task.hasAsyncOperators
    this.#touch()
    this.task.punctuateWallClock()
  }

  /** Call it after `task.flush` has returned true. */
  offsetsToCommit(): readonly OffsetAndMetadata[] {
    return this.feed.inputs.map((input) => ({
      topic: input.queue.topic,
      partition: input.queue.partition,
      offset: nextOffsetOf(input),
      metadata: this.task.commitMetadata(input.queue),
    }))
  }

  onCommitted(offsets: readonly OffsetAndMetadata[]): void {
    this.#isDirty = false
    for (const [index, input] of this.feed.inputs.entries()) {
      this.#committed.set(input, present(offsets[index], 'a committed offset').offset)
    }
  }

  committedOffsets(): readonly OffsetAndMetadata[] {
    return [...this.#committed].map(([{ queue }, offset]) => ({
      topic: queue.topic,
      partition: queue.partition,
      offset,
    }))
  }

  /** Never checkpoints uncommitted updates, or whatever the processors write while they close. */
  close(mayCheckpoint: boolean): void {
    this.#isClosed = true
    this.feed.close()
    try {
      if (mayCheckpoint && !this.#isDirty) this.state.checkpoint()
    } finally {
      try {
        this.task.close()
      } finally {
        this.state.storage.close()
      }
    }
  }

  #touch(): void {
    this.#isDirty = true
    this.state.onChange()
  }
}
