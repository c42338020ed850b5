// Builds a process's own version of one of Node's objects, which the service is free to patch.
import type { Factories, Runtime } from './runtime.ts'

export type Members = Record<string, unknown>
export type Escapes = Pick<Runtime, 'escape'>

interface Restrictions {
  /** The feature that the unsupported functions need, such as `TLS`. */
  readonly need?: string
  /** Node's functions that neither perform I/O nor change the worker's state. */
  readonly pure?: readonly string[]
  readonly simulated?: Members
}

/** `Reflect` is itself a lazy global of each process. */
const { defineProperty } = Reflect

/** Reads the real accessors only on demand, because some load code or print a warning. */
export function copyOf(
  real: object,
  overrides: Members = {},
  convert = (_key: string, value: unknown): unknown => value,
): Members {
  const copy: Members = {}
  for (const key of Object.getOwnPropertyNames(real)) {
    const { value, enumerable = false } = Object.getOwnPropertyDescriptor(real, key) ?? {}
    if (Object.hasOwn(overrides, key)) continue
    if (enumerable && value !== undefined) copy[key] = convert(key, value)
    else defineLazy(copy, key, () => convert(key, (real as Members)[key]), enumerable)
  }
  return Object.assign(copy, overrides)
}

/** A copy in which each function ends the run, unless it is pure or simulated. */
export function restrictedCopyOf<T = Members>(
  runtime: Escapes,
  name: string,
  real: object,
  { need, pure = [], simulated }: Restrictions = {},
): T {
  return copyOf(real, simulated, (key, value) => {
    if (typeof value !== 'function' || pure.includes(key)) return value
    return escaping(runtime, need === undefined ? `${name}.${key}()` : `${need} (${name}.${key})`)
  }) as T
}

/** Adds a stub that ends the run for each function that only `real` has, as in a later Node. */
export function escapeMissing(
  simulated: object,
  real: object,
  name: string,
  runtime: Escapes,
): void {
  for (const key of Object.getOwnPropertyNames(real)) {
    if (!(key in simulated)) Reflect.set(simulated, key, escaping(runtime, `${name}.${key}`))
  }
}

/** The result ends the run when it is called or constructed. It can be extended. */
export function escaping(runtime: Escapes, need: string): () => never {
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
