import {
  coordinatorKeyType,
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  encodeCoordinatorValue,
} from '../../src/wire/coordinator-record.ts'
import {
  shareSnapshotKey,
  shareSnapshotValue,
  shareUpdateKey,
  shareUpdateValue,
  type ShareSnapshotKey,
  type ShareSnapshotValue,
  type ShareUpdateValue,
} from '../../src/wire/records/share-coordinator.ts'
import type { CoordinatorRecord } from '../coordinator/outcome.ts'

const VALUE_VERSION = 0

export type ShareKey = Readonly<ShareSnapshotKey>

/** A record of `__share_group_state`. */
export type ShareRecord =
  /** The complete state of a share partition. A null value is a tombstone. */
  | { readonly kind: 'snapshot'; readonly key: ShareKey; readonly value: ShareSnapshotValue | null }
  /** A change since the last snapshot. */
  | { readonly kind: 'update'; readonly key: ShareKey; readonly value: ShareUpdateValue }
  /** An unknown record type, which is skipped, as in Kafka. */
  | { readonly kind: 'unknown'; readonly type: number }

export function snapshotRecord(key: ShareKey, value: ShareSnapshotValue): CoordinatorRecord {
  return {
    key: encodeCoordinatorKey(shareSnapshotKey, key),
    value: encodeCoordinatorValue(shareSnapshotValue, VALUE_VERSION, value),
  }
}

export function updateRecord(key: ShareKey, value: ShareUpdateValue): CoordinatorRecord {
  return {
    key: encodeCoordinatorKey(shareUpdateKey, key),
    value: encodeCoordinatorValue(shareUpdateValue, VALUE_VERSION, value),
  }
}

export function shareTombstone(key: ShareKey): CoordinatorRecord {
  return { key: encodeCoordinatorKey(shareSnapshotKey, key), value: null }
}

/** Throws `WireError` if the key or value is malformed. */
export function decodeShareRecord({ key, value }: CoordinatorRecord): ShareRecord {
  const type = coordinatorKeyType(key)
  if (type === shareSnapshotKey.apiKey) {
    return {
      kind: 'snapshot',
      key: decodeCoordinatorKey(shareSnapshotKey, key),
      value: value === null ? null : decodeCoordinatorValue(shareSnapshotValue, value),
    }
  }
  if (type !== shareUpdateKey.apiKey || value === null) return { kind: 'unknown', type }
  return {
    kind: 'update',
    key: decodeCoordinatorKey(shareUpdateKey, key),
    value: decodeCoordinatorValue(shareUpdateValue, value),
  }
}
