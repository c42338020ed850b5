import { present } from '../../src/base/assert.ts'

type ModuleFunction = (exports: unknown, require: unknown, module: unknown) => void

/** A file of a package. It is stateless, so all instances of the package share it. */
export interface CompiledModule {
  /** Takes the values of the globals that the module was compiled with. */
  readonly bind: (...globals: readonly unknown[]) => ModuleFunction
  readonly resolve: (request: string) => CompiledModule
}

/** Replacements for Node's globals and built-in modules. */
export interface SandboxNames {
  readonly globals: Readonly<Record<string, unknown>>
  /** Keyed by `require` specifier. Requiring any other non-relative module throws. */
  readonly modules: Readonly<Record<string, unknown>>
}

export const SANDBOX_GLOBALS = [
  'setTimeout',
  'clearTimeout',
  'setInterval',
  'clearInterval',
  'setImmediate',
  'clearImmediate',
  'Date',
  'Math',
  'process',
  'performance',
  'crypto',
  'console',
  'global',
  'globalThis',
] as const

/**
 * The body of `bind`, whose parameters are `SANDBOX_GLOBALS`. They shadow the globals, so only the
 * package sees the replacements. The inner function lets a module declare one of those names.
 */
export function bindSource(file: string, text: string): string {
  const body = file.endsWith('.json') ? `module.exports = ${text}` : text
  return `return function (exports, require, module) {${body}\n}`
}

/** Creates another instance of an unmodified CommonJS package, with its own globals. */
export function instantiate(entry: CompiledModule, names: SandboxNames): unknown {
  const values = SANDBOX_GLOBALS.map((name) =>
    present(names.globals[name] ?? null, `the global ${name} of a sandbox`),
  )
  const loaded = new Map<CompiledModule, { exports: unknown }>()
  const load = (compiled: CompiledModule): unknown => {
    const known = loaded.get(compiled)
    if (known !== undefined) return known.exports
    const module = { exports: {} as unknown }
    loaded.set(compiled, module)
    const require = (request: string): unknown => {
      if (request.startsWith('.')) return load(compiled.resolve(request))
      if (Object.hasOwn(names.modules, request)) return names.modules[request]
      throw new Error(`the sandbox has no module "${request}"`)
    }
    compiled.bind(...values)(module.exports, require, module)
    return module.exports
  }
  return load(entry)
}
