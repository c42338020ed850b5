// The events of a history.
import type { RecordContent } from '../record-id.ts'
import type { ClientSoftware, RecordPosition } from '../report.ts'
import type { Reading } from './reading.ts'
import type { RunState } from './run-state.ts'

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
  /** In a simulation, the line that sent the request, such as `billing.ts:41`. */
  site?: string
}

/** A Fetch response with the input records from offset `from` to offset `to`, inclusive. */
export interface FetchEntry extends PartitionEntry {
  readonly kind: 'fetch'
  readonly clientId?: string | null
  readonly from: number
  readonly to: number
  readonly isReadCommitted: boolean
  /** A share group's isolation level is a group config, which the request does not show. */
  readonly isShare?: boolean
}

export interface ProduceEntry extends PartitionEntry, Outcome {
  readonly kind: 'produce'
  readonly clientId?: string | null
  readonly broker: number
  readonly acks: number
  readonly producerId: number
  readonly isTransactional: boolean
  readonly records: readonly RecordContent[]
  baseOffset: number
}

export interface CommitEntry extends PartitionEntry, Outcome {
  readonly kind: 'commit'
  readonly group: string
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
  /** For an election, the new leader, or -1. */
  readonly leader?: number
  /** For a truncation, the broker and the number of records that it removed. */
  readonly truncated?: { readonly broker: number; readonly records: number }
  readonly text: string
}

/** Something that a fault or the runner did. */
export interface ActionEntry {
  readonly kind: 'action'
  readonly atMs: number
  readonly text: string
  /** The number of the responsible fault. */
  readonly fault: number | null
  /** Whether it undoes that fault. */
  readonly isUndo?: boolean
}

/** In a simulation: a statement, a file write or an HTTP call. */
export interface EffectEntry {
  readonly kind: 'effect'
  readonly atMs: number
  readonly description: string
  readonly isWrite: boolean
  /** Its text and its parameters, which may contain the ID of a record. */
  readonly data: string
}

/** The period between a signal and the end of a process. */
export interface Shutdown {
  readonly isGraceful: boolean
  readonly fromMs: number
  readonly toMs: number
}

/** The first request that uses a topic in this way. */
export interface TopicEntry {
  readonly kind: 'topic'
  readonly atMs: number
  readonly topic: string
  readonly use: 'create' | 'produce' | 'fetch' | 'list-offsets'
}

/** An OffsetFetch request, with which a group begins to consume a topic. */
export interface SubscriptionEntry {
  readonly kind: 'subscription'
  readonly atMs: number
  readonly group: string
  readonly topic: string
}

/** A client's first request of this API. ApiVersions names the software from version 3 (KIP-511). */
export interface ClientEntry {
  readonly kind: 'client'
  readonly atMs: number
  readonly clientId: string | null
  readonly api: 'ApiVersions' | 'Metadata'
  readonly requestVersion: number
  readonly software: ClientSoftware | null
}

/** The first request of an API version for which a broker closed the connection. */
export interface UnsupportedEntry {
  readonly kind: 'unsupported'
  readonly atMs: number
  readonly api: string
  readonly version: number
  readonly reason: string
}

/** A consumer without a valid offset begins to fetch at `offset`, the end of the partition. */
export interface ResetEntry extends PartitionEntry {
  readonly kind: 'reset'
  readonly offset: number
}

/**
 * A client's latest request of one API for one partition. The entry is added at the first request, and
 * changes in place until a timeout or a crash loop, so that a request loop takes no memory.
 */
export interface LastRequestEntry {
  readonly kind: 'last-request'
  readonly atMs: number
  readonly api: string
  readonly clientId: string | null
  readonly group: string | null
  /** Null, with partition -1, if the request has no partitions. */
  readonly topic: string | null
  readonly partition: number
  /** The offset of a Fetch request. */
  offset: number | null
  lastMs: number
  /** The error of the last response, or `NONE`, and how many responses in a row had it at this offset. */
  result: string | null
  count: number
  isPending: boolean
}

export interface ProcessEntry {
  readonly kind: 'process'
  readonly atMs: number
  /** Such as "instance 1" or "worker 2". It stays the same across restarts. */
  readonly name: string
  /** `stopping` and `killed` are signals, and `exited` follows them. */
  readonly change: 'started' | 'stopping' | 'killed' | 'exited'
  /** Present if it exited without a signal. */
  readonly crash?: { readonly message: string; readonly output: string }
}

/** The runner has given up waiting for the application. A reading precedes this entry. */
export interface TimeoutEntry {
  readonly kind: 'timeout'
  readonly atMs: number
  readonly quietMs: number
  /** The instance whose consumer has also stopped sending requests. */
  readonly silent: string | null
  /** Paragraphs for the report, such as the end of the application's output. */
  readonly details: readonly string[]
}

/** The result of a scenario's own check. */
export interface CheckEntry {
  readonly kind: 'check'
  readonly atMs: number
  readonly name: string
  readonly result: 'passed' | 'failed' | 'undecided'
  readonly detail: string
}

interface MessageEntry<Kind> {
  readonly kind: Kind
  readonly atMs: number
  readonly message: string
}

/** The runner has given up restarting the application. */
export type CrashLoopEntry = MessageEntry<'crash-loop'>

export type RequestEntry = FetchEntry | ProduceEntry | CommitEntry | EndTxnEntry
export type Evidence =
  | RequestEntry
  | TopicEntry
  | SubscriptionEntry
  | ClientEntry
  | UnsupportedEntry
  | ResetEntry
  | LastRequestEntry
  | LogEntry
  | ActionEntry
  | EffectEntry
  | ProcessEntry
  | Reading
  | TimeoutEntry
  | CheckEntry
  | CrashLoopEntry
  | MessageEntry<'error'>
  | MessageEntry<'warning'>
  | MessageEntry<'untested'>
  /** The runner had to end the application, and could only kill it. */
  | { readonly kind: 'forced-stop'; readonly atMs: number }
  | { readonly kind: 'state'; readonly atMs: number; readonly state: RunState }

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

type InPartition = Pick<LastRequestEntry, 'topic' | 'partition'>

export function isSamePartition(a: InPartition, b: InPartition): boolean {
  return a.topic === b.topic && a.partition === b.partition
}
