import { javaHash } from '../../src/base/java-hash.ts'
import type { SourceMap } from '../api/plugin-types.ts'
import { isJsonArray, isJsonObject, jsonText, type Json } from '../../src/base/exact-json.ts'
import { parseStoredJson } from '../converters/json-text.ts'

/** An offset in the REST API. Sinks use `kafka_topic`, `kafka_partition` and `kafka_offset`. */
export interface ConnectorOffset {
  readonly partition: SourceMap
  readonly offset: SourceMap | null
}

/** The offset of one source partition. A null offset deletes it. */
export interface SourceOffset {
  readonly connector: string
  readonly partition: SourceMap
  readonly offset: SourceMap | null
}

export interface OffsetRecord {
  readonly key: Buffer
  /** Null for a tombstone. */
  readonly value: Buffer | null
}

const MIN_TABLE = 16

/**
 * Returns a source partition's key in the offsets topic: `["connector",{...}]`. Java workers
 * compare keys as bytes, so the fields are in Java's HashMap order.
 */
export function sourceKey(connector: string, partition: SourceMap): string {
  return jsonText([connector, inJavaOrder(partition)])
}

export function offsetRecord({ connector, partition, offset }: SourceOffset): OffsetRecord {
  return {
    key: Buffer.from(sourceKey(connector, partition)),
    value: offset === null ? null : Buffer.from(jsonText(inJavaOrder(offset))),
  }
}

/** Returns null for a malformed record, which Kafka also skips. */
export function readOffsetRecord(key: Buffer | null, value: Buffer | null): SourceOffset | null {
  const parsedKey = parseStoredJson(key)
  if (!isJsonArray(parsedKey) || parsedKey.length !== 2) return null
  const [connector, partition] = parsedKey
  if (typeof connector !== 'string' || !isFlat(partition)) return null
  if (value === null) return { connector, partition, offset: null }
  const offset = parseStoredJson(value)
  return offset === null || isFlat(offset) ? { connector, partition, offset } : null
}

/** Sorts the entries into the iteration order of a default Java HashMap. */
function inJavaOrder(map: SourceMap): SourceMap {
  const names = Object.keys(map)
  if (names.length < 2) return map
  let size = MIN_TABLE
  while (names.length > size * 0.75) size *= 2
  const bucketOf = (name: string): number => {
    const hash = javaHash(name)
    return (hash ^ (hash >>> 16)) & (size - 1)
  }
  const sorted = names.toSorted((a, b) => bucketOf(a) - bucketOf(b))
  return Object.fromEntries(sorted.map((name) => [name, map[name] ?? null]))
}

export function isFlat(json: Json | undefined): json is SourceMap {
  if (!isJsonObject(json)) return false
  return Object.values(json).every((value) => value === null || typeof value !== 'object')
}
