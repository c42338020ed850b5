import { AsyncLocalStorage } from 'node:async_hooks'
import { mkdirSync, mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import { checkIntegerOption, checkOptionNames } from '../../../src/base/option-checks.ts'
import { forgetLossWarnings } from '../../../src/real/loss-warning.ts'
import { nextTurn, wallClockMs } from '../../../src/real/system-timers.ts'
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
import {
  parseApplicationServer,
  StoreLocator,
  type KeyQueryMetadata,
  type KeyQueryOptions,
  type StreamsMetadata,
} from '../runtime/store-locator.ts'
import { openTaskStorage } from '../state/lmdb-storage.ts'
import { RecordCache } from '../state/record-cache.ts'
import { queryStore } from '../state/store-queries.ts'
import { memoryStorage, type TaskStorage } from '../state/task-storage.ts'
import { AsyncScheduler, DEFAULT_ASYNC_TIMEOUT_MS } from '../task/async-calls.ts'
import { Fifo } from '../task/fifo.ts'
import { StreamTask } from '../task/stream-task.ts'
import type { OutputRecord, TaskEnvironment } from '../task/task-environment.ts'
import { checkName } from '../topology/topology-graph.ts'
import {
  findSource,
  mergeSubtopologies,
  planTopology,
  type PlannedStore,
} from '../topology/topology-plan.ts'
import { graphOf, type Topology } from '../topology/topology.ts'
import { racesWithInput } from './feedback.ts'
import {
  checkMs,
  TestInputTopic,
  TestOutputTopic,
  type SerializedRecord,
  type TestInputTopicOptions,
  type TestTopicOptions,
} from './test-topics.ts'
import { removeTree } from '../../../src/real/remove-files.ts'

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
  /** The `host:port` that `queryMetadataForKey` returns. Default: none. */
  readonly applicationServer?: string
}

/** An input record or a change of the wall clock, which may have to wait for earlier ones. */
interface Step {
  /** Null for the wall clock. */
  readonly topic: string | null
  readonly run: () => void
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
  'deadLetterQueueTopic',
  'applicationServer',
]
const DEFAULT_CACHE_BYTES = 10 * 1024 * 1024
/** The driver whose topology is running. Its calls and handlers may query the stores at any time. */
const CALLER = new AsyncLocalStorage<TopologyTestDriver>()

/**
 * Runs a topology synchronously, without a broker. As in Java, every topic has one partition, one
 * task runs all sub-topologies, and the driver commits after each record. With asynchronous
 * operators or exception handlers, await `settle` before reading the results.
 */
export class TopologyTestDriver implements Disposable {
  readonly #skipped: SkippedRecord[] = []
  readonly #options: TopologyTestDriverOptions
  readonly #steps = new Fifo<Step>()
  readonly #task: StreamTask
  readonly #globalTask: StreamTask
  readonly #mayOverlap: boolean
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
  #lastTopic: string | null = null
  /** Set when asynchronous work starts, and cleared only by `settle`, so that timing cannot matter. */
  #isUnsettled = false
  #needsFlush = false
  #hasFailed = false
  #settling: Promise<void> | null = null
  #wake: (() => void) | null = null

  /** Throws `TopologyError` for an invalid topology, and `ConfigError` for an invalid option. */
  constructor(topology: Topology, options: TopologyTestDriverOptions = {}) {
    checkOptionNames('of TopologyTestDriver', options, OPTIONS)
    const { applicationId = 'test', cacheMaxBytes = DEFAULT_CACHE_BYTES, stateDir } = options
    checkIntegerOption('cacheMaxBytes', cacheMaxBytes, 0, Number.MAX_SAFE_INTEGER)
    const emitIntervalMs = checkMs('emitIntervalMs', options.emitIntervalMs ?? 0)
    this.#wallMs = checkMs('initialWallClockMs', options.initialWallClockMs ?? wallClockMs())
    const { deadLetterQueueTopic, applicationServer } = options
    if (deadLetterQueueTopic !== undefined)
      checkName('dead letter queue topic', deadLetterQueueTopic)
    if (applicationServer !== undefined) parseApplicationServer(applicationServer)
    this.#options = options
    forgetLossWarnings()
    const plan = planTopology(graphOf(topology), applicationId)
    const environment: TaskEnvironment = {
      ...options,
      applicationId,
      emitIntervalMs,
      cache:
        cacheMaxBytes === 0
          ? null
          : new RecordCache(cacheMaxBytes, deadLetterQueueTopic !== undefined),
      repartitionTopics: plan.repartitionTopics,
      allowsDirectWrites: true,
      flushesEachRecord: true,
      scheduler: new AsyncScheduler(DEFAULT_ASYNC_TIMEOUT_MS, () => this.#wake?.()),
      globalStore: (name) => this.#globalTask.stores.get(name)?.api,
      wallMs: () => this.#wallMs,
      onSkipped: (skipped) => void this.#skipped.push(skipped),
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
      this.#mayOverlap =
        !this.#task.hasAsyncOperators ||
        !racesWithInput(this.#task.subtopology, plan.repartitionTopics)
      this.#globalTask.initialize()
      this.#task.initialize()
      this.#isUnsettled = this.#isBusy
    } catch (error) {
      this.#closeStorage()
      throw error
    }
  }

  /** The records that operators dropped or exception handlers skipped. */
  get skippedRecords(): SkippedRecord[] {
    this.#checkSettled()
    return this.#skipped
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
      this.#submit({ topic, run: () => this.#deliver(topic, record) })
    })
    this.#inputs.push(input)
    return input
  }

  /**
   * Reads a sink, repartition, changelog or dead letter topic. Throws `TopologyError` if nothing can
   * write it. A topic that only an exception handler names is known after its first record.
   */
  createOutputTopic<K = string, V = string>(
    topic: string,
    options: TestTopicOptions<K, V> = {},
  ): TestOutputTopic<K, V> {
    const { nodes, sinkTopics, stores } = this.#task.subtopology
    const changelogs = stores.filter(({ isLogged }) => isLogged).map((each) => each.changelogTopic)
    const known = [...sinkTopics, ...changelogs, ...this.#producedTopics]
    if (this.#options.deadLetterQueueTopic !== undefined)
      known.push(this.#options.deadLetterQueueTopic)
    const isDynamic = nodes.some((node) => node.kind === 'sink' && typeof node.topic !== 'string')
    if (!isDynamic && !known.includes(topic)) {
      throw new TopologyError(`The topology does not write "${topic}"${didYouMean(topic, known)}`)
    }
    const output = new TestOutputTopic(topic, options, () => {
      this.#checkSettled()
      return this.#unreadOf(topic)
    })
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
    checkMs('durationMs', durationMs)
    const run = (): void => {
      this.#wallMs += durationMs
      this.#globalTask.punctuateWallClock()
      this.#task.punctuateWallClock()
      this.#needsFlush = !this.#task.flush()
    }
    this.#submit({ topic: null, run })
  }

  /**
   * Waits for the asynchronous operators and exception handlers, and processes their results. Until
   * then, reading a result or closing the driver throws `ILLEGAL_STATE`. Rejects with the error that
   * would stop an application, after which the driver accepts no input. Timeouts use real time.
   */
  settle(): Promise<void> {
    this.#settling ??= this.#settle()
    return this.#settling
  }

  /** As in `KafkaStreams`. The driver holds every key, in partition 0. */
  queryMetadataForKey<K>(
    storeName: string,
    key: K,
    options: KeyQueryOptions<K> = {},
  ): KeyQueryMetadata {
    return this.#locatorOf(storeName).locateKey(key, options)
  }

  streamsMetadataForStore(storeName: string): readonly StreamsMetadata[] {
    return this.#locatorOf(storeName).instances()
  }

  /** Every topic that has received a record, including internal topics. */
  producedTopicNames(): ReadonlySet<string> {
    this.#checkSettled()
    return new Set(this.#producedTopics)
  }

  /** A store with the interface that processors see, for example to fill it before a test. */
  getStateStore<S>(store: StoreBuilder<S> | string): S {
    const api = this.#findStore(typeof store === 'string' ? store : store.name).api as object
    if (!this.#task.hasAsyncOperators) return api as S
    // A test may keep the store, and read it after more input.
    const get = (target: object, name: string | symbol): unknown => {
      this.#checkSettled()
      const member: unknown = Reflect.get(target, name)
      return typeof member === 'function' ? member.bind(target) : member
    }
    return new Proxy(api, { get }) as S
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

  /** Closes the processors, deletes the state, and throws if work is unfinished. Safe to call twice. */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    try {
      this.#task.close()
      this.#globalTask.close()
    } finally {
      this.#closeStorage()
      this.#wake?.()
    }
    this.#checkSettled()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  get #isBusy(): boolean {
    return this.#task.hasUnfinishedWork || this.#globalTask.hasUnfinishedWork
  }

  #submit(step: Step): void {
    this.#checkOpen()
    if (this.#hasFailed) {
      throw new StreamsError(
        'ILLEGAL_STATE',
        'The test driver stopped when settle() rejected; create a new one',
      )
    }
    if (this.#isUnsettled) {
      this.#steps.push(step)
      this.#wake?.()
    } else {
      this.#processAll(step)
    }
  }

  #start({ topic, run }: Step): void {
    this.#lastTopic = topic
    run()
  }

  async #settle(): Promise<void> {
    try {
      // A test that does not await this call must find the driver unsettled.
      await nextTurn()
      while (this.#isUnsettled) {
        this.#checkOpen()
        this.#processAll()
        if (this.#isBusy) await new Promise<void>((resolve) => (this.#wake = resolve))
        else this.#isUnsettled = false
      }
    } catch (error) {
      this.#hasFailed = true
      this.#isUnsettled = this.#isClosed
      this.#task.abort()
      this.#globalTask.abort()
      throw error
    } finally {
      this.#settling = null
    }
  }

  #deliver(topic: string, record: SerializedRecord): void {
    for (const task of [this.#task, this.#globalTask]) {
      if (findSource(task.subtopology, topic) === null) continue
      const offset = this.#nextOffsets.get(topic) ?? 0
      this.#nextOffsets.set(topic, offset + 1)
      task.inputs.add(task.inputs.queue(topic, 0), [{ ...record, topic, partition: 0, offset }])
    }
  }

  /** Processes everything that does not have to wait. */
  #processAll(first?: Step): void {
    try {
      CALLER.run(this, () => {
        if (first !== undefined) this.#start(first)
        do this.#captureOutput()
        while (this.#processNext())
      })
    } catch (error) {
      if (this.#sent.some(({ isDeadLetter }) => isDeadLetter === true)) this.#captureOutput()
      throw error
    } finally {
      this.#isUnsettled ||= this.#isBusy
    }
  }

  #processNext(): boolean {
    const task = this.#task
    this.#globalTask.advance()
    while (this.#processOne(this.#globalTask)) this.#globalTask.flush()
    if (this.#globalTask.hasUnfinishedWork) return false
    const canFlush = this.#needsFlush && !task.hasUnfinishedWork
    const mayTakeInput = this.#mayOverlap || !task.hasUnfinishedWork
    if (canFlush || task.advance() || (mayTakeInput && this.#processOne(task))) {
      this.#needsFlush = !task.flush()
      return true
    }
    if (this.#sent.length > 0) return true
    // Only the records of one topic overlap, so a later table update cannot overtake a record.
    const step = this.#steps.first
    const overlaps =
      this.#mayOverlap && step?.topic !== null && step?.topic === this.#lastTopic && !task.isFull
    if (step === undefined || (task.hasUnfinishedWork && !overlaps)) return false
    this.#steps.shift()
    this.#start(step)
    return true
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

  #locatorOf(name: string): StoreLocator {
    return new StoreLocator(this.#findStore(name).planned, [this.#task.subtopology], {
      localServer: this.#options.applicationServer,
      inputsOf: () => null,
      serverOf: () => undefined,
      isLocal: () => true,
    })
  }

  #findStore(name: string): { readonly planned: PlannedStore; readonly api: unknown } {
    this.#checkOpen()
    this.#checkSettled()
    const stores = [this.#task, this.#globalTask].flatMap((task) =>
      task.subtopology.stores.map((planned) => ({
        planned,
        api: task.stores.get(planned.builder.name)?.api,
      })),
    )
    const found = stores.find(({ planned }) => planned.builder.name === name)
    if (found !== undefined) return found
    const hint = didYouMean(
      name,
      stores.map(({ planned }) => planned.builder.name),
    )
    throw new TopologyError(`No processor of the topology uses a store named "${name}"${hint}`)
  }

  #query<S>(name: string, type: StoreBuilder['type']): S {
    const { builder } = this.#findStore(name).planned
    if (builder.type !== type) {
      throw new TopologyError(`Store "${name}" has the type ${builder.type}, not ${type}`)
    }
    return queryStore<S>(builder, () => [this.#findStore(name).api])
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new StreamsError('CLOSED', 'The test driver is closed')
  }

  #checkSettled(): void {
    if (!this.#isUnsettled || CALLER.getStore() === this) return
    throw new StreamsError(
      'ILLEGAL_STATE',
      'The test driver has unfinished asynchronous work; call "await driver.settle()" after piping input or advancing time',
    )
  }

  #closeStorage(): void {
    this.#storage.close()
    if (this.#directory !== null) removeTree(this.#directory)
  }
}
