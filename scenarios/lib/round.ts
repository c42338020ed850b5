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
