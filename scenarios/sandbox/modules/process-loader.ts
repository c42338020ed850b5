// The module state of one process, and its `require`.
import { createRequire } from 'node:module'
import { isAbsolute } from 'node:path'
import { pathToFileURL } from 'node:url'
import { codedError } from '../coded-errors.ts'
import { adaptAddon } from './addons.ts'
import { EsModules } from './es-modules.ts'
import { ImportHook, type RegisterOptions } from './import-hook.ts'
import type { Linker } from './linker.ts'
import { createModuleBuiltin, Extensions, type RequireSteps } from './module-builtin.ts'
import { ModuleContext, type ModuleHost, type ModuleLoader } from './module-context.ts'
import type { ModuleFile, ModuleFiles } from './module-files.ts'
import { isImportHook } from './node-command.ts'

/** Libraries also pass an object that only imitates a module. */
type Parent = { readonly filename?: string } | null

class Module {
  id: string
  path: string
  exports: unknown = {}
  filename: string
  loaded = false
  children: Module[] = []
  parent: Module | null | undefined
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

  require(specifier: string): unknown {
    return this.#loader.moduleBuiltin.prototype.require.call(this, specifier)
  }
}

export class ProcessLoader implements ModuleLoader {
  readonly host: ModuleHost
  readonly entry: ModuleFile
  readonly esModules: EsModules
  mainModule: Module | undefined
  readonly #files: ModuleFiles
  readonly #linker: Linker
  readonly #cache = Object.create(null) as Record<string, Module | undefined>
  readonly #extensions: Extensions
  #moduleBuiltin: RequireSteps | null = null

  constructor(host: ModuleHost, files: ModuleFiles, linker: Linker, entry: ModuleFile) {
    this.host = host
    this.entry = entry
    this.esModules = new EsModules(this, linker)
    this.#files = files
    this.#linker = linker
    this.#extensions = new Extensions(host, files.typeScript.hasRunner)
  }

  async import(parent: ModuleFile, specifier: unknown, type?: string): Promise<unknown> {
    const file = this.#linker.resolve(parent, { specifier: String(specifier), type })
    await this.esModules.load(file)
    const namespace = this.esModules.namespaceOf(file)
    return this.esModules.hook?.patch(file, String(specifier), namespace) ?? namespace
  }

  /** Does what `module.register` does. */
  register(specifier: string, parent: ModuleFile, options?: RegisterOptions): void {
    if (!isImportHook(specifier)) this.host.escape('a module loader hook (module.register)')
    this.esModules.hook ??= new ImportHook(this, parent.resolve(specifier, 'import'), options)
  }

  require(file: ModuleFile, parent?: Module): unknown {
    const cached = this.#cache[file.path]
    if (cached !== undefined) return cached.exports

    this.#extensions.check(file.path)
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
        const require = this.#createRequire(module)
        run.call(module.exports, module.exports, require, module, file.path, file.directory)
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
    return [this.#createRequire(module), module, file.path, file.directory]
  }

  #createModule(file: ModuleFile, parent: Module | undefined): Module {
    const module = new Module(this, file, parent)
    if (file === this.entry && this.mainModule === undefined) {
      this.mainModule = module
      module.id = '.'
      module.parent = null
    }
    return module
  }

  #createRequire(module: Module): (specifier: string) => unknown {
    const require = (specifier: string): unknown => module.require(specifier)
    const resolve = (specifier: string, options?: { paths?: string[] }): string =>
      this.moduleBuiltin._resolveFilename(specifier, module, false, options)

    resolve.paths = (specifier: string) => createRequire(module.filename).resolve.paths(specifier)
    require.resolve = resolve
    require.main = this.mainModule
    require.extensions = this.#extensions.handlers
    require.cache = this.#cache
    return require
  }

  #load(specifier: string, parent?: Parent): unknown {
    const filename = this.moduleBuiltin._resolveFilename(specifier, parent, false)
    return this.require(this.#files.named(filename), parent instanceof Module ? parent : undefined)
  }

  #resolveFilename(specifier: string, parent?: Parent, options?: { paths?: string[] }): string {
    const file = this.#files.named(parent?.filename ?? this.entry.path)
    if (options?.paths !== undefined) return createRequire(file.path).resolve(specifier, options)

    const { path } = file.resolve(specifier, 'require')
    return path.startsWith('node:') ? specifier : path
  }

  get moduleBuiltin(): RequireSteps {
    return (this.#moduleBuiltin ??= createModuleBuiltin(this.host, {
      _cache: this.#cache,
      _extensions: this.#extensions.handlers,
      _load: (specifier: string, parent?: Parent) => this.#load(specifier, parent),
      _resolveFilename: (specifier: string, parent?: Parent, _?: boolean, options?: object) =>
        this.#resolveFilename(specifier, parent, options),
      register: (specifier: unknown, given?: string | URL | RegisterOptions, last?: object) => {
        const isUrl = typeof given === 'string' || given instanceof URL
        const options: RegisterOptions = isUrl ? { ...last, parentURL: given } : (given ?? {})
        const parent = this.#files.get(String(options.parentURL ?? this.entry.url))
        this.register(String(specifier), parent, options)
      },
      createRequire: (location: string | URL) => {
        const file = this.#files.get(toFileUrl(String(location)))
        return this.#createRequire(new Module(this, file, undefined))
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
