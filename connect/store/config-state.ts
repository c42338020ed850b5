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
