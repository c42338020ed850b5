import type { LeaderEpoch, Offset, ProducerId } from '../../src/base/ids.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { Random } from '../../src/ports/random.ts'
import type { CoordinatorRecord, CoordinatorResult } from './outcome.ts'
import type { ShardTimers, TimedOperation } from './timer.ts'

export interface ReplayedRecord extends CoordinatorRecord {
  readonly offset: Offset
  /** The producer ID if the record is transactional and so pending until its marker; else -1. */
  readonly producerId: ProducerId
}

/** The state of one partition of a coordinator's topic, built by replaying its log. */
export interface CoordinatorShard {
  /** Applies a record. Persistent state changes only through replay. */
  replay(record: ReplayedRecord): void
  /** Applies a transaction marker, which commits or discards the producer's pending records. */
  replayTransactionEnd(producerId: ProducerId, isCommitted: boolean): void
  /** Called after loading. Timers start here. */
  onLoaded(): CoordinatorResult<never>
  /** Called on resignation or shutdown, to cancel work that the shard started elsewhere. */
  onUnloaded?(): void
}

/** Access to a shard's partition, for shards that do background work. */
export interface ShardPartition {
  leaderEpoch(): LeaderEpoch
  highWatermark(): Offset
  /** Queues an operation after the current one. It is dropped if the shard is unloaded. */
  perform(operation: TimedOperation): void
}

export interface ShardPorts {
  readonly partition: number
  readonly clock: Clock
  readonly random: Random
  readonly events: EventSink
  readonly timers: ShardTimers
}
