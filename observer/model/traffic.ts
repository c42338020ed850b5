/** A node's ID, or the `id` of a client. */
export type Endpoint = number | string

/** A program that talks to the brokers. Its roles follow from the requests that it has sent. */
export interface ClientState {
  /** The machine's name in the simulator, and otherwise the client ID. */
  readonly id: string
  /** Always `running` outside the simulator, where a client that falls silent leaves the list. */
  readonly process: 'running' | 'paused' | 'stopped' | 'killed'
  /** The topics that it has produced to. */
  readonly produces: readonly string[]
  /** The topics that it has fetched from. */
  readonly consumes: readonly string[]
  /** The `acks` of its latest Produce request; -1 means all. */
  readonly acks?: number
}

/** One direction in which the network is partitioned. */
export interface CutState {
  readonly id: string
  readonly from: Endpoint
  readonly to: Endpoint
}

/** A record, with its key and value shortened for display. */
export interface RecordCell {
  /** -1 in a Produce request, before the leader has assigned it. */
  readonly offset: number
  readonly key: string | null
  readonly value: string | null
}

/**
 * - `produce`, `replicate` and `consume` move records, or acknowledge or reject them.
 * - `coordinate` changes a group, a transaction, the metadata or the quorum's leader.
 * - `routine` repeats while nothing happens, like a heartbeat or an empty fetch.
 */
export type MessageKind = 'produce' | 'replicate' | 'consume' | 'coordinate' | 'routine'

/** A request or a response. */
export interface MessageState {
  /** Increases with the time at which messages are sent. */
  readonly id: number
  readonly api: string
  readonly isResponse: boolean
  readonly kind: MessageKind
  readonly from: Endpoint
  readonly to: Endpoint
  /** In the time base of `Frame.atMs`, with fractions. */
  readonly sentMs: number
  /** When it arrived or was lost, or is due. It equals `sentMs` if only the broker was observed. */
  readonly arrivalMs: number
  /** A `blocked` message waits for a network partition to end. */
  readonly status: 'in-flight' | 'blocked' | 'arrived' | 'lost'
  /** The first partitions that it concerns. */
  readonly partitions: readonly MessagePartition[]
  /** Set if it elects the quorum's leader or replicates the metadata log. */
  readonly isQuorum?: true
  /** The name of the first error in a response. */
  readonly error?: string
}

export interface MessagePartition {
  /** `topic-partition`. */
  readonly id: string
  /** The first records that it carries, or that a Produce response acknowledges or rejects. */
  readonly records: readonly CarriedRecord[]
  /** The number of records, including those that `records` omits. */
  readonly count: number
  /** The name of this partition's error in a Produce, Fetch or ShareFetch response. */
  readonly error?: string
}

export interface CarriedRecord extends RecordCell {
  /** Set if a Fetch response tells a `read_committed` consumer to skip the record. */
  readonly transaction?: 'aborted'
  /** Set for a transaction marker. */
  readonly marker?: 'commit' | 'abort'
}

/** A decoded message. */
export interface MessageDetail {
  /** Such as `Produce request v13`. */
  readonly title: string
  /** One sentence. */
  readonly purpose: string
  /** The header and the body as indented JSON of limited size. */
  readonly decoded: string
}
