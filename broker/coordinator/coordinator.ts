import type { LeaderEpoch } from '../../src/base/ids.ts'
import { coordinatorPartition } from '../../src/base/java-hash.ts'
import {
  CoordinatorRuntime,
  type ShardStatus,
  type RuntimeOptions,
  type ShardSlot,
} from './runtime.ts'
import type { CoordinatorShard } from './shard.ts'

export interface CoordinatorOptions<Shard extends CoordinatorShard> extends RuntimeOptions<Shard> {
  /** Partition count of the coordinator's topic; 0 until the topic exists. */
  readonly partitionCount: () => number
}

/**
 * Base class of the group, transaction and share coordinators. It holds one shard for each
 * partition of the coordinator's topic that this broker leads, and maps keys to partitions.
 */
export class Coordinator<Shard extends CoordinatorShard> {
  protected readonly runtime: CoordinatorRuntime<Shard>
  readonly #partitionCount: () => number

  constructor(options: CoordinatorOptions<Shard>) {
    this.runtime = new CoordinatorRuntime(options)
    this.#partitionCount = options.partitionCount
  }

  /** The partition that owns a key, by Java's string hash; -1 until the topic exists. */
  partitionFor(key: string): number {
    const count = this.#partitionCount()
    return count <= 0 ? -1 : coordinatorPartition(key, count)
  }

  onElected(partition: number, leaderEpoch: LeaderEpoch): void {
    this.runtime.onElected(partition, leaderEpoch)
  }

  onResigned(partition: number): void {
    this.runtime.onResigned(partition)
  }

  /** Fails pending and future requests with COORDINATOR_NOT_AVAILABLE. */
  close(): void {
    this.runtime.close()
  }

  statusOf(partition: number): ShardStatus {
    return this.runtime.statusOf(partition)
  }

  /** The shard of a loaded partition, for inspection. */
  shardOf(partition: number): Shard | null {
    return this.runtime.shardOf(partition)
  }

  slots(): readonly ShardSlot<Shard>[] {
    return this.runtime.slots()
  }

  get openCount(): number {
    return this.runtime.openCount
  }
}
