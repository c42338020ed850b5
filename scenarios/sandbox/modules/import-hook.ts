// Tracers instrument ES modules with import-in-the-middle, whose loader hook rewrites each module.
// The loader compiles a module once for all processes, so it passes the exports to that package itself.
import { dirname, join } from 'node:path'
import type { MessagePort } from 'node:worker_threads'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import type { Getter, ModuleLoader } from './module-context.ts'
import type { ModuleFile } from './module-files.ts'

type Exports = Readonly<Record<string, unknown>>

/** Takes a module's URL, namespace, setters, getters and specifier. */
type Register = (url: string, namespace: object, set: object, get: object, name: string) => void

export interface RegisterOptions {
  readonly parentURL?: string | URL
  /** The tracer waits until the hook has acknowledged each of its messages. */
  readonly data?: { readonly addHookMessagePort?: MessagePort }
}

export class ImportHook {
  readonly #register: Register
  readonly #patched = new Map<ModuleFile, Exports>()

  constructor(loader: ModuleLoader, hook: ModuleFile, { data }: RegisterOptions = {}) {
    const directory = dirname(hook.resolve('import-in-the-middle', 'require').path)
    const registry = hook.resolve(join(directory, 'lib', 'register.js'), 'require')
    this.#register = (loader.require(registry) as { register: Register }).register

    const port = data?.addHookMessagePort
    port?.on('message', () => port.postMessage('ack')).unref()
  }

  /** Returns the namespace of an evaluated module, with the exports that the tracer has replaced. */
  patch(file: ModuleFile, specifier: string, namespace: Exports): Exports {
    return getOrInsert(this.#patched, file, () => {
      const patched = { [Symbol.toStringTag]: 'Module' }
      const setters: Record<string, (value: unknown) => boolean> = {}
      const getters: Record<string, Getter> = {}

      for (const name of Object.keys(namespace)) {
        const define = (get: Getter): boolean =>
          Reflect.defineProperty(patched, name, { get, enumerable: true, configurable: true })
        define(() => namespace[name])
        setters[name] = (value) => define(() => value)
        getters[name] = () => Reflect.get(patched, name) as unknown
      }

      this.#register(file.url, patched, setters, getters, specifier)
      return patched
    })
  }

  /** `name` is null for an import of the namespace. */
  redirect(file: ModuleFile, name: string | null, original: Getter): Getter {
    return () => {
      const patched = this.#patched.get(file)
      if (patched === undefined) return original()
      return name === null ? patched : patched[name]
    }
  }
}
