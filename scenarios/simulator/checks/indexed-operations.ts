import type { HistoryEntry } from '../history/history.ts'
import type { PollOperation, SendOperation } from '../history/operation.ts'

/** A history index after all others: the completion of an operation that never completed. */
export const NEVER = Number.MAX_SAFE_INTEGER

/** A send from invocation to completion. */
export interface Send {
  readonly process: string
  operation: SendOperation
  readonly invokedIndex: number
  readonly invokedMs: number
  /** `NEVER` if the send never completed. */
  endedIndex: number
  endedMs: number
  /** `info` if the send never completed. */
  kind: 'ok' | 'fail' | 'info'
  /** The acknowledged offset, or -1. */
  offset: number
}

export interface Poll {
  readonly operation: PollOperation
  readonly process: string
  /** History index of the completion. */
  readonly index: number
  readonly atMs: number
  readonly isRejected: boolean
}

export type EntryOf<T> = HistoryEntry & { readonly operation: T }
