import { javaHash } from '../../src/base/java-hash.ts'
import type { SourceMap } from '../api/plugin-types.ts'
import {
  isJsonArray,
  isJsonObject,
  jsonText,
  parseJson,
  type Json,
} from '../converters/json-text.ts'

/** How far one part of a source was copied; a null offset forgets it. */
export interface SourceOffset {
  readonly connector: string
  readonly partition: SourceMap
  readonly offset: SourceMap | null
}

/** A record of an offsets topic. */
export interface OffsetRecord {
  readonly key: Buffer
  /** Null: the offset is forgotten. */
  readonly value: Buffer | null
}

const MIN_TABLE = 16

/**
 * The identity of a part of a source: the text of its key in an offsets topic, `["connector",{...}]`. A Java worker
 * compares these bytes, so the names stand as its HashMap has them.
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

/** Null for what is no offset: Kafka skips such records too. */
export function readOffsetRecord(key: Buffer | null, value: Buffer | null): SourceOffset | null {
  const parsedKey = parsed(key)
  if (!isJsonArray(parsedKey) || parsedKey.length !== 2) return null
  const [connector, partition] = parsedKey
  if (typeof connector !== 'string' || !isFlat(partition)) return null
  if (value === null) return { connector, partition, offset: null }
  const offset = parsed(value)
  return offset === null || isFlat(offset) ? { connector, partition, offset } : null
}

/** A map with the order in which Java's HashMap, filled one by one, gives its entries. */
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

function parsed(bytes: Buffer | null): Json | undefined {
  if (bytes === null) return undefined
  try {
    return parseJson(bytes)
  } catch {
    return undefined
  }
}

function isFlat(json: Json | undefined): json is SourceMap {
  if (!isJsonObject(json)) return false
  return Object.values(json).every((value) => value === null || typeof value !== 'object')
}
