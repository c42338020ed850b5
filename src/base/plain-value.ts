/**
 * Deep-copies plain data as a round trip through an on-disk store would: byte arrays become
 * `Buffer`s. Throws `TypeError` for functions, class instances and `undefined`.
 */
export function clonePlainData(value: unknown): unknown {
  if (value === null || PLAIN.has(typeof value)) return value
  if (Array.isArray(value)) return value.map(clonePlainData)
  if (value instanceof Uint8Array) return Buffer.from(value)
  const prototype: unknown = typeof value === 'object' ? Object.getPrototypeOf(value) : undefined
  if (prototype !== Object.prototype && prototype !== null) {
    throw new TypeError('Expected plain data, but found undefined, a function or a class instance')
  }
  const entries = Object.entries(value as object)
  return Object.fromEntries(entries.map(([name, inner]) => [name, clonePlainData(inner)]))
}

const PLAIN: ReadonlySet<string> = new Set(['string', 'number', 'boolean', 'bigint'])
