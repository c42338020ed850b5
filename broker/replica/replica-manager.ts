import type { LeaderEpoch, Offset, BrokerId } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { DeleteRecordsService, type DeleteRecordsInput } from './delete-records-service.ts'
import { lookUpEpochs, type EpochEntry, type EpochResult } from './epoch-lookup.ts'
import type { FetchInput } from './fetch/fetch-result.ts'
import { FetchService, type FetchRespond } from './fetch/fetch-service.ts'
import { replicaSelectorOf } from './fetch/replica-selector.ts'
import { fetcherSettingsOf, FollowerFetchers } from './follower/follower-fetchers.ts'
import type { HostedPartitions } from './hosted-partitions.ts'
import { shrinkIsr } from './isr-changes.ts'
import { IsrUpdates } from './isr-updates.ts'
import type { FutureLog } from './log-manager/future-log.ts'
import type { CompactionSummary } from './log-manager/log-cleaner.ts'
import type { LogDirectories, LogDirectory } from './log-manager/log-directories.ts'
import { LogManager } from './log-manager/log-manager.ts'
import { lookUpOffsets, type ListOffsetsInput, type ListOffsetsResult } from './offset-lookup.ts'
import { PartitionLifecycle, type LeadershipListener } from './partition-lifecycle.ts'
import type { AppendedTransaction, Partition } from './partition.ts'
import { PeriodicTasks } from './periodic-tasks.ts'
import { ProduceService, type AppendInput } from './produce/produce-service.ts'
import { TransactionalAppends } from './produce/transactional-appends.ts'
import type { ReplicaManagerOptions } from './replica-manager-options.ts'
import { StepRunner } from './step-runner.ts'
import { isStorageFailure, readVerified, type StorageFailure } from './storage-failure.ts'

/**
 * All replicas of one broker. Every entry is one step: it changes state, and at its end the requests that
 * wait for what changed are looked at, proposals and fetches are sent, and listeners are told.
 */
export class ReplicaManager {
  readonly #options: ReplicaManagerOptions
  readonly #steps: StepRunner
  readonly #tasks: PeriodicTasks
  readonly #isrUpdates: IsrUpdates
  readonly #hosted: HostedPartitions
  readonly #logs: LogManager
  readonly #fetchers: FollowerFetchers
  readonly #lifecycle: PartitionLifecycle
  readonly #produces: ProduceService
  readonly #transactions: TransactionalAppends
  readonly #fetches: FetchService
  readonly #deletions: DeleteRecordsService
  #isStarted = false
  #isClosed = false

  constructor(options: ReplicaManagerOptions) {
    const { config, brokerId, image } = options
    const clock = options.clock.steady
    const steps = new StepRunner(clock)
    const broker = (id: BrokerId) => image().brokers.get(id)
    // The lifecycle depends on the logs and fetchers, so these two report to it through callbacks.
    const onStorageFailure = (partition: Partition, error: StorageFailure): void =>
      this.#lifecycle.onStorageFailure(partition, error)
    this.#options = options
    this.#steps = steps
    this.#tasks = new PeriodicTasks(options.clock, steps)
    this.#isrUpdates = new IsrUpdates({ ...options, clock, steps, send: options.alterPartition })
    const logs = new LogManager({
      ...options,
      steps,
      onStorageFailure,
      onDirectoryFailure: (directory, error) => this.#lifecycle.failDirectory(directory, error),
      onMoved: (key, state) => this.#lifecycle.reportDirectory(key, state),
      context: {
        ...options,
        steps,
        broker,
        replicaLagTimeMaxMs: config.long('replica.lag.time.max.ms'),
        proposeIsr: (partition, proposal) => this.#isrUpdates.submit(partition, proposal),
      },
    })
    const { hosted, moves } = logs
    const fetchers = new FollowerFetchers({
      ...options,
      clock,
      steps,
      onStorageFailure,
      settings: fetcherSettingsOf(config),
      afterTruncation: (partition, done) => logs.syncRecoveryPoint(partition, done),
    })
    const lifecycle = new PartitionLifecycle({ ...options, steps, hosted, fetchers, moves })
    const produces = new ProduceService({ hosted, lifecycle, purgatory: steps.producePurgatory })
    this.#logs = logs
    this.#hosted = hosted
    this.#fetchers = fetchers
    this.#lifecycle = lifecycle
    this.#produces = produces
    this.#transactions = new TransactionalAppends({ ...options, clock, steps, hosted, produces })
    this.#fetches = new FetchService({
      hosted,
      lifecycle,
      purgatory: steps.fetchPurgatory,
      maxBytes: config.int('fetch.max.bytes'),
      selector: replicaSelectorOf(
        config.nullableString('replica.selector.class'),
        brokerId,
        broker,
      ),
    })
    this.#deletions = new DeleteRecordsService({
      hosted,
      logs,
      purgatory: steps.deleteRecordsPurgatory,
    })
    steps.onStepEnd(() => {
      if (this.#isClosed) return
      this.#isrUpdates.flush()
      fetchers.pump()
    })
  }

  /** Requests that wait: for the high watermark, for data. */
  get waitingCounts(): { readonly produce: number; readonly fetch: number } {
    return { produce: this.#steps.producePurgatory.size, fetch: this.#steps.fetchPurgatory.size }
  }

  get directories(): LogDirectories {
    return this.#options.directories
  }

  partitionsIn(directory: LogDirectory): readonly Partition[] {
    return this.#hosted.in(directory)
  }

  /** Copies of replicas that are on their way to the directory. */
  futuresIn(directory: LogDirectory): readonly FutureLog[] {
    return this.#logs.moves.futuresIn(directory)
  }

  /** AlterReplicaLogDirs of one replica; what is begun goes on after it. */
  alterLogDirectory(topic: string, index: number, path: string): ErrorCode {
    const key = topicPartitionKey(topic, index)
    return this.#steps.run(() => this.#logs.moves.alter(topic, index, key, path))
  }

  /** The directory cannot be used: it goes offline with all that lies in it. */
  failDirectory(directory: LogDirectory, error: StorageFailure): void {
    this.#steps.run(() => this.#lifecycle.failDirectory(directory, error))
  }

  /** DeleteRecords: see `DeleteRecordsInput`. */
  deleteRecords(input: DeleteRecordsInput): void {
    this.#steps.run(() => this.#deletions.deleteRecords(input))
  }

  /** `listener` hears of every role taken up or lost from now on. */
  onLeadership(listener: LeadershipListener): void {
    this.#lifecycle.onLeadership(listener)
  }

  /** `listener` hears the key of every partition that changed, after the requests that wait for it here. */
  onChange(listener: (key: string) => void): void {
    this.#steps.onChange(listener)
  }

  /**
   * Takes up all partitions that `image` assigns to this broker. To be called once, when the image has caught
   * up with the metadata log (it holds this broker's newest registration): older states must not be acted on.
   * Until then `applyDelta` does nothing.
   */
  start(image: MetadataImage): void {
    if (this.#isStarted || this.#isClosed) return
    this.#isStarted = true
    this.#steps.run(() => {
      this.#lifecycle.applyImage(image)
      this.#logs.moves.resume()
      this.#logs.removals.removeLeftOvers()
    })
    this.#logs.cleaner.start()
    this.#tasks.repeat({
      everyMs: this.#options.config.long('replica.lag.time.max.ms') / 2,
      tag: 'replica.isr-check',
      run: () => {
        for (const partition of this.partitions()) shrinkIsr(partition)
      },
    })
    for (const task of this.#logs.periodicTasks()) this.#tasks.repeat(task)
  }

  /** Follows published metadata: roles, assignments, removed topics, topic settings, brokers. */
  applyDelta(delta: MetadataDelta, image: MetadataImage): void {
    if (!this.#isStarted || this.#isClosed) return
    this.#steps.run(() => this.#lifecycle.applyDelta(delta, image))
  }

  /** The broker's settings have changed, and with them the defaults of its topics. */
  onConfigsChanged(): void {
    if (!this.#isStarted || this.#isClosed) return
    this.#steps.run(() => {
      for (const partition of this.partitions()) this.#hosted.configure(partition)
    })
  }

  /** Compacts now what may be compacted; active segments are closed first. `done` is called once. */
  compactAll(done: (summary: CompactionSummary) => void): void {
    this.#steps.run(() => this.#logs.cleaner.compactAll(done))
  }

  /** Applies retention now. Returns how many segments went. */
  retainAll(): number {
    return this.#steps.run(() => this.#logs.deleteOldSegments())
  }

  removeDeletedLogs(): void {
    this.#logs.removals.removeAll()
  }

  /** Produce: see `AppendInput`. */
  append(input: AppendInput): void {
    const { transaction } = input
    this.#steps.run(() => {
      if (transaction === undefined) this.#produces.append(input)
      else this.#transactions.append(input, transaction)
    })
  }

  /** For coordinators: see `TransactionalAppends.verifyOne`. */
  verifyTransaction(...question: Parameters<TransactionalAppends['verifyOne']>): void {
    this.#steps.run(() => this.#transactions.verifyOne(...question))
  }

  /**
   * For coordinators: appends one batch as acks=all does, without waiting. `lastOffset` is -1 on an error;
   * NOT_LEADER_OR_FOLLOWER when this broker does not lead in `leaderEpoch`.
   */
  appendAsCoordinator(
    topic: string,
    index: number,
    batch: Buffer,
    leaderEpoch: LeaderEpoch,
    transaction?: AppendedTransaction,
  ): { readonly error: ErrorCode; readonly lastOffset: Offset } {
    const { partition, error } = this.#hosted.find(topic, index)
    if (partition === null) return { error, lastOffset: -1 }
    if (partition.leaderEpoch !== leaderEpoch) {
      return { error: ErrorCode.NOT_LEADER_OR_FOLLOWER, lastOffset: -1 }
    }
    return this.#steps.run(() => this.#produces.appendAsCoordinator(partition, batch, transaction))
  }

  /**
   * For coordinators: whole batches from `offset` of a hosted partition to its log end, all of them sound, for what a
   * coordinator believes it tells to clients. Throws what else the disk gives, which takes the partition offline.
   */
  readAsCoordinator(partition: Partition, offset: Offset, maxBytes: number): Buffer {
    try {
      return readVerified(partition, offset, maxBytes)
    } catch (error) {
      if (!isStorageFailure(error)) throw error
      this.#steps.run(() => this.#lifecycle.onStorageFailure(partition, error))
      throw error
    }
  }

  /** Fetch, of consumers and followers; `respond` is called once, possibly at once. */
  fetch(input: FetchInput, respond: FetchRespond): void {
    this.#steps.run(() => this.#fetches.fetch(input, respond))
  }

  /** ListOffsets, answered in the order of the entries; a partition listed twice is INVALID_REQUEST. */
  listOffsets(input: ListOffsetsInput): readonly ListOffsetsResult[] {
    return lookUpOffsets(input, this.#hosted)
  }

  /** OffsetForLeaderEpoch, answered in the order of the entries. */
  offsetForLeaderEpoch(entries: readonly EpochEntry[]): readonly EpochResult[] {
    return lookUpEpochs(entries, this.#hosted)
  }

  /** The hosted partitions as they are; no copy is made. */
  hosted(): readonly Partition[] {
    return this.#hosted.values()
  }

  /** By `topic-partition`, or null. */
  hostedByKey(key: string): Partition | null {
    return this.#hosted.get(key)
  }

  logDirOf(partition: Partition): string {
    return this.#hosted.directoryOf(partition).path
  }

  /** The hosted partition, or null. */
  partition(topic: string, index: number): Partition | null {
    return this.#hosted.get(topicPartitionKey(topic, index))
  }

  /** Why there is no such partition here. */
  absenceOf(topic: string, index: number): ErrorCode {
    return this.#hosted.find(topic, index).error
  }

  partitions(): readonly Partition[] {
    return this.#hosted.values()
  }

  /**
   * For coordinators: calls `done` once, possibly at once. NONE when the high watermark is above `offset`
   * while this broker leads in `leaderEpoch`; NOT_LEADER_OR_FOLLOWER when it does not (any more);
   * REQUEST_TIMED_OUT after `timeoutMs`.
   */
  whenCommitted(
    topic: string,
    index: number,
    offset: Offset,
    leaderEpoch: LeaderEpoch,
    timeoutMs: number,
    done: (error: ErrorCode) => void,
  ): void {
    const { partition } = this.#hosted.find(topic, index)
    if (partition === null) return done(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    this.#produces.whenCommitted(partition, offset, leaderEpoch, timeoutMs, done)
  }

  /** Writes all that `close` would, and goes on. Throws `DiskError`. */
  checkpoint(): void {
    this.#logs.checkpoint()
  }

  /**
   * Ends in order: all that waits is answered, logs are flushed, checkpoints written and synced, files closed;
   * then `done`. After it the caller may write its clean-shutdown mark, unless `error` says that the disk
   * or the store refused.
   */
  close(done: (error: Error | null) => void = () => {}): void {
    if (this.#isClosed) return done(null)
    this.#isClosed = true
    this.#logs.stopBackgroundWork()
    this.#tasks.close()
    this.#fetchers.close()
    this.#isrUpdates.close()
    this.#transactions.close()
    this.#steps.close()
    this.#logs.close(done)
  }
}
