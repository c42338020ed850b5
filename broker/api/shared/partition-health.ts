import { assignedDirectory, isOnlineDirectory } from '../../metadata/directory-id.ts'
import type { MetadataImage, PartitionState } from '../../metadata/image.ts'

/** A partition's availability as seen through one listener. */
export interface PartitionHealth {
  /** True if the partition has a leader that is not fenced. */
  readonly hasLeader: boolean
  readonly isLeaderReachable: boolean
  readonly offlineReplicas: readonly number[]
}

export function partitionHealth(
  image: MetadataImage,
  partition: PartitionState,
  listenerName: string,
): PartitionHealth {
  const { leader, replicas } = partition
  const isAlive = (id: number): boolean => image.brokers.get(id)?.isFenced === false
  const isReachable = (id: number): boolean =>
    isAlive(id) &&
    image.brokers.get(id)?.listeners.some(({ name }) => name === listenerName) === true
  // A replica in a failed log directory is offline.
  const isServable = (id: number): boolean => {
    const broker = image.brokers.get(id)
    return broker !== undefined && isOnlineDirectory(broker, assignedDirectory(partition, id))
  }
  return {
    hasLeader: isAlive(leader),
    isLeaderReachable: isReachable(leader),
    offlineReplicas: replicas.filter((id) => !isReachable(id) || !isServable(id)),
  }
}
