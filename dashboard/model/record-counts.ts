/** The number of records that a ledger can follow. */
export const MAX_COUNTED_RECORDS = 1_000_000

/** These count the records of all producers, and of the sandbox's source connectors. */
export interface RecordCounts {
  /** The producer reported success. */
  readonly acknowledged: number
  /** Acknowledged, but not in the latest leader's log, nor removed by retention or compaction. */
  readonly lost: number
  /** The copies of a record in the log beyond the first. */
  readonly duplicated: number
  /** The producer reported an error. Such a record may be in the log nevertheless. */
  readonly failed: number
}

export interface GroupCounts {
  readonly group: string
  /** Processed at least once. */
  readonly processed: number
  /** Not processed or held by a member, although a later record of its partition was processed. */
  readonly skipped: number
  /** The number of times that records were processed again. */
  readonly repeated: number
}
