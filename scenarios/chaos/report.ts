// The public types of a scenario's result. A report is plain data, and is also the JSON output.

/**
 * `fail` is a violated expectation. `error` means that the run could not test the application.
 * `inconclusive` means that it found no violation, but tested too little for a pass.
 */
export type Verdict = 'pass' | 'fail' | 'error' | 'inconclusive'

export interface ScenarioReport {
  readonly format: 1
  readonly scenario: string
  /**
   * The verdict of the last run. The first run that does not pass is the last. With the option
   * `negativeControls`, it is `pass` if every control failed as expected.
   */
  readonly verdict: Verdict
  readonly runs: readonly RunReport[]
}

/** The result for one seed. All times are in milliseconds since the run began. */
export interface RunReport {
  readonly seed: number
  readonly verdict: Verdict
  readonly tookMs: number
  /** The reason for the verdict `error` or `inconclusive`. */
  readonly error: string | null
  /** The reason for the verdict `fail`. */
  readonly violation: Violation | null
  readonly faults: readonly FaultReport[]
  /** The kinds of fault that fired and those that could not, if the faults have kinds. */
  readonly coverage?: readonly KindReport[]
  readonly checks: readonly CheckReport[]
  /** What a pass does not cover, apart from the kinds in `coverage`, as sentences. */
  readonly untested?: readonly string[]
  /** What the baseline run showed, as sentences. */
  readonly baseline?: readonly string[]
  /** Risks that are not violations, such as `acks=1`. */
  readonly warnings?: readonly string[]
  /** What the application was seen to do. */
  readonly observed?: ObservedUse
  /** The result of the scenario's `figures`, if the run got that far. */
  readonly figures?: Figures
  /** Present in a run of a negative control. */
  readonly negativeControl?: NegativeControlReport
  /** How often the application exited on its own and was restarted. */
  readonly crashes: number
  /** The smallest schedule that was found to cause the same violation; null without shrinking. */
  readonly shrunk: ShrunkSchedule | null
  /** A command or a call that repeats the run, with the shrunk schedule if there is one. */
  readonly rerun: string
}

/** Measurements by name. A list of rows is printed as a table. */
export type Figures = Readonly<Record<string, number | string | readonly FigureRow[]>>

export type FigureRow = Readonly<Record<string, number | string | undefined>>

export interface NegativeControlReport {
  readonly name: string
  readonly description: string
  /** Whether the run failed in a way that `mustFail` lists. */
  readonly isDetected: boolean
  /** The observed outcome, as a sentence. */
  readonly detail: string
}

export interface FaultReport {
  /** The position in the seed's full schedule, from 1. The option `only` takes these numbers. */
  readonly number: number
  readonly description: string
  /** Null if the fault did not fire. */
  readonly firedMs: number | null
  /** When the runner began to undo the fault, such as by restarting the broker. */
  readonly undoneMs?: number
  /** When the fault had been undone and the cluster had recovered. */
  readonly endedMs: number | null
  /** The affected broker, if there is one. */
  readonly broker: number | null
  /** The records that it affected. Absent if the runner cannot see them, as with a custom fault. */
  readonly witness?: Witness
  /** The same as `witness.records`. */
  readonly inFlight?: number
  /** Why the fault did not fire. */
  readonly missed: string | null
}

/** A fault counts as tested only if it affected at least one record. */
export interface Witness {
  readonly kind: 'in-flight' | 'unreplicated' | 'reassigned'
  readonly records: number
}

export interface KindReport {
  readonly kind: string
  /** How many faults of this kind fired and affected records. */
  readonly fired: number
  /** Why none did; otherwise null. */
  readonly missed: string | null
}

export interface ObservedUse {
  /** The topics that the application fetched from. */
  readonly reads: readonly string[]
  /** The topics that it produced to. */
  readonly writes: readonly string[]
  readonly isTransactional: boolean
  readonly hasCommitted: boolean
}

export interface CheckReport {
  readonly name: string
  readonly passed: boolean
  readonly detail: string
}

export type ViolationKind =
  | 'lost'
  | 'duplicated'
  | 'reordered'
  | 'unexpected'
  | 'aborted'
  | 'wrong-value'
  | 'stalled'
  | 'crashed'
  | 'check'

/** The likely bug, as inferred from the application's requests. */
export type Cause =
  | 'commit-before-processing'
  | 'unawaited-send'
  | 'weak-acks'
  | 'offset-reset'
  | 'non-idempotent-retry'
  | 'application-retry'
  | 'offsets-outside-transaction'
  | 'read-uncommitted'
  | 'redelivery'
  | 'concurrent-sends'
  | 'ignored-send-error'
  | 'ignored-dependency-error'
  | 'out-of-order-commit'
  | 'commit-on-shutdown'
  | 'accepted-before-ack'
  | 'zombie-not-fenced'
  | 'consumer-stopped'
  | 'sink-retry'
  | 'key-not-preserved'
  | 'dropped-on-rebalance'
  | 'marked-before-processing'
  | 'duplicate-input'
  | 'undecodable-input'
  | 'commit-before-flush'
  | 'source-offset-ahead'
  | 'source-ack-before-write'
  | 'task-replay'
  | 'unknown'

export interface Violation {
  readonly kind: ViolationKind
  readonly summary: string
  /** The record that the timeline follows. */
  readonly record: ViolatingRecord | null
  /** The number of records with this kind of violation. */
  readonly count: number
  /** The requests, faults and cluster events that involved the record. */
  readonly timeline: readonly TimelineEntry[]
  /** The numbers of the faults in the timeline. */
  readonly suspects: readonly number[]
  readonly cause: Cause
  /** Present if the evidence fits these causes as well as `cause`. */
  readonly otherCauses?: readonly Cause[]
  readonly remedy: string | null
}

export interface ViolatingRecord {
  readonly id: string
  readonly input: RecordPosition | null
  readonly outputs: readonly RecordPosition[]
}

export interface RecordPosition {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

export interface TimelineEntry {
  readonly atMs: number
  readonly text: string
}

export interface ShrunkSchedule {
  readonly faults: readonly FaultReport[]
  /** The violation in a run of this schedule. */
  readonly violation: Violation
  /** The number of runs that the search took. */
  readonly attempts: number
  /** False if the time limit ended the search, so that a smaller schedule may exist. */
  readonly isComplete: boolean
  /** The schedule caused the same violation in `reproduced` of `repeats` further runs. */
  readonly reproduced: number
  readonly repeats: number
}

/** A step of a scenario. Programs should use `kind` and its fields; `text` may change. */
export type ScenarioEvent = ScenarioStep & {
  readonly text: string
  /** The time in the run, or null for a step between runs. */
  readonly atMs: number | null
}

export type ScenarioStep =
  | { readonly kind: 'run-started'; readonly seed: number; readonly negativeControl: string | null }
  | { readonly kind: 'cluster-started'; readonly alias: string; readonly bootstrapServers: string }
  | { readonly kind: 'dashboard'; readonly url: string }
  | {
      readonly kind: 'fault'
      /** The fault's number. */
      readonly fault: number
      readonly step: FaultStep
      readonly broker: number | null
    }
  | { readonly kind: 'app-running' | 'app-exited' | 'checking' | 'shrinking' | 'log' }
  | { readonly kind: 'baseline' | 'waiting' }

/** An `unreplicated` kill first blocks replication, and restores it if it has to try again. */
export type FaultStep = 'replication-blocked' | 'replication-restored' | 'injected' | 'undone'
