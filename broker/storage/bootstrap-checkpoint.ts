// The files in which the storage tool leaves the initial state of a new cluster.
import { CorruptionError, WireError } from '../../src/base/errors.ts'
import type { TimestampMs } from '../../src/base/ids.ts'
import type { Disk } from '../../src/ports/disk.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { MetadataRecord, UserScramCredentialRecord } from '../../src/wire/records/metadata.ts'
import { dynamicQuorumRecords } from '../controller/quorum/control-records.ts'
import { METADATA_DIRECTORY } from '../controller/quorum/metadata-log.ts'
import { snapshotFileName } from '../controller/quorum/snapshot-files.ts'
import { findVoterSets } from '../controller/quorum/voter-history.ts'
import type { VoterSet } from '../controller/quorum/voter-set.ts'
import {
  checkSnapshot,
  snapshotBatches,
  visitSnapshot,
  type SnapshotContents,
} from '../metadata/snapshot-batches.ts'

/** Has the initial records. Every release of Kafka reads it, and those before 4.4 write it. */
const RECORDS_FILE = 'bootstrap.checkpoint'
/** Has the initial voters (KIP-853). Kafka 4.4 writes the initial records here too (KIP-1170). */
const SNAPSHOT_FILE = `${METADATA_DIRECTORY}/${snapshotFileName({ endOffset: 0, epoch: 0 })}`
const MAX_CHECKPOINT_BYTES = 1024 * 1024

/** The stored form of a user's SCRAM password. */
export type ScramCredential = UserScramCredentialRecord

/** Writes the initial feature levels (at least one) and credentials, like `storage format`. */
export function writeBootstrapCheckpoint(
  disk: Disk,
  features: ReadonlyMap<string, number>,
  nowMs: TimestampMs,
  credentials: readonly ScramCredential[] = [],
): void {
  const records = [
    ...[...features].map(([name, featureLevel]) =>
      metadataRecord('FeatureLevelRecord', { name, featureLevel }),
    ),
    ...credentials.map((credential) => metadataRecord('UserScramCredentialRecord', credential)),
  ]
  write(disk, RECORDS_FILE, { nowMs, records })
}

/** Writes the voter set, like `storage format --standalone` or `--initial-controllers`. */
export function writeInitialVoters(disk: Disk, voters: VoterSet, nowMs: TimestampMs): void {
  write(disk, SNAPSHOT_FILE, { nowMs, controls: dynamicQuorumRecords(voters), records: [] })
}

/** The voters that a directory was formatted with, or null. Throws `CorruptionError`. */
export function readInitialVoters(disk: Disk): VoterSet | null {
  if (!disk.exists(SNAPSHOT_FILE)) return null

  const bytes = read(disk, SNAPSHOT_FILE)
  try {
    checkSnapshot(bytes)
    return findVoterSets(bytes).at(-1)?.voters ?? null
  } catch (error) {
    if (!(error instanceof WireError)) throw error
    throw new CorruptionError(`Snapshot ${SNAPSHOT_FILE} is corrupt: ${error.message}`)
  }
}

/** The feature levels of a formatted directory; null when it was formatted without any. */
export function readBootstrapFeatures(disk: Disk): ReadonlyMap<string, number> | null {
  const records = readRecords(disk)
  if (records.length === 0) return null
  return new Map(
    records.flatMap(({ type, data }) =>
      type === 'FeatureLevelRecord' ? [[data.name, data.featureLevel] as const] : [],
    ),
  )
}

/** The SCRAM credentials that a directory was formatted with. */
export function readBootstrapCredentials(disk: Disk): readonly ScramCredential[] {
  return readRecords(disk).flatMap(({ type, data }) =>
    type === 'UserScramCredentialRecord' ? [data] : [],
  )
}

function readRecords(disk: Disk): readonly MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const path of [SNAPSHOT_FILE, RECORDS_FILE].filter((each) => disk.exists(each))) {
    visitSnapshot(read(disk, path), { onRecord: (record) => records.push(record) })
    if (records.length > 0) break
  }
  return records
}

function read(disk: Disk, path: string): Buffer {
  const file = disk.open(path)
  const bytes = file.read(0, Math.min(file.size(), MAX_CHECKPOINT_BYTES))
  file.close()
  return bytes
}

function write(
  disk: Disk,
  path: string,
  contents: Pick<SnapshotContents, 'nowMs' | 'controls' | 'records'>,
): void {
  disk.remove(path)
  const file = disk.open(path)
  file.append(snapshotBatches({ ...contents, epoch: 0, lastContainedTimestampMs: 0 }))
  file.close()
}
