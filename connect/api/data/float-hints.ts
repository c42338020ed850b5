// Java distinguishes a schemaless Double 1.0 from a Long 1, and sinks print them differently. A
// wrapper class would break every plugin that reads numbers, so the type is recorded beside the
// map, array or record that holds one.
import type { ConnectRecord } from '../plugin-types.ts'
import type { Schema } from './schema.ts'
import { isMap, type Value } from './value.ts'

interface Hint {
  /** A hint no longer applies once a plugin has put another value into the slot. */
  readonly value: unknown
  /** A float or a narrow integer. Null marks an int64, so that the slot inherits no hint. */
  readonly schema: Schema | null
}

/** A slot is a map key, an array index or a property name. */
type Hints = Map<Value, Hint>

const hintsByHolder = new WeakMap<object, Hints>()

/** A constructor that returns its argument makes a subclass add its fields to that object. */
const Itself = function (map: object) {
  return map
} as unknown as new (map: object) => object

/** Keeps a map's hints in a private field, because a WeakMap entry per record slows down collections. */
class MapHints extends Itself {
  readonly #hints: Hints = new Map()

  static of(map: object): Hints | undefined {
    return #hints in map ? map.#hints : undefined
  }

  static add(map: object): Hints {
    return new MapHints(map).#hints
  }
}

/** The float schema of the schemaless number in a slot, or null if it is not known as a float. */
export function getFloatHint(holder: object, slot: Value): Schema | null {
  const schema = getNumberHint(holder, slot)
  return schema?.type === 'FLOAT32' || schema?.type === 'FLOAT64' ? schema : null
}

/** Like `getFloatHint`, for a format that also tells an int32 from an int64. */
export function getNumberHint(holder: object, slot: Value): Schema | null {
  const hint = hintsOf(holder)?.get(slot)
  return hint !== undefined && Object.is(hint.value, readSlot(holder, slot)) ? hint.schema : null
}

/** Records the type of the number that is now in a slot. */
export function setFloatHint(holder: object, slot: Value, schema: Schema | null): void {
  const value = readSlot(holder, slot)
  if (typeof value !== 'number') return
  const hints = hintsOf(holder) ?? addHints(holder)
  hints.set(slot, { value, schema })
}

/** Call after moving a value from one slot to another. */
export function copyFloatHint(from: object, fromSlot: Value, to: object, toSlot: Value): void {
  if (hintsOf(from) !== undefined) setFloatHint(to, toSlot, getNumberHint(from, fromSlot))
}

/** Keeps the hints of numbers that stayed in place when a transform copied a record or map. */
export function inheritFloatHints(before: ConnectRecord, after: ConnectRecord): void {
  inherit(before, after)
  inheritInMap(before.key, after.key)
  inheritInMap(before.value, after.value)
}

/** The schema with which to format a record's key or value. */
export function formattingSchema(record: ConnectRecord, part: 'key' | 'value'): Schema | null {
  return (part === 'key' ? record.keySchema : record.valueSchema) ?? getFloatHint(record, part)
}

function inheritInMap(from: Value, to: Value): void {
  if (from !== to && isMap(from) && isMap(to)) inherit(from, to)
}

function inherit(from: object, to: object): void {
  const inherited = from === to ? undefined : hintsOf(from)
  if (inherited === undefined) return

  const own = hintsOf(to) ?? addHints(to)
  for (const [slot, hint] of inherited) if (!own.has(slot)) own.set(slot, hint)
}

function hintsOf(holder: object): Hints | undefined {
  return (holder instanceof Map ? MapHints.of(holder) : undefined) ?? hintsByHolder.get(holder)
}

function addHints(holder: object): Hints {
  if (holder instanceof Map && Object.isExtensible(holder)) return MapHints.add(holder)
  const hints: Hints = new Map()
  hintsByHolder.set(holder, hints)
  return hints
}

function readSlot(holder: object, slot: Value): unknown {
  const value = holder as Value
  return isMap(value) ? value.get(slot) : Reflect.get(holder, slot as PropertyKey)
}
