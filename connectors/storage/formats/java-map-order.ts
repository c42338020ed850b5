// Java's converters return a HashMap, so the Java connectors write the entries of a map in hash order.
import {
  copyFloatHint,
  fieldValuesOf,
  isList,
  isMap,
  Struct,
  structOf,
  type PluginMode,
  type Value,
} from '../../../connect/api/index.ts'
import { javaHash } from '../../../src/base/java-hash.ts'
import { hashMapOrder } from '../../../src/base/java-hash-map.ts'
import type { FileFormat } from './file-format.ts'

/** In strict mode, the result writes maps with string or integer keys in the Java connector's order. */
export function withJavaMapOrder(format: FileFormat, mode: PluginMode): FileFormat {
  if (mode.strict !== true) return format
  return { ...format, encode: (schema, value, hint) => format.encode(schema, reorder(value), hint) }
}

/** Keys of other types keep their order. */
function hashOf(key: Value): number {
  if (typeof key === 'string') return javaHash(key)
  return typeof key === 'number' && Number.isInteger(key) ? key | 0 : 0
}

/** Returns the value itself if it contains no map. */
function reorder(value: Value): Value {
  if (isMap(value)) {
    const keys = [...value.keys()]
    const sorted = hashMapOrder(keys, hashOf)
    const map = new Map(sorted.map((key) => [key, reorder(value.get(key) ?? null)]))
    for (const key of keys) copyFloatHint(value, key, map, key)
    return map
  }
  if (!(value instanceof Struct) && !isList(value)) return value

  const before = value instanceof Struct ? fieldValuesOf(value) : value
  const items = before.map((item) => reorder(item ?? null))
  if (items.every((item, index) => item === before[index])) return value
  if (value instanceof Struct) return structOf(value.schema, items)

  for (const index of items.keys()) copyFloatHint(value, index, items, index)
  return items
}
