import { present } from '../../../src/base/assert.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import { checkIntegerOption, checkOptionNames } from '../../../src/base/option-checks.ts'
import { saveCodeCache } from '../../../src/real/code-cache.ts'
import { StreamsError } from '../api/errors.ts'
import type {
  ReadOnlyKeyValueStore,
  ReadOnlySessionStore,
  ReadOnlyWindowStore,
} from '../api/stores.ts'
import { queryStore } from '../state/store-queries.ts'
import { planTopology, type PlannedStore, type TopologyPlan } from '../topology/topology-plan.ts'
import { graphOf, type Topology } from '../topology/topology.ts'
import { InstanceContext } from './instance-context.ts'
import { Reporter } from './reporter.ts'
import { removeLocalState, StateDirectory } from './state-directory.ts'
import {
  StoreLocator,
  type KeyQueryMetadata,
  type KeyQueryOptions,
  type StreamsMetadata,
} from './store-locator.ts'
import { StreamLoop } from './stream-loop.ts'
import { StreamsConfig } from './streams-config.ts'
import type { LocalTask, StreamsEvents, StreamsMetrics, StreamsState } from './streams-events.ts'
import type { KafkaStreamsOptions } from './streams-options.ts'

const DEFAULT_CLOSE_TIMEOUT_MS = 30_000
/** By then, the code that the next start needs has been compiled. */
const CODE_CACHE_DELAY_MS = 5000

/** The interface `S` that `KafkaStreams.store` returns. */
export interface QueryableStoreType<S> {
  readonly type: 'keyValue' | 'window' | 'session'
  /** Never set. It only carries the type. */
  readonly store?: S
}

/** Values are returned without their timestamps. The type arguments are not checked. */
export const QueryableStoreTypes = {
  keyValueStore: <K = string, V = unknown>(): QueryableStoreType<ReadOnlyKeyValueStore<K, V>> => ({
    type: 'keyValue',
  }),
  windowStore: <K = string, V = unknown>(): QueryableStoreType<ReadOnlyWindowStore<K, V>> => ({
    type: 'window',
  }),
  sessionStore: <K = string, V = unknown>(): QueryableStoreType<ReadOnlySessionStore<K, V>> => ({
    type: 'session',
  }),
}

/** One instance of a Streams application. Instances with the same `applicationId` share its tasks. */
export class KafkaStreams {
  /** Resolves after `close` or `kill`, and rejects with a fatal error, which is also logged. */
  readonly closed: Promise<void>
  readonly #config: StreamsConfig
  readonly #plan: TopologyPlan
  readonly #reporter: Reporter
  readonly #started = Promise.withResolvers<void>()
  readonly #closed = Promise.withResolvers<void>()
  #state: StreamsState = 'CREATED'
  #directory: StateDirectory | null = null
  #context: InstanceContext | null = null
  #loop: StreamLoop | null = null
  #error: unknown = null
  #closing: Promise<void> | null = null

  /** Connects to nothing until `start`. Throws `ConfigError` or `TopologyError`. */
  constructor(topology: Topology, options: KafkaStreamsOptions) {
    const graph = graphOf(topology)
    this.#config = new StreamsConfig(options)
    this.#plan = planTopology(graph, this.#config.applicationId)
    this.#reporter = new Reporter(this.#config.applicationId, options.logger)
    this.closed = this.#closed.promise
    for (const { promise } of [this.#started, this.#closed]) promise.catch(() => undefined)
  }

  get state(): StreamsState {
    return this.#state
  }

  /**
   * Resolves when the state is `RUNNING`. Rejects with the fatal error, such as a missing source
   * topic, or with `CLOSED` if the instance is closed first. As with `closed`, ignoring the promise
   * causes no unhandled rejection. An instance can be started only once.
   */
  start(): Promise<void> {
    if (this.#state !== 'CREATED') {
      const message = `start() requires the state CREATED, not ${this.#state}; create a new KafkaStreams to restart`
      return Promise.reject(new StreamsError('ILLEGAL_STATE', message))
    }
    void this.#run()
    return this.#started.promise
  }

  /**
   * Waits for asynchronous calls, commits, checkpoints and leaves the group. After `timeoutMs`
   * (default: 30 s) it logs a warning and stops as `kill` does. Rejects only if the last commit hits
   * a fatal error. Safe to call twice.
   */
  close(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    checkOptionNames('of close()', options, ['timeoutMs'])
    const { timeoutMs = DEFAULT_CLOSE_TIMEOUT_MS } = options
    checkIntegerOption('timeoutMs', timeoutMs, 0, Number.MAX_SAFE_INTEGER)
    this.#closing ??= this.#close(timeoutMs)
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Stops at once, as in a crash: nothing is flushed, committed, aborted or checkpointed. For tests. */
  kill(): void {
    this.#finish()
  }

  on<Name extends keyof StreamsEvents>(
    name: Name,
    listener: (...args: StreamsEvents[Name]) => void,
  ): this {
    this.#reporter.listenersOf(name).add(listener)
    return this
  }

  off<Name extends keyof StreamsEvents>(
    name: Name,
    listener: (...args: StreamsEvents[Name]) => void,
  ): this {
    this.#reporter.listenersOf(name).delete(listener)
    return this
  }

  /** The tasks that this instance is restoring or running. */
  localTasks(): readonly LocalTask[] {
    return (this.#loop?.manager.tasks ?? [])
      .map(({ spec }) => spec)
      .sort((a, b) => a.subtopology.id - b.subtopology.id || a.partition - b.partition)
      .map(({ id, partitions }) => ({ taskId: id, partitions }))
  }

  /**
   * A read-only view of this instance's partitions of a store, including uncommitted updates. Throws
   * `UNKNOWN_STORE`. A query throws `STORE_UNAVAILABLE` unless the state is `RUNNING`.
   */
  store<S>(name: string, type: QueryableStoreType<S>): S {
    const { builder } = this.#findStore(name)
    if (builder.type !== type?.type) {
      const message = `Store "${name}" must be queried with QueryableStoreTypes.${builder.type}Store()`
      throw new StreamsError('UNKNOWN_STORE', message)
    }
    return queryStore<S>(builder, () => this.#storeApis(name))
  }

  /**
   * The instance that holds `key`. For a windowed store, pass the key without its window. Throws
   * `UNKNOWN_STORE`, `STORE_UNAVAILABLE` unless the state is `RUNNING`, or `CONFIG` if that instance
   * has no `applicationServer`.
   */
  queryMetadataForKey<K>(
    storeName: string,
    key: K,
    options: KeyQueryOptions<K> = {},
  ): KeyQueryMetadata {
    return this.#locatorOf(storeName).locateKey(key, options)
  }

  /** The instances to ask for a scan of the whole store. Throws as `queryMetadataForKey` does. */
  streamsMetadataForStore(storeName: string): readonly StreamsMetadata[] {
    return this.#locatorOf(storeName).instances()
  }

  /** Deletes the application's local state, except that of other running instances. Throws while running. */
  cleanUp(): void {
    if (this.#state !== 'CREATED' && !this.#hasEnded) {
      const message = `cleanUp() must be called before start() or after close(), but the state is ${this.#state}`
      throw new StreamsError('ILLEGAL_STATE', message)
    }
    removeLocalState(this.#config.applicationDir)
  }

  metrics(): Readonly<StreamsMetrics> {
    return { ...this.#reporter.metrics }
  }

  get #hasEnded(): boolean {
    return this.#state === 'NOT_RUNNING' || this.#state === 'ERROR'
  }

  #stores(): readonly PlannedStore[] {
    const { subtopologies, global } = this.#plan
    return [...subtopologies.flatMap(({ stores }) => stores), ...(global?.stores ?? [])]
  }

  #findStore(name: string): PlannedStore {
    const stores = this.#stores().filter(({ builder }) => builder.type !== 'internal')
    const found = stores.find(({ builder }) => builder.name === name)
    if (found !== undefined) return found
    const names = stores.map(({ builder }) => builder.name)
    throw new StreamsError(
      'UNKNOWN_STORE',
      `The topology has no store named "${name}"${didYouMean(name, names)}`,
    )
  }

  #locatorOf(name: string): StoreLocator {
    const store = this.#findStore(name)
    const locations = present(this.#queryableLoop(name).locations, 'an assignment')
    return new StoreLocator(store, this.#plan.subtopologies, locations)
  }

  /** The calls that a rebalance or `close` waits for may still query the stores. */
  #queryableLoop(storeName: string): StreamLoop {
    const loop = this.#loop
    const isDraining =
      !this.#hasEnded && loop?.manager.hasAsyncWork === true && loop.manager.isAllRunning
    if (loop !== null && (this.#state === 'RUNNING' || isDraining)) return loop
    const message = `Store "${storeName}" can be queried only in the state RUNNING, not ${this.#state}`
    throw new StreamsError('STORE_UNAVAILABLE', message)
  }

  #storeApis(name: string): readonly unknown[] {
    const loop = this.#loop
    const global = loop?.global?.isRestored === true ? loop.global.store(name) : undefined
    if (global !== undefined) return [global]
    return this.#queryableLoop(name).manager.tasks.flatMap(({ task }) => {
      const store = task.stores.get(name)
      return store === undefined ? [] : [store.api]
    })
  }

  async #run(): Promise<void> {
    const config = this.#config
    try {
      const usesDisk =
        config.isStateDirSet || this.#stores().some(({ builder }) => builder.isPersistent)
      this.#directory = new StateDirectory(usesDisk ? config.applicationDir : null)
      this.#context = new InstanceContext(config, this.#plan, this.#reporter, this.#directory)
      this.#loop = new StreamLoop(this.#context, (isRunning) => this.#onRunningChange(isRunning))
      this.#context.clock.after(CODE_CACHE_DELAY_MS, 'streams.code-cache', saveCodeCache)
      this.#setState('REBALANCING')
      await this.#loop.run()
    } catch (error) {
      if (this.#hasEnded) return
      this.#error = error
      this.#reporter.error(`Stopping because of a fatal error: ${messageOf(error)}`)
      this.#setState('PENDING_ERROR')
    }
    if (!this.#hasEnded) await this.#loop?.shutDown()
    if (this.#error === null) saveCodeCache()
    this.#finish()
  }

  #onRunningChange(isRunning: boolean): void {
    if (this.#state !== 'RUNNING' && this.#state !== 'REBALANCING') return
    if (isRunning) this.#started.resolve()
    this.#setState(isRunning ? 'RUNNING' : 'REBALANCING')
  }

  async #close(timeoutMs: number): Promise<void> {
    if (this.#hasEnded || this.#state === 'PENDING_ERROR') return this.closed.catch(() => undefined)
    this.#loop?.stop()
    this.#context?.clock.after(timeoutMs, 'streams.close', () => {
      this.#reporter.warn(
        `Closing timed out after ${timeoutMs} ms; uncommitted records will be processed again`,
      )
      this.#finish()
    })
    this.#setState('PENDING_SHUTDOWN')
    if (this.#loop === null) this.#finish()
    return this.closed
  }

  /** Releases everything synchronously, so that another instance can take the state directory. */
  #finish(): void {
    const context = this.#context
    if (this.#hasEnded || context?.isAlive === false) return
    context?.end()
    this.#loop?.release()
    this.#directory?.unlock()
    this.#reporter.flushSkips()
    const error = this.#error
    this.#started.reject(
      error ?? new StreamsError('CLOSED', 'The instance was closed before it was running'),
    )
    if (error === null) this.#closed.resolve()
    else this.#closed.reject(error)
    this.#setState(error === null ? 'NOT_RUNNING' : 'ERROR')
  }

  #setState(state: StreamsState): void {
    const previous = this.#state
    this.#state = state
    if (state !== previous) this.#reporter.notify('state', state, previous)
  }
}
