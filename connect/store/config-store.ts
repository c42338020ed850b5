import type { GivenValues } from '../../src/base/config-validation.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { TargetState } from '../common/run-state.ts'

/** What the worker group has agreed on, as of one offset of the config topic. Never changes; a new one takes its place. */
export interface ConfigState {
  /** The offset after the last record that is in it; -1: nothing was read. Workers compare it. */
  readonly offset: number
  readonly sessionKey: SessionKey | null
  /** By name, in the order they were first written. */
  readonly connectors: ReadonlyMap<string, ConnectorState>
}

export interface ConnectorState {
  /** As the user wrote them: references to config providers are not resolved. */
  readonly properties: Properties
  /** Settings that were submitted as null and are therefore missing from `properties`. */
  readonly nullKeys?: readonly string[]
  /** Tasks of earlier generations that no longer run but whose configs are still stored. */
  readonly retiredTasks?: readonly number[]
  readonly target: TargetState
  /** By task number; empty while the set is incomplete (`isInconsistent`). */
  readonly taskConfigs: readonly Properties[]
  /** The number of the last complete set of task configs, from 0; null: there was none. */
  readonly taskGeneration: number | null
  /** The connector's properties at the time of the last complete set; null: none. */
  readonly appliedProperties: Properties | null
  readonly isInconsistent: boolean
  /** Producers of how many tasks may be alive (exactly-once sources); null: not recorded. */
  readonly taskCountRecord: number | null
  /** A new set of tasks has to fence the producers of the last one first. */
  readonly isFencingPending: boolean
}

/** Signs requests between workers (KIP-507). */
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

/** Told of every change, this worker's own too, that comes after what `start` has read. */
export interface ConfigListener {
  /** New, changed or null: removed. */
  onConnector(name: string, properties: Properties | null): void
  onTaskConfigs(name: string): void
  onTarget(name: string): void
  onSessionKey(key: SessionKey): void
  onRestart(request: RestartRequest): void
  onLoggerLevel(namespace: string, level: string): void
}

/**
 * Where connectors, their task configs and target states are kept (Java's ConfigBackingStore): the config topic,
 * or the memory of a standalone worker. Each change resolves when it is in `state()`, and rejects with `ConnectError`.
 */
export interface ConfigStore {
  /** Reads what is there. */
  start(listener: ConfigListener): Promise<void>
  stop(): Promise<void>
  state(): ConfigState
  /** Reads to the end. Rejects when that takes longer. */
  refresh(timeoutMs: number): Promise<void>
  /** `target` null: as it is, or STARTED for a new one. */
  putConnector(name: string, properties: GivenValues, target: TargetState | null): Promise<void>
  /** With its target state and its tasks. */
  removeConnector(name: string): Promise<void>
  putTaskConfigs(name: string, configs: readonly Properties[]): Promise<void>
  putTarget(name: string, target: TargetState): Promise<void>
  putTaskCountRecord(name: string, taskCount: number): Promise<void>
  putSessionKey(key: SessionKey): Promise<void>
  putRestart(request: RestartRequest): Promise<void>
  putLoggerLevel(namespace: string, level: string): Promise<void>
}
