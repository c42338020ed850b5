import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { TargetState } from '../common/run-state.ts'

/** An immutable snapshot of the config topic (Java's ClusterConfigState). */
export interface ConfigState {
  /** The offset after the last applied record, or -1 if there is none. Workers compare it. */
  readonly offset: number
  readonly sessionKey: SessionKey | null
  /** Keyed by name, in order of creation. */
  readonly connectors: ReadonlyMap<string, ConnectorState>
}

export interface ConnectorState {
  /** Config provider references are unresolved. */
  readonly properties: Properties
  /** Settings that were submitted as null and are therefore missing from `properties`. */
  readonly nullKeys?: readonly string[]
  /** Tasks of earlier generations that no longer run but whose configs are still stored. */
  readonly retiredTasks?: readonly number[]
  readonly target: TargetState
  /** Indexed by task number. Empty while the set is incomplete (`isInconsistent`). */
  readonly taskConfigs: readonly Properties[]
  /** The zero-based generation of the last complete set of task configs, if any. */
  readonly taskGeneration: number | null
  /** The connector config from which the last complete set was generated, if any. */
  readonly appliedProperties: Properties | null
  readonly isInconsistent: boolean
  /** How many task producers of an exactly-once source may be alive, if recorded. */
  readonly taskCountRecord: number | null
  /** Whether the previous generation's producers must be fenced before tasks start. */
  readonly isFencingPending: boolean
}

export interface SessionKey {
  readonly key: Buffer
  /** Java's name, such as `HmacSHA256`. */
  readonly algorithm: string
  readonly createdMs: number
}

export interface RestartRequest {
  readonly connector: string
  readonly onlyFailed: boolean
  readonly includeTasks: boolean
}

/** Receives every change after the initial read, including this worker's own writes. */
export interface ConfigListener {
  /** `properties` is null if the connector was deleted. */
  onConnector(name: string, properties: Properties | null): void
  onTaskConfigs(name: string): void
  onTarget(name: string): void
  onSessionKey(key: SessionKey): void
  onRestart(request: RestartRequest): void
  onLoggerLevel(namespace: string, level: string): void
}

/**
 * Stores connector configs, task configs and target states (Java's ConfigBackingStore). A write
 * resolves once it is visible in `state()`, and rejects with `ConnectError`.
 */
export interface ConfigStore {
  start(listener: ConfigListener): Promise<void>
  stop(): Promise<void>
  state(): ConfigState
  /** Reads to the end of the topic. Rejects after `timeoutMs`. */
  refresh(timeoutMs: number): Promise<void>
  /** A null `target` keeps the current state, or means STARTED for a new connector. */
  putConnector(name: string, properties: RawConfigValues, target: TargetState | null): Promise<void>
  /** Also removes the connector's target state and tasks. */
  removeConnector(name: string): Promise<void>
  putTaskConfigs(name: string, configs: readonly Properties[]): Promise<void>
  putTarget(name: string, target: TargetState): Promise<void>
  putTaskCountRecord(name: string, taskCount: number): Promise<void>
  putSessionKey(key: SessionKey): Promise<void>
  putRestart(request: RestartRequest): Promise<void>
  putLoggerLevel(namespace: string, level: string): Promise<void>
}
