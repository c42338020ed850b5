import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { compileFunction } from 'node:vm'
import { present } from '../../src/base/assert.ts'

const MODULE_PARAMETERS = 'exports, require, module, __filename, __dirname'

type ModuleFunction = (...values: readonly unknown[]) => void
type BoundToGlobals = (...globals: readonly unknown[]) => ModuleFunction

interface CompiledModule {
  readonly bind: BoundToGlobals
  readonly resolve: (request: string) => string
}

/** Replacements for Node's globals and built-in modules. */
export interface SandboxNames {
  readonly globals: Readonly<Record<string, unknown>>
  /** Keyed by `require` specifier. Requiring any other non-relative module throws. */
  readonly modules: Readonly<Record<string, unknown>>
}

/**
 * An unmodified CommonJS package that can be instantiated many times, each with its own globals.
 * Function parameters shadow the globals, so only the package sees the replacements. The compiled
 * functions are stateless and shared by all instances.
 */
export class CommonjsPackage {
  readonly #entry: string
  readonly #globalNames: readonly string[]
  readonly #compiled = new Map<string, CompiledModule>()

  constructor(name: string, globalNames: readonly string[]) {
    this.#entry = createRequire(import.meta.url).resolve(name)
    this.#globalNames = globalNames
  }

  instantiate(names: SandboxNames): unknown {
    const values = this.#globalNames.map((name) =>
      present(names.globals[name] ?? null, `the global ${name} of a sandbox`),
    )
    const loaded = new Map<string, { exports: unknown }>()
    const load = (file: string): unknown => {
      const known = loaded.get(file)
      if (known !== undefined) return known.exports
      const module = { exports: {} as unknown }
      loaded.set(file, module)
      if (file.endsWith('.json')) {
        module.exports = JSON.parse(readFileSync(file, 'utf8'))
        return module.exports
      }
      const { bind, resolve } = this.#compile(file)
      const require = (request: string): unknown => {
        if (request.startsWith('.')) return load(resolve(request))
        if (Object.hasOwn(names.modules, request)) return names.modules[request]
        throw new Error(`the sandbox has no module "${request}"`)
      }
      bind(...values)(module.exports, require, module, file, dirname(file))
      return module.exports
    }
    return load(this.#entry)
  }

  #compile(file: string): CompiledModule {
    const known = this.#compiled.get(file)
    if (known !== undefined) return known
    // Two nested functions let a module declare a name that is also one of the globals.
    const source = `return function (${MODULE_PARAMETERS}) {${readFileSync(file, 'utf8')}\n}`
    const compiled: CompiledModule = {
      bind: compileFunction(source, [...this.#globalNames], { filename: file }) as BoundToGlobals,
      resolve: createRequire(file).resolve,
    }
    this.#compiled.set(file, compiled)
    return compiled
  }
}
