import type { AssignedPartition } from '../../../src/client/consumer/subscription-state.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { monotonicMs } from '../../../src/real/system-timers.ts'
import type { InputQueue } from '../task/input-queues.ts'
import type { StreamTask } from '../task/stream-task.ts'
import type { InstanceContext } from './instance-context.ts'
import type { PartitionReader } from './partition-reader.ts'

export interface TaskInput {
  readonly queue: InputQueue
  readonly partition: AssignedPartition
  /** Since when the queue has been empty without lag, in monotonic time. */
  idleSinceMs: number
  /** How many records have entered the queue. */
  takenRecords: number
}

/** The offset of the next record to process, which is the one to commit. */
export function nextOffsetOf({ queue, partition }: TaskInput): number {
  return queue.first?.offset ?? partition.position ?? 0
}

/** Moves fetched records into a task's queues, and decides when it may process them (KIP-695). */
export class TaskFeed {
  readonly inputs: TaskInput[] = []
  /** When the task stops waiting for an empty input. `Infinity` if it is not waiting. */
  idleUntilMs = Infinity
  readonly #context: InstanceContext
  readonly #task: StreamTask
  readonly #reader: PartitionReader
  readonly #maxIdleMs: number
  readonly #queueRecords: number
  readonly #turnRecords: number

  /** A negative `maxIdleMs` never waits for an empty input. */
  constructor(
    context: InstanceContext,
    task: StreamTask,
    reader: PartitionReader,
    maxIdleMs: number,
  ) {
    this.#context = context
    this.#task = task
    this.#reader = reader
    this.#maxIdleMs = maxIdleMs
    this.#queueRecords = context.config.integer('buffered.records.per.partition')
    this.#turnRecords = reader.cluster.config.int('max.poll.records')
  }

  add({ topic, partition }: TopicPartition, offset: number): TaskInput {
    const input = {
      queue: this.#task.inputs.queue(topic, partition),
      partition: this.#reader.add({ topic, partition }, offset),
      idleSinceMs: Infinity,
      takenRecords: 0,
    }
    this.inputs.push(input)
    return input
  }

  /** Whether `process` has something to do. Refills the empty queues. */
  poll(): boolean {
    if (this.#task.waitingFor !== null || this.#task.isFull) {
      this.idleUntilMs = Infinity
      return false
    }
    let hasRecords = false
    let readyAtMs = 0
    for (const input of this.inputs) {
      const { queue, partition } = input
      if (queue.size === 0) {
        const records = this.#reader.take(partition, this.#queueRecords)
        if (records.length > 0) this.#task.inputs.add(queue, records)
        input.takenRecords += records.length
      }
      if (queue.size > 0) hasRecords = true
      if (queue.size > 0 || this.#reader.lag(partition) !== 0) input.idleSinceMs = Infinity
      else if (input.idleSinceMs === Infinity) input.idleSinceMs = monotonicMs()
      if (queue.size === 0 && this.#maxIdleMs >= 0) {
        readyAtMs = Math.max(readyAtMs, input.idleSinceMs + this.#maxIdleMs)
      }
    }
    const isWaiting = hasRecords && readyAtMs > 0 && readyAtMs > monotonicMs()
    this.idleUntilMs = isWaiting ? readyAtMs : Infinity
    return hasRecords && !isWaiting
  }

  /**
   * Call it after `poll` returned true. Stops when a queue is empty, after `max.poll.records` or
   * `maxRecords`, or at the monotonic time `deadlineMs`. Returns the number of records.
   */
  process(deadlineMs: number, maxRecords = Infinity): number {
    const task = this.#task
    const context = this.#context
    const limit = Math.min(this.#turnRecords, maxRecords)
    let count = 0
    while (count < limit && context.isAlive) {
      const queue = task.process()
      if (queue === null) break
      count += 1
      if (queue.size === 0 || task.isCommitRequested || monotonicMs() >= deadlineMs) break
    }
    void task.waitingFor?.then(() => context.wake())
    return count
  }

  close(): void {
    for (const { partition } of this.inputs) this.#reader.remove(partition)
  }
}
