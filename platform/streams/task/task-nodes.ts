import { present } from '../../../src/base/assert.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import { checkIntegerOption } from '../../../src/base/option-checks.ts'
import { partitionOfKey } from '../../../src/wire/murmur2.ts'
import {
  notSynchronous,
  nullHint,
  RecordError,
  StreamsError,
  TopologyError,
} from '../api/errors.ts'
import type {
  Cancellable,
  OperatorContext,
  Processor,
  PunctuationType,
  Punctuator,
} from '../api/processor.ts'
import {
  NO_HEADERS,
  positionOf,
  type CurrentRecord,
  type RecordMetadata,
  type StreamsRecord,
} from '../api/record.ts'
import { serializeOrNull } from '../api/serde.ts'
import type { CacheListener, StoreBuilder } from '../api/store-builder.ts'
import { checkHeader } from '../serdes/value-checks.ts'
import { checkName, type ProcessorNode, type SinkNode } from '../topology/topology-graph.ts'
import { isPromise } from './failure-handling.ts'
import type { PunctuationQueue } from './punctuation-queue.ts'
import type { OutputRecord } from './task-environment.ts'
import type { TaskState } from './task-state.ts'

type AnyRecord = StreamsRecord<unknown, unknown>

const DEFAULT_EMIT_INTERVAL_MS = 1000

export interface TaskNode {
  readonly name: string
  process(record: AnyRecord): void
}

/** Stream time as a node sees it, which lags behind the input after an asynchronous operator. */
export interface StreamClock {
  readonly streamTimeMs: number
  readonly punctuators: PunctuationQueue
}

/** Runs one processor of a task, and is that processor's context. */
export class RunningProcessor implements TaskNode, OperatorContext {
  readonly name: string
  readonly applicationId: string
  readonly taskId: string
  readonly partition: number
  readonly current: CurrentRecord
  readonly emitIntervalMs: number
  readonly metadata: Map<string, number>
  readonly children: TaskNode[] = []
  readonly #node: ProcessorNode
  readonly #task: TaskState
  readonly #clock: StreamClock
  readonly #processor: Processor
  #isInitialized = false

  constructor(node: ProcessorNode, task: TaskState, clock: StreamClock) {
    this.name = node.name
    this.applicationId = task.environment.applicationId
    this.taskId = task.id
    this.partition = task.partition
    this.current = task.current
    this.emitIntervalMs = task.environment.emitIntervalMs ?? DEFAULT_EMIT_INTERVAL_MS
    this.metadata = task.metadata
    this.#node = node
    this.#task = task
    this.#clock = clock
    this.#processor = node.supplier()
    if (typeof this.#processor?.process !== 'function') {
      throw new TopologyError(`The supplier of "${node.name}" must return an object with process()`)
    }
  }

  init(): void {
    try {
      this.#rejectPromise(this.#processor.init?.(this))
    } catch (cause) {
      if (cause instanceof StreamsError) throw cause
      const message = `Failed to initialize ${this.name} in task ${this.taskId}: ${messageOf(cause)}`
      throw new StreamsError('PROCESSING', message, { cause })
    }
    this.#isInitialized = true
  }

  close(): void {
    if (!this.#isInitialized) return
    this.#isInitialized = false
    this.#rejectPromise(this.#processor.close?.())
  }

  process(record: AnyRecord): void {
    try {
      const result: unknown = this.#processor.process(record, this)
      if (result !== undefined) this.#rejectPromise(result)
    } catch (cause) {
      this.#handleFailure(
        `process a record in ${this.name}`,
        cause,
        record,
        nullHint(cause, record),
      )
    }
  }

  forward(record: AnyRecord, childName?: string): void {
    this.#task.checkActive('forward a record')
    const { current, children } = this
    const { timestampMs, headers } = current
    if (record.timestampMs !== timestampMs) checkTimestamp(record.timestampMs)
    if (record.headers !== headers && !Array.isArray(record.headers)) {
      throw new TypeError('A forwarded record needs headers; pass those of the input record, or []')
    }
    current.timestampMs = record.timestampMs
    // The headers rarely change, and storing a new array in an old object costs a write barrier.
    if (record.headers !== headers) current.headers = record.headers
    try {
      if (childName === undefined) for (const child of children) child.process(record)
      else this.#child(childName).process(record)
    } finally {
      current.timestampMs = timestampMs
      if (current.headers !== headers) current.headers = headers
    }
  }

  getStateStore<S>(store: StoreBuilder<S> | string): S {
    const name = typeof store === 'string' ? store : store.name
    const found = this.#node.stores.has(name)
      ? this.#task.stores.get(name)?.api
      : this.#task.environment.globalStore(name)
    if (found !== undefined) return found as S
    throw new TopologyError(
      `Store "${name}" is not connected to processor "${this.name}"${didYouMean(name, this.#node.stores)}; ` +
        'list it in the "stores" option, or pass the processor\'s name to addStateStore()',
    )
  }

  schedule(intervalMs: number, type: PunctuationType, punctuator: Punctuator): Cancellable {
    checkIntegerOption('intervalMs', intervalMs, 1, Number.MAX_SAFE_INTEGER)
    const run = (timestampMs: number): void => this.#punctuate(punctuator, timestampMs)
    if (type === 'streamTime') return this.#clock.punctuators.add(0, intervalMs, run)
    if (type === 'wallClockTime') {
      const dueMs = this.currentSystemTimeMs() + intervalMs
      return this.#task.wallClockPunctuators.add(dueMs, intervalMs, run)
    }
    throw new TopologyError(
      `The punctuation type must be "streamTime" or "wallClockTime", not "${String(type)}"`,
    )
  }

  commit(): void {
    this.#task.isCommitRequested = true
  }

  recordMetadata(): RecordMetadata | null {
    return positionOf(this.current.origin)
  }

  currentStreamTimeMs(): number {
    return this.#clock.streamTimeMs
  }

  currentSystemTimeMs(): number {
    return this.#task.environment.wallMs()
  }

  dropRecord(reason: string, subject?: string): void {
    this.#task.dropRecord(reason, subject)
  }

  onCacheFlush(storeName: string, listener: CacheListener): boolean {
    return present(this.#task.stores.get(storeName), `store ${storeName}`).onCacheFlush(listener)
  }

  callResult(): unknown {
    const { state, outcome } = present(this.#task.finishedCall, 'a finished call')
    if (state === 'rejected') throw outcome
    return outcome
  }

  shared<T>(key: object, create: () => T): T {
    const { shared } = this.#task
    if (!shared.has(key)) shared.set(key, create())
    return shared.get(key) as T
  }

  #child(name: string): TaskNode {
    for (const child of this.children) if (child.name === name) return child
    const names = this.children.map((child) => child.name)
    throw new TopologyError(`"${this.name}" has no child named "${name}"${didYouMean(name, names)}`)
  }

  #punctuate(punctuator: Punctuator, timestampMs: number): void {
    const { current } = this
    current.origin = null
    current.timestampMs = timestampMs
    current.headers = NO_HEADERS
    try {
      this.#rejectPromise(punctuator(timestampMs))
    } catch (cause) {
      const record = { key: null, value: null, timestampMs, headers: NO_HEADERS }
      this.#handleFailure(`punctuate ${this.name}`, cause, record)
    }
  }

  /** Work that finished after its record was committed could be lost in a crash. */
  #rejectPromise(result: unknown): void {
    if (!isPromise(result)) return
    result.then(undefined, () => {})
    throw notSynchronous(`"${this.name}" returned a promise`)
  }

  #handleFailure(action: string, cause: unknown, record: AnyRecord, hint = ''): void {
    // A call cannot reach the task, so its failure is its own, even that of a store query.
    const call = this.#node.asyncCall && this.#task.finishedCall
    const isRejection = call?.state === 'rejected'
    // A downstream node has already called the handler.
    if (cause instanceof RecordError && !isRejection) throw cause
    const error = new RecordError('PROCESSING', action, this.current.origin, cause, hint)
    if (cause instanceof StreamsError && !isRejection) throw error
    this.#task.failures.handle('processing', error, record, this.current.origin)
  }
}

/** Serializes records and hands them to the task's producer. */
export class RunningSink implements TaskNode {
  readonly name: string
  readonly #node: SinkNode
  readonly #task: TaskState
  readonly #hasPartitioner: boolean

  constructor(node: SinkNode, task: TaskState) {
    this.name = node.name
    this.#hasPartitioner = node.partitioner !== null || node.keySerde.partitionKey !== undefined
    this.#node = node
    this.#task = task
  }

  process(record: AnyRecord): void {
    const node = this.#node
    const { current, failures } = this.#task
    let topic = typeof node.topic === 'string' ? node.topic : ''
    let step = 'choose the topic'
    let key: Buffer | null
    let value: Buffer | null
    try {
      if (typeof node.topic !== 'string') {
        const chosen = node.topic(record.key, record.value, record)
        checkName('topic', chosen)
        topic = chosen
      }
      step = 'serialize the key'
      key = serializeOrNull(node.keySerde, record.key, topic)
      step = 'serialize the value'
      value = serializeOrNull(node.valueSerde, record.value, topic)
      step = 'serialize the headers'
      for (const header of record.headers) checkHeader(header)
    } catch (cause) {
      const action = `${step} in ${this.name}${topic === '' ? '' : ` for topic ${topic}`}`
      const hint = topic === '' ? nullHint(cause, record) : ''
      const error = new RecordError('PRODUCTION', action, current.origin, cause, hint)
      if (cause instanceof TopologyError && topic !== '') throw error
      failures.handle('production', error, record, current.origin)
      return
    }
    this.#task.send({
      topic,
      partition: null,
      key,
      value,
      timestampMs: record.timestampMs,
      headers: record.headers,
      partitioner: this.#hasPartitioner ? this.#partitionerFor(topic, record, key) : null,
      storeName: null,
      origin: current.origin,
    })
  }

  #partitionerFor(
    topic: string,
    record: AnyRecord,
    key: Buffer | null,
  ): OutputRecord['partitioner'] {
    const { partitioner, keySerde } = this.#node
    return (count) => {
      const chosen = partitioner?.(topic, record.key, record.value, count) ?? null
      if (chosen === null) {
        return key === null ? null : partitionOfKey(keySerde.partitionKey?.(key) ?? key, count)
      }
      if (Number.isInteger(chosen) && chosen >= 0 && chosen < count) return chosen
      throw new RangeError(
        `the partitioner must return null or a partition from 0 to ${count - 1}, not ${chosen}`,
      )
    }
  }
}

function checkTimestamp(timestampMs: number): void {
  if (Number.isSafeInteger(timestampMs) && timestampMs >= 0) return
  throw new RangeError(
    `timestampMs of a forwarded record must be a non-negative integer, not ${timestampMs}`,
  )
}
