import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { checkIntegerOption, checkOptionNames } from '../../src/base/option-checks.ts'
import { wallClockMs } from '../../src/real/system-timers.ts'
import {
  StreamsError,
  TopologyError,
  type ExceptionHandlers,
  type SkippedRecord,
} from '../api/errors.ts'
import type { TimestampExtractor } from '../api/processor.ts'
import { prepareSerdes } from '../api/serde.ts'
import type { StoreBuilder } from '../api/store-builder.ts'
import type {
  ReadOnlyKeyValueStore,
  ReadOnlySessionStore,
  ReadOnlyWindowStore,
} from '../api/stores.ts'
import { openTaskStorage } from '../state/lmdb-storage.ts'
import { RecordCache } from '../state/record-cache.ts'
import { queryStore } from '../state/store-queries.ts'
import { memoryStorage, type TaskStorage } from '../state/task-storage.ts'
import { StreamTask } from '../task/stream-task.ts'
import type { OutputRecord, TaskEnvironment } from '../task/task-environment.ts'
import { findSource, mergeSubtopologies, planTopology } from '../topology/topology-plan.ts'
import { graphOf, type Topology } from '../topology/topology.ts'
import {
  checkMs,
  TestInputTopic,
  TestOutputTopic,
  type SerializedRecord,
  type TestInputTopicOptions,
  type TestTopicOptions,
} from './test-topics.ts'

export interface TopologyTestDriverOptions extends ExceptionHandlers {
  /** The prefix of internal topics. Default: `test`. */
  readonly applicationId?: string
  /** Default: the current time. Only `advanceWallClockTime` changes it. */
  readonly initialWallClockMs?: number
  /** Caches are flushed after every record. 0 turns them off. Default: 10 MiB. */
  readonly cacheMaxBytes?: number
  /** Keeps persistent stores in LMDB, in a temporary folder of this directory. Default: in memory. */
  readonly stateDir?: string
  /**
   * The least wall-clock time between two scans for closed windows and unmatched join records.
   * Default: 0, as in Java's driver. A running application uses 1000.
   */
  readonly emitIntervalMs?: number
  readonly timestampExtractor?: TimestampExtractor
}

const OPTIONS = [
  'applicationId',
  'initialWallClockMs',
  'cacheMaxBytes',
  'stateDir',
  'emitIntervalMs',
  'timestampExtractor',
  'deserializationExceptionHandler',
  'processingExceptionHandler',
  'productionExceptionHandler',
]
const DEFAULT_CACHE_BYTES = 10 * 1024 * 1024

/**
 * Runs a topology synchronously, without a broker. As in Java, every topic has one partition, one
 * task runs all sub-topologies, and the driver commits after each record.
 */
export class TopologyTestDriver implements Disposable {
  /** The records that operators dropped or exception handlers skipped. */
  readonly skippedRecords: SkippedRecord[] = []
  readonly #task: StreamTask
  readonly #globalTask: StreamTask
  readonly #storage: TaskStorage
  readonly #directory: string | null = null
  readonly #inputs: TestInputTopic<unknown, unknown>[] = []
  readonly #outputs: TestOutputTopic<unknown, unknown>[] = []
  readonly #unread = new Map<string, SerializedRecord[]>()
  readonly #producedTopics = new Set<string>()
  readonly #nextOffsets = new Map<string, number>()
  readonly #sent: OutputRecord[] = []
  readonly #withoutTimestamp = new WeakSet<SerializedRecord>()
  #wallMs: number
  #isClosed = false

  /** Throws `TopologyError` for an invalid topology, and `ConfigError` for an invalid option. */
  constructor(topology: Topology, options: TopologyTestDriverOptions = {}) {
    checkOptionNames('of TopologyTestDriver', options, OPTIONS)
    const { applicationId = 'test', cacheMaxBytes = DEFAULT_CACHE_BYTES, stateDir } = options
    checkIntegerOption('cacheMaxBytes', cacheMaxBytes, 0, Number.MAX_SAFE_INTEGER)
    const emitIntervalMs = checkMs('emitIntervalMs', options.emitIntervalMs ?? 0)
    this.#wallMs = checkMs('initialWallClockMs', options.initialWallClockMs ?? wallClockMs())
    const plan = planTopology(graphOf(topology), applicationId)
    const environment: TaskEnvironment = {
      ...options,
      applicationId,
      emitIntervalMs,
      cache: cacheMaxBytes === 0 ? null : new RecordCache(cacheMaxBytes),
      repartitionTopics: plan.repartitionTopics,
      allowsDirectWrites: true,
      globalStore: (name) => this.#globalTask.stores.get(name)?.api,
      wallMs: () => this.#wallMs,
      onSkipped: (skipped) => void this.skippedRecords.push(skipped),
    }
    if (stateDir !== undefined) {
      mkdirSync(stateDir, { recursive: true })
      this.#directory = mkdtempSync(join(stateDir, `${applicationId}-`))
    }
    this.#storage =
      this.#directory === null
        ? memoryStorage()
        : openTaskStorage(this.#directory, { discardUncheckpointed: true })
    const shared = {
      partition: 0,
      environment,
      storage: this.#storage,
      send: (record: OutputRecord): void => void this.#sent.push(record),
    }
    try {
      this.#globalTask = new StreamTask({
        ...shared,
        subtopology: plan.global ?? mergeSubtopologies([]),
      })
      this.#task = new StreamTask({
        ...shared,
        subtopology: mergeSubtopologies(plan.subtopologies),
      })
      this.#globalTask.initialize()
      this.#task.initialize()
    } catch (error) {
      this.#closeStorage()
      throw error
    }
  }

  /** Throws `TopologyError` if no source reads the topic. */
  createInputTopic<K = string, V = string>(
    topic: string,
    options: TestInputTopicOptions<K, V> = {},
  ): TestInputTopic<K, V> {
    const tasks = [this.#task, this.#globalTask]
    if (tasks.every(({ subtopology }) => findSource(subtopology, topic) === null)) {
      const known = tasks.flatMap((task) => task.subtopology.sources).flatMap((each) => each.topics)
      throw new TopologyError(`No source reads the topic "${topic}"${didYouMean(topic, known)}`)
    }
    const input = new TestInputTopic(topic, options, this.#wallMs, (record) => {
      this.#checkOpen()
      this.#deliver(topic, record)
      this.#processAll()
    })
    this.#inputs.push(input)
    return input
  }

  /** Reads a sink, repartition or changelog topic. Throws `TopologyError` if nothing can write it. */
  createOutputTopic<K = string, V = string>(
    topic: string,
    options: TestTopicOptions<K, V> = {},
  ): TestOutputTopic<K, V> {
    const { nodes, sinkTopics, stores } = this.#task.subtopology
    const changelogs = stores.filter(({ isLogged }) => isLogged).map((each) => each.changelogTopic)
    const known = [...sinkTopics, ...changelogs]
    const isDynamic = nodes.some((node) => node.kind === 'sink' && typeof node.topic !== 'string')
    if (!isDynamic && !known.includes(topic)) {
      throw new TopologyError(`The topology does not write "${topic}"${didYouMean(topic, known)}`)
    }
    const output = new TestOutputTopic(topic, options, this.#unreadOf(topic))
    this.#outputs.push(output)
    return output
  }

  /** Lets serdes such as the schema registry's fetch what they need. Create the topics first. */
  async prepareSerdes(): Promise<void> {
    for (const input of this.#inputs) await prepareSerdes(input, input.topic, true)
    await this.#globalTask.prepareSerdes()
    await this.#task.prepareSerdes()
    for (const output of this.#outputs) await prepareSerdes(output, output.topic, false)
  }

  /** Advances the mocked wall clock and runs the punctuators that are due. */
  advanceWallClockTime(durationMs: number): void {
    this.#checkOpen()
    this.#wallMs += checkMs('durationMs', durationMs)
    this.#globalTask.punctuateWallClock()
    this.#task.punctuateWallClock()
    this.#task.flush()
    this.#processAll()
  }

  /** Every topic that has received a record, including internal topics. */
  producedTopicNames(): ReadonlySet<string> {
    return new Set(this.#producedTopics)
  }

  /** A store with the interface that processors see, for example to fill it before a test. */
  getStateStore<S>(store: StoreBuilder<S> | string): S {
    return this.#findStore(typeof store === 'string' ? store : store.name).api as S
  }

  /** The store as an interactive query sees it: read-only, and without timestamps. */
  getKeyValueStore<K = string, V = unknown>(name: string): ReadOnlyKeyValueStore<K, V> {
    return this.#query(name, 'keyValue')
  }

  getWindowStore<K = string, V = unknown>(name: string): ReadOnlyWindowStore<K, V> {
    return this.#query(name, 'window')
  }

  getSessionStore<K = string, V = unknown>(name: string): ReadOnlySessionStore<K, V> {
    return this.#query(name, 'session')
  }

  /** @internal The timestamp is undefined where the task left it to the producer. */
  readRawRecords(
    topic: string,
  ): (Omit<SerializedRecord, 'timestampMs'> & { readonly timestampMs: number | undefined })[] {
    return this.#unreadOf(topic)
      .splice(0)
      .map((each) =>
        this.#withoutTimestamp.has(each) ? { ...each, timestampMs: undefined } : each,
      )
  }

  /** Closes the processors and deletes the state. Safe to call twice. */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    try {
      this.#task.close()
      this.#globalTask.close()
    } finally {
      this.#closeStorage()
    }
  }

  [Symbol.dispose](): void {
    this.close()
  }

  #deliver(topic: string, record: SerializedRecord): void {
    for (const task of [this.#task, this.#globalTask]) {
      if (findSource(task.subtopology, topic) === null) continue
      const offset = this.#nextOffsets.get(topic) ?? 0
      this.#nextOffsets.set(topic, offset + 1)
      task.inputs.add(task.inputs.queue(topic, 0), [{ ...record, topic, partition: 0, offset }])
      if (task === this.#globalTask) while (this.#processOne(task)) task.flush()
    }
  }

  #processAll(): void {
    this.#captureOutput()
    while (this.#processOne(this.#task)) {
      this.#task.flush()
      this.#captureOutput()
    }
  }

  #processOne(task: StreamTask): boolean {
    if (task.process() !== null) return true
    if (task.waitingFor === null) return false
    throw new StreamsError(
      'SERDE_NOT_READY',
      'A serde must fetch data, such as a schema; call "await driver.prepareSerdes()" before piping input',
    )
  }

  #captureOutput(): void {
    for (const { topic, key, value, timestampMs, headers, partitioner } of this.#sent.splice(0)) {
      // There is only one partition, but a faulty partitioner should fail the test.
      partitioner?.(1)
      const record = { key, value, timestampMs: timestampMs ?? this.#wallMs, headers }
      if (timestampMs === undefined) this.#withoutTimestamp.add(record)
      this.#producedTopics.add(topic)
      this.#unreadOf(topic).push(record)
      this.#deliver(topic, record)
    }
  }

  #unreadOf(topic: string): SerializedRecord[] {
    const records = this.#unread.get(topic) ?? []
    this.#unread.set(topic, records)
    return records
  }

  #findStore(name: string): { readonly builder: StoreBuilder; readonly api: unknown } {
    this.#checkOpen()
    const stores = [this.#task, this.#globalTask].flatMap((task) =>
      task.subtopology.stores.map(({ builder }) => ({
        builder,
        api: task.stores.get(builder.name)?.api,
      })),
    )
    const found = stores.find(({ builder }) => builder.name === name)
    if (found !== undefined) return found
    const hint = didYouMean(
      name,
      stores.map(({ builder }) => builder.name),
    )
    throw new TopologyError(`No processor of the topology uses a store named "${name}"${hint}`)
  }

  #query<S>(name: string, type: StoreBuilder['type']): S {
    const { builder } = this.#findStore(name)
    if (builder.type !== type) {
      throw new TopologyError(`Store "${name}" has the type ${builder.type}, not ${type}`)
    }
    return queryStore<S>(builder, () => [this.#findStore(name).api])
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new StreamsError('CLOSED', 'The test driver is closed')
  }

  #closeStorage(): void {
    this.#storage.close()
    if (this.#directory !== null) rmSync(this.#directory, { recursive: true, force: true })
  }
}
