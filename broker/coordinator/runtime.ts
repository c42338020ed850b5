import type { LeaderEpoch } from '../../src/base/ids.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { Random } from '../../src/ports/random.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { ShardLoader, type LoadResult } from './loader.ts'
import type { CoordinatorLog } from './log-port.ts'
import { ShardHost, type ShardRequest } from './shard-host.ts'
import type { CoordinatorResult } from './outcome.ts'
import type { CoordinatorShard, ShardPartition, ShardPorts } from './shard.ts'
import { ShardTimers, type TimedOperation } from './timer.ts'

/** The node's services that every coordinator needs. */
export interface CoordinatorPorts {
  readonly log: CoordinatorLog
  readonly clock: Clock
  readonly random: Random
  readonly events: EventSink
}

export interface RuntimeOptions<Shard extends CoordinatorShard> extends CoordinatorPorts {
  /** The name used in events: `group`, `transaction` or `share`. */
  readonly name: string
  /** Maximum time that a response waits for a commit, such as offsets.commit.timeout.ms. */
  readonly commitTimeoutMs: number
  /** Bytes read in each load step, such as offsets.load.buffer.size. */
  readonly loadStepBytes: number
  createShard(ports: ShardPorts, partition: ShardPartition): Shard
}

export interface RuntimeRequest<Shard, Res> extends ShardRequest<Shard, Res> {
  readonly partition: number
}

export type ShardStatus = 'absent' | 'loading' | 'active' | 'failed'

/** A read-only view of a partition that this broker leads. */
export interface ShardSlot<Shard extends CoordinatorShard> {
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  readonly status: Exclude<ShardStatus, 'absent'>
  readonly shard: Shard
}

interface Slot<Shard extends CoordinatorShard> {
  readonly host: ShardHost<Shard>
  readonly timers: ShardTimers
  readonly loader: ShardLoader
  status: Exclude<ShardStatus, 'absent'>
}

/**
 * Manages one shard for each partition of a coordinator's topic that this broker leads.
 *
 *      absent -> loading -> active    on election
 *      loading -> failed              the log is unreadable; requests get NOT_COORDINATOR
 *      any -> absent                  on resignation; pending requests get NOT_COORDINATOR
 *
 * Operations run one at a time. A response can trigger an in-process client's next request, so a
 * call that arrives during an operation is queued until that operation ends.
 */
export class CoordinatorRuntime<Shard extends CoordinatorShard> {
  readonly #options: RuntimeOptions<Shard>
  readonly #slots = new Map<number, Slot<Shard>>()
  readonly #queue: (() => void)[] = []
  #isRunning = false
  #isClosed = false

  constructor(options: RuntimeOptions<Shard>) {
    this.#options = options
  }

  get activePartitions(): readonly number[] {
    return this.#partitionsWith('active')
  }

  get loadingPartitions(): readonly number[] {
    return this.#partitionsWith('loading')
  }

  statusOf(partition: number): ShardStatus {
    return this.#slots.get(partition)?.status ?? 'absent'
  }

  /** The state of an active partition, for checks that compare it with a replay of the log. */
  shardOf(partition: number): Shard | null {
    const slot = this.#slots.get(partition)
    return slot?.status === 'active' ? slot.host.shard : null
  }

  /** Every partition that this broker leads, loaded or not, in ascending order. */
  slots(): readonly ShardSlot<Shard>[] {
    return [...this.#slots]
      .map(([partition, { host, status }]) => ({
        partition,
        leaderEpoch: host.leaderEpoch,
        status,
        shard: host.shard,
      }))
      .sort((a, b) => a.partition - b.partition)
  }

  /** The number of pending requests across all partitions. */
  get openCount(): number {
    return [...this.#slots.values()].reduce((sum, { host }) => sum + host.openCount, 0)
  }

  /**
   * Starts loading a partition. If this broker already leads it, the shard is kept, because no
   * other broker has written to the log.
   */
  onElected(partition: number, leaderEpoch: LeaderEpoch): void {
    this.#runSerially(() => {
      const slot = this.#slots.get(partition)
      if (slot !== undefined && slot.host.leaderEpoch >= leaderEpoch) return
      if (slot !== undefined && slot.status !== 'failed') {
        slot.host.onNewLeaderEpoch(leaderEpoch)
        return
      }
      if (!this.#isClosed) this.#load(partition, leaderEpoch)
    })
  }

  onResigned(partition: number): void {
    this.#runSerially(() => this.#unload(partition, ErrorCode.NOT_COORDINATOR))
  }

  /** Runs a request on its shard, or responds with an error if the shard is not active. */
  request<Res>(request: RuntimeRequest<Shard, Res>): void {
    this.#runSerially(() => {
      const slot = this.#slots.get(request.partition)
      const error = this.#statusError(slot)
      if (slot === undefined || error !== ErrorCode.NONE) request.respond(request.onError(error))
      else slot.host.request(request)
    })
  }

  /** Runs an operation that has no client on every active shard. */
  performOnAll(operation: (shard: Shard) => CoordinatorResult<never>): void {
    this.#runSerially(() => {
      for (const partition of this.activePartitions) {
        const host = this.#slots.get(partition)?.host
        host?.perform(() => operation(host.shard))
      }
    })
  }

  /** Fails pending and future requests with COORDINATOR_NOT_AVAILABLE. */
  close(): void {
    this.#runSerially(() => {
      this.#isClosed = true
      for (const partition of this.#slots.keys()) {
        this.#unload(partition, ErrorCode.COORDINATOR_NOT_AVAILABLE)
      }
    })
  }

  #statusError(slot: Slot<Shard> | undefined): ErrorCode {
    if (this.#isClosed) return ErrorCode.COORDINATOR_NOT_AVAILABLE
    if (slot?.status === 'active') return ErrorCode.NONE
    return slot?.status === 'loading'
      ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
      : ErrorCode.NOT_COORDINATOR
  }

  #load(partition: number, leaderEpoch: LeaderEpoch): void {
    const { log, clock, random, events, commitTimeoutMs, loadStepBytes } = this.#options
    const perform = (operation: TimedOperation): void =>
      this.#runSerially(() => slot.host.perform(operation))
    const timers = new ShardTimers(clock, perform)
    const shard = this.#options.createShard(
      { partition, clock, random, events, timers },
      {
        leaderEpoch: () => slot.host.leaderEpoch,
        highWatermark: () => log.highWatermark(partition),
        perform,
      },
    )
    const host = new ShardHost({
      log,
      partition,
      leaderEpoch,
      shard,
      clock,
      commitTimeoutMs,
      perform,
    })
    const loader = new ShardLoader({
      log,
      partition,
      shard,
      clock,
      stepBytes: loadStepBytes,
      onLoaded: (result) => this.#runSerially(() => this.#onLoaded(partition, slot, result)),
      onFailed: (reason) => this.#runSerially(() => this.#onLoadFailed(partition, slot, reason)),
    })
    const slot: Slot<Shard> = { host, timers, loader, status: 'loading' }
    this.#slots.set(partition, slot)
    loader.start()
  }

  #onLoaded(partition: number, slot: Slot<Shard>, result: LoadResult): void {
    if (this.#slots.get(partition) !== slot) return
    slot.status = 'active'
    const { name, events } = this.#options
    events.emit('coordinator.loaded', {
      coordinator: name,
      partition,
      leaderEpoch: slot.host.leaderEpoch,
      lastOffset: result.lastOffset,
      records: result.recordCount,
      steps: result.stepCount,
    })
    slot.host.onLoaded(result.lastOffset)
  }

  #onLoadFailed(partition: number, slot: Slot<Shard>, reason: string): void {
    if (this.#slots.get(partition) !== slot) return
    slot.status = 'failed'
    const { name, events } = this.#options
    events.emit('coordinator.load-failed', { coordinator: name, partition, reason })
  }

  #unload(partition: number, error: ErrorCode): void {
    const slot = this.#slots.get(partition)
    if (slot === undefined) return
    this.#slots.delete(partition)
    slot.loader.cancel()
    slot.timers.cancelAll()
    slot.host.shard.onUnloaded?.()
    slot.host.close(error)
    this.#options.events.emit('coordinator.unloaded', {
      coordinator: this.#options.name,
      partition,
      leaderEpoch: slot.host.leaderEpoch,
    })
  }

  #partitionsWith(status: ShardStatus): readonly number[] {
    return [...this.#slots]
      .filter(([, slot]) => slot.status === status)
      .map(([partition]) => partition)
      .sort((a, b) => a - b)
  }

  #runSerially(step: () => void): void {
    this.#queue.push(step)
    if (this.#isRunning) return
    this.#isRunning = true
    try {
      for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) next()
    } finally {
      this.#isRunning = false
    }
  }
}
