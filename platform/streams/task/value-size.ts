import { isClassInstance } from '../serdes/value-checks.ts'

const VALUE_BYTES = 32
// These bound the time for a large value, which many records may share.
const SAMPLED_MEMBERS = 32
const MAX_OBJECTS = 500
/** Sampling can multiply without a bound, and sums of estimates must stay exact. */
const MAX_BYTES = 2 ** 30

/** Estimates the memory of decoded data. An instance of a class, such as a socket, counts as small. */
export function estimateBytes(value: unknown, seen?: Set<object>): number {
  if (typeof value === 'string') return VALUE_BYTES + value.length
  if (typeof value !== 'object' || value === null) return VALUE_BYTES
  if (ArrayBuffer.isView(value)) return VALUE_BYTES + value.byteLength
  const visited = seen ?? new Set()
  if (visited.size >= MAX_OBJECTS || visited.has(value)) return VALUE_BYTES
  visited.add(value)
  if (isClassInstance(value)) return VALUE_BYTES
  const keys = Array.isArray(value) ? null : Object.keys(value)
  const count = (keys ?? (value as readonly unknown[])).length
  const step = Math.ceil(count / SAMPLED_MEMBERS)
  let bytes = VALUE_BYTES
  for (let at = 0; at < count; at += step) {
    // A getter could throw, or do work.
    const member: unknown = Object.getOwnPropertyDescriptor(value, keys?.[at] ?? at)?.value
    bytes += Math.min(step, count - at) * estimateBytes(member, visited)
  }
  return Math.min(bytes, MAX_BYTES)
}
