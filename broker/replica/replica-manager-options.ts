import type { Config } from '../../src/base/config-def.ts'
import type { BrokerId } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { BatchScanner } from '../../src/ports/batch-scanner.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { Network } from '../../src/ports/network.ts'
import type { Random } from '../../src/ports/random.ts'
import type { Store } from '../../src/ports/store.ts'
import type { MetadataImage, PartitionState } from '../metadata/image.ts'
import type { AlterPartitionSender } from './isr-updates.ts'
import type { LogDirectories, LogDirectory } from './log-manager/log-directories.ts'
import type { StorageFailure } from './storage-failure.ts'

export interface ReplicaManagerOptions {
  readonly brokerId: BrokerId
  /** This broker's epoch; -1 before it has registered. */
  readonly brokerEpoch: () => number
  readonly config: Config
  readonly clock: Clock
  readonly network: Network
  readonly directories: LogDirectories
  readonly store: Store
  readonly events: EventSink
  readonly scanner?: BatchScanner
  /** The committed metadata. */
  readonly image: () => MetadataImage
  readonly alterPartition: AlterPartitionSender
  readonly interBrokerListenerName: string
  /** Used for segment.jitter.ms and folder names. */
  readonly random: Random
  /**
   * Called when a log directory and its partitions go offline. Kafka halts a broker whose last log
   * directory fails; here the caller decides.
   */
  readonly onDirectoryFailure?: (directory: LogDirectory, error: StorageFailure) => void
  /** Reports a replica's actual directory (LOST if unknown) when the metadata disagrees. */
  readonly assignDirectory?: (state: PartitionState, directoryId: Uuid) => void
}
