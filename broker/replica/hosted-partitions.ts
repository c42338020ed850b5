import { present } from '../../src/base/assert.ts'
import type { Config } from '../../src/base/config-def.ts'
import { DiskError } from '../../src/base/errors.ts'
import type { Offset } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ZERO_UUID, type Uuid } from '../../src/base/uuid.ts'
import type { Random } from '../../src/ports/random.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { PartitionLogOptions } from '../log/local-log.ts'
import { PartitionLog } from '../log/partition-log.ts'
import { LOG_COST_BYTES, runUnsliced, type Sliced, type WorkBudget } from '../log/work-budget.ts'
import { DirectoryId } from '../metadata/directory-id.ts'
import type { MetadataImage, PartitionState } from '../metadata/image.ts'
import type { Checkpoints } from './log-manager/checkpoints.ts'
import type { LogDirectories, LogDirectory } from './log-manager/log-directories.ts'
import { LogPlacement, type LogLocation } from './log-manager/log-placement.ts'
import type { LogRemovals } from './log-manager/log-removals.ts'
import { Partition, type PartitionContext } from './partition.ts'
import { isStorageFailure, storageFailureOf, type StorageFailure } from './storage-failure.ts'
import { topicConfigOf, type TopicConfig } from './topic-config.ts'
import { TRANSACTION_STATE_TOPIC } from '../metadata/topic-name.ts'

export interface HostedPartitionsOptions {
  readonly config: Config
  readonly image: () => MetadataImage
  readonly checkpoints: Checkpoints
  readonly directories: LogDirectories
  readonly removals: LogRemovals
  readonly random?: Random
  /** The number of future logs in a directory. Placement counts them like current logs. */
  readonly futuresIn: (directory: LogDirectory) => number
  readonly context: PartitionContext
  /** Called when a log cannot be opened or removed. */
  readonly onStorageFailure?: (directory: LogDirectory, error: StorageFailure) => void
}

/** A hosted partition, or the error code to return for it. */
export type PartitionLookup =
  | { readonly partition: Partition; readonly error: typeof ErrorCode.NONE }
  | { readonly partition: null; readonly error: ErrorCode }

interface OfflinePartition {
  readonly topicId: Uuid
  /** Null if the log is in one of the directories that were unreadable at startup. */
  readonly directoryId: Uuid | null
}

/** Opens, looks up and removes the partitions that this broker hosts. */
export class HostedPartitions {
  readonly #options: HostedPartitionsOptions
  readonly #placement: LogPlacement
  readonly #partitions = new Map<string, Partition>()
  /** Cached result of `values`. It is replaced, never mutated. */
  #list: readonly Partition[] | null = null
  readonly #directories = new Map<string, LogDirectory>()
  readonly #offline = new Map<string, OfflinePartition>()

  constructor(options: HostedPartitionsOptions) {
    this.#options = options
    const { directories, checkpoints, context } = options
    this.#placement = new LogPlacement({
      brokerId: context.brokerId,
      directories,
      checkpoints,
      countIn: (directory) => this.countIn(directory),
    })
  }

  get placement(): LogPlacement {
    return this.#placement
  }

  directoryOf({ key }: Partition): LogDirectory {
    return present(this.#directories.get(key), `the log directory of ${key}`)
  }

  in(directory: LogDirectory): readonly Partition[] {
    return [...this.values()].filter(({ key }) => this.#directories.get(key) === directory)
  }

  /** Writes the cleaner checkpoint of the partition's log directory. Throws `DiskError`. */
  writeCleanerOffsets(partition: Partition): void {
    const directory = this.directoryOf(partition)
    directory.cleanerOffsets.write(this.in(directory))
  }

  countIn(directory: LogDirectory): number {
    let count = 0
    for (const each of this.#directories.values()) if (each === directory) count += 1
    return count + this.#options.futuresIn(directory)
  }

  /** The replica's directory ID: null if it is not hosted, LOST if the directory is unknown. */
  actualDirectory(key: string): Uuid | null {
    const offline = this.#offline.get(key)
    if (offline !== undefined) return offline.directoryId ?? DirectoryId.LOST
    return this.#directories.get(key)?.id ?? null
  }

  isOffline(key: string): boolean {
    return this.#offline.has(key)
  }

  /** Reopens a log that was moved to `directory`. Throws `StorageFailure`. */
  relocate(partition: Partition, directory: LogDirectory): void {
    const place = { directory, exists: false }
    const found = { isCleanShutdown: true, isNew: false }
    partition.replaceLog(
      runUnsliced((budget) => this.#openLog(partition.key, partition, place, found, budget)),
    )
    this.place(partition, directory)
  }

  place({ key }: Partition, directory: LogDirectory): void {
    this.#directories.set(key, directory)
  }

  /** Forgets an unassigned offline replica. If its directory returns, the copy there is stale. */
  forgetOffline(key: string): void {
    if (this.#offline.delete(key)) this.#options.checkpoints.forget(key)
  }

  values(): readonly Partition[] {
    this.#list ??= [...this.#partitions.values()]
    return this.#list
  }

  get(key: string): Partition | null {
    return this.#partitions.get(key) ?? null
  }

  /**
   * A partition that exists but is not hosted here gets NOT_LEADER_OR_FOLLOWER, so that clients
   * refresh their metadata. A hosted topic with the same name but another ID gets
   * INCONSISTENT_TOPIC_ID.
   */
  find(topic: string, index: number, topicId: Uuid = ZERO_UUID): PartitionLookup {
    const key = topicPartitionKey(topic, index)
    const partition = this.#partitions.get(key)
    if (partition !== undefined) {
      const isSame = topicId === ZERO_UUID || partition.topicId === topicId
      return isSame
        ? { partition, error: ErrorCode.NONE }
        : { partition: null, error: ErrorCode.INCONSISTENT_TOPIC_ID }
    }
    if (this.#offline.has(key)) return { partition: null, error: ErrorCode.KAFKA_STORAGE_ERROR }
    const state = this.#options.image().partition(topic, index)
    if (state !== null && (topicId === ZERO_UUID || state.topicId === topicId)) {
      return { partition: null, error: ErrorCode.NOT_LEADER_OR_FOLLOWER }
    }
    const unknown =
      topicId === ZERO_UUID ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.UNKNOWN_TOPIC_ID
    return { partition: null, error: unknown }
  }

  /**
   * Returns the partition, opening its log if necessary, or null if the log is offline. `mayBeHere`
   * is false if the replica was assigned after this broker started.
   */
  *open(state: PartitionState, mayBeHere: boolean, budget: WorkBudget): Sliced<Partition | null> {
    const key = topicPartitionKey(state.topic, state.partition)
    const known = this.#partitions.get(key)
    if (known !== undefined) return known
    const { topicId } = state
    if (this.#offline.get(key)?.topicId === topicId) return null
    const { directories } = this.#options
    let [at] = directories.online
    try {
      for (at of directories.online) this.#placement.setStrayAside(at, key, topicId)
      const place = this.#placement.placeOf(state, mayBeHere)
      if (place === null) {
        this.#offline.set(key, { topicId, directoryId: null })
        this.#emitOffline(state.topic, state.partition, 'its log directory is offline')
        return null
      }
      at = place.directory
      const { topic, partition: index } = state
      const { context } = this.#options
      const found = { isCleanShutdown: at.isCleanStart, isNew: !place.exists }
      const log = yield* whileOnline(at, this.#openLog(key, state, place, found, budget))
      // The configuration may have changed during a pause.
      const config = this.#configOf(topic)
      log.updateConfig(config.log)
      const partition = new Partition({ topic, partition: index, log, config, context })
      this.#partitions.set(key, partition)
      this.#list = null
      this.#directories.set(key, at)
      this.#offline.delete(key)
      return partition
    } catch (error) {
      if (!isStorageFailure(error)) throw error
      this.#offline.set(key, { topicId, directoryId: at?.id ?? null })
      this.#emitOffline(state.topic, state.partition, error.message)
      if (at !== undefined) this.#options.onStorageFailure?.(at, error)
      return null
    } finally {
      budget.spend(LOG_COST_BYTES)
    }
  }

  /** Takes the partition offline until the broker restarts. */
  fail(partition: Partition, error: Error): void {
    if (this.#partitions.get(partition.key) !== partition) return
    const { key, topicId } = partition
    const directoryId = this.directoryOf(partition).id
    this.#partitions.delete(key)
    this.#list = null
    this.#directories.delete(key)
    this.#offline.set(key, { topicId, directoryId })
    this.#emitOffline(partition.topic, partition.partition, error.message)
    partition.retire()
  }

  /** Stops hosting the partition. Returns its log directory, to be passed to `deleteLog`. */
  release(partition: Partition): LogDirectory {
    const { key } = partition
    const directory = this.directoryOf(partition)
    this.#partitions.delete(key)
    this.#list = null
    this.#directories.delete(key)
    partition.retire()
    partition.log.compactor.abort()
    return directory
  }

  /** Deletes the log and checkpoints of a released partition. */
  deleteLog({ key, log }: Partition, directory: LogDirectory): void {
    log.abandon()
    this.deleteFolders(key, [directory])
  }

  /** Deletes the checkpoints of a log that is not open, and its folder in these directories. */
  deleteFolders(key: string, directories = this.#options.directories.online): void {
    const { checkpoints, removals, onStorageFailure } = this.#options
    checkpoints.forget(key)
    for (const directory of directories) {
      const failure = storageFailureOf(() => {
        if (!directory.isOnline || !directory.disk.exists(key)) return
        removals.removeLater(directory, removals.setAside(directory, key))
      })
      if (failure !== null) onStorageFailure?.(directory, failure)
    }
  }

  /** Reloads the topic configuration. */
  configure(partition: Partition): void {
    partition.configure(this.#configOf(partition.topic))
  }

  #configOf(topic: string): TopicConfig {
    const { config, image } = this.#options
    const stored = topicConfigOf(config, image().topicConfig(topic))
    if (topic !== TRANSACTION_STATE_TOPIC || stored.rules.capsMinIsrAtReplicationFactor)
      return stored

    // A later release may have created this topic with a minimum above its replication factor.
    const configured = config.int('transaction.state.log.min.isr')
    return { ...stored, minInsyncReplicas: Math.min(stored.minInsyncReplicas, configured) }
  }

  *#openLog(
    key: string,
    state: Pick<PartitionState, 'topic' | 'partition' | 'topicId'>,
    { directory, exists }: LogLocation,
    { isCleanShutdown, isNew }: Pick<PartitionLogOptions, 'isCleanShutdown' | 'isNew'>,
    budget: WorkBudget,
  ): Sliced<PartitionLog> {
    const { checkpoints, context, random, removals } = this.#options
    const { logStarts, cleanerOffsets } = directory
    if (!exists) this.#forgetEarlierLog(key, directory)
    const checkpointed = logStarts.offset(key)
    const cleanedTo = checkpoints.cleanedTo(key) ?? cleanerOffsets.offset(key)
    const options = {
      disk: removals.diskFor(directory, () => this.#configOf(state.topic).fileDeleteDelayMs),
      directory: key,
      topic: state.topic,
      partition: state.partition,
      topicId: state.topicId,
      config: this.#configOf(state.topic).log,
      recoveryPoint: checkpoints.recoveryPoint(key),
      isCleanShutdown,
      isNew,
      logStartOffset: Math.max(checkpointed, checkpoints.logStartOffset(key)),
      cleanedTo,
      compactedTo: checkpoints.compactedTo(key),
      nowMs: context.clock.wallMs(),
      events: context.events,
      ...(random !== undefined && { random }),
    }
    const log = yield* PartitionLog.load(options, budget)
    log.updateHighWatermark(committedUpTo(log, checkpoints.highWatermark(key)))
    return log
  }

  /** Kafka's checkpoint files may still list a deleted log of the same name. */
  #forgetEarlierLog(key: string, directory: LogDirectory): void {
    for (const checkpoint of [directory.logStarts, directory.cleanerOffsets]) {
      if (!checkpoint.forget(key)) continue
      checkpoint.sync((code) => {
        if (code === null) return
        const error = new DiskError(code, 'an offset checkpoint could not be synced')
        this.#options.context.steps.run(() => this.#options.onStorageFailure?.(directory, error))
      })
    }
  }

  #emitOffline(topic: string, partition: number, error: string): void {
    this.#options.context.events.emit('partition.offline', {
      topic,
      partition,
      error,
    })
  }
}

/** Ends `loading` with a `DiskError` if the directory goes offline during a pause. */
function* whileOnline<T>(directory: LogDirectory, loading: Sliced<T>): Sliced<T> {
  try {
    let step = loading.next()
    while (step.done !== true) {
      yield
      step = directory.isOnline
        ? loading.next()
        : loading.throw(new DiskError('EIO', 'its log directory is offline'))
    }
    return step.value
  } finally {
    // Closes the files if this generator was cancelled.
    loading.return(undefined as T)
  }
}

/**
 * A log that ends below its checkpointed high watermark has lost unsynced writes. Its records above
 * the recovery point are then suspect: they may have reappeared because a truncation was lost too.
 */
function committedUpTo(log: PartitionLog, highWatermark: Offset): Offset {
  return highWatermark <= log.logEndOffset ? highWatermark : log.recoveryPoint
}
