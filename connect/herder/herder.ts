import type { Properties, SourceMap } from '../api/plugin-types.ts'
import type { ConfigInfos, PluginInfo, SettingDefinition } from '../config/config-infos.ts'
import type { LoggerLevel } from '../common/loggers.ts'
import type { RunState, TargetState } from '../common/run-state.ts'
import type { TaskId } from '../common/task-id.ts'
import type { RestartRequest } from '../store/config-store.ts'
import type { Stage } from './stage.ts'

/** What is known of a connector's class on this worker. */
export type ConnectorType = 'source' | 'sink' | 'unknown'

export interface ConnectorInfo {
  readonly name: string
  readonly properties: GivenProperties
  readonly tasks: readonly TaskId[]
  readonly type: ConnectorType
}

export interface InstanceReport {
  readonly state: RunState
  readonly workerId: string
  /** Of the class that runs there; null: it could not be made. */
  readonly version: string | null
  readonly trace: string | null
}

/** Settings as a JSON object gives them: null is no value, and an error for every setting. */
export type GivenProperties = Readonly<Record<string, string | null>>

export interface TaskReport extends InstanceReport {
  readonly task: number
}

export interface ConnectorReport {
  readonly name: string
  readonly connector: InstanceReport
  /** By number. */
  readonly tasks: readonly TaskReport[]
  readonly type: ConnectorType
}

export interface TaskConfig {
  readonly id: TaskId
  readonly properties: Properties
}

/** An offset as the REST API tells it: of a source's partition, or `kafka_topic`, `kafka_partition`, `kafka_offset`. */
export interface ConnectorOffset {
  readonly partition: SourceMap
  readonly offset: SourceMap | null
}

/** Proves that a request between workers comes from one of the group (KIP-507). */
export interface RequestSignature {
  readonly algorithm: string | null
  /** Base64; null: the request has none. */
  readonly signature: string | null
  readonly body: Buffer
}

/** `starting` until connectors can be asked about; `unhealthy` when the worker does not get on (KIP-1017). */
export interface Health {
  readonly status: 'healthy' | 'starting' | 'unhealthy'
  readonly message: string
}

/**
 * Decides what runs where; the REST API is a thin layer over it (Java's Herder). Rejects with `RequestError` (its status
 * and message are the answer), or with `ForwardError` when another worker has to be asked. Methods that return no
 * promise answer from what this worker knows.
 */
export interface Herder {
  start(): Promise<void>
  stop(): Promise<void>
  clusterId(): string | null
  health(): Promise<Health>
  /** What it is doing or did last, for requests that take too long; null: nothing yet. */
  stage(): Stage | null

  connectors(): readonly string[]
  info(name: string): Promise<ConnectorInfo>
  report(name: string): ConnectorReport
  taskReport(id: TaskId): TaskReport
  taskConfigs(name: string): Promise<readonly TaskConfig[]>

  /** Sinks, sources, transforms, predicates, converters, header converters; each kind by name. */
  plugins(): readonly PluginInfo[]
  /** `version` as Maven's ranges; null: any. Throws `RequestError`. */
  pluginConfig(plugin: string, version: string | null): readonly SettingDefinition[]
  /** Resolves also when settings are wrong. */
  validate(properties: GivenProperties): Promise<ConfigInfos>

  /** Validates, writes, and resolves when the config is in force. `replaces` false: 409 when it exists. */
  put(
    name: string,
    properties: GivenProperties,
    options: { readonly replaces: boolean; readonly target: TargetState | null },
  ): Promise<{ readonly isCreated: boolean; readonly info: ConnectorInfo }>
  /** Null takes a setting away (KIP-477). */
  patch(name: string, changes: GivenProperties): Promise<ConnectorInfo>
  remove(name: string): Promise<void>
  setTarget(name: string, target: TargetState): Promise<void>

  restartConnector(name: string): Promise<void>
  restartTask(id: TaskId): Promise<void>
  /** The report shows RESTARTING where something will be restarted (KIP-745). */
  restart(request: RestartRequest): Promise<ConnectorReport>

  topics(name: string): readonly string[]
  resetTopics(name: string): void

  offsets(name: string): Promise<readonly ConnectorOffset[]>
  /** `offsets` null: all are forgotten. Resolves to Kafka's sentence about what was done. */
  alterOffsets(name: string, offsets: readonly ConnectorOffset[] | null): Promise<string>

  /** Those with a level of their own, by name. */
  loggerLevels(): ReadonlyMap<string, LoggerLevel>
  /** Null: it is not known. */
  loggerLevel(name: string): LoggerLevel | null
  /** Level `scope` of KIP-976: this worker (the loggers that changed), or all of them (null). */
  setLoggerLevel(
    namespace: string,
    level: string,
    scope: 'worker' | 'cluster',
  ): Promise<readonly string[] | null>

  /** Between workers only. */
  putTaskConfigs(
    name: string,
    configs: readonly Properties[],
    signature: RequestSignature,
  ): Promise<void>
  fenceZombies(name: string, signature: RequestSignature): Promise<void>
}
