// Builds a process's own version of one of Node's objects, which the service is free to patch.
import type { Factories, Runtime } from '../runtime.ts'

export type Members = Record<string, unknown>

/** `Reflect` is itself a lazy global of each process. */
const { defineProperty } = Reflect

/** Reads the real accessors only on demand, because some load code or print a warning. */
export function copyOf(real: object, overrides: Members = {}): Members {
  const copy: Members = {}
  for (const key of Object.getOwnPropertyNames(real)) {
    const { value, enumerable = false } = Object.getOwnPropertyDescriptor(real, key) ?? {}
    if (Object.hasOwn(overrides, key)) continue
    if (enumerable && value !== undefined) copy[key] = value
    else defineLazy(copy, key, () => (real as Members)[key], enumerable)
  }
  return Object.assign(copy, overrides)
}

/** A copy in which each function ends the run, unless it is in `pure` or `overrides`. */
export function restrictedCopyOf(
  runtime: Runtime,
  name: string,
  real: object,
  pure: readonly string[] = [],
  overrides: Members = {},
): Members {
  const escapes: Members = {}
  for (const key of Object.getOwnPropertyNames(real)) {
    if (Object.hasOwn(overrides, key) || pure.includes(key)) continue
    if (typeof Object.getOwnPropertyDescriptor(real, key)?.value !== 'function') continue
    escapes[key] = escaping(runtime, `${name}.${key}()`)
  }
  return copyOf(real, Object.assign(escapes, overrides))
}

/** The result ends the run when it is called or constructed. It can be extended. */
export function escaping(runtime: Runtime, need: string): () => never {
  return function () {
    return runtime.escape(need)
  }
}

export function withLazy<T extends object>(target: T, factories: Factories): T {
  for (const [key, create] of Object.entries(factories)) defineLazy(target, key, create, true)
  return target
}

function defineLazy(target: object, key: string, create: () => unknown, enumerable: boolean): void {
  const set = (value: unknown): unknown => {
    defineProperty(target, key, { value, enumerable, writable: true, configurable: true })
    return value
  }
  Object.defineProperty(target, key, {
    get: () => set(create()),
    set,
    enumerable,
    configurable: true,
  })
}
