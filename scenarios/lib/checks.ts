// The results of a scenario that has its own program. Their names are part of the JSON output.

/** The result of one check. `detail` holds the observed values. */
export interface Check {
  readonly name: string
  readonly passed: boolean
  readonly detail: string
}

/** Record counts of one run. */
export interface Tally {
  readonly acked: number
  readonly readBack: number
  readonly lost: number
  readonly duplicated: number
  readonly unknownOutcome: number
  readonly consumedByGroup: number
  readonly redelivered: number
}

/** One injected failure and what it cost. */
export interface Round {
  readonly title: string
  readonly killed: number
  readonly partition: string
  readonly newLeader: number
  readonly unavailableMs: number
  /** Unacknowledged records that the broker truncated after its restart. */
  readonly truncatedRecords: number
  readonly backInIsrMs: number
}
