import {
  coordinatorKeyType,
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  encodeCoordinatorValue,
} from '../../src/wire/coordinator-record.ts'
import {
  groupMetadataKey,
  groupMetadataValue,
  legacyOffsetCommitKey,
  offsetCommitKey,
  offsetCommitValue,
  type GroupMetadataValue,
  type OffsetCommitKey,
  type OffsetCommitValue,
} from '../../src/wire/records/group-coordinator.ts'
import type { Input, MessageSchema } from '../../src/wire/schema.ts'
import type { CoordinatorRecord } from '../coordinator/outcome.ts'

/** The version that Kafka 4.4 writes. Version 4 is defined but unused. */
const GROUP_METADATA_VERSION = 3
const OFFSET_COMMIT_VERSION = 4
/** The only version with a per-commit expiry time, which OffsetCommit v2-4 can set. */
const OFFSET_COMMIT_WITH_EXPIRY_VERSION = 1
const NO_EXPIRY = -1

/** A record of `__consumer_offsets`; a null value is a tombstone. */
export type GroupRecord =
  | {
      readonly kind: 'group'
      readonly groupId: string
      readonly value: GroupMetadataValue | null
    }
  | {
      readonly kind: 'offset'
      readonly groupId: string
      readonly topic: string
      readonly partition: number
      readonly value: OffsetCommitValue | null
    }
  /** A record of a non-classic group, or of an unknown type. */
  | { readonly kind: 'other'; readonly type: number }

export function groupMetadataRecord(
  groupId: string,
  value: Input<GroupMetadataValue>,
): CoordinatorRecord {
  return {
    key: encodeCoordinatorKey(groupMetadataKey, { group: groupId }),
    value: encodeCoordinatorValue(groupMetadataValue, GROUP_METADATA_VERSION, value),
  }
}

export function groupTombstone(groupId: string): CoordinatorRecord {
  return { key: encodeCoordinatorKey(groupMetadataKey, { group: groupId }), value: null }
}

export function offsetCommitRecord(
  key: OffsetCommitKey,
  value: Input<OffsetCommitValue>,
): CoordinatorRecord {
  const { expireTimestamp = NO_EXPIRY } = value
  const version =
    expireTimestamp === NO_EXPIRY ? OFFSET_COMMIT_VERSION : OFFSET_COMMIT_WITH_EXPIRY_VERSION
  return {
    key: encodeCoordinatorKey(offsetCommitKey, key),
    value: encodeCoordinatorValue(offsetCommitValue, version, value),
  }
}

export function offsetTombstone(key: OffsetCommitKey): CoordinatorRecord {
  return { key: encodeCoordinatorKey(offsetCommitKey, key), value: null }
}

/** Encodes a record. A null value makes it a tombstone. */
export function recordOf<Key, Value>(
  schemas: RecordSchemas<Key, Value>,
  key: NoInfer<Input<Key>>,
  value: NoInfer<Input<Value>> | null,
): CoordinatorRecord {
  return {
    key: encodeCoordinatorKey<Key>(schemas.key, key),
    value: value === null ? null : encodeCoordinatorValue<Value>(schemas.value, 0, value),
  }
}

/** The schemas of one record type. Values are written in version 0. */
export interface RecordSchemas<Key, Value> {
  readonly key: MessageSchema<Key>
  readonly value: MessageSchema<Value>
}

/** Builds an entry of `GroupKind.replays`. `apply` gets a null value for a tombstone. */
export function replayOf<Key, Value>(
  schemas: RecordSchemas<Key, Value>,
  apply: (key: Key, value: Value | null) => void,
): readonly [recordType: number, replay: (record: CoordinatorRecord) => void] {
  return [
    schemas.key.apiKey,
    ({ key, value }) =>
      apply(
        decodeCoordinatorKey(schemas.key, key),
        value === null ? null : decodeCoordinatorValue(schemas.value, value),
      ),
  ]
}

/** Throws `WireError` if the key or value is malformed. */
export function decodeGroupRecord({ key, value }: CoordinatorRecord): GroupRecord {
  const type = coordinatorKeyType(key)
  switch (type) {
    case legacyOffsetCommitKey.apiKey:
      return offsetRecordOf(decodeCoordinatorKey(legacyOffsetCommitKey, key), value)
    case offsetCommitKey.apiKey:
      return offsetRecordOf(decodeCoordinatorKey(offsetCommitKey, key), value)
    case groupMetadataKey.apiKey:
      return {
        kind: 'group',
        groupId: decodeCoordinatorKey(groupMetadataKey, key).group,
        value: value === null ? null : decodeCoordinatorValue(groupMetadataValue, value),
      }
    default:
      return { kind: 'other', type }
  }
}

function offsetRecordOf(
  { group, topic, partition }: OffsetCommitKey,
  value: Buffer | null,
): GroupRecord {
  const decoded = value === null ? null : decodeCoordinatorValue(offsetCommitValue, value)
  return { kind: 'offset', groupId: group, topic, partition, value: decoded }
}
