// What requests, responses and node events mean, whatever their API and version. Facts are plain
// data. The name of a topic is empty if the broker did not know its ID.
import type { TopicPartition } from '../../src/base/topic-partition.ts'

/** The identity of a request's sender. An ID is null if the request has none. */
export interface RequestSender {
  readonly group: string | null
  /** Empty until the coordinator has assigned an ID. */
  readonly memberId: string | null
  readonly transactionalId: string | null
}

export type FetcherKind = 'consumer' | 'follower' | 'quorum'

/** A request's facts, and all that is needed to interpret its response. */
export interface InterpretedRequest extends RequestSender {
  readonly api: string
  readonly topics: readonly {
    readonly name: string
    readonly id?: string
    readonly partitions: readonly number[]
  }[]
  /** Null unless it asks for records. */
  readonly fetcher: FetcherKind | null
  /** A share group's isolation level is a group config, which is taken to be read_committed. */
  readonly isReadCommitted: boolean
  readonly facts: readonly RequestFact[]
  readonly nameOf: (topicId: string) => string
}

interface Member {
  readonly group: string
  readonly memberId: string
}

interface WithRecords {
  /** The undecoded records. The broker reuses this buffer; see `withoutBytes`. */
  readonly bytes: Buffer | null
}

export interface BatchSummary {
  readonly records: number
  /** -1 without idempotence. */
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly isTransactional: boolean
  /** The largest timestamp that the producer gave a record; -1 in message format 0. */
  readonly timestampMs: number
}

/** A well-formed batch in a Produce request. */
export interface Sent extends TopicPartition, BatchSummary, WithRecords {
  readonly kind: 'sent'
  /** Only meaningful if `topic` is empty. */
  readonly topicId: string
  readonly codec: number
  readonly acks: number
  readonly timeoutMs: number
}

/** A sent batch, with digests in place of its records. */
export interface SentBatch extends TopicPartition, BatchSummary {
  readonly topicId: string
  /** See `digestBatch`. Without the checks, a busy topic's batches have no digests or preview. */
  readonly digests: string
  readonly payloadDigests?: string | undefined
  readonly preview: string | null
  /** A small batch, one character per byte, so that a diagnosis can trace its records. */
  readonly content?: string | undefined
}

/** Within a fetch session, a request lists only the partitions that have changed (KIP-227). */
export interface Fetching extends TopicPartition {
  readonly kind: 'fetching'
  readonly offset: number
  readonly leaderEpoch: number
  readonly minBytes: number
  readonly isReadCommitted: boolean
}

export interface CommitFact extends TopicPartition {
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

export interface TransactionEnd {
  readonly producerId: number
  readonly isCommit: boolean
}

export interface Join extends Member {
  /** Empty for a regular expression that the coordinator resolves. */
  readonly topics: readonly string[]
  /** `classic` and `consumer` (KIP-848) are the protocols of consumer groups. Connect's is `other`. */
  readonly protocol: 'classic' | 'consumer' | 'share' | 'streams' | 'other'
  readonly isStreams: boolean
  /** Only in the classic protocol. */
  readonly timeouts?: { readonly sessionMs: number; readonly rebalanceMs: number }
}

/** A heartbeat of a group member or a broker, or the response to one. */
interface Heartbeat {
  readonly kind: 'heartbeat'
  /** Whether the heartbeat reports a change, instead of only showing that its sender is alive. */
  readonly hasNews: boolean
  readonly epoch?: number
  readonly isFenced?: boolean
  readonly isStreams?: boolean
}

export type RequestFact =
  | Sent
  | Fetching
  /** An incremental Fetch also asks for the rest of its session, except these `topic-partition`s. */
  | { readonly kind: 'continuing'; readonly forgotten: readonly string[] }
  | Heartbeat
  | (CommitFact & { readonly kind: 'committing' })
  | (TransactionEnd & { readonly kind: 'ending-transaction' })
  | (Join & { readonly kind: 'joining' })
  | (Member & { readonly kind: 'leaving'; readonly reason: string | null })
  /** A share consumer hands back records that it has not processed. */
  | (TopicPartition & { readonly kind: 'releasing' })
  /** -1 asks for the end of the log, and -2 for its start. */
  | (TopicPartition & { readonly kind: 'locating'; readonly timestamp: number })
  /** A group asks for its offsets, with which it begins to consume a topic. */
  | { readonly kind: 'resuming'; readonly group: string; readonly topic: string }
  | { readonly kind: 'describing'; readonly topics: readonly string[] }
  | { readonly kind: 'creating'; readonly topic: string }
  | { readonly kind: 'initializing'; readonly transactionalId: string }
  | { readonly kind: 'identifying'; readonly name: string; readonly version: string }
  | (WithRecords & { readonly kind: 'forwarding' })

interface Result {
  /** The index of the request's fact to which this result belongs, or -1. */
  readonly settles: number
}

/** `retried` is a batch that the leader already had. Its response looks like that of a new one. */
export interface WrittenBatch extends TopicPartition, Result {
  readonly kind: 'written' | 'retried'
  readonly offset: number
  readonly records: number
}

export interface Rejected extends Result, Pick<RequestSender, 'group'> {
  readonly kind: 'rejected'
  readonly error: string
  /** For an error of the whole request, `topic` is empty and `partition` is null. */
  readonly topic: string
  readonly partition: number | null
  /** -1 unless a batch is in the log, which it can be despite an error. */
  readonly offset: number
}

/** Delivers the offsets `from` to `to`, inclusive. */
export interface Fetched extends TopicPartition, WithRecords {
  readonly kind: 'fetched'
  readonly from: number
  readonly to: number
  /** The number of records, excluding transaction markers. */
  readonly records: number
  readonly isReadCommitted: boolean
  readonly isShare: boolean
  readonly aborted: readonly { readonly producerId: number; readonly firstOffset: number }[]
}

/** What a response tells a consumer about its position. */
export interface Located extends TopicPartition, Pick<RequestSender, 'group'> {
  readonly kind: 'located'
  readonly subject: 'committed' | 'earliest' | 'latest'
  /** -1 if there is no committed offset, or the position is out of range. */
  readonly offset: number
}

export type ResponseFact =
  | WrittenBatch
  | Rejected
  | Fetched
  | Located
  | Heartbeat
  | (CommitFact & Result & { readonly kind: 'committed' })
  | (TransactionEnd & Result & { readonly kind: 'ended-transaction' })
  | (Join & { readonly kind: 'joined' })
  /** A partition is formatted as `topic-partition`. */
  | (Member & { readonly kind: 'assigned'; readonly partitions: readonly string[] })
  /** The leader of each partition, or -1. */
  | { readonly kind: 'described'; readonly topic: string; readonly leaders: readonly number[] }
  /** A follower must truncate its log. */
  | (TopicPartition & { readonly kind: 'diverged' })

export type NodeFact = { readonly broker: number } & (
  | (TopicPartition & { readonly kind: 'elected'; readonly leader: number })
  | (TopicPartition & { readonly kind: 'truncated'; readonly from: number; readonly to: number })
  /** The broker stopped by itself. */
  | { readonly kind: 'stopped'; readonly reason: string }
  /** The broker closed a connection, because it does not serve this API or version. */
  | {
      readonly kind: 'unsupported'
      readonly api: string
      readonly version: number
      readonly clientId: string | null
      readonly principal: string
      readonly reason: string
    }
)

export type Fact = RequestFact | ResponseFact
export type FactOf<Kind extends Fact['kind']> = Extract<Fact, { kind: Kind }>

/** A fact that can outlive its message, whose buffer the broker reuses. */
export function withoutBytes<Each extends Fact>(fact: Each): Each {
  return 'bytes' in fact ? { ...fact, bytes: null } : fact
}
