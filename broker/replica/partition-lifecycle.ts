import type { LeaderEpoch } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import { needsDirectoryAssignment } from '../metadata/directory-id.ts'
import type { MetadataImage, PartitionState } from '../metadata/image.ts'
import type { FollowerFetchers } from './follower/follower-fetchers.ts'
import type { HostedPartitions } from './hosted-partitions.ts'
import type { LogDirectory } from './log-manager/log-directories.ts'
import type { LogMoves } from './log-manager/log-moves.ts'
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
}

/** Moves the broker's partitions between the states leader, follower, offline and removed. */
export class PartitionLifecycle {
  readonly #options: PartitionLifecycleOptions
  readonly #hosted: HostedPartitions
  readonly #listeners: LeadershipListener[] = []

  constructor(options: PartitionLifecycleOptions) {
    this.#options = options
    this.#hosted = options.hosted
  }

  onLeadership(listener: LeadershipListener): void {
    this.#listeners.push(listener)
  }

  applyImage(image: MetadataImage): void {
    for (const topic of image.topicsByName.values()) {
      for (const state of topic.partitions.values()) this.#applyState(state, true)
    }
  }

  applyDelta(delta: MetadataDelta, image: MetadataImage): void {
    for (const topic of delta.removedTopics) {
      for (const { partition } of topic.partitions.values()) {
        const hosted = this.#hosted.get(topicPartitionKey(topic.name, partition))
        if (hosted?.topicId === topic.id) this.#remove(hosted)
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
    const hosted = this.#hosted.get(key)
    const isAssigned = state.replicas.includes(brokerId)
    if (hosted !== null && (!isAssigned || hosted.topicId !== state.topicId)) this.#remove(hosted)
    if (!isAssigned) return this.#hosted.forgetOffline(key)
    const partition = this.#hosted.open(state, mayBeHere)
    this.reportDirectory(key, state)
    if (partition === null) return
    try {
      if (state.leader === brokerId) this.#lead(partition, state)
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

  #remove(partition: Partition): void {
    const { leaderEpoch, key } = partition
    this.#options.fetchers.remove(key)
    this.#options.moves.cancel(key)
    this.#hosted.remove(partition)
    this.#notify(partition, 'removed', leaderEpoch)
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
