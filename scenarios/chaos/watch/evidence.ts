// What a run observed, from which `explain.ts` reconstructs the history of one record.
import type { RecordContent } from '../record-id.ts'
import type { RecordPosition } from '../report.ts'

interface PartitionEntry {
  readonly atMs: number
  readonly topic: string
  readonly partition: number
}

/** How far a request got. */
export interface Outcome {
  /** Null until the broker has responded; `NONE` for success. */
  error: string | null
  /** When the broker responded. */
  respondedMs?: number
  /** Whether the application was sent that response. */
  isDelivered: boolean
}

/** A Fetch response with the input records from offset `from` to offset `to`, inclusive. */
export interface FetchEntry extends PartitionEntry {
  readonly kind: 'fetch'
  readonly from: number
  readonly to: number
  readonly isReadCommitted: boolean
  /** A share group's isolation level is a group config, which the request does not show. */
  readonly isShare?: boolean
}

export interface ProduceEntry extends PartitionEntry, Outcome {
  readonly kind: 'produce'
  readonly broker: number
  readonly acks: number
  readonly producerId: number
  readonly isTransactional: boolean
  readonly records: readonly RecordContent[]
  baseOffset: number
}

export interface CommitEntry extends PartitionEntry, Outcome {
  readonly kind: 'commit'
  /** The offset that follows the committed records. */
  readonly offset: number
  /** For a share group's acknowledgement, the first of those records. */
  readonly from?: number
  readonly isTransactional: boolean
  /** In a transaction: its producer, and whether the request lacks the group's generation. */
  readonly producerId?: number
  readonly isUnfenced?: boolean
}

export interface EndTxnEntry extends Outcome {
  readonly kind: 'end-txn'
  readonly atMs: number
  readonly producerId: number
  readonly isCommit: boolean
}

/** A leader election or a truncation. */
export interface LogEntry extends PartitionEntry {
  readonly kind: 'log'
  readonly text: string
}

/** Something that a fault or the runner did. */
export interface ActionEntry {
  readonly kind: 'action'
  readonly atMs: number
  readonly text: string
  /** The number of the responsible fault. */
  readonly fault: number | null
}

/** The period between a signal and the end of a process. */
export interface Shutdown {
  readonly isGraceful: boolean
  readonly fromMs: number
  toMs: number
}

export type RequestEntry = FetchEntry | ProduceEntry | CommitEntry | EndTxnEntry
export type Evidence = RequestEntry | LogEntry | ActionEntry

/** The responses that delivered a record. */
export function fetchesOf(
  evidence: readonly Evidence[],
  { topic, partition, offset }: RecordPosition,
): readonly FetchEntry[] {
  return evidence
    .filter((entry) => entry.kind === 'fetch')
    .filter((entry) => entry.topic === topic && entry.partition === partition)
    .filter(({ from, to }) => from <= offset && offset <= to)
}

export function wasReadUncommitted(evidence: readonly Evidence[], record: RecordPosition): boolean {
  return fetchesOf(evidence, record).some(({ isReadCommitted }) => !isReadCommitted)
}
