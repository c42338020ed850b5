import type { ConfigProblemKind } from '../../src/base/errors.ts'
import type { ConfigDef } from '../../src/base/config-def.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { ClientPorts } from '../../src/client/client-ports.ts'
import type { Metric } from './metric.ts'
import type { PreviewContext, SinkPreview, SourcePreview } from './preview.ts'
import type { Schema } from './data/schema.ts'
import type { SchemaAndValue, Value } from './data/value.ts'
import type { PluginContext, PluginMode, Properties } from './plugin-context.ts'
import type { ConnectRecord, SinkRecord, SourceMap, SourceRecord } from './record-types.ts'

export type * from './plugin-context.ts'
export type * from './record-types.ts'

/** The position and timestamp of a record that was written to Kafka (Java's RecordMetadata). */
export interface StoredAt {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
}

/** A consumer position in a partition. */
export interface TopicOffset extends TopicPartition {
  /** The offset of the next record to read. */
  readonly offset: number
}

/** The services that the worker provides to every task. */
export interface TaskContext extends PluginContext {
  readonly connector: string
  /** The zero-based number of the task within its connector. */
  readonly task: number
  /** Aborted when the task must stop. `poll` and `put` should then return promptly. */
  readonly signal: AbortSignal
  /** The worker's clock, in milliseconds since the epoch. It is virtual under `startConnector`. */
  nowMs(): number
  /** Resolves after `ms` milliseconds on the worker's clock, or earlier if `signal` is aborted. */
  sleep(ms: number): Promise<void>
  /** @internal Logs a `record.altered` warning, once for each message. */
  readonly reportLoss?: (message: string) => void
  /** @internal See `ConnectorContext.ports`. */
  readonly ports?: ClientPorts
}

export interface SourceTaskContext extends TaskContext {
  /** Returns the last committed offset of a source partition, or null if there is none. */
  offset(partition: SourceMap): SourceMap | null
  /** Null unless `transaction.boundary=connector` and the worker has exactly-once enabled. */
  readonly transactions: TransactionContext | null
}

/**
 * Lets an exactly-once source task define its transaction boundaries (KIP-618). Requesting both a
 * commit and an abort for the same record or batch fails the task.
 */
export interface TransactionContext {
  /** Requests a commit after `record` or, by default, after the next batch from `poll`. */
  commit(record?: SourceRecord): void
  /** Like `commit`, but discards the transaction's records. Their source offsets still advance. */
  abort(record?: SourceRecord): void
}

export interface SinkTaskContext extends TaskContext {
  assignment(): readonly TopicPartition[]
  /** Seeks to these offsets before the next poll. Unassigned partitions are ignored. */
  rewind(offsets: readonly TopicOffset[]): void
  /**
   * Limits the next wait for records to `ms` milliseconds. Call it before throwing
   * `RetriableConnectError` to set the retry backoff.
   */
  timeout(ms: number): void
  /** Stops fetching from these partitions until `resume` is called or they are revoked. */
  pause(partitions: readonly TopicPartition[]): void
  resume(partitions: readonly TopicPartition[]): void
  /** Requests an offset commit without waiting for `offset.flush.interval.ms`. */
  requestCommit(): void
  /** Null unless the connector has a dead letter queue or logs errors (KIP-610). */
  readonly errantRecords: ErrantRecordReporter | null
}

/** Lets a sink task report records that it received but cannot process (KIP-610). */
export interface ErrantRecordReporter {
  /**
   * Resolves once the record has been written to the dead letter queue, if there is one. Offset
   * commits wait for pending reports. Throws, and fails the task, unless `errors.tolerance=all`.
   */
  report(record: SinkRecord, error: Error): Promise<void>
}

/** What connectors and tasks have in common. */
interface Instance {
  /**
   * Called when a test kills the worker but its process lives on. Close sockets and files without
   * flushing anything, as the operating system would. The instance may already have stopped.
   */
  onWorkerKill?(): void
}

/** Copies data from an external system to Kafka (Java's SourceTask). */
export interface SourceTask extends Instance {
  /** Called once, with one of the results of `taskConfigs`. An error fails the task. */
  start(properties: Properties, context: SourceTaskContext): void | Promise<void>
  /**
   * Called in a loop while the task runs. Returns the next records. If there are none, it should
   * wait briefly with `context.sleep` and return null or an empty array. The worker polls again
   * after a `RetriableConnectError` or a retriable Kafka error; any other error fails the task.
   */
  poll(): readonly SourceRecord[] | null | Promise<readonly SourceRecord[] | null>
  /** Called after source offsets have been committed, possibly while `poll` is pending. */
  commit?(): void | Promise<void>
  /**
   * Called when Kafka has acknowledged a record, or with exactly-once when its transaction has
   * committed. `stored` is null if a transform or `errors.tolerance` dropped the record. It may be
   * called while `poll` is pending and must not block. Errors are logged and ignored.
   */
  commitRecord?(record: SourceRecord, stored: StoredAt | null): void
  /** @internal The task's own metrics, which the worker reports with its metrics. */
  metrics?(): readonly Metric[]
  /** Called once after the last `poll` has returned, even if `start` or `poll` failed. */
  stop(): void | Promise<void>
}

/** Copies records from Kafka to an external system. Its methods are never called concurrently. */
export interface SinkTask extends Instance {
  /** Called once, with one of the results of `taskConfigs`. An error fails the task. */
  start(properties: Properties, context: SinkTaskContext): void | Promise<void>
  /** Called when partitions are assigned, before any of their records are delivered. */
  open?(partitions: readonly TopicPartition[]): void | Promise<void>
  /**
   * Called after every consumer poll, possibly with no records, even while the task is paused.
   * After a `RetriableConnectError` the same batch is redelivered; any other error fails the task.
   */
  put(records: readonly SinkRecord[]): void | Promise<void>
  /**
   * Called before each offset commit, unless `preCommit` is defined. It must make all records up to
   * `offsets` durable. If it throws, nothing is committed and the records are redelivered.
   */
  flush?(offsets: readonly TopicOffset[]): void | Promise<void>
  /**
   * Called before each offset commit with the current offsets. Returns the offsets that are safe to
   * commit. The default calls `flush` and commits all of them.
   */
  preCommit?(
    offsets: readonly TopicOffset[],
  ): readonly TopicOffset[] | Promise<readonly TopicOffset[]>
  /** Called when partitions are revoked or lost, and before `stop`. Errors are logged. */
  close?(partitions: readonly TopicPartition[]): void | Promise<void>
  /** Called once after the last `put` has returned, even if `start` or `put` failed. */
  stop(): void | Promise<void>
}

export interface ConnectorContext extends PluginContext {
  readonly connector: string
  /** Aborted when the connector stops, pauses or fails. Each `start` gets a new signal. */
  readonly signal: AbortSignal
  /** The worker's clock, in milliseconds since the epoch. It is virtual under `startConnector`. */
  nowMs(): number
  /** Resolves after `ms` milliseconds on the worker's clock, or earlier if `signal` is aborted. */
  sleep(ms: number): Promise<void>
  /** Makes the worker call `taskConfigs` again, for example after a new table has appeared. */
  requestTaskReconfiguration(): void
  /** Moves the connector to the FAILED state. */
  raiseError(error: Error): void
  /** @internal For a plugin's own Kafka clients, which then pause and die with the worker. */
  readonly ports?: ClientPorts
}

/** The result of a connector's own validation of one setting (Java's ConfigValue). */
export interface SettingReport {
  readonly name: string
  readonly errors?: readonly string[]
  /** @internal The kind of the errors. */
  readonly kind?: ConfigProblemKind
  readonly recommendedValues?: readonly string[]
  /** Whether a configuration form should show the setting. Default: true. */
  readonly isVisible?: boolean
}

/** A valid setting that does not do what the user may expect. */
export interface SettingNotice {
  /** `removed`: the Java plugin no longer reads it. `ineffective`: it has no effect here. */
  readonly kind: 'removed' | 'ineffective' | 'doubtful'
  /** Set if an `ineffective` setting does not work in the Java plugin either. */
  readonly inOriginal?: 'removed' | 'ignored'
  /** Null if the notice is about several settings. */
  readonly name: string | null
  readonly message: string
}

/** Splits the work into tasks, which may run on other workers than the connector. */
interface Connector extends Instance {
  /** Called when the connector starts, and again when it resumes after a pause. */
  start?(properties: Properties, context: ConnectorContext): void | Promise<void>
  /**
   * Returns one configuration per task. Returning more than `maxTasks` fails the connector, unless
   * `tasks.max.enforce=false`.
   */
  taskConfigs(maxTasks: number): readonly Properties[] | Promise<readonly Properties[]>
  stop?(): void | Promise<void>
  /**
   * Checks settings beyond the plugin's `config` definition. Called without `start`, for `PUT
   * /connector-plugins/NAME/config/validate` and before a connector is created.
   */
  validate?(
    properties: Properties,
    mode?: PluginMode,
  ): readonly SettingReport[] | Promise<readonly SettingReport[]>
}

/** A source offset submitted through the REST API. A null `offset` resets the partition. */
export interface AlteredSourceOffset {
  readonly partition: SourceMap
  readonly offset: SourceMap | null
}

export interface AlteredSinkOffset extends TopicPartition {
  readonly offset: number | null
}

export interface SourceConnector extends Connector {
  /**
   * Whether the tasks can resume from their offsets without gaps or duplicates (KIP-618). Null, the
   * default, means unknown. `exactly.once.support=required` accepts only `supported`.
   */
  exactlyOnceSupport?(properties: Properties): 'supported' | 'unsupported' | null
  /** Whether the tasks use `SourceTaskContext.transactions`. Default: false. */
  canDefineTransactionBoundaries?(properties: Properties): boolean
  /**
   * Called without `start` before offsets are altered or reset through the REST API (KIP-875).
   * Throw to reject the request. Return true to confirm that the change takes effect; with false,
   * the default, the response says that it may not.
   */
  alterOffsets?(
    properties: Properties,
    offsets: readonly AlteredSourceOffset[],
  ): boolean | Promise<boolean>
}

export interface SinkConnector extends Connector {
  /** See `SourceConnector.alterOffsets`. */
  alterOffsets?(
    properties: Properties,
    offsets: readonly AlteredSinkOffset[],
  ): boolean | Promise<boolean>
}

/** Converts keys or values between Connect data and bytes. Throws `DataError` for invalid data. */
export interface Converter {
  fromConnectData(
    topic: string,
    schema: Schema | null,
    value: Value,
    /** @internal The type of a schemaless number. See `getNumberHint`. */
    hint?: Schema | null,
  ): Buffer | null
  toConnectData(topic: string, bytes: Buffer | null): SchemaAndValue
  /** Called for a key or value converter when the task has stopped or its worker is killed. */
  close?(): void
}

/**
 * A converter that may return a promise, for example while it fetches a schema. The task waits for
 * it before converting the next record, and handles a rejection like a thrown error.
 */
export interface AsyncConverter {
  fromConnectData(
    topic: string,
    schema: Schema | null,
    value: Value,
    /** @internal The type of a schemaless number. See `getNumberHint`. */
    hint?: Schema | null,
  ): Buffer | null | Promise<Buffer | null>
  toConnectData(topic: string, bytes: Buffer | null): SchemaAndValue | Promise<SchemaAndValue>
  /** @internal Whether `toConnectData` always returns a new schemaless map, and keeps no reference. */
  readonly sharesNoValue?: boolean
  /** Called when the task has stopped or its worker is killed. It should cancel pending conversions. */
  close?(): void
}

export interface HeaderConverter {
  fromConnectHeader(
    topic: string,
    key: string,
    schema: Schema | null,
    value: Value,
    /** @internal The type of a schemaless number. See `getNumberHint`. */
    hint?: Schema | null,
  ): Buffer | null
  toConnectHeader(topic: string, key: string, bytes: Buffer | null): SchemaAndValue
}

/** A single message transform. `apply` returns the new record, or null to drop it. */
export interface Transform {
  apply<R extends ConnectRecord>(
    record: R,
    /** @internal Whether nothing else refers to the value, so that a map may be changed in place. */
    ownsValue?: boolean,
  ): R | null
  /** @internal Whether `apply` keeps no reference to a value, and replaces it only with a new one. */
  readonly sharesNoValue?: boolean
  close?(): void
}

/** Decides whether a transform is applied to a record (KIP-585). */
export interface Predicate {
  test(record: ConnectRecord): boolean
  close?(): void
}

/** The values that a config provider found at a path. */
export interface ProvidedConfig {
  readonly values: Readonly<Record<string, string>>
  /** Milliseconds until the values expire (see `config.action.reload`), or null for never. */
  readonly ttlMs: number | null
}

/** Resolves references such as `${file:/run/secrets:password}` in settings (KIP-297). */
export interface ConfigProvider {
  /** Returns the values of `keys` at `path`, or all values if `keys` is null. */
  get(path: string, keys: readonly string[] | null): ProvidedConfig | Promise<ProvidedConfig>
  close?(): void
}

interface PluginBase {
  /**
   * A fully qualified Java-style class name, such as `com.example.FooSinkConnector`. Settings may
   * also use the simple name, with or without its suffix: `FooSinkConnector` or `FooSink`.
   */
  readonly className: string
  readonly version: string
  readonly config: ConfigDef
  /** @internal The warnings that valid settings cause at the start, without starting anything. */
  notices?(properties: Properties, mode: PluginMode): readonly SettingNotice[]
}

interface ConnectorPluginBase extends PluginBase {
  /**
   * Whether a setting that is not in `config` belongs to the connector, such as one with a variable
   * name. The worker warns about all other unknown settings. `properties` are the connector's.
   */
  knowsSetting?(name: string, properties?: Properties): boolean
}

export interface SourceConnectorPlugin extends ConnectorPluginBase {
  readonly kind: 'source'
  /**
   * The task class name written to the config topic. Default: `className` with the suffix
   * `Connector` replaced by `Task`.
   */
  readonly taskClassName?: string
  /** @internal The default converters are `ByteArrayConverter` instead of the worker's. */
  readonly copiesBytes?: boolean
  create(): SourceConnector
  createTask(): SourceTask
  /** @internal For `connect check`. Rejects if a task cannot start with these settings. */
  readonly preview?: (properties: Properties, context: PreviewContext) => Promise<SourcePreview>
  /** @internal For related classes that are not installed, or whose own preview cannot start. */
  readonly approximation?: {
    readonly classes: RegExp
    readonly preview: NonNullable<SourceConnectorPlugin['preview']>
  }
}

export interface SinkConnectorPlugin extends ConnectorPluginBase {
  readonly kind: 'sink'
  readonly taskClassName?: string
  create(): SinkConnector
  createTask(): SinkTask
  /** @internal For `connect check`. Rejects if a task cannot start with these settings. */
  readonly preview?: (properties: Properties, context: PreviewContext) => Promise<SinkPreview>
}

export type ConverterUse = 'key' | 'value' | 'header'

export interface ConverterPlugin extends PluginBase {
  readonly kind: 'converter'
  /** Receives the settings without their prefix. Throws `ConfigError` if they are invalid. */
  create(
    properties: Properties,
    use: ConverterUse,
    context?: ConverterContext,
  ): Converter & HeaderConverter
}

export interface ConverterContext extends PluginContext {
  /** Reports a setting that has no effect. */
  warn(message: string): void
}

/** A converter for keys and values only. It is rejected as a `header.converter`. */
export interface AsyncConverterPlugin extends PluginBase {
  readonly kind: 'converter'
  readonly convertsHeaders: false
  /** @internal For a converter that cannot write: the class of one that writes its format. */
  readonly writerClassName?: string
  /** Receives the settings without their prefix. Throws `ConfigError` if they are invalid. */
  create(properties: Properties, use: 'key' | 'value', context: ConverterContext): AsyncConverter
  /** Checks settings that are valid according to `config`, when a connector is validated. */
  validate?(
    properties: Properties,
  ): readonly Omit<SettingReport, 'recommendedValues' | 'isVisible'>[]
}

export interface HeaderConverterPlugin extends PluginBase {
  readonly kind: 'header-converter'
  create(properties: Properties, context?: ConverterContext): HeaderConverter
}

export interface TransformContext extends PluginContext {
  /** Logs a warning for the task. During `create`, it reports a setting that has no effect. */
  warn(message: string): void
}

export interface TransformPlugin extends PluginBase {
  readonly kind: 'transform'
  /** A worker always passes `context`. */
  create(properties: Properties, context?: TransformContext): Transform
  /** Whether a setting that is not in `config` is valid. The worker warns about the others. */
  knowsSetting?(name: string): boolean
  /** @internal For `connect check`: why the transform passes this record on unchanged, or null. */
  readonly whyIgnored?: (record: ConnectRecord) => string | null
}

export interface PredicatePlugin extends PluginBase {
  readonly kind: 'predicate'
  create(properties: Properties): Predicate
}

export interface ConfigProviderPlugin extends PluginBase {
  readonly kind: 'config-provider'
  /** Receives the settings under `config.providers.NAME.param.`, without that prefix. */
  create(properties: Properties): ConfigProvider
}

export type ConnectorPlugin = SourceConnectorPlugin | SinkConnectorPlugin
export type Plugin =
  | ConnectorPlugin
  | ConverterPlugin
  | HeaderConverterPlugin
  | TransformPlugin
  | PredicatePlugin
  | ConfigProviderPlugin
/** Every plugin that a worker accepts. The converters in `Plugin` are all synchronous. */
export type AnyPlugin = Plugin | AsyncConverterPlugin
