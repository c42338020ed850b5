// Builds the exports of a simulated module for one process.
import { getBuiltinModule } from 'node:process'
import type { Runtime } from '../runtime.ts'

type Escapes = Pick<Runtime, 'escape'>
type Constructor<T = object> = new (...args: never[]) => T

interface ModuleSpec {
  /** Describes the functions that escape. */
  readonly need: string
  /** Node's functions that neither perform I/O nor change the worker's state. */
  readonly pure?: readonly string[]
  readonly simulated?: Record<string, unknown>
}

/** Keeps Node's constants. Every function that `spec` does not list escapes, including future ones. */
export function deriveModule<T>(runtime: Escapes, name: string, spec: ModuleSpec): T {
  const real = getBuiltinModule(name) as Record<string, unknown>
  const exports = { ...spec.simulated }

  for (const key of Object.keys(real)) {
    if (key in exports) continue
    const value = real[key]
    const isSafe = typeof value !== 'function' || spec.pure?.includes(key) === true
    exports[key] = isSafe ? value : escaping(runtime, `${spec.need} (${name}.${key})`)
  }
  return exports as T
}

/** The result is not an arrow function, so that it works with `new`, `extends` and `instanceof`. */
export function escaping(runtime: Escapes, need: string): () => never {
  return function () {
    return runtime.escape(need)
  }
}

/**
 * A subclass of `base` that passes `context` as the first argument. It has its own prototype, so a
 * service's patches end with its process. Like Node's constructors, it does not require `new`.
 */
export function bindClass<Context, Args extends unknown[], T extends object>(
  runtime: Escapes,
  base: new (context: Context, ...args: Args) => T,
  context: Context,
): new (...args: Args) => T {
  function Bound(this: unknown, ...args: Args): T {
    if (new.target === undefined && this instanceof Bound) {
      runtime.escape(`a subclass of ${base.name} that is not declared with "class"`)
    }
    return Reflect.construct(base, [context, ...args], new.target ?? Bound) as T
  }
  return inherit(Bound, base, {})
}

/** A subclass of one of Node's function constructors, which libraries also invoke with `call`. */
export function extendBuiltin<T extends Constructor>(
  base: T,
  methods: object,
  mapArguments = (args: unknown[]): unknown[] => args,
): T {
  function Extended(this: unknown, ...args: unknown[]): unknown {
    if (!(this instanceof base)) return Reflect.construct(Extended, args)
    Reflect.apply(base, this, mapArguments(args))
    return this
  }
  return inherit(Extended, base, methods)
}

function inherit<T>(
  child: { prototype: object },
  base: { prototype: object; name: string },
  methods: object,
): T {
  Object.setPrototypeOf(child, base)
  Object.setPrototypeOf(child.prototype, base.prototype)
  Object.assign(child.prototype, methods)
  return Object.defineProperty(child, 'name', { value: base.name }) as T
}

/** The getter and setter of a default that has no effect when each host has one address. */
export function defaultAccessors(name: string, initial: unknown): Record<string, unknown> {
  let current = initial
  return {
    [`getDefault${name}`]: () => current,
    [`setDefault${name}`]: (value: unknown) => void (current = value),
  }
}
