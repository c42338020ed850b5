import { present } from '../../src/base/assert.ts'
import { RecordError } from '../api/errors.ts'
import { NO_HEADERS } from '../api/record.ts'
import { prepareSerdes, SerdeNotReady } from '../api/serde.ts'
import type { OpenStore } from '../api/store-builder.ts'
import type { TaskStorage } from '../state/task-storage.ts'
import type { SourceNode } from '../topology/topology-graph.ts'
import type { PlannedStore, Subtopology } from '../topology/topology-plan.ts'
import { decodeCommitMetadata, encodeCommitMetadata } from './commit-metadata.ts'
import { InputQueues, type InputQueue } from './input-queues.ts'
import type { OutputRecord, TaskEnvironment } from './task-environment.ts'
import { RunningProcessor, RunningSink, type TaskNode } from './task-nodes.ts'
import { TaskState } from './task-state.ts'

export interface StreamTaskOptions {
  readonly subtopology: Subtopology
  readonly partition: number
  readonly environment: TaskEnvironment
  /** The caller checkpoints and closes it. */
  readonly storage: TaskStorage
  readonly send: (record: OutputRecord) => void
}

/**
 * Runs a sub-topology for one partition, synchronously and without a client. The caller restores
 * `stores`, calls `initialize`, and then feeds `inputs`. After any error, only `close` is safe.
 */
export class StreamTask {
  readonly id: string
  readonly subtopology: Subtopology
  readonly inputs: InputQueues
  /** Set while a serde fetches what it needs. `process` does nothing until it resolves. */
  waitingFor: Promise<void> | null = null
  readonly #state: TaskState
  readonly #processors: RunningProcessor[] = []
  readonly #childrenOfSources = new Map<SourceNode, TaskNode[]>()
  #serdeFailure: RecordError | null = null

  constructor({ subtopology, partition, environment, storage, send }: StreamTaskOptions) {
    this.id = `${subtopology.id}_${partition}`
    this.subtopology = subtopology
    this.inputs = new InputQueues(subtopology, environment)
    this.#state = new TaskState(this.id, partition, environment, send)
    for (const store of subtopology.stores) this.#openStore(store, storage)
    const children = new Map<string, TaskNode[]>()
    for (const node of subtopology.nodes) {
      if (node.kind === 'source') {
        const own: TaskNode[] = []
        children.set(node.name, own)
        this.#childrenOfSources.set(node, own)
        continue
      }
      const running =
        node.kind === 'sink'
          ? new RunningSink(node, this.#state)
          : new RunningProcessor(node, this.#state)
      if (running instanceof RunningProcessor) {
        this.#processors.push(running)
        children.set(node.name, running.children)
      }
      for (const parent of node.parents) present(children.get(parent), parent).push(running)
    }
  }

  get stores(): ReadonlyMap<string, OpenStore<unknown>> {
    return this.#state.stores
  }

  /** Whether a processor has called `commit` since the last `flush`. */
  get isCommitRequested(): boolean {
    return this.#state.isCommitRequested
  }

  /** Calls `Serde.prepare` for every topic that the topology names. */
  async prepareSerdes(): Promise<void> {
    const { nodes, stores } = this.subtopology
    for (const node of nodes) {
      if (node.kind === 'source')
        for (const topic of node.topics) await prepareSerdes(node, topic, false)
      if (node.kind === 'sink' && typeof node.topic === 'string')
        await prepareSerdes(node, node.topic, true)
    }
    const isGlobal = this.subtopology.sources.some((source) => source.isGlobal)
    for (const { builder, changelogTopic } of stores)
      await prepareSerdes(builder, changelogTopic, !isGlobal)
  }

  /** Continues from the stream time in a committed offset's metadata. Call it before `initialize`. */
  restoreCommitMetadata(queue: InputQueue, text: string): void {
    const decoded = decodeCommitMetadata(text)
    if (decoded === null) return
    const state = this.#state
    queue.partitionTimeMs = decoded.partitionTimeMs
    state.streamTimeMs = Math.max(state.streamTimeMs, decoded.partitionTimeMs)
    for (const [name, value] of decoded.values) {
      state.metadata.set(name, Math.max(value, state.metadata.get(name) ?? value))
    }
  }

  commitMetadata({ partitionTimeMs }: InputQueue): string {
    return encodeCommitMetadata({ partitionTimeMs, values: this.#state.metadata })
  }

  /** Children are initialized first, so that a processor may forward records from `init`. */
  initialize(): void {
    this.#whileActive(() => {
      for (const processor of this.#processors.toReversed()) processor.init()
    })
  }

  /**
   * Processes the next record and runs the stream-time punctuators. Returns the record's queue, or
   * null if there was no record to process. Throws `RecordError`.
   */
  process(): InputQueue | null {
    const queue = this.#peek()
    if (queue === null) return null
    const record = present(queue.head, 'the head record')
    const state = this.#state
    const { current } = state
    const { timestampMs } = record
    current.origin = this.inputs.take()
    current.timestampMs = timestampMs
    current.headers = record.headers
    if (timestampMs > queue.partitionTimeMs) queue.partitionTimeMs = timestampMs
    if (timestampMs > state.streamTimeMs) state.streamTimeMs = timestampMs
    state.isActive = true
    try {
      for (const child of present(this.#childrenOfSources.get(queue.source), 'a source')) {
        child.process(record)
      }
      state.streamTimePunctuators.run(state.streamTimeMs)
    } finally {
      state.isActive = false
    }
    return queue
  }

  /** Runs the wall-clock punctuators that are due, and returns whether there was one. */
  punctuateWallClock(): boolean {
    const { wallClockPunctuators, environment } = this.#state
    return this.#whileActive(() => wallClockPunctuators.run(environment.wallMs()))
  }

  /** When `punctuateWallClock` should be called next. `Infinity` if nothing is scheduled. */
  get nextWallClockPunctuationMs(): number {
    return this.#state.wallClockPunctuators.nextDueMs
  }

  /** Emits cached updates and sends all pending changelog records, as a commit requires. */
  flush(): void {
    this.#whileActive(() => {
      for (const store of this.#state.stores.values()) store.flush()
    })
    this.#state.isCommitRequested = false
  }

  /** Closes every processor and store without flushing, and then throws the first error. */
  close(): void {
    const errors: unknown[] = []
    for (const part of [...this.#processors, ...this.#state.stores.values()]) {
      try {
        part.close()
      } catch (error) {
        errors.push(error)
      }
    }
    if (errors.length > 0) throw errors[0]
  }

  #whileActive<T>(action: () => T): T {
    this.#state.isActive = true
    try {
      return action()
    } finally {
      this.#state.isActive = false
    }
  }

  #peek(): InputQueue | null {
    if (this.waitingFor !== null) return null
    if (this.#serdeFailure !== null) throw this.#serdeFailure
    try {
      return this.inputs.peek()
    } catch (error) {
      if (!(error instanceof SerdeNotReady)) throw error
      this.waitingFor = this.#waitForSerde(error, this.inputs.nextUndecoded())
      return null
    }
  }

  /** A failed lookup says nothing about the record, so no handler may skip the record for it. */
  async #waitForSerde({ ready }: SerdeNotReady, queue: InputQueue): Promise<void> {
    try {
      await ready
    } catch (cause) {
      const origin = queue.first ?? null
      this.#serdeFailure = new RecordError('DESERIALIZATION', 'deserialize a record', origin, cause)
    }
    this.waitingFor = null
  }

  #openStore({ builder, changelogTopic, isLogged }: PlannedStore, storage: TaskStorage): void {
    const state = this.#state
    const store = builder.open({
      changelogTopic,
      storage,
      cache: state.environment.cache,
      current: state.current,
      dropRecord: (reason) => state.dropRecord(reason),
      checkWritable() {
        if (state.environment.allowsDirectWrites !== true) state.checkActive('write to a store')
      },
      log(key, value, timestampMs, headers = NO_HEADERS) {
        if (!isLogged) return
        state.send({
          topic: changelogTopic,
          partition: state.partition,
          key,
          value,
          timestampMs: timestampMs === null || timestampMs < 0 ? undefined : timestampMs,
          headers,
          partitioner: null,
          storeName: builder.name,
          origin: state.current.origin,
        })
      },
    })
    state.stores.set(builder.name, store)
  }
}
