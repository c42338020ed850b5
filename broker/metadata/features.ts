import { KRAFT_VERSION, METADATA_VERSION } from '../../src/base/feature-levels.ts'

export { METADATA_VERSION }
/** The initial level for a new cluster. */
export const METADATA_VERSION_LEVEL = 33
/** The initial level that a cluster of any older release stores: that of Kafka 4.3. */
export const OLDER_RELEASE_METADATA_LEVEL = 30
/** The level assumed for a broker that does not list metadata.version (3.0-IV1). */
export const OLDEST_METADATA_VERSION_LEVEL = 1
/** Level 1 enables flexible records, and level 2 the second transaction protocol (KIP-890). */
export const TRANSACTION_VERSION = 'transaction.version'
/** Level 1 enables the consumer group protocol (KIP-848). */
export const GROUP_VERSION = 'group.version'
/** Level 1 enables share groups (KIP-932), and level 2 their dead letter queues (KIP-1191). */
export const SHARE_VERSION = 'share.version'
export const DEAD_LETTER_LEVEL = 2
/** Level 1 enables streams groups (KIP-1071). */
export const STREAMS_VERSION = 'streams.version'
/** Level 1 enables eligible leader replicas (KIP-966). */
export const ELIGIBLE_LEADER_REPLICAS_VERSION = 'eligible.leader.replicas.version'
/** The other initial levels: Kafka's defaults for the features that Kafkette supports. */
export const NEW_CLUSTER_FEATURES: ReadonlyMap<string, number> = new Map([
  [ELIGIBLE_LEADER_REPLICAS_VERSION, 1],
  [TRANSACTION_VERSION, 2],
  [GROUP_VERSION, 1],
  [SHARE_VERSION, 2],
  [STREAMS_VERSION, 1],
])

/** Whether a new cluster stores this metadata.version if none is chosen. */
export function isInitialMetadataLevel(level: number): boolean {
  return level === METADATA_VERSION_LEVEL || level === OLDER_RELEASE_METADATA_LEVEL
}

/**
 * The levels that a new cluster finalizes. Kafka's storage tool also formats a directory with
 * features that Kafkette does not support, and those are dropped.
 */
export function initialFeatures(
  formatted: ReadonlyMap<string, number>,
): ReadonlyMap<string, number> {
  return new Map(
    [METADATA_VERSION, ...NEW_CLUSTER_FEATURES.keys()].flatMap((name) => {
      const level = formatted.get(name) ?? 0
      return level === 0 ? [] : [[name, level] as const]
    }),
  )
}

/** The feature ranges of the default release. */
export const SUPPORTED_FEATURES = [
  { name: METADATA_VERSION, minSupportedVersion: 7, maxSupportedVersion: METADATA_VERSION_LEVEL },
  { name: KRAFT_VERSION, minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: ELIGIBLE_LEADER_REPLICAS_VERSION, minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: TRANSACTION_VERSION, minSupportedVersion: 0, maxSupportedVersion: 2 },
  { name: GROUP_VERSION, minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: SHARE_VERSION, minSupportedVersion: 0, maxSupportedVersion: 2 },
  { name: STREAMS_VERSION, minSupportedVersion: 0, maxSupportedVersion: 1 },
] as const
