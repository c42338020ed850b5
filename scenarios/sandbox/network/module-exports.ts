// The classes and settings that a network module exports to one process.
import type { Escapes } from '../module-copy.ts'

type Constructor<T = object> = new (...args: never[]) => T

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
