// `node:module` for a simulated process.
import RealModule from 'node:module'
import { extname } from 'node:path'
import type { ModuleHost } from './module-context.ts'

const STATELESS_EXPORTS = new Set([
  'builtinModules',
  'constants',
  'findPackageJSON',
  'findSourceMap',
  'getSourceMapsSupport',
  'globalPaths',
  'isBuiltin',
  'SourceMap',
  'stripTypeScriptTypes',
  'wrap',
  '_nodeModulePaths',
])

/** The steps of `require`. A service may replace each of them, as tracers and path aliases do. */
export interface RequireSteps {
  readonly prototype: { require(this: object, specifier: string): unknown }
  _load(specifier: string, parent?: object | null, isMain?: boolean): unknown
  _resolveFilename(
    specifier: string,
    parent?: object | null,
    isMain?: boolean,
    options?: { paths?: string[] },
  ): string
}

const REQUIRE_STEPS = new Set<PropertyKey>(['require', '_load', '_resolveFilename'])

/** The loader never calls a replacement for Node's other internals, so installing one ends the run. */
function rejectHooks<Target extends object>(
  host: ModuleHost,
  name: string,
  target: Target,
): Target {
  return new Proxy(target, {
    defineProperty: (_, key, descriptor) =>
      REQUIRE_STEPS.has(key)
        ? Reflect.defineProperty(target, key, descriptor)
        : host.escape(`a module loader hook (${name}.${String(key)})`),
  })
}

function unsupportedMethods(host: ModuleHost, name: string, keys: readonly string[]): object {
  const methods = keys.map((key) => [
    key,
    () => host.escape(`a module loader hook (${name}.${key})`),
  ])
  return Object.fromEntries(methods) as object
}

/** `require.extensions`. The loader never calls a handler, but a template engine may add one unasked. */
export class Extensions {
  readonly handlers: object
  readonly #host: ModuleHost
  readonly #added = new Set<PropertyKey>()

  constructor(host: ModuleHost, hasRunner: boolean) {
    const own = ['.js', '.json', '.node', ...(hasRunner ? ['.ts'] : [])]
    const handlers = Object.fromEntries(own.map((name) => [name, () => this.#escape(name)]))

    this.#host = host
    this.handlers = new Proxy(handlers, {
      defineProperty: (_, key, descriptor) => {
        if (own.includes(String(key))) this.#escape(String(key))
        this.#added.add(key)
        return Reflect.defineProperty(handlers, key, descriptor)
      },
    })
  }

  /** Ends the run if Node would pass this file to a handler that the service has added. */
  check(path: string): void {
    if (this.#added.size > 0 && this.#added.has(extname(path))) this.#escape(extname(path))
  }

  #escape(extension: string): never {
    return this.#host.escape(`a module loader hook (require.extensions["${extension}"])`)
  }
}

/** `provided` has the exports that depend on the process's loader. */
export function createModuleBuiltin(host: ModuleHost, provided: object): RequireSteps {
  function Module(): never {
    return host.escape('a module that is compiled at run time (new Module)')
  }
  const methods = unsupportedMethods(host, 'Module.prototype', ['load', '_compile'])
  Module.prototype = rejectHooks(host, 'Module.prototype', {
    ...methods,
    require(specifier: string): unknown {
      return builtin._load(specifier, this, false)
    },
  })

  const builtin = rejectHooks(host, 'module', Module) as unknown as RequireSteps
  const stateless = Object.entries(RealModule).filter(([key]) => STATELESS_EXPORTS.has(key))
  Object.assign(Module, {
    ...unsupportedMethods(host, 'module', Object.keys(RealModule)),
    ...Object.fromEntries(stateless),
    ...provided,
    Module: builtin,
    // This is how Node behaves with NODE_DISABLE_COMPILE_CACHE.
    enableCompileCache: () => ({ status: RealModule.constants.compileCacheStatus.DISABLED }),
    getCompileCacheDir: () => undefined,
    flushCompileCache: () => undefined,
  })
  return builtin
}
