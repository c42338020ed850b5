// The timers and rules that differ between a program and connectors as the application under test.
import { connectorAppOf } from './scenario-fields.ts'
import type { Scenario } from './scenario.ts'

export interface AppProfile {
  /** The pause between two reads of the outputs. Undefined leaves it to each reader. */
  readonly pollMs: number | undefined
  /** The input slows down above this backlog, unless there has been no progress for `quietMs`. */
  readonly backlog: { readonly records: number; readonly quietMs: number }
  /** Whether a backlog also slows down a workload. */
  readonly slowsWorkload: boolean
  /** How long a fault of a dependency or the registry waits for a request to affect. */
  readonly hitTimeoutMs: number
  /** How often `kill-if-ahead` may fire in a run. */
  readonly maxKillsIfAhead: number
  /** Whether a record may wait in another topic that the application writes to. */
  readonly hasStages: boolean
  /** Whether each consumer group needs every record. Otherwise any group's commit counts. */
  readonly needsEveryGroup: boolean
  /** Whether the outputs of a workload may have hexadecimal tokens, which can contain an ID. */
  readonly hasHexTokens: boolean
  /** Whether only further input flushes the last batch, so that the input never stops. */
  readonly needsEndlessInput: boolean
  /** Whether a fault counts as tested only if it hits records in flight. */
  readonly needsRecordsInFlight: boolean
  /** Whether the client settings other than `acks` are the user's choice, and worth a warning. */
  readonly choosesClientSettings: boolean
}

const PROGRAM: AppProfile = {
  pollMs: undefined,
  backlog: { records: 0, quietMs: Infinity },
  slowsWorkload: false,
  hitTimeoutMs: 10_000,
  maxKillsIfAhead: 3,
  hasStages: true,
  needsEveryGroup: false,
  hasHexTokens: false,
  needsEndlessInput: false,
  needsRecordsInFlight: false,
  choosesClientSettings: true,
}

const CONNECTORS: AppProfile = {
  // The sink of a connector is slower to read than most, and connectors work in batches anyway.
  pollMs: 350,
  // A connector without progress may be waiting for a full batch, which less input would delay.
  backlog: { records: 150, quietMs: 10_000 },
  slowsWorkload: true,
  // A source that follows a log sends no requests, so most resets wait for it in vain.
  hitTimeoutMs: 4000,
  // Workers take long to restart, and their schedule has other kills.
  maxKillsIfAhead: 1,
  // The other topics of a connector have only its offsets, heartbeats and the like.
  hasStages: false,
  needsEveryGroup: true,
  hasHexTokens: true,
  needsEndlessInput: true,
  needsRecordsInFlight: true,
  choosesClientSettings: false,
}

export function profileOf(scenario: Scenario): AppProfile {
  return connectorAppOf(scenario) === null ? PROGRAM : CONNECTORS
}
