type Partition = { topic: string; partition: number }
type Replica = Partition & { leaderEpoch: number }
type Fetch = Replica & { reader: 'follower' | 'consumer' }

export interface ReplicationEvents {
  /** This replica became the leader or a follower in a new leader epoch. */
  'partition.leader-changed': Replica & {
    leader: number
    role: 'leader' | 'follower'
    isr: readonly number[]
    highWatermark: number
    logEndOffset: number
  }
  /** The leader added `replicas` to the ISR. */
  'partition.isr-expanded': Replica & { replicas: readonly number[]; isr: readonly number[] }
  /** The leader removed `replicas` from the ISR. */
  'partition.isr-shrunk': Replica & { replicas: readonly number[]; isr: readonly number[] }
  /** The leader's AlterPartition request failed. */
  'partition.isr-refused': Replica & { errorCode: number }
  /** The leader advanced the high watermark. */
  'partition.high-watermark': Replica & { highWatermark: number; logEndOffset: number }
  /** The leader rejected a batch. */
  'partition.append-refused': Replica & { errorCode: number }
  /** The leader acknowledged a duplicate batch with its original base offset. */
  'partition.repeat-answered': Replica & { offset: number }
  /**
   * The leader rejected a batch because the transaction coordinator did not verify its transaction.
   */
  'partition.transaction-refused': Replica & { errorCode: number }
  /** A batch with acks=all was appended at `offset`, but the wait for its replication failed. */
  'produce.unanswered': Replica & { errorCode: number; offset: number }
  /** This replica rejected a fetch. */
  'partition.fetch-refused': Fetch & { errorCode: number }
  /** A fetch offset was out of range. */
  'partition.fetch-out-of-range': Fetch & { fetchOffset: number }
  /** The fetcher's log diverges from this one, in which `epoch` ends at `endOffset`. */
  'partition.fetch-diverging': Fetch & { fetchOffset: number; epoch: number; endOffset: number }
  /** This replica rejected a ListOffsets request. */
  'partition.lookup-refused': Replica & { errorCode: number }
  /**
   * A new leader rejected a ListOffsets request because its high watermark may be stale (KIP-207).
   */
  'partition.end-withheld': Replica & { highWatermark: number }
  /** DeleteRecords deleted the records before offset `upTo`; `key` is `topic-partition`. */
  'partition.records-deleted': Replica & { key: string; upTo: number }
  /** This replica went offline because of a storage error. */
  'partition.offline': Partition & { error: string }
  /** This follower caught up with its leader. */
  'replica.caught-up': Replica & { leader: number; logEndOffset: number }
  /** This follower could not append the records that it fetched. */
  'replica.append-refused': Replica & { errorCode: number }
  /** This follower truncated its log, moving the end offset from `from` to `to`. */
  'replica.truncated': Replica & {
    from: number
    to: number
    fromEpoch: number
    toEpoch: number
    reason: string
  }
  /** This replica started to move to the log directory `to`. */
  'replica.move-begun': Partition & { to: string }
  /** This replica finished moving between log directories. */
  'replica.moved': Partition & { from: string; to: string }
}
