import { tagOf } from './tag-of.ts'

/**
 * Copies an argument that an asynchronous call reads later, so that the caller may reuse it at once.
 * Unlike `structuredClone`, it keeps classes and never rejects a value: one that it cannot copy is
 * kept as it is, for the call's own validation. `onCopy` sees every object with its copy.
 */
export function copyInput<T>(input: T, onCopy?: (original: object, copy: object) => void): T {
  const copies = new Map<object, object>()
  const copyOf = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value

    const copy = copies.get(value) ?? createCopy(value)
    if (copy !== value) copies.set(value, copy)
    return copy
  }

  const result = copyOf(input) as T
  // The map grows during this loop, so neither a cycle nor deep nesting overflows the stack.
  for (const [original, copy] of copies) {
    copyMembers(original, copy, copyOf)
    onCopy?.(original, copy)
  }
  return result
}

/** A container is returned empty. Tags also identify the objects of Jest's realm. */
function createCopy(value: object): object {
  switch (tagOf(value)) {
    case 'Array':
      return []
    case 'Map':
      return new Map()
    case 'Set':
      return new Set()
    case 'Date':
      // oxlint-disable-next-line no-restricted-globals -- it does not read the clock
      return new Date(Number(value))
    case 'Uint8Array':
      return Buffer.isBuffer(value) ? Buffer.from(value) : new Uint8Array(value as Uint8Array)
    case 'Object':
      return 'rawJSON' in value && Object.isFrozen(value) ? value : createInstance(value)
    default:
      return value
  }
}

function createInstance(original: object): object {
  return Object.create(Reflect.getPrototypeOf(original)) as object
}

function copyMembers(original: object, copy: object, copyOf: (value: unknown) => unknown): void {
  if (Array.isArray(copy)) {
    for (const item of original as unknown[]) copy.push(copyOf(item))
  } else if (copy instanceof Map) {
    for (const [key, item] of original as typeof copy) copy.set(copyOf(key), copyOf(item))
  } else if (copy instanceof Set) {
    for (const item of original as typeof copy) copy.add(copyOf(item))
  } else if (tagOf(copy) === 'Object') {
    for (const [name, item] of Object.entries(original)) define(copy, name, copyOf(item), true)
    forwardClassMembers(original, copy, copyOf)
  }
}

/** A copy has no private fields, so its getters and methods run on the original. */
function forwardClassMembers(
  original: object,
  copy: object,
  copyOf: (value: unknown) => unknown,
): void {
  let prototype = Reflect.getPrototypeOf(original)
  while (prototype !== null && Reflect.getPrototypeOf(prototype) !== null) {
    for (const name of Reflect.ownKeys(prototype)) {
      if (name === 'constructor' || Object.hasOwn(copy, name)) continue

      const get = (): unknown => {
        const member: unknown = Reflect.get(original, name)
        return typeof member === 'function' ? member.bind(original) : member
      }
      Object.defineProperty(copy, name, { get, configurable: true })
    }
    prototype = Reflect.getPrototypeOf(prototype)
  }

  if ('toJSON' in original && typeof original.toJSON === 'function') {
    // JSON.stringify does not call the toJSON method of the result.
    const result: unknown = original.toJSON()
    const json = 'toJSON' in Object(result) && result !== original ? result : copyOf(result)
    define(copy, 'toJSON', () => json, false)
  }
}

/** An assignment would call a setter, such as that of `__proto__`. */
function define(holder: object, name: string, value: unknown, enumerable: boolean): void {
  Object.defineProperty(holder, name, { value, enumerable, writable: true, configurable: true })
}
