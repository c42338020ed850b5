// The module state of one process, and its `require`.
import { createRequire } from 'node:module'
import { isAbsolute } from 'node:path'
import { pathToFileURL } from 'node:url'
import { codedError } from '../coded-errors.ts'
import { adaptAddon } from './addons.ts'
import { EsModules } from './es-modules.ts'
import type { Linker } from './linker.ts'
import { createExtensions, createModuleBuiltin } from './module-builtin.ts'
import { ModuleContext } from './module-context.ts'
import type { Loader, ModuleHost } from './module-context.ts'
import type { ModuleFile, ModuleFiles } from './module-files.ts'

class Module {
  id: string
  path: string
  exports: unknown = {}
  filename: string
  loaded = false
  children: Module[] = []
  parent: Module | null | undefined
  require: ((specifier: string) => unknown) | null = null
  readonly #loader: ProcessLoader

  constructor(loader: ProcessLoader, file: ModuleFile, parent: Module | undefined) {
    this.#loader = loader
    this.id = file.path
    this.path = file.directory
    this.filename = file.path
    this.parent = parent
  }

  /** Some libraries install their loader hooks through this property. */
  get ['constructor'](): object {
    return this.#loader.moduleBuiltin
  }

  get paths(): readonly string[] {
    return createRequire(this.filename).resolve.paths('package') ?? []
  }
}

export class ProcessLoader implements Loader {
  readonly host: ModuleHost
  readonly entry: ModuleFile
  readonly esModules: EsModules
  mainModule: Module | undefined
  readonly #files: ModuleFiles
  readonly #linker: Linker
  readonly #cache = Object.create(null) as Record<string, Module | undefined>
  readonly #extensions: object
  #moduleBuiltin: object | null = null

  constructor(host: ModuleHost, files: ModuleFiles, linker: Linker, entry: ModuleFile) {
    this.host = host
    this.entry = entry
    this.esModules = new EsModules(this, linker)
    this.#files = files
    this.#linker = linker
    this.#extensions = createExtensions(host, files.typeScript.hasRunner)
  }

  async import(parent: ModuleFile, specifier: unknown, type?: string): Promise<unknown> {
    const file = this.#linker.resolve(parent, { specifier: String(specifier), type })
    await this.esModules.load(file)
    return this.esModules.namespaceOf(file)
  }

  require(file: ModuleFile, parent?: Module): unknown {
    const cached = this.#cache[file.path]
    if (cached !== undefined) return cached.exports

    const { code } = file
    switch (code.format) {
      case 'builtin':
        return code.name === 'module' ? this.moduleBuiltin : this.host.builtin(code.name)
      case 'unsupported':
        return this.host.escape(code.need)
      case 'module':
        return this.esModules.require(file)
      default:
    }

    const module = this.#createModule(file, parent)
    this.#cache[file.path] = module
    try {
      if (code.format === 'json') module.exports = parseJson(file.path, code.source)
      else if (code.format === 'addon') module.exports = adaptAddon(code, file.path, this.host)
      else {
        const run = new ModuleContext(this, file).bind(code)
        run.call(module.exports, module.exports, module.require, module, file.path, file.directory)
      }
      module.loaded = true
    } finally {
      if (!module.loaded) delete this.#cache[file.path]
    }

    parent?.children.push(module)
    return module.exports
  }

  commonJsVariables(file: ModuleFile): readonly unknown[] {
    const module = this.#createModule(file, undefined)
    return [module.require, module, file.path, file.directory]
  }

  #createModule(file: ModuleFile, parent: Module | undefined): Module {
    const module = new Module(this, file, parent)
    if (file === this.entry && this.mainModule === undefined) {
      this.mainModule = module
      module.id = '.'
      module.parent = null
    }
    module.require = this.#createRequire(file, module)
    return module
  }

  #createRequire(file: ModuleFile, module: Module): (specifier: string) => unknown {
    const require = (specifier: string): unknown =>
      this.require(file.resolve(specifier, 'require'), module)
    const resolve = (specifier: string, options?: { paths?: string[] }): string => {
      if (options?.paths !== undefined) return createRequire(file.path).resolve(specifier, options)
      const { path } = file.resolve(specifier, 'require')
      return path.startsWith('node:') ? specifier : path
    }

    resolve.paths = (specifier: string) => createRequire(file.path).resolve.paths(specifier)
    require.resolve = resolve
    require.main = this.mainModule
    require.extensions = this.#extensions
    require.cache = this.#cache
    return require
  }

  get moduleBuiltin(): object {
    return (this.#moduleBuiltin ??= createModuleBuiltin(this.host, {
      _cache: this.#cache,
      _extensions: this.#extensions,
      createRequire: (location: string | URL) => {
        const file = this.#files.get(toFileUrl(String(location)))
        return this.#createRequire(file, new Module(this, file, undefined))
      },
    }))
  }
}

function toFileUrl(location: string): string {
  if (location.startsWith('file:')) return location
  if (isAbsolute(location)) return pathToFileURL(location).href

  const message = `createRequire expects a file URL or an absolute path, but received "${location}"`
  throw codedError('ERR_INVALID_ARG_VALUE', message, TypeError)
}

function parseJson(path: string, source: string): unknown {
  try {
    return JSON.parse(source)
  } catch (error) {
    throw new SyntaxError(`${path}: ${(error as Error).message}`, { cause: error })
  }
}
