// The entries of a journal: what an application's requests did, in order.
import { keyOf, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { CommitFact, TransactionEnd } from './facts.ts'

/** The parts of a record that can hold its ID. `ReadRecord` has these fields. */
export interface RecordContent {
  readonly keyBytes: Buffer | null
  readonly bytes: Buffer | null
  readonly headers: Readonly<Record<string, string | null>>
}

interface PartitionEntry extends TopicPartition {
  readonly atMs: number
}

/** The progress of a request: whether the broker responded, and whether the client got it. */
export interface RequestOutcome {
  /** Null until the broker has responded; `NONE` for success. */
  error: string | null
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
  readonly broker?: number
  readonly from: number
  readonly to: number
  readonly isReadCommitted: boolean
  /** A share group's isolation level is a group config, which the request does not show. */
  readonly isShare?: boolean
}

export interface ProduceEntry extends PartitionEntry, RequestOutcome {
  readonly kind: 'produce'
  readonly clientId?: string | null
  readonly broker: number
  readonly acks: number
  readonly producerId: number
  readonly isTransactional: boolean
  readonly records: readonly RecordContent[]
  baseOffset: number
}

export interface CommitEntry extends PartitionEntry, CommitFact, RequestOutcome {
  readonly kind: 'commit'
}

export interface EndTxnEntry extends TransactionEnd, RequestOutcome {
  readonly kind: 'end-txn'
  readonly atMs: number
}

/** A leader election or a truncation. */
export interface PartitionLogEntry extends PartitionEntry {
  readonly kind: 'log'
  /** For an election, the new leader, or -1. */
  readonly leader?: number
  /** For a truncation, the broker and the number of records that it removed. */
  readonly truncated?: { readonly broker: number; readonly records: number }
  readonly text: string
}

/** Maintenance has destroyed records of a topic. See `Generations` for the offsets that follow. */
export interface DestructionEntry {
  readonly kind: 'destruction'
  readonly atMs: number
  readonly topic: string
  /** By partition, the end of the log before and after. Empty unless the topic is the input. */
  readonly truncations: ReadonlyMap<number, { readonly from: number; readonly to: number }>
}

/** A broker has started at another `host:port`. */
export interface MoveEntry {
  readonly kind: 'moved'
  readonly atMs: number
  readonly broker: number
  readonly from: string
  readonly to: string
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
  readonly software: { readonly name: string; readonly version: string } | null
  /** When it last sent such a request. Like a `LastRequestEntry`, this changes in place. */
  lastMs: number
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
  /** The offset, the leader epoch and the topic ID of a Fetch request. */
  offset: number | null
  leaderEpoch?: number
  topicId?: string | undefined
  broker: number
  lastMs: number
  /** The error of the last response, or `NONE`, and how many responses in a row had it at this offset. */
  result: string | null
  count: number
  isPending: boolean
}

export type RequestEntry = FetchEntry | ProduceEntry | CommitEntry | EndTxnEntry
export type JournalEntry =
  | RequestEntry
  | TopicEntry
  | SubscriptionEntry
  | ClientEntry
  | UnsupportedEntry
  | ResetEntry
  | LastRequestEntry
  | PartitionLogEntry
  | DestructionEntry
  | MoveEntry

type InPartition = Pick<LastRequestEntry, 'topic' | 'partition'>

export function isSamePartition(a: InPartition, b: InPartition): boolean {
  return a.topic === b.topic && a.partition === b.partition
}

export interface RecordPosition {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** A journal's entries, among which a runner may keep its own. */
export type Events = readonly { readonly kind: string; readonly atMs: number }[]

export function entriesOf<Kind extends JournalEntry['kind']>(
  events: Events,
  kind: Kind,
): readonly Extract<JournalEntry, { kind: Kind }>[] {
  return events.filter((it): it is Extract<JournalEntry, { kind: Kind }> => it.kind === kind)
}

/** The responses that delivered a record. */
export function fetchesOf(events: Events, record: RecordPosition): readonly FetchEntry[] {
  return entriesOf(events, 'fetch')
    .filter((entry) => isSamePartition(entry, record))
    .filter(({ from, to }) => from <= record.offset && record.offset <= to)
}

/** The responses that begin at an offset which an earlier one had reached. */
export function findRefetches(events: Events): readonly FetchEntry[] {
  const reached = new Map<string, number>()

  return entriesOf(events, 'fetch').filter((entry) => {
    const last = reached.get(keyOf(entry)) ?? -1
    reached.set(keyOf(entry), Math.max(last, entry.to))
    return entry.from <= last
  })
}
