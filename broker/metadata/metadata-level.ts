// What each level of metadata.version allows (KIP-778). A node must be able to read the log with
// the oldest release that supports the level, so no record may have a later version or field.
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import { METADATA_VERSION, METADATA_VERSION_LEVEL } from './features.ts'

/** The first level with each capability. */
export const MetadataLevel = {
  /** 3.4-IV0 (KIP-866). */
  ZOOKEEPER_MIGRATION: 8,
  /** 3.5-IV2. */
  SCRAM: 11,
  /** 3.6-IV0: the leader epoch stays the same when the ISR shrinks (KAFKA-15021). */
  SHRINK_WITHOUT_EPOCH: 12,
  /** 3.7-IV0 (KIP-919). */
  CONTROLLER_REGISTRATION: 15,
  /** 3.7-IV2 (KIP-858). */
  DIRECTORY_ASSIGNMENT: 17,
  /** 4.0-IV1 (KIP-966). */
  ELIGIBLE_LEADER_REPLICAS: 23,
  /** 4.3-IV0 (KIP-1066). */
  CORDONED_DIRECTORIES: 30,
  /** 4.4-IV1 (KIP-1276). */
  CIDR_ACLS: 32,
  /** 4.4-IV2 (KIP-1312). */
  CONTROLLER_UNREGISTRATION: 33,
} as const

/** The first level with each of the follower's Fetch versions after 13. */
const FETCH_VERSIONS_SINCE = [9, 10, 19, 21]
const OLDEST_FETCH_VERSION = 13

interface Levels {
  readonly features: ReadonlyMap<string, number>
}

/** Whether the stored metadata.version, which Apache Kafka would read, is at least `level`. */
export function hasMetadataLevel({ features }: Levels, level: number): boolean {
  return (features.get(METADATA_VERSION) ?? METADATA_VERSION_LEVEL) >= level
}

/** The Fetch version that every leader serves. */
export function followerFetchVersion(image: Levels): number {
  return OLDEST_FETCH_VERSION + countReached(image, FETCH_VERSIONS_SINCE)
}

/** Lowers a record to the version of the image's level, and drops the fields of later versions. */
export function atMetadataLevel(image: Levels, record: MetadataRecord): MetadataRecord {
  const { ZOOKEEPER_MIGRATION, DIRECTORY_ASSIGNMENT, ELIGIBLE_LEADER_REPLICAS } = MetadataLevel
  if (hasMetadataLevel(image, MetadataLevel.CORDONED_DIRECTORIES)) return record

  if (record.type === 'RegisterBrokerRecord') {
    const version = 1 + countReached(image, [ZOOKEEPER_MIGRATION, DIRECTORY_ASSIGNMENT])
    const logDirs = version >= 3 ? record.data.logDirs : []
    return metadataRecord(record.type, { ...record.data, logDirs, cordonedLogDirs: null }, version)
  }

  if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') return record
  const version = countReached(image, [DIRECTORY_ASSIGNMENT, ELIGIBLE_LEADER_REPLICAS])
  if (version === record.version) return record

  const { directories, eligibleLeaderReplicas: _elr, lastKnownElr: _last, ...rest } = record.data
  return metadataRecord(record.type, version >= 1 ? { ...rest, directories } : rest, version)
}

function countReached(image: Levels, levels: readonly number[]): number {
  return levels.filter((level) => hasMetadataLevel(image, level)).length
}
