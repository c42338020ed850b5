import type { FailedCall } from '../history/history.ts'
import type { Item } from '../record-id.ts'

/** Where the inputs of a run come from: a topic or a workload. */
export interface Source {
  /** The inputs that have been written or accepted, in that order. */
  readonly items: readonly Item[]
  readonly isExhausted: boolean
  /** The number of inputs that have been offered after the last one that was accepted. */
  readonly offered: number
  /** For a workload, when the service accepted each ID. */
  readonly acceptedMs?: ReadonlyMap<string, number>
  /** For a workload, the calls that have failed, and the IDs that it has given up on. */
  readonly failures?: readonly FailedCall[]
  listUnaccepted?(): readonly string[]
  readonly hasPendingCalls?: boolean
  /** Feeds inputs at a steady rate until `pause` is called. */
  run(): Promise<void>
  /** Makes the next step's share of a finite input available. */
  advance(): void
  /** Adds up to `count` inputs at once. A list gives only a part of its share. */
  burst(count: number): Promise<void>
  pause(): void
  resume(): void
  /** Adds markers: ordinary inputs whose outputs show progress. By default, each partition gets a few. */
  mark(count?: number): Promise<void>
  /** Feeds the rest of a list, or ends a workload. Generated records need nothing. */
  finish(): Promise<void>
  /** Returns the inputs that a consumer could read now. */
  read(timeoutMs: number): Promise<readonly Item[]>
}
