import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { ConfigInfos, PluginInfo, SettingDefinition } from '../config/config-infos.ts'
import type { LoggerLevel } from '../common/loggers.ts'
import type { RunState, TargetState } from '../common/run-state.ts'
import type { TaskId } from '../common/task-id.ts'
import type { RestartRequest } from '../store/config-state.ts'
import type { HerderStage } from './stage.ts'
import type { ConnectorOffset } from '../store/offset-records.ts'

/** `unknown` means that the connector class is not installed on this worker. */
export type ConnectorType = 'source' | 'sink' | 'unknown'

export interface ConnectorInfo {
  readonly name: string
  readonly properties: RawConfigValues
  readonly tasks: readonly TaskId[]
  readonly type: ConnectorType
}

export interface InstanceReport {
  readonly state: RunState
  readonly workerId: string
  /** The plugin version, or null if the plugin could not be instantiated. */
  readonly version: string | null
  readonly trace: string | null
}

export interface TaskReport extends InstanceReport {
  readonly task: number
}

export interface ConnectorReport {
  readonly name: string
  readonly connector: InstanceReport
  readonly tasks: readonly TaskReport[]
  readonly type: ConnectorType
}

export interface TaskConfig {
  readonly id: TaskId
  readonly properties: Properties
}

/** Authenticates a request between workers (KIP-507). */
export interface RequestSignature {
  readonly algorithm: string | null
  /** Base64, or null if the request is unsigned. */
  readonly signature: string | null
  readonly body: Buffer
}

/** `starting` until the worker serves requests; `unhealthy` if the herder is stuck (KIP-1017). */
export interface WorkerHealth {
  readonly status: 'healthy' | 'starting' | 'unhealthy'
  readonly message: string
}

/**
 * Manages connectors and tasks; the REST API is a thin layer over it (Java's Herder). Methods fail
 * with `RequestError`, which carries the HTTP status and message, or with `ForwardError` if another
 * worker must handle the request. Synchronous methods use only this worker's local state.
 */
export interface Herder {
  start(): Promise<void>
  stop(): Promise<void>
  clusterId(): string | null
  health(): Promise<WorkerHealth>
  /** The current or most recent stage, for timeout errors. Null if there has been none. */
  stage(): HerderStage | null

  connectors(): readonly string[]
  info(name: string): Promise<ConnectorInfo>
  report(name: string): ConnectorReport
  taskReport(id: TaskId): TaskReport
  taskConfigs(name: string): Promise<readonly TaskConfig[]>

  /** Lists sinks, sources, transforms, predicates, converters and header converters, by name. */
  plugins(): readonly PluginInfo[]
  /** `version` is a Maven version range, or null for any version. Throws `RequestError`. */
  pluginConfig(plugin: string, version: string | null): readonly SettingDefinition[]
  /** Validation errors are part of the result; they do not reject the promise. */
  validate(properties: RawConfigValues): Promise<ConfigInfos>

  /** Validates and stores a config. Rejects with 409 if it exists and `replaces` is false. */
  put(
    name: string,
    properties: RawConfigValues,
    options: { readonly replaces: boolean; readonly target: TargetState | null },
  ): Promise<{ readonly isCreated: boolean; readonly info: ConnectorInfo }>
  /** A null value removes the setting (KIP-477). */
  patch(name: string, changes: RawConfigValues): Promise<ConnectorInfo>
  remove(name: string): Promise<void>
  setTarget(name: string, target: TargetState): Promise<void>

  restartConnector(name: string): Promise<void>
  restartTask(id: TaskId): Promise<void>
  /** The report shows RESTARTING for each instance that will be restarted (KIP-745). */
  restart(request: RestartRequest): Promise<ConnectorReport>

  topics(name: string): readonly string[]
  resetTopics(name: string): void

  offsets(name: string): Promise<readonly ConnectorOffset[]>
  /** Null `offsets` resets all offsets. Resolves to Kafka Connect's response message. */
  alterOffsets(name: string, offsets: readonly ConnectorOffset[] | null): Promise<string>

  /** The loggers that have an explicit level, sorted by name. */
  loggerLevels(): ReadonlyMap<string, LoggerLevel>
  loggerLevel(name: string): LoggerLevel | null
  /** Resolves to the changed loggers for scope `worker`, and to null for `cluster` (KIP-976). */
  setLoggerLevel(
    namespace: string,
    level: string,
    scope: 'worker' | 'cluster',
  ): Promise<readonly string[] | null>

  /** This and `fenceZombies` serve internal requests between workers. */
  putTaskConfigs(
    name: string,
    configs: readonly Properties[],
    signature: RequestSignature,
  ): Promise<void>
  fenceZombies(name: string, signature: RequestSignature): Promise<void>
}
