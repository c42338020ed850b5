import type { LeaderEpoch, Offset, BrokerId } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { runUnsliced, SLICE_BYTES_CONFIG } from '../log/work-budget.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { DeleteRecordsService, type DeleteRecordsInput } from './delete-records-service.ts'
import { lookUpEpochs, type EpochEntry, type EpochResult } from './epoch-lookup.ts'
import type { FetchInput } from './fetch/fetch-result.ts'
import { FetchService, type FetchRespond } from './fetch/fetch-service.ts'
import { IdlePartitions } from './fetch/idle-partitions.ts'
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
import type { AppendInput } from './produce/append-input.ts'
import { ProduceService } from './produce/produce-service.ts'
import { TransactionalAppends } from './produce/transactional-appends.ts'
import type { ReplicaManagerOptions } from './replica-manager-options.ts'
import { ReplicaStats } from './replica-stats.ts'
import { replicationQuotas, type ReplicationQuota } from './replication-quota.ts'
import { RequestSlicer } from './request-slicer.ts'
import { StepRunner } from './step-runner.ts'
import { isStorageFailure, readVerified, type StorageFailure } from './storage-failure.ts'

/**
 * The entry point to the broker's replicas. It wires the replication components together and runs
 * each call that changes state as one step of the `StepRunner`.
 */
export class ReplicaManager {
  readonly stats = new ReplicaStats()
  readonly idlePartitions: IdlePartitions
  readonly #options: ReplicaManagerOptions
  readonly #steps: StepRunner
  readonly #slicer: RequestSlicer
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
  readonly #quotas: Readonly<Record<'leader' | 'follower', ReplicationQuota>>
  #isStarted = false
  #isLoaded = false
  #isClosed = false
  #wasRecoveryInterrupted = false

  constructor(options: ReplicaManagerOptions) {
    const { config, brokerId, image, scanner } = options
    const clock = options.clock.steady
    const steps = new StepRunner(clock)
    const slicer = new RequestSlicer({ clock, steps, sliceBytes: config.int(SLICE_BYTES_CONFIG) })
    const broker = (id: BrokerId) => image().brokers.get(id)
    // The lifecycle depends on the logs and fetchers, so these two report to it through callbacks.
    const onStorageFailure = (partition: Partition, error: StorageFailure): void =>
      this.#lifecycle.onStorageFailure(partition, error)
    this.#options = options
    this.#steps = steps
    this.#slicer = slicer
    this.#quotas = replicationQuotas(options)
    this.#tasks = new PeriodicTasks(options.clock, steps)
    this.#isrUpdates = new IsrUpdates({ ...options, clock, steps, send: options.alterPartition })
    const shared = { ...options, steps, slicer, onStorageFailure }
    const logs = new LogManager({
      ...shared,
      onDirectoryFailure: (directory, error) => this.#lifecycle.failDirectory(directory, error),
      onMoved: (key, state) => this.#lifecycle.reportDirectory(key, state),
      context: {
        ...options,
        steps,
        broker,
        stats: this.stats,
        replicaLagTimeMaxMs: config.long('replica.lag.time.max.ms'),
        proposeIsr: (partition, proposal) => this.#isrUpdates.submit(partition, proposal),
      },
    })
    const { hosted, moves, work } = logs
    const fetchers = new FollowerFetchers({
      ...shared,
      clock,
      quota: this.#quotas.follower,
      settings: fetcherSettingsOf(config),
      afterTruncation: (partition, done) => logs.syncRecoveryPoint(partition, done),
    })
    const lifecycle = new PartitionLifecycle({ ...options, steps, hosted, fetchers, moves, work })
    const services = { hosted, lifecycle, steps, slicer, clock, scanner }
    const produces = new ProduceService({ ...services, purgatory: steps.producePurgatory })
    this.#logs = logs
    this.#hosted = hosted
    this.#fetchers = fetchers
    this.#lifecycle = lifecycle
    this.#produces = produces
    this.#transactions = new TransactionalAppends({ ...options, clock, steps, hosted, produces })
    this.idlePartitions = new IdlePartitions({ clock, steps, hosted })
    this.#fetches = new FetchService({
      ...services,
      purgatory: steps.fetchPurgatory,
      quota: this.#quotas.leader,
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

  get directories(): LogDirectories {
    return this.#options.directories
  }

  partitionsIn(directory: LogDirectory): readonly Partition[] {
    return this.#hosted.in(directory)
  }

  futuresIn(directory: LogDirectory): readonly FutureLog[] {
    return this.#logs.moves.futuresIn(directory)
  }

  /** Starts an AlterReplicaLogDirs move, which continues in the background. */
  alterLogDirectory(topic: string, index: number, path: string): ErrorCode {
    const key = topicPartitionKey(topic, index)
    return this.#steps.run(() => this.#logs.moves.alter(topic, index, key, path))
  }

  /** Takes the directory and all its replicas offline. */
  failDirectory(directory: LogDirectory, error: StorageFailure): void {
    this.#steps.run(() => this.#lifecycle.failDirectory(directory, error))
  }

  deleteRecords(input: DeleteRecordsInput): void {
    this.#steps.run(() => this.#deletions.deleteRecords(input))
  }

  onLeadership(listener: LeadershipListener): void {
    this.#lifecycle.onLeadership(listener)
  }

  /** Calls `listener` with the key of each changed partition, after the purgatory checks. */
  onChange(listener: (key: string) => void): void {
    this.#steps.onChange(listener)
  }

  /**
   * Opens the partitions that `image` assigns to this broker. Call it once the image includes this
   * broker's latest registration, because older partition states must not be acted on. Until then
   * `applyDelta` does nothing. Calls `onLoaded`, possibly synchronously, when the logs are open and
   * recovered, unless the manager is closed first.
   */
  start(image: MetadataImage, onLoaded: () => void = () => {}): void {
    if (this.#isStarted || this.#isClosed) return
    this.#isStarted = true
    this.#reconfigureQuotas()
    const { work } = this.#logs
    this.#steps.run(() => {
      this.#lifecycle.applyImage(image)
      this.#afterQueuedWork(() => {
        this.#isLoaded = true
        this.#startBackgroundWork()
        onLoaded()
      })
    })
    work.endTurn()
  }

  /** Whether the next start must recover the logs, even if `close` succeeds. */
  get hasUnrecoveredLogs(): boolean {
    if (this.#wasRecoveryInterrupted) return true
    return !this.#isLoaded && this.directories.online.some(({ isCleanStart }) => !isCleanStart)
  }

  /**
   * Calls `done`, synchronously if possible, when no log of these topics is waiting to be opened or
   * deleted. It is not called if the manager is closed first.
   */
  whenLogsMatchMetadata(topics: readonly string[], done: () => void): void {
    if (!topics.some((topic) => this.#lifecycle.hasQueuedWork(topic))) done()
    else this.#afterQueuedWork(() => this.whenLogsMatchMetadata(topics, done))
  }

  #afterQueuedWork(action: () => void): void {
    const { work } = this.#logs
    work.add(() => {
      if (!this.#isClosed) this.#steps.defer(action)
    })
    work.run()
  }

  #startBackgroundWork(): void {
    this.#logs.moves.resume()
    this.#logs.removals.removeLeftOvers()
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

  applyDelta(delta: MetadataDelta, image: MetadataImage): void {
    if (!this.#isStarted || this.#isClosed) return
    this.#steps.run(() => {
      this.#lifecycle.applyDelta(delta, image)
      for (const { name } of delta.removedTopics) this.stats.removeTopic(name)
      this.#logs.work.run()
    })
  }

  /** Call after the last of the deltas that were committed together, which share one slice. */
  onPublished(): void {
    this.#logs.work.endTurn()
  }

  /** Reloads the replication throttles and topic configurations after a broker config change. */
  onConfigsChanged(): void {
    if (!this.#isStarted || this.#isClosed) return
    this.#reconfigureQuotas()
    this.#steps.run(() => {
      for (const partition of this.partitions()) this.#hosted.configure(partition)
    })
  }

  #reconfigureQuotas(): void {
    for (const quota of Object.values(this.#quotas)) quota.reconfigure()
  }

  /** Rolls and compacts every compacted log now. Calls `done` once. */
  compactAll(done: (summary: CompactionSummary) => void): void {
    this.#steps.run(() => this.#logs.cleaner.compactAll(done))
  }

  /** Applies retention now and returns the number of deleted segments. */
  applyRetention(): number {
    return this.#steps.run(() => runUnsliced((budget) => this.#logs.deleteOldSegments(budget)))
  }

  removeDeletedLogs(): void {
    this.#logs.removals.removeAll()
  }

  append(input: AppendInput): void {
    const { transaction } = input
    this.#steps.run(() => {
      if (transaction === undefined) this.#produces.append(input)
      else this.#transactions.append(input, transaction)
    })
  }

  /** Performs the appends that `action` requests when it returns, with one write per partition. */
  combineAppends(action: () => void): void {
    this.#steps.run(() => this.#produces.combine(action))
  }

  verifyTransaction(...args: Parameters<TransactionalAppends['verifyOne']>): void {
    this.#steps.run(() => this.#transactions.verifyOne(...args))
  }

  /**
   * Appends a coordinator's batch with the checks of acks=all, without waiting. Returns
   * NOT_LEADER_OR_FOLLOWER unless this broker leads in `leaderEpoch`. `lastOffset` is -1 on error.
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
   * Reads batches for a coordinator. CRCs are verified because the coordinator serves this state to
   * clients. A storage failure takes the partition offline and is rethrown.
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

  /** Calls `respond` once, possibly synchronously. */
  fetch(input: FetchInput, respond: FetchRespond): void {
    this.#steps.run(() => this.#fetches.fetch(input, respond))
  }

  expireFetches(): void {
    this.#steps.run(() => this.#steps.fetchPurgatory.completeAll('expired'))
  }

  listOffsets(input: ListOffsetsInput): readonly ListOffsetsResult[] {
    return runUnsliced((budget) => lookUpOffsets(input, this.#hosted, budget))
  }

  /** Calls `respond` once, possibly synchronously. */
  listOffsetsInSlices(
    input: ListOffsetsInput,
    respond: (results: readonly ListOffsetsResult[]) => void,
  ): void {
    const hosted = this.#hosted
    this.#slicer.run(function* (budget) {
      respond(yield* lookUpOffsets(input, hosted, budget))
    })
  }

  offsetForLeaderEpoch(entries: readonly EpochEntry[]): readonly EpochResult[] {
    return lookUpEpochs(entries, this.#hosted)
  }

  hosted(): readonly Partition[] {
    return this.#hosted.values()
  }

  hostedByKey(key: string): Partition | null {
    return this.#hosted.get(key)
  }

  logDirOf(partition: Partition): string {
    return this.#hosted.directoryOf(partition).path
  }

  partition(topic: string, index: number): Partition | null {
    return this.#hosted.get(topicPartitionKey(topic, index))
  }

  /** The error code for a partition that is not hosted here. */
  notHostedError(topic: string, index: number): ErrorCode {
    return this.#hosted.find(topic, index).error
  }

  partitions(): readonly Partition[] {
    return this.#hosted.values()
  }

  /**
   * Calls `done` once, possibly synchronously: with NONE when the high watermark passes `offset`,
   * NOT_LEADER_OR_FOLLOWER if this broker does not lead in `leaderEpoch`, or REQUEST_TIMED_OUT.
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

  /** Writes the same checkpoints as `close` but keeps running. Throws `DiskError`. */
  checkpoint(): void {
    this.#logs.checkpoint()
  }

  /**
   * Shuts down cleanly: completes delayed operations, then flushes, checkpoints and closes the
   * logs. If `done` receives no error and `hasUnrecoveredLogs` is false, the caller may write its
   * clean shutdown marker.
   */
  close(done: (error: Error | null) => void = () => {}): void {
    if (this.#isClosed) return done(null)
    this.#isClosed = true
    this.#wasRecoveryInterrupted = this.#lifecycle.cancelOpenings()
    this.#logs.stopBackgroundWork()
    this.#tasks.close()
    this.#fetchers.close()
    for (const quota of Object.values(this.#quotas)) quota.close()
    this.#isrUpdates.close()
    this.#transactions.close()
    this.#produces.close()
    this.#slicer.close()
    this.#steps.close()
    this.#logs.close(this.#isLoaded, done)
  }
}
