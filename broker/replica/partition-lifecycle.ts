import { present } from '../../src/base/assert.ts'
import type { LeaderEpoch } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import { LOG_COST_BYTES, type Sliced } from '../log/work-budget.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import { needsDirectoryAssignment } from '../metadata/directory-id.ts'
import type { MetadataImage, PartitionState } from '../metadata/image.ts'
import type { FollowerFetchers } from './follower/follower-fetchers.ts'
import type { HostedPartitions } from './hosted-partitions.ts'
import type { LogDirectory } from './log-manager/log-directories.ts'
import type { LogMoves } from './log-manager/log-moves.ts'
import type { LogWorkQueue } from './log-manager/log-work-queue.ts'
import type { Partition } from './partition.ts'
import type { ReplicaManagerOptions } from './replica-manager-options.ts'
import type { StepRunner } from './step-runner.ts'
import { isStorageFailure, type StorageFailure } from './storage-failure.ts'

/** `removed` means that the partition was unassigned, deleted or taken offline. */
export type LeadershipKind = 'leader' | 'follower' | 'removed'

/** Called once per leader epoch, after the previous epoch's delayed operations have completed. */
export type LeadershipListener = (
  partition: Partition,
  kind: LeadershipKind,
  leaderEpoch: LeaderEpoch,
) => void

export interface PartitionLifecycleOptions extends ReplicaManagerOptions {
  readonly steps: StepRunner
  readonly hosted: HostedPartitions
  readonly fetchers: FollowerFetchers
  readonly moves: LogMoves
  readonly work: LogWorkQueue
}

/** A replica whose log is queued for opening, or is being recovered. */
interface Opening {
  /** The latest state, which is applied once the log is open. */
  state: PartitionState
  hasStarted: boolean
  readonly job: Sliced<void>
}

/**
 * Moves the broker's partitions between the states leader, follower, offline and removed. An open
 * partition changes its role, or stops being hosted, as soon as the metadata says so. Only the disk
 * work is queued, and it runs in order, so a log is deleted before its name is used again.
 */
export class PartitionLifecycle {
  readonly #options: PartitionLifecycleOptions
  readonly #hosted: HostedPartitions
  readonly #listeners: LeadershipListener[] = []
  readonly #openings = new Map<string, Opening>()
  /** The number of queued openings and deletions, by topic name. */
  readonly #queued = new Map<string, number>()

  constructor(options: PartitionLifecycleOptions) {
    this.#options = options
    this.#hosted = options.hosted
  }

  onLeadership(listener: LeadershipListener): void {
    this.#listeners.push(listener)
  }

  /** Whether a log of this topic is still to be opened or deleted. */
  hasQueuedWork(topic: string): boolean {
    return this.#queued.has(topic)
  }

  /** Cancels the queued openings. Returns true if that interrupted the recovery of a log. */
  cancelOpenings(): boolean {
    const openings = [...this.#openings]
    for (const [key, opening] of openings) this.#cancelOpening(key, opening)
    return openings.some(([, { hasStarted }]) => hasStarted)
  }

  applyImage(image: MetadataImage): void {
    for (const topic of image.topicsByName.values()) {
      for (const state of topic.partitions.values()) this.#applyState(state, true)
    }
  }

  applyDelta(delta: MetadataDelta, image: MetadataImage): void {
    for (const topic of delta.removedTopics) {
      for (const { partition } of topic.partitions.values()) {
        const key = topicPartitionKey(topic.name, partition)
        if (this.#topicIdOf(key) === topic.id) this.#remove(topic.name, key)
      }
    }
    for (const state of delta.changedPartitions) this.#applyState(state, false)
    this.#applyConfigs(delta, image)
    if (delta.changedBrokers.size === 0) return
    for (const partition of this.#hosted.values()) partition.onBrokersChanged()
    this.#options.fetchers.onBrokersChanged(delta.changedBrokers)
  }

  onStorageFailure(partition: Partition, error: StorageFailure): void {
    if (this.#hosted.get(partition.key) !== partition) return
    const directory = this.#hosted.directoryOf(partition)
    this.#takeOffline(partition, error)
    this.failDirectory(directory, error)
  }

  /** The directory's replicas stay offline until restart; others are unaffected (KIP-112). */
  failDirectory(directory: LogDirectory, error: StorageFailure): void {
    if (!directory.isOnline) return
    directory.goOffline()
    this.#options.moves.cancelIn(directory)
    const { path } = directory
    this.#options.events.emit('log-directory.offline', { path, error: error.message })
    this.#options.onDirectoryFailure?.(directory, error)
    for (const partition of this.#hosted.in(directory)) this.#takeOffline(partition, error)
  }

  /** Reports the replica's directory to the controller if the metadata has a different one. */
  reportDirectory(key: string, state: PartitionState): void {
    const actual = this.#hosted.actualDirectory(key)
    if (actual === null || !needsDirectoryAssignment(state, this.#options.brokerId, actual)) return
    this.#options.assignDirectory?.(state, actual)
  }

  #applyState(state: PartitionState, mayBeHere: boolean): void {
    const { brokerId } = this.#options
    const key = topicPartitionKey(state.topic, state.partition)
    const topicId = this.#topicIdOf(key)
    const isAssigned = state.replicas.includes(brokerId)
    if (topicId !== null && (!isAssigned || topicId !== state.topicId))
      this.#remove(state.topic, key)
    if (!isAssigned) return this.#hosted.forgetOffline(key)
    const partition = this.#hosted.get(key)
    const opening = this.#openings.get(key)
    if (partition !== null) this.#assumeRole(key, partition, state)
    else if (opening !== undefined) opening.state = state
    else this.#queueOpening(key, state, mayBeHere)
  }

  /** The topic ID of the replica that is open or queued for opening, or null. */
  #topicIdOf(key: string): Uuid | null {
    return (this.#hosted.get(key) ?? this.#openings.get(key)?.state)?.topicId ?? null
  }

  #queueOpening(key: string, state: PartitionState, mayBeHere: boolean): void {
    const job = this.#open(key, mayBeHere)
    this.#openings.set(key, { state, hasStarted: false, job })
    this.#countQueued(state.topic, 1)
    this.#options.work.add(job)
  }

  *#open(key: string, mayBeHere: boolean): Sliced<void> {
    const opening = present(this.#openings.get(key), `the opening of ${key}`)
    opening.hasStarted = true
    const partition = yield* this.#hosted.open(opening.state, mayBeHere, this.#options.work.budget)
    this.#openings.delete(key)
    this.#countQueued(opening.state.topic, -1)
    this.#assumeRole(key, partition, opening.state)
  }

  #cancelOpening(key: string, { state, job }: Opening): void {
    this.#openings.delete(key)
    this.#countQueued(state.topic, -1)
    this.#options.work.cancel(job)
  }

  #countQueued(topic: string, change: number): void {
    const count = (this.#queued.get(topic) ?? 0) + change
    if (count === 0) this.#queued.delete(topic)
    else this.#queued.set(topic, count)
  }

  /** `partition` is null if the replica is offline. */
  #assumeRole(key: string, partition: Partition | null, state: PartitionState): void {
    this.reportDirectory(key, state)
    if (partition === null) return
    try {
      if (state.leader === this.#options.brokerId) this.#lead(partition, state)
      else this.#follow(partition, state)
    } catch (error) {
      if (!isStorageFailure(error)) throw error
      this.onStorageFailure(partition, error)
    }
  }

  #lead(partition: Partition, state: PartitionState): void {
    const change = partition.makeLeader(state)
    if (!change.isApplied) return
    this.#options.fetchers.remove(partition.key)
    if (change.isNewEpoch) this.#notify(partition, 'leader', state.leaderEpoch)
  }

  #follow(partition: Partition, state: PartitionState): void {
    const change = partition.makeFollower(state)
    if (!change.isApplied) return
    this.#options.fetchers.assign(partition)
    if (change.isNewEpoch) this.#notify(partition, 'follower', state.leaderEpoch)
  }

  #remove(topic: string, key: string): void {
    const opening = this.#openings.get(key)
    if (opening !== undefined) {
      this.#cancelOpening(key, opening)
      return this.#queueDeletion(topic, () => this.#hosted.deleteFolders(key))
    }
    const partition = present(this.#hosted.get(key), `the partition ${key}`)
    const { leaderEpoch } = partition
    this.#options.fetchers.remove(key)
    this.#options.moves.cancel(key)
    const directory = this.#hosted.release(partition)
    this.#queueDeletion(topic, () => this.#hosted.deleteLog(partition, directory))
    this.#notify(partition, 'removed', leaderEpoch)
  }

  #queueDeletion(topic: string, deleteFiles: () => void): void {
    const { work } = this.#options
    this.#countQueued(topic, 1)
    work.add(() => {
      this.#countQueued(topic, -1)
      work.budget.spend(LOG_COST_BYTES)
      deleteFiles()
    })
  }

  #takeOffline(partition: Partition, error: StorageFailure): void {
    const { leaderEpoch, key } = partition
    this.#options.fetchers.remove(key)
    this.#options.moves.cancel(key)
    this.#hosted.fail(partition, error)
    this.#notify(partition, 'removed', leaderEpoch)
  }

  #notify(partition: Partition, kind: LeadershipKind, leaderEpoch: LeaderEpoch): void {
    this.#options.steps.defer(() => {
      for (const listener of this.#listeners) listener(partition, kind, leaderEpoch)
    })
  }

  #applyConfigs(delta: MetadataDelta, image: MetadataImage): void {
    const topics = delta.changedConfigs
      .filter(({ resourceType }) => resourceType === ResourceType.TOPIC)
      .flatMap(({ resourceName }) => image.topicsByName.get(resourceName) ?? [])
    for (const topic of topics) {
      for (const index of topic.partitions.keys()) {
        const partition = this.#hosted.get(topicPartitionKey(topic.name, index))
        if (partition !== null) this.#hosted.configure(partition)
      }
    }
  }
}
