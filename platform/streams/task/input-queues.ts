import { present } from '../../../src/base/assert.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { nullHint, RecordError } from '../api/errors.ts'
import type { TimestampExtractor } from '../api/processor.ts'
import { describeOrigin, type StreamsRecord } from '../api/record.ts'
import { rejectPromise, SerdeNotReady, type Serde } from '../api/serde.ts'
import type { SourceNode } from '../topology/topology-graph.ts'
import { findSource, type Subtopology } from '../topology/topology-plan.ts'
import type { FailureHandling } from './failure-handling.ts'
import { FetchedRecord } from './fetched-record.ts'
import type { InputRecord, TaskEnvironment } from './task-environment.ts'
import type { TaskState } from './task-state.ts'

/** The buffered records of one input partition. */
export class InputQueue {
  readonly topic: string
  readonly partition: number
  readonly source: SourceNode
  /** The largest timestamp taken from this partition, or -1. */
  partitionTimeMs = -1
  /** The first buffered record, once it is deserialized. */
  head: StreamsRecord<unknown, unknown> | null = null
  readonly #environment: TaskEnvironment
  readonly #failures: FailureHandling
  readonly #extractor: TimestampExtractor | null
  #records: InputRecord[] = []
  #next = 0

  constructor(
    topic: string,
    partition: number,
    source: SourceNode,
    { environment, failures }: TaskState,
  ) {
    this.topic = topic
    this.partition = partition
    this.source = source
    this.#environment = environment
    this.#failures = failures
    this.#extractor = environment.repartitionTopics.has(topic)
      ? null
      : (source.timestampExtractor ?? environment.timestampExtractor ?? null)
  }

  get size(): number {
    return this.#records.length - this.#next
  }

  /** The first record that is not processed yet. Its offset is the one to commit. */
  get first(): InputRecord | undefined {
    return this.#records[this.#next]
  }

  append(records: readonly InputRecord[]): void {
    this.#records = this.#records.slice(this.#next).concat(records)
    this.#next = 0
  }

  /** Removes the first record. */
  shift(): InputRecord {
    const record = present(this.#records[this.#next], 'a buffered record')
    this.#next += 1
    this.head = null
    if (this.size === 0) {
      this.#records = []
      this.#next = 0
    }
    return record
  }

  /** Sets `head`, and skips bad records until a handler returns a promise. Throws `SerdeNotReady`. */
  decodeHead(): void {
    for (let input = this.first; input !== undefined; input = this.first) {
      this.head = this.#decode(input)
      if (this.head !== null) return
      this.shift()
      if (this.#failures.isPending) return
    }
  }

  #decode(input: InputRecord): StreamsRecord<unknown, unknown> | null {
    const { topic, headers } = input
    let key: unknown = null
    let value: unknown = null
    let action = 'deserialize the key'
    try {
      key = deserializeKey(input, this.source.keySerde)
      action = 'deserialize the value'
      value = deserializeValue(input, this.source.valueSerde)
    } catch (cause) {
      if (cause instanceof SerdeNotReady) throw cause
      const error = new RecordError('DESERIALIZATION', action, input, cause)
      this.#failures.handle(
        'deserialization',
        error,
        { ...input, key: input.key, value: input.value },
        input,
      )
      return null
    }
    rejectPromise(key, topic)
    rejectPromise(value, topic)
    const timestampMs = this.#extractTimestamp(input, key, value)
    if (timestampMs >= 0) return { key, value, timestampMs, headers }
    this.#environment.onSkipped({
      record: { topic, partition: input.partition, offset: input.offset },
      message: `Dropped the record ${describeOrigin(input)} because its extracted timestamp is ${timestampMs}`,
      error: null,
    })
    return null
  }

  #extractTimestamp(input: InputRecord, key: unknown, value: unknown): number {
    const extractor = this.#extractor
    if (extractor === null && input.timestampMs >= 0) return input.timestampMs
    try {
      if (extractor === null) {
        throw new Error(`its timestamp is ${input.timestampMs}; set a timestampExtractor`)
      }
      const timestampMs = extractor({ ...input, key, value }, this.partitionTimeMs)
      if (Number.isSafeInteger(timestampMs)) return timestampMs
      throw new Error(`the extractor must return whole milliseconds, not ${String(timestampMs)}`)
    } catch (cause) {
      throw new RecordError(
        'TIMESTAMP',
        'extract the timestamp',
        input,
        cause,
        nullHint(cause, { key, value }),
      )
    }
  }
}

/** The input partitions of a task. The record with the smallest timestamp is processed next. */
export class InputQueues {
  readonly #subtopology: Subtopology
  readonly #task: TaskState
  readonly #queues = new Map<string, InputQueue>()
  /** The queues that have a `head`, as a binary heap. Equal timestamps leave it in Java's order. */
  readonly #heap: InputQueue[] = []
  /** The queues that have records but no `head`. */
  readonly #undecoded: InputQueue[] = []

  constructor(subtopology: Subtopology, task: TaskState) {
    this.#subtopology = subtopology
    this.#task = task
  }

  /** Creates the queue on first use. */
  queue(topic: string, partition: number): InputQueue {
    const key = topicPartitionKey(topic, partition)
    let queue = this.#queues.get(key)
    if (queue === undefined) {
      const source = present(findSource(this.#subtopology, topic), `the source of ${topic}`)
      queue = new InputQueue(topic, partition, source, this.#task)
      this.#queues.set(key, queue)
    }
    return queue
  }

  add(queue: InputQueue, records: readonly InputRecord[]): void {
    if (queue.size === 0 && records.length > 0) this.#undecoded.push(queue)
    queue.append(records)
  }

  /** The queue whose `head` is next, or null if there is none yet. Throws as `decodeHead` does. */
  peek(): InputQueue | null {
    for (let queue = this.#undecoded[0]; queue !== undefined; queue = this.#undecoded[0]) {
      queue.decodeHead()
      if (queue.head === null && queue.size > 0) return null
      // This runs for every record, and `pop` is much cheaper than `shift`.
      if (this.#undecoded.length === 1) this.#undecoded.pop()
      else this.#undecoded.shift()
      if (queue.head !== null) this.#push(queue)
      else if (this.#task.failures.isPending) return null
    }
    return this.#heap[0] ?? null
  }

  /** The queue that `peek` failed to decode. */
  nextUndecoded(): InputQueue {
    return present(this.#undecoded[0], 'a queue to decode')
  }

  /** Removes the head of the queue that `peek` returned. */
  take(): InputRecord {
    const queue = present(this.#heap[0], 'the next queue')
    const last = present(this.#heap.pop(), 'the last queue')
    if (last !== queue) this.#siftDown(last)
    const record = queue.shift()
    if (queue.size > 0) this.#undecoded.push(queue)
    return record
  }

  #push(queue: InputQueue): void {
    const heap = this.#heap
    let index = heap.length
    while (index > 0) {
      const parent = present(heap[(index - 1) >> 1], 'a parent in the heap')
      if (headTimeMs(parent) <= headTimeMs(queue)) break
      heap[index] = parent
      index = (index - 1) >> 1
    }
    heap[index] = queue
  }

  #siftDown(queue: InputQueue): void {
    const heap = this.#heap
    let index = 0
    for (;;) {
      const left = 2 * index + 1
      const smaller = headTimeMs(heap[left + 1]) < headTimeMs(heap[left]) ? left + 1 : left
      const child = heap[smaller]
      if (child === undefined || headTimeMs(queue) <= headTimeMs(child)) break
      heap[index] = child
      index = smaller
    }
    heap[index] = queue
  }
}

function deserializeKey(input: InputRecord, serde: Serde<unknown>): unknown {
  if (input instanceof FetchedRecord) return input.deserializeKey(serde)
  return input.key === null ? null : serde.deserialize(input.key, input.topic)
}

function deserializeValue(input: InputRecord, serde: Serde<unknown>): unknown {
  if (input instanceof FetchedRecord) return input.deserializeValue(serde)
  return input.value === null ? null : serde.deserialize(input.value, input.topic)
}

function headTimeMs(queue: InputQueue | undefined): number {
  return queue?.head?.timestampMs ?? Infinity
}
