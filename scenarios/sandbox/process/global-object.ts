// Gives each process its own globals within the host's realm. A new V8 context for each start
// would be too slow, and would break `instanceof` for the objects that Node's modules create.
import { currentProcess, runOutside, type ProcessContext } from './context.ts'

const host = globalThis as Record<PropertyKey, unknown>
const redirectingGetters = new WeakSet<object>()
/** The redirected names that the host does not have. */
const added = new Set<string>()

/** Makes the bare name resolve to the global of whichever process is running. */
export function redirectGlobal(name: string): void {
  const descriptor: { get?: object; enumerable?: boolean } | undefined = runOutside(() =>
    Object.getOwnPropertyDescriptor(host, name),
  )
  if (descriptor === undefined) added.add(name)
  else if (descriptor.get !== undefined && redirectingGetters.has(descriptor.get)) return

  let real = runOutside(() => host[name])
  const get = (): unknown => {
    const globals = currentProcess()?.globals
    return globals !== undefined && name in globals ? globals[name] : real
  }
  redirectingGetters.add(get)

  Reflect.defineProperty(host, name, {
    configurable: true,
    enumerable: descriptor?.enumerable ?? false,
    get,
    set: (value: unknown) => {
      const globals = currentProcess()?.globals
      if (globals === undefined) real = value
      else globals[name] = value
    },
  })
}

/** Called when the host's global object has been restored. */
export function forgetAddedGlobals(): void {
  added.clear()
}

/** The `globalThis` of a process. Symbol keys are registries of libraries, and are never inherited. */
export function createGlobalObject(context: ProcessContext): object {
  const isInherited = (key: string | symbol): boolean =>
    typeof key === 'string' ? key in host && !added.has(key) : key === Symbol.toStringTag

  return new Proxy(context.globals, {
    get: (own, key) => (key in own || !isInherited(key) ? own[key] : host[key]),
    has: (own, key) => key in own || isInherited(key),
    ownKeys: (own) => [
      ...new Set([
        ...Object.getOwnPropertyNames(host).filter(isInherited),
        ...Reflect.ownKeys(own),
      ]),
    ],
    getOwnPropertyDescriptor: (own, key) => {
      if (key in own || !isInherited(key)) return Object.getOwnPropertyDescriptor(own, key)
      return { value: host[key], writable: true, configurable: true }
    },
    defineProperty: (own, key, descriptor) => {
      if (!(key in own) && isInherited(key)) own[key] = host[key]
      if (typeof key === 'string' && !isParameter(key) && context.isAlive) redirectGlobal(key)
      return Reflect.defineProperty(own, key, descriptor)
    },
  })
}

/** Node's own modules need the real global object, so a service gets its own as a parameter. */
function isParameter(name: string): boolean {
  return name === 'global' || name === 'globalThis'
}
