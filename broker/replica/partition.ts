import { assert } from '../../src/base/assert.ts'
import { CorruptionError, type DiskError } from '../../src/base/errors.ts'
import type { BrokerId, LeaderEpoch, Offset } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink, ScopedFields, ScopedKind, SinkEvents } from '../../src/ports/events.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { rejectedAppend, type AppendResult } from '../log/append-result.ts'
import type { AppendOrigin, LeaderAppendOptions } from '../log/log-writer.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { VerificationGuard, VerificationRequest } from '../log/verification-states.ts'
import { assignedDirectory, isOnlineDirectory } from '../metadata/directory-id.ts'
import type { BrokerRegistration, PartitionState } from '../metadata/image.ts'
import type { IsrProposal, AlterPartitionResult } from './isr-state.ts'
import { LeaderRole, type FollowerEligibility } from './leader-role.ts'
import type { ReplicaStats } from './replica-stats.ts'
import type { StepRunner } from './step-runner.ts'
import type { TopicConfig } from './topic-config.ts'

type Scope = 'topic' | 'partition' | 'leaderEpoch'

/** Broker-wide dependencies shared by all partitions. */
export interface PartitionContext {
  readonly brokerId: BrokerId
  readonly brokerEpoch: () => number
  readonly clock: Clock
  readonly events: EventSink
  readonly replicaLagTimeMaxMs: number
  readonly broker: (id: BrokerId) => BrokerRegistration | undefined
  /** Queues an AlterPartition request for an ISR change. */
  readonly proposeIsr: (partition: Partition, proposal: IsrProposal) => void
  readonly steps: StepRunner
  readonly stats: ReplicaStats
}

export type AppendedTransaction = Pick<LeaderAppendOptions, 'guard' | 'transactionVersion'>

export interface PartitionOptions {
  readonly topic: string
  readonly partition: number
  readonly log: PartitionLog
  readonly config: TopicConfig
  readonly context: PartitionContext
}

/** `isApplied` is false if the metadata was older than the partition's current state. */
export interface RoleChange {
  readonly isApplied: boolean
  readonly isNewEpoch: boolean
}

type Assignment = Pick<PartitionState, 'replicas' | 'directories'>

const NO_ASSIGNMENT: Assignment = { replicas: [], directories: [] }
const IGNORED: RoleChange = { isApplied: false, isNewEpoch: false }

/**
 * A replica hosted by this broker: its role, its log and, on the leader, the ISR and high watermark
 * (Kafka's Partition). Methods are synchronous and call `markChanged` last, when the state is
 * consistent again. See also `isr-changes.ts`, `follower/` and `fetch/partition-read.ts`.
 */
export class Partition {
  readonly topic: string
  readonly partition: number
  /** `topic-partition`. */
  readonly key: string
  /** Set only by `BrokerNode.discardRecords`. */
  discardedBefore: Offset = 0
  /** Whether this follower has reached the leader's high watermark in the current epoch. */
  hasCaughtUp = false
  readonly context: PartitionContext
  readonly #eligibility: FollowerEligibility
  #log: PartitionLog
  #config: TopicConfig
  #role: LeaderRole | null = null
  #leaderId: BrokerId = -1
  #leaderEpoch: LeaderEpoch = -1
  #partitionEpoch = -1
  /** The first staged offset, or null if `writeStaged` is not due. */
  #stagedFrom: Offset | null = null
  /** The first offset of each background write in progress. It limits the high watermark. */
  readonly #unwritten: Offset[] = []
  #assignment: Assignment = NO_ASSIGNMENT

  constructor(options: PartitionOptions) {
    this.topic = options.topic
    this.partition = options.partition
    this.key = topicPartitionKey(options.topic, options.partition)
    this.#log = options.log
    this.#config = options.config
    this.context = options.context
    this.#eligibility = { isEligible: (id, epoch) => this.#isEligible(id, epoch) }
  }

  get log(): PartitionLog {
    return this.#log
  }

  get topicId(): Uuid {
    return this.log.topicId
  }

  get isLeader(): boolean {
    return this.#role !== null
  }

  /** Null on a follower. */
  get leaderRole(): LeaderRole | null {
    return this.#role
  }

  /** -1 if the partition has no leader. */
  get leaderId(): BrokerId {
    return this.#leaderId
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#leaderEpoch
  }

  get currentLeader(): { readonly leaderId: BrokerId; readonly leaderEpoch: LeaderEpoch } {
    return { leaderId: this.#leaderId, leaderEpoch: this.#leaderEpoch }
  }

  get partitionEpoch(): number {
    return this.#partitionEpoch
  }

  get replicas(): readonly BrokerId[] {
    return this.#assignment.replicas
  }

  get config(): TopicConfig {
    return this.#config
  }

  get effectiveMinInsyncReplicas(): number {
    const { minInsyncReplicas, rules } = this.#config
    if (!rules.capsMinIsrAtReplicationFactor) return minInsyncReplicas

    return Math.min(minInsyncReplicas, this.replicas.length)
  }

  configure(config: TopicConfig): void {
    this.#config = config
    this.log.updateConfig(config.log)
    if (this.advanceHighWatermark()) this.markChanged()
  }

  /** Switches to an identical log in another log directory. */
  replaceLog(log: PartitionLog): void {
    const { logEndOffset, highWatermark } = this.#log
    assert(
      log.logEndOffset === logEndOffset,
      `${this.key} must keep its log end offset when it moves`,
    )
    log.updateHighWatermark(highWatermark)
    this.#log = log
    this.markChanged()
  }

  /** Becomes the leader, or applies a new ISR or assignment within the current epoch. */
  makeLeader(state: PartitionState): RoleChange {
    if (!this.#isCurrent(state)) return IGNORED
    assert(state.leader === this.context.brokerId, `${this.key} is led by ${state.leader}`)
    const isNewEpoch = state.leaderEpoch > this.#leaderEpoch
    if (isNewEpoch || this.#role === null) this.#beginLeading(state)
    else this.#continueLeading(this.#role, state)
    this.#partitionEpoch = state.partitionEpoch
    this.advanceHighWatermark()
    this.markChanged()
    return { isApplied: true, isNewEpoch }
  }

  /** Becomes a follower. Truncation waits until the leader reports a diverging epoch. */
  makeFollower(state: PartitionState): RoleChange {
    if (!this.#isCurrent(state)) return IGNORED
    assert(state.leader !== this.context.brokerId, `${this.key} is led by this broker`)
    const isNewEpoch = state.leaderEpoch > this.#leaderEpoch
    const wasLeader = this.#role !== null
    this.#role = null
    this.#leaderId = state.leader
    this.#leaderEpoch = state.leaderEpoch
    this.#partitionEpoch = state.partitionEpoch
    this.#assignment = state
    if (isNewEpoch || wasLeader) {
      this.hasCaughtUp = false
      this.#emitLeaderChange(state)
    }
    this.markChanged()
    return { isApplied: true, isNewEpoch: isNewEpoch || wasLeader }
  }

  /** Stops hosting. Code that still holds this object sees a partition without a leader. */
  retire(): void {
    this.#role = null
    this.#leaderId = -1
    this.#assignment = NO_ASSIGNMENT
    this.markChanged()
  }

  /**
   * Validates a request's leader epoch (KIP-320) and, if required, that this broker is the leader.
   * An epoch of -1 is not checked.
   */
  accessError(currentLeaderEpoch: LeaderEpoch, needsLeader: boolean): ErrorCode {
    if (currentLeaderEpoch !== -1 && currentLeaderEpoch < this.#leaderEpoch) {
      return ErrorCode.FENCED_LEADER_EPOCH
    }
    if (currentLeaderEpoch > this.#leaderEpoch) return ErrorCode.UNKNOWN_LEADER_EPOCH
    return needsLeader && !this.isLeader ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE
  }

  /** Stages the records and writes them. Throws `StorageFailure`. */
  appendAsLeader(
    records: Buffer,
    requiredAcks: number,
    origin: AppendOrigin,
    transaction: AppendedTransaction = {},
  ): AppendResult {
    const result = this.stageAsLeader(records, requiredAcks, origin, transaction)
    if (this.hasStaged) this.writeStaged()
    return result
  }

  /** The `WorkBudget` that appending these batches would need, as leader or follower. */
  appendCostBytes(records: Buffer): number {
    return this.log.appendCostBytes(records, this.#leaderEpoch, this.context.clock.wallMs())
  }

  /** Whether `writeStaged` must be called before the end of the step. */
  get hasStaged(): boolean {
    return this.#stagedFrom !== null
  }

  /** Writes the staged records and makes them visible. Throws `StorageFailure`. */
  writeStaged(): void {
    this.#stagedFrom = null
    this.log.writeStaged()
    this.advanceHighWatermark()
    this.markChanged()
  }

  /**
   * Like `writeStaged`, but the high watermark passes the records in a later step. Returns false if
   * the caller must use `writeStaged`. Followers would fetch the records at once and block on the
   * write, so this is only for a partition that has none.
   */
  writeStagedInBackground(onFailure: (error: DiskError) => void): boolean {
    if (this.#stagedFrom === null || this.#role?.followers.size !== 0) return false
    const isQueued = this.log.writeStagedInBackground((error) => {
      this.context.steps.run(() => {
        if (error !== null) return onFailure(error)
        this.#unwritten.shift()
        this.advanceHighWatermark()
        this.markChanged()
      })
    })
    if (!isQueued) return false
    this.#unwritten.push(this.#stagedFrom)
    this.#stagedFrom = null
    return true
  }

  /** Whether a background write holds back the high watermark. */
  get isWriting(): boolean {
    return this.#unwritten.length > 0
  }

  /**
   * Appends to the leader's log, except for the write. With acks=all, nothing is appended while the
   * committed ISR is below the effective min.insync.replicas. Throws `StorageFailure`.
   */
  stageAsLeader(
    records: Buffer,
    requiredAcks: number,
    origin: AppendOrigin,
    transaction: AppendedTransaction,
    scan?: LeaderAppendOptions['scan'],
  ): AppendResult {
    const role = this.#role
    if (role === null) return rejectedAppend(this, ErrorCode.NOT_LEADER_OR_FOLLOWER)
    const { clock } = this.context
    const endBefore = this.log.logEndOffset
    const isUnderMinIsr = role.inSync.committed.size < this.effectiveMinInsyncReplicas
    if (requiredAcks === -1 && isUnderMinIsr) return this.#rejectUnderMinIsr()
    const result = this.log.stageAsLeader(records, {
      leaderEpoch: this.#leaderEpoch,
      nowMs: clock.wallMs(),
      clientNowMs: clock.clientWallMs?.(),
      origin,
      isTopicCompacted: this.#config.log.cleanupPolicy.includes('compact'),
      guard: transaction.guard,
      transactionVersion: transaction.transactionVersion,
      scan,
    })
    if (result.error !== ErrorCode.NONE) {
      this.emit('partition.append-refused', { errorCode: result.error })
      return result
    }
    if (result.isDuplicate) this.emit('partition.repeat-answered', { offset: result.baseOffset })
    this.#stagedFrom ??= endBefore
    return result
  }

  /** Returns the guard for a transaction's first batch, or null if it is already open here. */
  beginVerification(request: VerificationRequest): VerificationGuard | null {
    return this.log.beginVerification(request, this.context.clock.wallMs())
  }

  /**
   * The lowest log start offset among the leader and its live followers; null on a follower. A
   * fenced follower adopts the log start offset when it returns.
   */
  get lowWatermark(): Offset | null {
    if (this.#role === null) return null
    let low = this.log.logStartOffset
    for (const { brokerId, logStartOffset } of this.#role.followers.values()) {
      const broker = this.context.broker(brokerId)
      if (broker !== undefined && !broker.isFenced) low = Math.min(low, logStartOffset)
    }
    return low
  }

  /**
   * Raises the log start offset for DeleteRecords. Returns POLICY_VIOLATION for a compact-only
   * topic and OFFSET_OUT_OF_RANGE above the high watermark.
   */
  deleteRecordsBefore(offset: Offset): ErrorCode {
    if (this.#role === null) return ErrorCode.NOT_LEADER_OR_FOLLOWER
    const { cleanupPolicy } = this.#config.log
    const isDiscarded = offset > 0 && offset <= this.discardedBefore
    if (!isDiscarded && cleanupPolicy.includes('compact') && !cleanupPolicy.includes('delete')) {
      return ErrorCode.POLICY_VIOLATION
    }
    if (offset < 0) return ErrorCode.OFFSET_OUT_OF_RANGE
    const error = this.log.incrementLogStartOffset(offset)
    if (error === ErrorCode.NONE) this.markChanged()
    return error
  }

  /** The acks=all result for the records below `offset`, or null while they are uncommitted. */
  commitOutcome(offset: Offset): ErrorCode | null {
    const role = this.#role
    if (role === null) return ErrorCode.NOT_LEADER_OR_FOLLOWER
    if (this.log.highWatermark < offset) return null
    const hasEnough = role.inSync.maximal.size >= this.effectiveMinInsyncReplicas
    return hasEnough ? ErrorCode.NONE : ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
  }

  /** Whether a request carries an older broker epoch than the current registration (KIP-903). */
  isStaleBrokerEpoch(brokerId: BrokerId, brokerEpoch: number): boolean {
    const broker = this.context.broker(brokerId)
    return brokerEpoch !== -1 && broker !== undefined && brokerEpoch < broker.epoch
  }

  /** A follower that was holding back the high watermark may have become ineligible. */
  onBrokersChanged(): void {
    if (this.advanceHighWatermark()) this.markChanged()
  }

  applyIsrUpdate(role: LeaderRole, result: AlterPartitionResult): void {
    const isStale =
      result.leaderEpoch !== this.#leaderEpoch || result.partitionEpoch < this.#partitionEpoch
    if (isStale) return
    this.#partitionEpoch = result.partitionEpoch
    this.#adoptIsr(role, result.isr)
    this.advanceHighWatermark()
    this.markChanged()
  }

  /** Returns whether the leader's high watermark advanced. It never moves backwards. */
  advanceHighWatermark(): boolean {
    const role = this.#role
    if (role === null) return false
    const upTo = role.committedUpTo(
      Math.min(this.log.logEndOffset, this.#unwritten[0] ?? Infinity),
      this.#config.rules.holdsHighWatermarkUnderMinIsr ? this.effectiveMinInsyncReplicas : 0,
      this.#nowMs(),
    )
    if (upTo === null || upTo <= this.log.highWatermark) return false
    this.log.updateHighWatermark(upTo)
    this.emit('partition.high-watermark', {
      highWatermark: upTo,
      logEndOffset: this.log.logEndOffset,
    })
    return true
  }

  /** Call after the log end offset, high watermark, log start offset, epoch or role changes. */
  markChanged(): void {
    this.context.steps.partitionChanged(this.key)
  }

  /** Emits an event with this partition's topic, index and leader epoch. */
  emit<Kind extends ScopedKind<Scope>>(kind: Kind, fields: ScopedFields<Kind, Scope>): void {
    const { topic, partition } = this
    this.context.events.emit(kind, {
      topic,
      partition,
      leaderEpoch: this.#leaderEpoch,
      ...fields,
    } as SinkEvents[Kind])
  }

  /**
   * Returns false for stale metadata. Partitions are opened only after the metadata has caught up
   * with this broker's registration, so a later epoch in the log means disk corruption: the batch
   * CRC does not cover the leader epoch.
   */
  #isCurrent(state: PartitionState): boolean {
    if (state.leaderEpoch < this.#leaderEpoch) return false
    if (state.leaderEpoch === this.#leaderEpoch && state.partitionEpoch < this.#partitionEpoch) {
      return false
    }
    const { latestEpoch } = this.log
    if (state.leaderEpoch >= latestEpoch) return true
    throw new CorruptionError(
      `the log of ${this.key} has records of leader epoch ${latestEpoch}, but the current leader epoch is ${state.leaderEpoch}`,
    )
  }

  #rejectUnderMinIsr(): AppendResult {
    const error = ErrorCode.NOT_ENOUGH_REPLICAS
    this.emit('partition.append-refused', { errorCode: error })
    return rejectedAppend(this, error, { logStartOffset: this.log.logStartOffset })
  }

  #beginLeading(state: PartitionState): void {
    const previous = this.#role?.leaderEpoch === state.leaderEpoch - 1 ? this.#role : null
    this.#leaderId = state.leader
    this.#leaderEpoch = state.leaderEpoch
    this.#assignment = state
    const epochStartOffset = this.log.logEndOffset
    // Followers may have records from an epoch that this log lacks. To find their truncation offset
    // they need the new epoch's start offset before its first record is written (KIP-279).
    if (this.log.latestEpoch < state.leaderEpoch) {
      this.log.startEpoch(state.leaderEpoch, epochStartOffset)
    }
    this.#role = new LeaderRole({
      brokerId: this.context.brokerId,
      state,
      epochStartOffset,
      replicaLagTimeMaxMs: this.context.replicaLagTimeMaxMs,
      eligibility: this.#eligibility,
      nowMs: this.#nowMs(),
      previous,
    })
    this.#emitLeaderChange(state)
  }

  #continueLeading(role: LeaderRole, state: PartitionState): void {
    this.#assignment = state
    // With an unchanged partition epoch, the ISR already arrived in an AlterPartition response.
    // Applying it again would discard a newer proposal.
    if (state.partitionEpoch > this.#partitionEpoch) this.#adoptIsr(role, state.isr)
    role.assign(state.replicas, this.#nowMs())
  }

  #adoptIsr(role: LeaderRole, isr: readonly BrokerId[]): void {
    const before = role.inSync.committed
    role.inSync.commit(isr)
    const after = role.inSync.committed
    const removed = [...before].filter((id) => !after.has(id))
    const added = [...after].filter((id) => !before.has(id))
    if (removed.length > 0) {
      this.context.stats.isrShrinks += 1
      this.emit('partition.isr-shrunk', { replicas: removed, isr })
    }
    if (added.length > 0) {
      this.context.stats.isrExpands += 1
      this.emit('partition.isr-expanded', { replicas: added, isr })
    }
  }

  #isEligible(id: BrokerId, brokerEpoch: number | null): boolean {
    const broker = this.context.broker(id)
    if (broker === undefined || broker.isFenced || broker.isInControlledShutdown) return false
    if (!isOnlineDirectory(broker, assignedDirectory(this.#assignment, id))) return false
    return brokerEpoch !== null && (brokerEpoch === -1 || brokerEpoch === broker.epoch)
  }

  #emitLeaderChange(state: PartitionState): void {
    this.context.events.emit('partition.leader-changed', {
      topic: this.topic,
      partition: this.partition,
      leader: state.leader,
      leaderEpoch: state.leaderEpoch,
      role: this.isLeader ? 'leader' : 'follower',
      isr: state.isr,
      highWatermark: this.log.highWatermark,
      logEndOffset: this.log.logEndOffset,
    })
  }

  #nowMs(): number {
    return this.context.clock.steady.monoMs()
  }
}
