import type { TimestampMs } from '../../src/base/ids.ts'
import type { Disk } from '../../src/ports/disk.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { MetadataRecord, UserScramCredentialRecord } from '../../src/wire/records/metadata.ts'
import { snapshotBatches, visitSnapshot } from '../metadata/snapshot-batches.ts'

/** The file in which Kafka's storage tool writes the initial records of a new cluster. */
const CHECKPOINT_FILE = 'bootstrap.checkpoint'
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
  disk.remove(CHECKPOINT_FILE)
  const file = disk.open(CHECKPOINT_FILE)
  file.append(snapshotBatches({ epoch: 0, lastContainedTimestampMs: 0, nowMs, records }))
  file.close()
}

/** The feature levels of a formatted directory; null when it was formatted without any. */
export function readBootstrapFeatures(disk: Disk): ReadonlyMap<string, number> | null {
  const records = readRecords(disk)
  if (records === null) return null
  return new Map(
    records.flatMap(({ type, data }) =>
      type === 'FeatureLevelRecord' ? [[data.name, data.featureLevel] as const] : [],
    ),
  )
}

/** The SCRAM credentials that a directory was formatted with. */
export function readBootstrapCredentials(disk: Disk): readonly ScramCredential[] {
  return (readRecords(disk) ?? []).flatMap(({ type, data }) =>
    type === 'UserScramCredentialRecord' ? [data] : [],
  )
}

function readRecords(disk: Disk): readonly MetadataRecord[] | null {
  if (!disk.exists(CHECKPOINT_FILE)) return null
  const file = disk.open(CHECKPOINT_FILE)
  const bytes = file.read(0, Math.min(file.size(), MAX_CHECKPOINT_BYTES))
  file.close()
  const records: MetadataRecord[] = []
  visitSnapshot(bytes, { onRecord: (record) => records.push(record) })
  return records
}
