import { decodeLeniently } from '../../src/base/data-loss.ts'
import { forgetLossWarnings, warnIfLossy } from '../../src/real/loss-warning.ts'
import type { ConsumerRecord } from '../../src/client/index.ts'
import { SimRandom } from '../../src/sim/sim-random.ts'
import type { AnyPlugin, Properties, SourceMap } from '../api/plugin-types.ts'
import { parseConnectorConfig } from '../config/connector-config.ts'
import { parseStandaloneConfig, type WorkerConfig } from '../config/worker-config.ts'
import type { Schema } from '../api/data/schema.ts'
import type { Value } from '../api/data/value.ts'
import { ConnectError } from '../api/errors.ts'
import type { ConnectorReport } from '../herder/herder.ts'
import { StandaloneHerder } from '../herder/standalone.ts'
import { Loggers } from '../common/loggers.ts'
import { builtinPlugins } from '../main/builtin-plugins.ts'
import { Plugins } from '../plugins/plugins.ts'
import { createTaskPlugins, type TaskPlugins } from '../runtime/task-plugins.ts'
import { causesOf } from '../runtime/errors/failure-trace.ts'
import { ConfigStore } from '../store/config-store.ts'
import { StatusStore } from '../store/status-store.ts'
import { createWorkerLogger, type WorkerEvent } from '../common/worker-event.ts'
import { partitionKey } from './memory-consumer.ts'
import { MemoryKafka } from './memory-kafka.ts'
import { MemoryOffsets } from './memory-offsets.ts'
import { toPlain, toProperties, captureValue, type Plain, type TestSettings } from './plain-data.ts'
import { andThen, isPromise } from '../api/maybe-promise.ts'
import { PluginCalls } from './plugin-calls.ts'
import { VirtualTime, type VirtualClock } from './virtual-time.ts'
import type { ConnectorOffset } from '../store/offset-records.ts'
import { Redactor } from '../../src/base/redaction.ts'

const LIMIT_MS = 60_000
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const WORKER: Properties = {
  'bootstrap.servers': 'memory:9092',
  'key.converter': JSON_CONVERTER,
  'key.converter.schemas.enable': 'false',
  'value.converter': JSON_CONVERTER,
  'value.converter.schemas.enable': 'false',
  'offset.storage.file.filename': 'none',
  'offset.flush.interval.ms': '1000',
  'kafkette.allow.aws': 'false',
}

export interface TestConnectorOptions {
  /** The plugins under test. The built-in plugins are always available. */
  readonly plugins?: readonly AnyPlugin[]
  /** The connector's settings. `connector.class` is required, and `name` defaults to `test`. */
  readonly config: TestSettings
  /**
   * Worker settings. Defaults: schemaless JSON keys and values, `offset.flush.interval.ms=1000`.
   */
  readonly worker?: TestSettings
  /** Like the option `connect.strict` of `startCluster`. Default: false. */
  readonly strict?: boolean
  /** The initial virtual time, in milliseconds since the epoch. Default: 2024-01-01T00:00Z. */
  readonly startTimeMs?: number
}

/** A record to send to a sink connector. */
export interface SentRecord {
  /** Default: the first of the connector's `topics`. */
  readonly topic?: string
  /** Default: 0. */
  readonly partition?: number
  readonly key?: Plain | Value
  readonly keySchema?: Schema
  /** Serialized by the connector's converter. A `Buffer` is sent as is, to test invalid input. */
  readonly value: Plain | Value
  readonly valueSchema?: Schema
  readonly headers?: Readonly<Record<string, string>>
  readonly timestampMs?: number
}

/** A record that a connector wrote to Kafka. */
export interface WrittenRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  /** Key and value are deserialized by the connector's converters, or raw bytes if that fails. */
  readonly key: Plain
  readonly value: Plain
  /** Header values, decoded as UTF-8. */
  readonly headers: Readonly<Record<string, string | null>>
}

/** One run of the worker, from `start` to `stop` or `kill`. */
interface WorkerRun {
  readonly herder: StandaloneHerder
  readonly clock: VirtualClock
  hasEnded: boolean
}

/**
 * Runs a connector and its tasks on a real worker, with an in-memory Kafka and a virtual clock.
 * Methods that wait advance the clock. They reject with `ConnectError` if the connector or a task
 * fails, or after 60 seconds of virtual time. While a call into a plugin is pending, that time
 * passes at the real rate, unless the task is in `context.sleep`.
 */
export class TestConnector implements AsyncDisposable {
  /** The events that the worker has logged, including warnings and failures. */
  readonly events: WorkerEvent[] = []
  readonly #name: string
  readonly #properties: Properties
  readonly #worker: WorkerConfig
  readonly #plugins: Plugins
  readonly #taskPlugins: TaskPlugins
  readonly #calls = new PluginCalls()
  readonly #time: VirtualTime
  readonly #kafka: MemoryKafka
  readonly #offsets = new MemoryOffsets()
  readonly #random = SimRandom.ofSeed(1)
  /** Records that the test itself sent. */
  readonly #sent = new Set<ConsumerRecord>()
  /** Settles when the records that wait for a converter are sent. Null if there are none. */
  #sending: Promise<void> | null = null
  /** The records for which a converter returned a promise. */
  readonly #decoded = new Map<ConsumerRecord, WrittenRecord | Promise<void>>()
  #run: WorkerRun | null = null

  /** Prefer `startConnector`. Throws `ConfigError` if the settings are invalid. */
  constructor(options: TestConnectorOptions) {
    this.#properties = { name: 'test', ...toProperties(options.config) }
    this.#name = this.#properties.name ?? 'test'
    this.#time = new VirtualTime(options.startTimeMs ?? Date.UTC(2024, 0), this.#calls)
    const plugins = [...builtinPlugins, ...(options.plugins ?? [])]
    this.#plugins = new Plugins(plugins.map((plugin) => this.#calls.track(plugin)))
    const log = createWorkerLogger((event) => this.events.push(event), null)
    const worker = toProperties({ 'kafkette.strict': options.strict ?? false, ...options.worker })
    this.#worker = parseStandaloneConfig({ ...WORKER, ...worker }, log)
    const quiet = createWorkerLogger(() => undefined, null)
    const config = parseConnectorConfig(this.#properties, this.#plugins, quiet)
    this.#taskPlugins = createTaskPlugins(this.#worker, config, this.#plugins)
    this.#kafka = new MemoryKafka(this.#time.clock())
    forgetLossWarnings()
  }

  /**
   * Starts the connector and waits until all its tasks are running. After `stop` or `kill`, it
   * resumes from its committed offsets. Rejects if it is already running.
   */
  async start(): Promise<void> {
    if (this.#run !== null) throw new ConnectError(`Connector "${this.#name}" is already running`)
    const run = this.#createRun()
    this.#run = run
    await this.#runUntilSettled(run.herder.connect())
    await this.#runUntilSettled(run.herder.start())
    await this.#runUntilSettled(run.herder.add(this.#properties, null))
    await this.waitUntil('all tasks are RUNNING', () => {
      const { tasks } = this.status()
      return tasks.length > 0 && tasks.every(({ state }) => state === 'RUNNING')
    })
  }

  /** Shuts down cleanly, with a final offset commit. Does nothing if already stopped. */
  async stop(): Promise<void> {
    const run = this.#run
    this.#run = null
    if (run === null) return
    await this.#runUntilSettled(run.herder.stop())
    run.hasEnded = true
    this.#calls.abandon()
  }

  /**
   * Simulates a worker crash: no further records or offsets reach Kafka. Each task's `stop` is
   * still called, so that it can release its resources.
   */
  kill(): void {
    const run = this.#run
    this.#run = null
    if (run === null) return
    run.hasEnded = true
    run.clock.stop()
    this.#kafka.killClients()
    this.#plugins.instances.kill()
    void run.herder.stop().catch(() => undefined)
    this.#calls.abandon()
  }

  async pause(): Promise<void> {
    await this.#runUntilSettled(this.#herder().setTarget(this.#name, 'PAUSED'))
    await this.#waitForTasks('PAUSED')
  }

  async resume(): Promise<void> {
    await this.#runUntilSettled(this.#herder().setTarget(this.#name, 'STARTED'))
    await this.#waitForTasks('RUNNING')
  }

  /**
   * Returns the states of the connector and its tasks; `trace` holds the cause of a failure. Throws
   * `ConnectError` after `stop` or `kill`.
   */
  status(): ConnectorReport {
    return this.#herder().report(this.#name)
  }

  /** Advances virtual time by `ms` milliseconds, running the timers that become due. */
  async advance(ms: number): Promise<void> {
    await this.#sending
    await this.#time.advance(ms)
    await this.#awaitDecoding()
  }

  /**
   * Waits until `isDone` returns true, for at most `limitMs` of virtual time (default: 60,000).
   * `description` names the condition in the timeout error.
   */
  async waitUntil(description: string, isDone: () => boolean, limitMs = LIMIT_MS): Promise<void> {
    const isSettled = await this.#time.until(() => isDone() || this.#failure() !== null, limitMs)
    if (isDone()) return
    const failure = this.#failure()
    if (failure !== null) throw new ConnectError(`Connector "${this.#name}" failed: ${failure}`)
    if (!isSettled)
      throw new ConnectError(`Timed out after ${limitMs} ms waiting until ${description}`)
  }

  /**
   * Appends records to a sink's input topics. Use `processed` to wait for their delivery.
   * If a converter rejects, so does `processed`, and later records are not sent.
   */
  send(...records: readonly SentRecord[]): void {
    for (const record of records) {
      const { partition = 0, timestampMs, keySchema, valueSchema } = record
      // An asynchronous converter makes later records wait, and the caller may reuse their objects.
      const headers = { ...record.headers }
      const sentKey = captureValue(record.key ?? null)
      const sentValue = captureValue(record.value)
      const topic = record.topic ?? (this.#properties.topics ?? '').split(',')[0]?.trim() ?? ''
      if (topic === '')
        throw new ConnectError('The record has no topic, and the connector does not set "topics"')
      const { keyConverter, valueConverter } = this.#taskPlugins
      const bytesOf = (
        converter: typeof keyConverter,
        schema: Schema | undefined,
        value: Value,
      ): Buffer | null | Promise<Buffer | null> =>
        Buffer.isBuffer(value)
          ? value
          : converter.instance.fromConnectData(topic, schema ?? null, value)
      const append = (key: Buffer | null, value: Buffer | null): void => {
        const sent = this.#kafka.append(topic, null, {
          ...{ partition, key, value },
          headers: Object.entries(headers).map(([name, text]) => ({
            key: name,
            value: Buffer.from(text),
          })),
          ...(timestampMs === undefined ? {} : { timestampMs }),
        })
        this.#sent.add(sent)
      }
      this.#inOrder(() =>
        andThen(bytesOf(keyConverter, keySchema, sentKey), (key) =>
          andThen(bytesOf(valueConverter, valueSchema, sentValue), (value) => append(key, value)),
        ),
      )
    }
  }

  /** Waits until the sink has committed the offsets of all records sent so far. */
  async processed(): Promise<void> {
    await this.#sending
    const sent = [...this.#sent]
    const committed = (topic: string, partition: number): number =>
      this.#kafka.committed.get(partitionKey(topic, partition)) ?? 0
    await this.waitUntil('all records are processed and committed', () =>
      sent.every(({ topic, partition, offset }) => committed(topic, partition) > offset),
    )
    await this.#awaitDecoding()
  }

  /** Returns the records that the source has written, in order. Default: all topics. */
  records(topic?: string): readonly WrittenRecord[] {
    return this.#readAll(
      this.#written().filter((record) => topic === undefined || record.topic === topic),
    )
  }

  /** Waits until the source has written at least `count` records, and returns all of them. */
  async waitForRecords(count: number, topic?: string): Promise<readonly WrittenRecord[]> {
    const where = topic === undefined ? '' : ` in ${topic}`
    const written = (): number => this.records(topic).length
    await this.waitUntil(`there are ${count} records${where}`, () => written() >= count).catch(
      (error: unknown) => {
        throw new ConnectError(`${(error as Error).message} (found ${written()})`)
      },
    )
    return this.records(topic)
  }

  /** Returns the committed offsets, in the format of `GET /connectors/NAME/offsets`. */
  async offsets(): Promise<readonly ConnectorOffset[]> {
    return await this.#runUntilSettled(this.#herder().offsets(this.#name))
  }

  /** Returns the committed offset of a source partition, or null if there is none. */
  sourceOffset(partition: SourceMap): SourceMap | null {
    return this.#offsets.read(this.#name, partition)
  }

  /**
   * Returns the records in the dead letter queue. Their headers describe the error if
   * `errors.deadletterqueue.context.headers.enable` is true.
   */
  deadLetters(): readonly WrittenRecord[] {
    return this.#readAll(this.#deadLetterRecords())
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  #createRun(): WorkerRun {
    const clock = this.#time.clock()
    const loggers = new Loggers(clock)
    const herder = new StandaloneHerder({
      worker: this.#worker,
      plugins: this.#plugins,
      configs: new ConfigStore(),
      statuses: new StatusStore(),
      loggers,
      workerId: 'test:8083',
      clients: this.#kafka,
      offsets: this.#offsets.forWorker(() => run.hasEnded),
      clock,
      random: this.#random,
      emit: (event) => {
        if (!run.hasEnded) this.events.push(event)
      },
      traceOf: causesOf,
      redactor: new Redactor(),
    })
    const run: WorkerRun = { herder, clock, hasEnded: false }
    return run
  }

  #herder(): StandaloneHerder {
    if (this.#run === null) throw new ConnectError(`Connector "${this.#name}" is not running`)
    return this.#run.herder
  }

  #failure(): string | null {
    if (this.#run === null || !this.#run.herder.connectors().includes(this.#name)) return null
    const { connector, tasks } = this.status()
    return [connector, ...tasks].find(({ state }) => state === 'FAILED')?.trace ?? null
  }

  async #waitForTasks(state: string): Promise<void> {
    await this.waitUntil(`all tasks are ${state}`, () =>
      this.status().tasks.every((task) => task.state === state),
    )
  }

  /** Advances virtual time until the promise settles. */
  async #runUntilSettled<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false
    const settle = (): void => {
      isSettled = true
    }
    promise.then(settle, settle)
    if (await this.#time.until(() => isSettled, LIMIT_MS)) return await promise
    throw new ConnectError(`Connector "${this.#name}" did not respond within ${LIMIT_MS} ms`)
  }

  #written(): readonly ConsumerRecord[] {
    return this.#kafka.records.filter(
      (record) => !this.#sent.has(record) && !this.#isDeadLetter(record),
    )
  }

  #deadLetterRecords(): readonly ConsumerRecord[] {
    return this.#kafka.records.filter((record) => this.#isDeadLetter(record))
  }

  #isDeadLetter({ topic }: ConsumerRecord): boolean {
    return topic === this.#properties['errors.deadletterqueue.topic.name']
  }

  #inOrder(send: () => void | Promise<void>): void {
    const sending = this.#sending === null ? send() : this.#sending.then(send)
    if (!isPromise(sending)) return
    this.#sending = sending
    const end = (): void => {
      if (this.#sending === sending) this.#sending = null
    }
    // After a failure the promise stays, so that the next wait reports it.
    sending.then(end, () => undefined)
  }

  /** Stops before the first record that is still waiting for a converter. */
  #readAll(records: readonly ConsumerRecord[]): readonly WrittenRecord[] {
    const all: WrittenRecord[] = []
    for (const record of records) {
      const read = this.#read(record)
      if (read instanceof Promise) break
      all.push(read)
    }
    return all
  }

  async #awaitDecoding(): Promise<void> {
    for (const record of this.#kafka.records.filter((each) => !this.#sent.has(each))) {
      const read = this.#read(record)
      if (read instanceof Promise) await read
    }
  }

  #read(record: ConsumerRecord): WrittenRecord | Promise<void> {
    const known = this.#decoded.get(record)
    if (known !== undefined) return known
    const { topic, partition, offset, timestampMs } = record
    const { keyConverter, valueConverter } = this.#taskPlugins
    const read = (converter: typeof keyConverter, bytes: Buffer | null): Plain | Promise<Plain> => {
      try {
        const plain = andThen(converter.instance.toConnectData(topic, bytes), ({ value }) =>
          toPlain(value),
        )
        return isPromise(plain) ? plain.catch(() => bytes) : plain
      } catch {
        return bytes
      }
    }
    const headers = warnIfLossy(
      () =>
        Object.fromEntries(
          record.headers.map(({ key, value }) => [key, value && decodeLeniently(value)]),
        ),
      (loss) => `In a header of topic "${topic}", ${loss}`,
    )
    const rest = { topic, partition, offset, timestampMs, headers }
    const key = read(keyConverter, record.key)
    const value = read(valueConverter, record.value)
    if (!isPromise(key) && !isPromise(value)) return { ...rest, key, value }
    const pending = Promise.all([Promise.resolve(key), Promise.resolve(value)]).then(
      (done) => void this.#decoded.set(record, { ...rest, key: done[0], value: done[1] }),
    )
    this.#decoded.set(record, pending)
    return pending
  }
}
