import { javaClassOf } from '../api/data/java-class.ts'
import type { Schema } from '../api/data/schema.ts'
import { Struct } from '../api/data/struct.ts'
import { isMap, type Value } from '../api/data/value.ts'
import { DataError } from '../api/errors.ts'
import { javaText } from '../api/data/java-text.ts'
import { rejectDifference, warnOnce } from '../api/differences.ts'
import type { PluginContext } from '../api/plugin-types.ts'

/** Throws `DataError` for any other value, including null. `purpose` appears in the message. */
export function requireStruct(value: Value, schema: Schema, purpose: string): Struct {
  if (value instanceof Struct) return value
  const found = javaClassOf(value, schema)
  throw new DataError(`Only Struct objects supported for [${purpose}], found: ${found}`)
}

export function requireMap(value: Value, purpose: string): ReadonlyMap<Value, Value> {
  if (isMap(value)) return value
  const found = javaClassOf(value, null)
  throw new DataError(
    `Only Map objects supported in absence of schema for [${purpose}], found: ${found}`,
  )
}

/** Returns the map itself or a copy. Strict mode derives the order of a copy from its source. */
export function editableMap(
  source: ReadonlyMap<Value, Value>,
  isOwned: boolean,
  context: PluginContext,
): Map<Value, Value> {
  return isOwned && context.strict !== true ? (source as Map<Value, Value>) : new Map(source)
}

/** Returns a field getter that honours `replace.null.with.default` (KIP-1040). */
export function fieldReader(replacesNull: boolean): (struct: Struct, name: string) => Value {
  return replacesNull
    ? (struct, name) => struct.get(name)
    : (struct, name) => struct.getWithoutDefault(name)
}

/** The name of a schemaless field. Kafka casts it to a String. */
export function requireName(key: Value, context: PluginContext): string {
  if (typeof key === 'string') return key
  // Java's cast lets null through.
  const report = key === null ? warnOnce : rejectDifference
  report(context, 'A map key that is not a string becomes text here, but not in Apache Kafka')
  return javaText(key)
}
